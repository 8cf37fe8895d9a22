import { expect, test } from 'vitest';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import { parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, type Fields } from './support/small-manifest.ts';

const rule = (spec: object, name = 'storage', version = 'v1beta2'): Fields => ({
  apiVersion: `cluster.x-k8s.io/${version}`,
  kind: 'MachineDrainRule',
  metadata: { name },
  spec: { drain: { behavior: 'Drain' }, ...spec },
});
const read = (...rules: readonly Fields[]) => parseGoodFields([...makeManifest(), ...rules]);

const machines = [{ selector: { matchLabels: { 'cluster.x-k8s.io/deployment-name': 'demo-md' } }, clusterSelector: {} }];
const pods = [{ selector: { matchLabels: { app: 'db' } }, namespaceSelector: { matchExpressions: [{ key: 'a', operator: 'Exists' }] } }];

test.for(['v1beta1', 'v1beta2'])('MachineDrainRules of %s are sorted by name and change nothing else', (version) => {
  const { cluster, warnings } = read(
    rule({ drain: { behavior: 'Drain', order: -5 }, machines, pods }, 'b', version),
    rule({ drain: { behavior: 'Drain', order: 0 } }, 'a', version),
  );
  const { drainRules, ...rest } = cluster;
  expect(drainRules).toStrictEqual([
    { name: 'a', behavior: 'Drain' },
    { name: 'b', behavior: 'Drain', order: -5, machines, pods },
  ]);
  expect({ cluster: rest, warnings }).toStrictEqual(read());
});

test('an added or changed MachineDrainRule is only recorded', () => {
  const [none, drain, skip] = [read().cluster, read(rule({})).cluster, read(rule({ drain: { behavior: 'Skip' } })).cluster];
  expect(compareDesired(none, drain)).toMatchObject([{ field: 'MachineDrainRule/storage', effect: 'record' }]);
  expect(compareDesired(drain, skip)).toMatchObject([{ field: 'MachineDrainRule/storage.spec.drain.behavior', effect: 'record' }]);
});

test.for<[string, object]>([
  ['spec.drain.behavior', { drain: { behavior: 'Evict' } }],
  ['spec.drain.order', { drain: { behavior: 'Skip', order: 1 } }],
  ['spec.drain.order', { drain: { behavior: 'WaitCompleted', order: 0 } }],
  ['spec.drain.order', { drain: { behavior: 'Drain', order: 2 ** 31 } }],
  ['spec.pods', { pods: [] }],
  ['spec.machines[1]', { machines: [...machines, ...machines] }],
])('a MachineDrainRule with a wrong %s is refused: %j', ([path, spec]) => {
  expect(problemsIn(parseFields([...makeManifest(), rule(spec)]))).toMatchObject([{ path }]);
});

test.for(['selector', 'clusterSelector'])('a MachineDrainRule whose %s matches nothing causes a warning', (field) => {
  const { warnings } = read(rule({ machines: [{ [field]: { matchLabels: { stage: 'other' } } }] }));
  expect(warnings).toEqual([expect.stringContaining('the rule selects no Machine')]);
});
