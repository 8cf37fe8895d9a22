import { expect, test } from 'vitest';
import type { ExtraArgs } from '../../../../api/desired-cluster.ts';
import { undo } from '../../../../domain/commands/undo.ts';
import { withApiServer, withOwnEncryption } from '../../../encryption-fixture.ts';
import { accepted, acceptedCluster, desired, now, withOperations } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { atRest } from '../support/at-rest.ts';

const changing = (from: ExtraArgs, to: ExtraArgs) => applying(atRest(withApiServer(desired(), from)), withApiServer(desired(), to));
const prefix = (value: string | readonly string[]) => ({ 'etcd-prefix': value });
const overrides = (value: string | readonly string[]) => ({ 'etcd-servers-overrides': value });

test.for<[ExtraArgs, ExtraArgs, RegExp]>([
  [{}, prefix('/other'), /etcd-prefix cannot change from \/registry to \/other/],
  [prefix('/other'), {}, /etcd-prefix cannot change from \/other to \/registry/],
  [{}, prefix(['/registry', '/other']), /etcd-prefix/],
  [{}, overrides('/events#https://a:2379,/pods#https://a:2379'), /overrides would move \/pods to another etcd/],
  [overrides(['/events#https://a:2379', 'apps/deployments#https://a:2379']), {}, /would move apps\/deployments to/],
  [overrides('/pods#https://a:2379'), overrides('/pods#https://b:2379'), /would move \/pods to/],
])('an apply is refused if API servers would look for stored objects elsewhere: %j to %j', ([from, to, reason]) => {
  expect(changing(from, to)).toMatchObject({ refusal: 'ChangeNotSupported', reasons: [expect.stringMatching(reason)] });
});

test.for<[ExtraArgs, ExtraArgs]>([
  [{}, prefix('registry/')],
  [{}, { 'storage-media-type': 'application/json' }],
  [{}, overrides('/events#https://a:2379,coordination.k8s.io/leases#https://a:2379')],
  [overrides('/pods#https://a:2379;https://b:2379'), overrides('/pods#https://b:2379;https://c:2379')],
])('an apply is accepted if stored objects stay readable or expire anyway: %j to %j', ([from, to]) => {
  expect(changing(from, to).action).toBe('accept');
});

test('an undo to a revision with another etcd-prefix is refused', () => {
  const state = atRest(desired());
  const target = { revision: 1, desired: withApiServer(state.desired, prefix('/other')) };
  expect(undo(state, { target, actor }, now)).toMatchObject({ reasons: [expect.stringMatching(/etcd-prefix/)] });
});

test('etcd-prefix may change while the cluster has never had an API server', () => {
  const state = withOperations(acceptedCluster(), { phase: 'Blocked' });
  expect(applying(state, withApiServer(desired(), prefix('/other'))).action).toBe('accept');
});

const own = (ref: string | undefined, where?: Parameters<typeof withOwnEncryption>[2]) =>
  withOwnEncryption(desired(), ref === undefined ? undefined : { ref }, where);

test.for([
  ['its file is removed', own('a'), own(undefined), /files has no \/etc\/enc\/enc.yaml/],
  ['its file is moved without the volume', own('a'), own('a', { file: '/etc/other' }), /files has no \/etc\/enc\/enc.yaml/],
  ['its volume is moved without the file', own('a'), own('a', { volume: '/etc/other' }), /files has no \/etc\/other\/enc.yaml/],
  ['its volume is removed', own('a'), own('a', { volume: false }), /no volume of the API server has \/enc\/enc.yaml/],
  ['an adopted cluster loses its volume', own(undefined), own(undefined, { volume: false }), /no volume/],
  ['it begins with a file that Slipway cannot read', desired(), own(undefined), /files has no/],
] as const)('a change of own encryption is refused if %s', ([, from, to, reason]) => {
  expect(applying(atRest(from), to)).toMatchObject({ refusal: 'ChangeNotSupported', reasons: [expect.stringMatching(reason)] });
});

test('file and volume of own encryption may move together, and a cluster whose file is not in the manifest may change otherwise', () => {
  expect(applying(atRest(own('a')), own('a', { file: '/etc/other', volume: '/etc/other' })).action).toBe('accept');
  expect(applying(atRest(own(undefined)), withOwnEncryption(desired(3, 2), undefined)).action).toBe('accept');
});

test('own encryption changes one rollout at a time, so that an abort never skips a step; it may go back meanwhile', () => {
  const rolling = accepted(applying(atRest(own('a')), own('b')));
  const waits = { reasons: [expect.stringMatching(/earlier change of the control plane/)] };
  expect(applying(rolling, own('c'))).toMatchObject(waits);
  expect(applying(rolling, desired())).toMatchObject(waits);
  const replaced = { ...rolling, machines: atRest(own('b')).machines };
  expect(applying(replaced, own('c'))).toMatchObject(waits);
  expect(applying(accepted(applying(replaced, own('a'))), own('c'))).toMatchObject(waits);
  expect(applying(atRest(own('b')), own('c')).action).toBe('accept');
});
