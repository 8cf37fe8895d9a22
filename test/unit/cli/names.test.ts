import { describe, expect, test } from 'vitest';
import { joinNames } from '../../../cli/arguments/other-names.ts';
import { machineWithShell } from '../../../cli/machine/machine-reference.ts';
import { acceptedCluster, machine } from '../domain/support/clusters.ts';
import { firstLine } from '../../../domain/printable.ts';

describe('a kind and a name as separate arguments', () => {
  test.for([
    ['scale md demo-md-0 --replicas 3', 'scale md/demo-md-0 --replicas 3'],
    ['-v rollout status cluster demo --no-watch', '-v rollout status cluster/demo --no-watch'],
    ['backup verify cluster demo 20261121-144055-x7k2p9', 'backup verify cluster/demo 20261121-144055-x7k2p9'],
    ['recover cluster new --from cluster old --yes', 'recover cluster/new --from cluster/old --yes'],
    ['rollout pause md/demo-md-0 --cluster demo', 'rollout pause md/demo-md-0 --cluster demo'],
    ['get cluster one two', 'get cluster one two'],
    ['create cluster demo', 'create cluster demo'],
  ])('the CLI joins kind and name with a slash only where needed, so %j is read as %j', ([typed = '', meant = '']) => {
    expect(joinNames(typed.split(' '))).toEqual(meant.split(' '));
  });
});

test('the CLI refuses to open a shell on a simulated Machine', () => {
  const state = { ...acceptedCluster(), machines: [machine('w-1')] };
  expect(machineWithShell(state, 'w-1')).toMatchObject({ name: 'w-1' });
  const { controlPlane } = state.desired;
  const simulated = {
    ...state,
    desired: { ...state.desired, controlPlane: { ...controlPlane, infrastructure: { ...controlPlane.infrastructure, inMemory: {} } } },
  };
  expect(() => machineWithShell(simulated, 'w-1')).toThrow('is simulated');
});

test('the first line of an error message is shown without its trailing "Its last lines:"', () => {
  expect(firstLine('kubeadm join on Machine a exited with 1. Its last lines:\nerror: no disk')).toBe(
    'kubeadm join on Machine a exited with 1.',
  );
  expect(firstLine('cannot reach 10.0.0.1: refused')).toBe('cannot reach 10.0.0.1: refused');
});
