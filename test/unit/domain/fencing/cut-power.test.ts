import { expect, test } from 'vitest';
import type { DesiredRemediation } from '../../../../api/remediation.ts';
import { cutAfterMs, decideCut } from '../../../../domain/fencing/cut-power.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { existingMachines } from '../../../../domain/state/breakfix.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { machine, now, withMachine, without } from '../support/clusters.ts';

const cluster = withMachine(wholeCluster(3, 5), 'w-1', { infrastructure: { ssh: {}, extraMounts: [] } });
const withPolicy = (remediation: DesiredRemediation): ClusterState => ({ ...cluster, desired: { ...cluster.desired, remediation } });
const ticket = { machine: machine('w-1', 'Running'), since: now, actor: 'slipway', reason: 'a disk' };
const refused = (why: RegExp) => ({ whyNot: expect.stringMatching(why) });

test.for<readonly [string, ClusterState, Partial<Parameters<typeof decideCut>[2]>, object]>([
  ['is due after half a minute', cluster, {}, { inMs: 0 }],
  ['is not due before', cluster, { silentMs: cutAfterMs - 1000 }, { inMs: 1000 }],
  ['waits five minutes for a host that has announced its reboot', cluster, { isRebooting: true }, { inMs: 300_000 - cutAfterMs }],
  ['is due for two of five workers', cluster, { silent: ['w-1', 'w-2'] }, { inMs: 0 }],
  [
    'is refused for three of five, before the health watch has reported them',
    cluster,
    { silent: ['w-1', 'w-2', 'w-3'] },
    refused(/3 of 5/),
  ],
  ['is refused if remediation is off', withPolicy({ off: true }), {}, refused(/off/)],
  [
    'is refused by an annotation',
    withMachine(cluster, 'w-1', { annotations: { 'cluster.x-k8s.io/skip-remediation': '' } }),
    {},
    refused(/skips/),
  ],
  [
    "waits for a rule's delay",
    withPolicy({ rules: [{ signal: 'Ready=Unknown', action: 'restart', afterSeconds: 90 }] }),
    {},
    { inMs: 60_000 },
  ],
  [
    'is refused if a rule keeps the machine as it is',
    withPolicy({ rules: [{ signal: 'Ready=Unknown', action: 'breakfix', afterSeconds: 0 }] }),
    {},
    refused(/no rule/),
  ],
  ['is refused in breakfix', { ...without(cluster, 'w-1'), breakfix: [ticket] }, {}, refused(/breakfix/)],
])("the cut of a host's power %s", ([, state, seen, expected]) => {
  const cuts = existingMachines(state)
    .filter(({ name }) => name === 'w-1')
    .map((own) => decideCut(state, own, { silentMs: cutAfterMs, silent: ['w-1'], isRebooting: false, ...seen }, now));
  expect(cuts).toEqual([expected]);
});
