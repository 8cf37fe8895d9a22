import { expect, test } from 'vitest';
import { listOwnerDuties, type ReleaseFacts } from '../../../../domain/release/owner-duties.ts';
import { decide } from '../../../../domain/commands/commands.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { createHost } from '../hosts/example-facts.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { withOperations } from '../support/clusters.ts';

const inDocker = wholeCluster(1, 1);
const desired = mapOwners(inDocker.desired, (owner) => ({ ...owner, infrastructure: { extraMounts: [], ssh: {} } }));
const onHosts = { ...inDocker, desired };
const metadata = { labels: {}, annotations: { 'slipway.dev/deletion-protection': 'true' } };

test.for<readonly [string, ClusterState, string]>([
  ['runs in Docker', inDocker, 'cannot run without Slipway'],
  ['has a cancelled change', withOperations(onHosts, { verb: 'apply', phase: 'Cancelled' }), 'is Cancelled'],
  ['is being patched', withOperations(onHosts, { verb: 'patch', phase: 'Running' }), 'is Running'],
  ['has its webhooks set aside', { ...onHosts, webhooksAside: true }, 'webhooks'],
  ['is being deleted', { ...onHosts, phase: 'Deleting' }, 'is being deleted'],
  ['is protected', { ...onHosts, desired: { ...desired, metadata } }, 'is protected'],
])('a cluster that %s is not released', ([, state, reason]) => {
  expect(decide('release', state, { actor: 'ada' }, 0)).toMatchObject({ action: 'refuse', reasons: [expect.stringContaining(reason)] });
});

const dutiesOf = (facts: Partial<ReleaseFacts>) =>
  Object.fromEntries(
    listOwnerDuties({ ...onHosts, hosts: [], pools: [], certificatesEndAt: undefined, ...facts }).map(({ topic, text }) => [topic, text]),
  );

test("the owner's list names only what applies to the cluster", () => {
  const plain = dutiesOf({ desired: { ...desired, networkAddon: 'provided', controlPlane: { ...desired.controlPlane, safeguards: {} } } });
  expect(Object.keys(plain)).toEqual(['certificates', 'kubeconfigs', 'backups', 'systemUpdates', 'nodes', 'manifest']);
  const full = dutiesOf({
    desired: { ...settleSafeguards(desired), endpoint: { host: '192.0.2.9', port: 6443 } },
    hosts: [{ host: createHost('gate'), claim: { cluster: onHosts.identity, at: 0 } }],
    pools: ['cloud'],
    certificatesEndAt: Date.UTC(2028, 0, 2),
  });
  expect(full).toMatchObject({
    certificates: expect.stringContaining('2028'),
    controlPlaneFiles: expect.stringMatching(/audit-policy.*admission.*encryption/),
    loadBalancer: expect.stringContaining('on gate'),
    cloud: expect.stringContaining('pool cloud'),
  });
});
