import { expect, test } from 'vitest';
import { readSecretsKeys, renderEncryptionConfig } from '../../../../domain/kubeadm/encryption-config.ts';
import { breakfixTaint } from '../../../../domain/node/breakfix-taint.ts';
import { CORDONED_ANNOTATION } from '../../../../domain/node/cordon.ts';
import { nodeMetadata } from '../../../../domain/node/node-labels.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import {
  decideRunningAdoption,
  stateOfRunningCluster,
  type RunningNode,
  completeNodes,
  leftNodes,
} from '../../../../domain/adopt/adopt-running.ts';
import { startOperation } from '../../../../domain/state/accept-command.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { allocation, now } from '../support/clusters.ts';

const backup = wholeCluster(1, 2);
const nodesOf = (controlPlanes: number, workers: number): readonly RunningNode[] =>
  wholeCluster(controlPlanes, workers).machines.map((machine) => {
    const { name, version, uid, address, sshPort } = machine;
    return { name, version, ...nodeMetadata(backup.desired, machine), taints: [], place: { uid, address, sshPort } };
  });
const decide = (nodes: readonly RunningNode[], more = {}) => decideRunningAdoption({ backup, nodes, leavesUnknown: false, ...more });

test.for([
  ['is unchanged', nodesOf(1, 2), 0],
  ['has grown', nodesOf(3, 3), 5],
  ['has shrunk', nodesOf(1, 1), 2],
  ['was upgraded', nodesOf(1, 2).map((node) => ({ ...node, version: 'v1.37.99' })), 2],
] as const)('the planner has nothing to do for an adopted cluster that %s since its backup', ([_what, nodes, count]) => {
  const { reasons: changes, ...adoption } = decide(nodes);
  expect(changes).toHaveLength(count);
  const caller = { actor: 'ada', now };
  const { paused, ...state } = stateOfRunningCluster({ ...backup, ...adoption, allocation, found: [], changes }, caller);
  expect(paused).toBeDefined();
  expect(state.machines).toHaveLength(nodes.length);
  expect(planSteps(startOperation(state, { verb: 'apply', onFailure: 'block', ...caller }))).toMatchObject({ action: 'finished' });
});

test.for([
  ['a Machine that had joined', backup.machines, 3],
  ['the only control plane, also if it is new', [], 1],
] as const)('%s is adopted although its Node was deleted', ([_what, machines, count]) => {
  const nodes = completeNodes([], { machines, found: backup.machines });
  expect([decide(nodes).action, decide(nodes).machines.length]).toEqual(['adopt', count]);
  expect(completeNodes(nodesOf(1, 0), { machines: [], found: wholeCluster(3, 2).machines })).toHaveLength(1);
});

test('a Node that has only just joined gets the owner of its machine', () => {
  const bare = nodesOf(1, 3).map((node) => ({ ...node, annotations: {} }));
  expect(decide(bare).action).toBe('refuse');
  expect(decide(completeNodes(bare, { ...backup, found: wholeCluster(1, 3).machines })).machines).toHaveLength(4);
});

test("only a Node of Slipway counts as left over, and only if the provider lists the cluster's machines", () => {
  const [nodes, lost] = [nodesOf(1, 3), { ...backup, found: backup.machines }];
  expect(leftNodes(nodes, lost)).toEqual([nodes[3]?.name]);
  expect(leftNodes(nodes, { ...lost, found: [] })).toEqual([]);
  const foreign = nodes.map((node) => ({ ...node, annotations: {} }));
  expect(leftNodes(foreign, lost)).toEqual([]);
});

test('only workers can be left unknown', () => {
  const unknown = (nodes: readonly RunningNode[]) =>
    nodes.map(({ place: _place, ...node }) => nodesOf(1, 2).find(({ name }) => name === node.name) ?? node);
  expect(decide(unknown(nodesOf(1, 3))).action).toBe('refuse');
  expect(decide(unknown(nodesOf(1, 3)), { leavesUnknown: true })).toMatchObject({ action: 'adopt', desired: backup.desired });
  expect(decide(unknown(nodesOf(3, 2)), { leavesUnknown: true }).action).toBe('refuse');
});

test('a Machine in breakfix stays there', () => {
  const nodes = nodesOf(1, 3).map((node, index) => (index === 3 ? { ...node, taints: [breakfixTaint] } : node));
  expect(decide(nodes)).toMatchObject({ keptAside: [{ name: nodes[3]?.name }], desired: backup.desired });
});

test('a Node that the lost installation was draining is marked to be uncordoned', () => {
  const nodes = nodesOf(1, 2).map((node, index) => (index === 2 ? { ...node, annotations: { [CORDONED_ANNOTATION]: 'drain' } } : node));
  expect(decide(nodes).machines.map(({ cordonedForPatch }) => cordonedForPatch)).toEqual([undefined, undefined, true]);
});

test("the API servers' keys for Secrets replace the backup's", () => {
  const keys = { 1: `${'a/'.repeat(21)}A=`, 2: `+${'9'.repeat(42)}=` };
  expect(readSecretsKeys(renderEncryptionConfig(keys, 2))).toEqual(keys);
  expect(decide(nodesOf(1, 2), { secretsKey: 2 }).desired.controlPlane).toMatchObject({
    secretsKey: 2,
    safeguards: { secretsEncryption: true },
  });
});
