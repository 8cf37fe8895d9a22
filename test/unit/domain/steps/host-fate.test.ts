import { expect, test } from 'vitest';
import { decideSupply } from '../../../../domain/hosts/decide-orders.ts';
import { decideRemediation } from '../../../../domain/remediation/decide-remediation.ts';
import { decideHostFate } from '../../../../domain/steps/host-fate.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { createHost } from '../hosts/example-facts.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { now, withMachine } from '../support/clusters.ts';
import { absent, minute, remediation } from '../remediation/support/unhealthy.ts';

const facts = { at: 0, nodeAddress: '192.0.2.1', system: '', architecture: '', cpus: 2, memoryMiB: 1, diskMiB: 1, machineId: '' };
const day = 24 * 60 * minute;
const onHost = (reinstalledAt: number): ClusterState =>
  withMachine(wholeCluster(1, 3), 'w-1', { infrastructure: { ssh: {}, extraMounts: [] }, reinstalledAt });

test.for([
  ['a reprovision', {}, 'reinstall'],
  ['a reprovision whose data is given up', { data: { givenUp: ['shop/db'] } }, undefined],
  ['a reprovision whose data is kept', { data: { kept: ['shop/db'] } }, undefined],
  ['a breakfix', { action: 'breakfix' }, undefined],
  ['a reprovision soon after a reinstall', { ago: minute }, 'quarantine'],
  ["a person's reprovision soon after a reinstall", { ago: minute, asked: true }, 'reinstall'],
] as const)('the fate of the host in %s', ([, given, fate]) => {
  const { action, ago, asked, ...step } = { action: 'reprovision' as const, ago: 2 * day, asked: false, ...given };
  const own = { ...remediation('w-1', [{ action, at: now }]), phase: 'Replacing' as const, ...(asked && { asked: true as const }) };
  const state = { ...onHost(now - ago), remediations: [own] };
  expect(decideHostFate(state, { kind: 'RemoveMachine', machine: 'w-1', reasons: [], ...step }, now)).toBe(fate);
});

test('a removal without a remediation only cleans the host', () => {
  expect(decideHostFate(onHost(0), { kind: 'RemoveMachine', machine: 'w-1', reasons: [] }, now)).toBeUndefined();
});

test.for([
  [day / 2, 'breakfix'],
  [2 * day, 'reprovision'],
] as const)('a Machine that fails %d ms after the reinstall of its host gets a %s', ([ago, action]) => {
  const state = { ...onHost(now - ago), health: absent('w-1') };
  const machine = state.machines.find(({ name }) => name === 'w-1');
  expect(machine && decideRemediation(state, machine, now + 60 * minute)).toMatchObject({ action });
});

test.for([
  ['running', 1, 'wait'],
  ['running', 2, 'lack'],
  ['failed', 1, 'lack'],
] as const)('with one host whose reinstall is %s, the supply for %d Machines is "%s"', ([reinstall, length, action]) => {
  const host = { ...createHost('web-1'), facts, quarantined: { at: now, actor: 'slipway', reason: '', reinstall } };
  const requests = Array.from({ length }, (_, index) => ({ machine: `w-${index}`, requirements: {} }));
  expect(decideSupply({ uid: 'uid' }, requests, { hosts: [{ host }], pools: [] })).toMatchObject({ action });
});
