import { ApplicationFailure } from '@temporalio/activity';
import { describe, expect, test } from 'vitest';
import { attemptGeneration, type CommandTask } from '../../activities/runtime/progress.ts';
import { lateStarts } from '../../domain/remediation/late-starts.ts';
import { askForHostAfterMs } from '../../domain/hosts/wait-for-host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { describeOwner } from '../../domain/state/owner.ts';
import { stepQuery } from '../../workflows/contracts/messages.ts';
import { healthyFacts } from '../healthy-facts.ts';
import { countCalls, desiredCluster, everyPassToo, isBlocked, namesOf, operationEnded, operationOf } from './cluster-fixture.ts';
import { waitsFor } from './data-fixture.ts';
import { createFakeWorld, kubeadmFailure } from './fake-activities.ts';
import { stuckDrain } from './stuck-drain.ts';
import { useClusters } from './use-clusters.ts';

const { env, startWorld, startWithCluster, apply, create, send, until, untilEnded, handleOf } = useClusters();

const findBackupSource = (): never => {
  throw ApplicationFailure.nonRetryable('there are no backups here');
};
const lack = (message: string) => () => ApplicationFailure.create({ nonRetryable: true, type: 'NoHostError', message });

describe.each(everyPassToo)('a permanent failure of a step (continue-as-new after every reconciliation: %s)', (continueAsNewEveryPass) => {
  const suffix = continueAsNewEveryPass ? '-can' : '';

  test('a permanent failure of a step blocks the operation with its error report, and another apply resumes it', async () => {
    await using world = await startWorld();
    world.failing.set('runKubeadm', kubeadmFailure);
    const name = `blocked${suffix}`;
    await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    const blocked = await until(name, isBlocked);
    expect(operationOf(blocked).evidence).toMatchObject({
      at: expect.stringMatching(/\/init: kubeadm init \(attempt 3 of 3\)$/),
      error: 'KubeadmFailedError',
      message: 'kubeadm exited with 1',
    });
    expect(countCalls(world, 'runKubeadm')).toBe(3);
    await expect.poll(() => world.recorded.journal.find(({ action }) => action === 'InitControlPlane')?.attempts).toBe(3);
    world.failing.clear();
    const accepted = await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    expect(accepted).toMatchObject({ result: 'resumed', operationId: `${name}-create-2` });
    const state = await untilEnded(name);
    expect(operationOf(state).phase).toBe('Succeeded');
  });

  test("with on-failure undo, a step's permanent failure removes the cluster and closes its workflow", async () => {
    await using world = await startWorld();
    world.failing.set('runKubeadm', kubeadmFailure);
    const name = `undone${suffix}`;
    await apply(desiredCluster(name, 1, 1), { onFailure: 'undo', continueAsNewEveryPass });
    expect(await handleOf(name).result()).toEqual({ outcome: 'undone' });
    expect(countCalls(world, 'deleteInfrastructure')).toBe(1);
    expect(world.recorded.journal.find(({ id }) => id === `${name}-create-1/ended`)).toMatchObject({
      outcome: 'failed',
      evidence: 'kubeadm exited with 1',
    });
  });

  test("with on-failure retain, a step's permanent failure leaves the cluster as it is, and another apply resumes the create", async () => {
    await using world = await startWorld();
    world.failing.set('runKubeadm', kubeadmFailure);
    const name = `retained${suffix}`;
    const failed = await create(desiredCluster(name, 1, 0), { onFailure: 'retain', continueAsNewEveryPass });
    expect(failed.phase).toBe('Failed');
    expect(operationOf(failed)).toMatchObject({ phase: 'Failed', evidence: { error: 'KubeadmFailedError' } });
    expect(countCalls(world, 'deleteInfrastructure')).toBe(0);
    world.failing.clear();
    await apply(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    expect(operationOf(await untilEnded(name)).phase).toBe('Succeeded');
  });

  test('a permanent failure of a step does not prevent a delete of the cluster', async () => {
    await using world = await startWorld();
    world.failing.set('ensureNetwork', kubeadmFailure);
    const name = `given-up${suffix}`;
    await apply(desiredCluster(name, 1, 1), { continueAsNewEveryPass });
    await until(name, isBlocked);
    await send(name, 'delete', { prepared: [] });
    expect(await handleOf(name).result()).toEqual({ outcome: 'deleted' });
  });

  test('a delete removes Services of type LoadBalancer first if the cluster is in a cloud, and goes on if that fails', async () => {
    await using world = await startWorld();
    world.failing.set('deleteLoadBalancers', kubeadmFailure);
    const plain = desiredCluster(`cloudy${suffix}`, 1, 0);
    const initNodeRegistration = { kubeletExtraArgs: { 'cloud-provider': 'external' }, ignorePreflightErrors: [] };
    await apply({ ...plain, controlPlane: { ...plain.controlPlane, initNodeRegistration } }, { continueAsNewEveryPass });
    await untilEnded(plain.name);
    await send(plain.name, 'delete', { prepared: [] });
    expect(await handleOf(plain.name).result()).toEqual({ outcome: 'deleted' });
    const deletes = world.calls.map(({ activity }) => activity).filter((name) => name.startsWith('delete'));
    expect(deletes.slice(0, 2)).toEqual(['deleteLoadBalancers', 'deleteInfrastructure']);
  });

  test("an operation that a step's permanent failure has Blocked can be cancelled", async () => {
    await using world = await startWorld();
    world.failing.set('ensureNetwork', kubeadmFailure);
    const name = `abandoned${suffix}`;
    const { operationId } = await apply(desiredCluster(name, 1, 0), { continueAsNewEveryPass });
    await until(name, isBlocked);
    await send(name, 'cancel', { operationId });
    const state = await untilEnded(name);
    expect(operationOf(state).phase).toBe('Cancelled');
    expect(operationOf(state).evidence?.error).toBe('KubeadmFailedError');
  });
});

/** Creates an error that Temporal retries without its usual backoff, which would take 35 s until the last attempt. */
const unavailable = (type: string, message: string) => ApplicationFailure.create({ type, message, nextRetryDelay: '10 ms' });

describe('transient failures', () => {
  test('an API server or a Docker engine that is unavailable for a while does not block a create', async () => {
    await using world = await startWorld();
    const failures = { waitForNode: 6, ensureNetwork: 9 };
    for (const [activity, times] of Object.entries(failures)) {
      const type = activity === 'waitForNode' ? 'ApiUnreachableError' : 'DockerUnreachableError';
      world.failing.set(activity, () =>
        countCalls(world, activity) <= times ? unavailable(type, 'it did not answer: ECONNREFUSED') : undefined,
      );
    }
    await apply(desiredCluster('patient', 1, 0));
    const seen = new Set<string>();
    const state = await until('patient', (now) => {
      seen.add(operationOf(now).phase);
      return operationEnded(now);
    });
    expect([...seen]).toEqual(['Running', 'Succeeded']);
    expect(operationOf(state)).not.toHaveProperty('evidence');
  });

  test('a store that is unavailable while addresses are claimed does not block a create', async () => {
    await using world = await startWorld();
    world.failing.set('allocateCluster', () =>
      countCalls(world, 'allocateCluster') <= 9
        ? unavailable('StoreUnavailableError', 'cannot create claims in the store: EIO')
        : undefined,
    );
    await apply(desiredCluster('storeless', 1, 0));
    const told = await until('storeless', ({ failures }) => failures !== undefined);
    expect([operationOf(told).phase, told.steps]).toEqual(['Running', []]);
    expect(told.failures).toMatchObject([{ chore: 'plan', evidence: { error: 'StoreUnavailableError' } }]);
    const ended = await untilEnded('storeless');
    expect([operationOf(ended).phase, ended.failures]).toEqual(['Succeeded', undefined]);
  });

  test('a Machine that is gone is found after the first SSH failure, and created again', async () => {
    await using world = await startWorld(createFakeWorld({ host: { lookAtMachine: async () => ({ state: 'absent' }) } }));
    world.failing.set('runKubeadm', () =>
      countCalls(world, 'runKubeadm') === 1
        ? ApplicationFailure.create({ type: 'SshUnreachableError', message: 'ECONNREFUSED' })
        : undefined,
    );
    await apply(desiredCluster('vanished', 1, 0));
    expect(operationOf(await untilEnded('vanished')).phase).toBe('Succeeded');
    expect([countCalls(world, 'runKubeadm'), countCalls(world, 'ensureMachine')]).toEqual([2, 2]);
  });

  test('nodeStartupTimeout does not run while a join waits for its jump host', async () => {
    await using world = await startWorld(createFakeWorld({ host: { lookAtMachine: async () => ({ state: 'running' }) } }));
    world.failing.set('runKubeadm', () =>
      ApplicationFailure.create({ type: 'SshJumpHostError', message: 'its jump host does not answer' }),
    );
    const desired = desiredCluster('cut-off', 1, 0);
    const owners = [{ role: 'control-plane', name: desired.controlPlane.name }] as const;
    await apply({
      ...desired,
      remediation: { healthChecks: [{ name: 'check', owners, nodeConditions: [], nodeStartupTimeoutSeconds: 600 }] },
    });
    await expect.poll(() => countCalls(world, 'runKubeadm'), { timeout: 60_000 }).toBeGreaterThan(1);
    const waiting = await until('cut-off', ({ steps }) => steps.some(({ provisioning }) => provisioning === true));
    expect(lateStarts(waiting)).toEqual([]);
    world.failing.clear();
    expect(operationOf(await untilEnded('cut-off')).phase).toBe('Succeeded');
  });

  test("each attempt of kubeadm has a higher fencing token, also if its SSH connection is lost after Temporal's retry", async () => {
    const failures = ['Error', 'SshConnectionLostError', 'Error'];
    const tokens: number[] = [];
    const runKubeadm = async (task: CommandTask) => {
      const type = failures[tokens.push(attemptGeneration(task)) - 1];
      if (type !== undefined) throw ApplicationFailure.create({ type });
    };
    await using world = await startWorld(createFakeWorld({ host: { runKubeadm } }));
    await apply(desiredCluster('shaky', 1, 0));
    expect(operationOf(await untilEnded('shaky')).phase).toBe('Succeeded');
    expect(tokens).toEqual([11_001, 11_002, 11_011, 11_012]);
    await expect.poll(() => world.recorded.journal.find(({ action }) => action === 'InitControlPlane')?.attempts).toBe(2);
  });
});

describe('an operation that lacks addresses, hosts or a worker', () => {
  test('a failed allocation of addresses blocks the create before anything exists', async () => {
    await using world = await startWorld();
    world.failing.set('allocateCluster', () =>
      ApplicationFailure.create({
        nonRetryable: true,
        type: 'OwnedByAnotherError',
        message: 'no subnet is free',
        details: [{ attempt: 4 }],
      }),
    );
    await apply(desiredCluster('nowhere', 1, 0));
    const state = await until('nowhere', isBlocked);
    expect(operationOf(state).evidence).toEqual({
      at: 'cluster/nowhere: allocating addresses and ports',
      error: 'OwnedByAnotherError',
      message: 'no subnet is free',
      attempts: 4,
    });
    expect(state.steps).toEqual([]);
  });

  test('a Machine for which no host is free shows why it waits, and continues when a host is free', async () => {
    await using world = await startWorld();
    world.failing.set('claimPlaces', lack('of 2 hosts 2 are in use'));
    await apply(desiredCluster('hostless', 1, 1));
    await until('hostless', isBlocked);
    world.failing.set('claimPlaces', lack('of 2 hosts 1 is in quarantine'));
    const told = await until('hostless', (state) => operationOf(state).evidence?.message.includes('quarantine') === true);
    expect([operationOf(told).phase, told.machines]).toEqual(['Blocked', []]);
    world.failing.clear();
    const created = operationOf(await untilEnded('hostless'));
    expect(created).toMatchObject({ id: 'hostless-create-1', phase: 'Succeeded', decisions: [{ actor: 'slipway', how: 'retry' }] });

    world.failing.set('claimPlaces', lack('of 2 hosts 2 are in use'));
    await apply(desiredCluster('hostless', 1, 2));
    await until('hostless', isBlocked);
    const asked = countCalls(world, 'claimPlaces');
    await until('hostless', () => countCalls(world, 'claimPlaces') > asked + 1);
    world.failing.clear();
    const grown = await untilEnded('hostless');
    expect([operationOf(grown).phase, grown.machines.length]).toEqual(['Succeeded', 3]);
  });

  test('an operation stays Running while a provisioner creates its hosts, and a rollout removes nothing until a host is delivered', async () => {
    await using world = await startWorld(createFakeWorld({ control: { findBackupSource } }));
    const name = 'ordering';
    const untilHeld = async (type: string) => {
      const state = await until(name, ({ holdUps = [] }) => holdUps.some(({ reasons }) => reasons.includes(type)));
      expect(operationOf(state).phase).toBe('Running');
      return state.machines;
    };
    const fail = (type: string) =>
      world.failing.set('claimPlaces', () => ApplicationFailure.create({ nonRetryable: true, type, message: type }));
    fail('HostsOrderedError');
    await apply(desiredCluster(name, 1, 1));
    expect([await untilHeld('HostsOrderedError'), countCalls(world, 'ensureInfrastructure')]).toEqual([[], 0]);
    world.failing.clear();
    const { revision, machines } = await untilEnded(name);

    fail('NotProvisionedError');
    await send(name, 'restart', { owner: { role: 'worker', name: `${name}-md-0` }, reason: 'a new image', seenRevision: revision });
    expect(await untilHeld('NotProvisionedError')).toEqual(machines);
    world.failing.clear();
    expect(operationOf(await untilEnded(name))).toMatchObject({ verb: 'restart', phase: 'Succeeded' });
  });

  test('if no host is free, a rollout waits for the host of the Machine being removed, instead of removing another Machine', async () => {
    const name = 'one-spare';
    await using world = await startWithCluster(name, 3, 0, { world: createFakeWorld({ control: { findBackupSource } }) });
    const { revision, machines } = world.created;
    let [granted, refused] = [0, 0];
    world.hanging.add('drainNode');
    world.failing.set('claimPlaces', () => {
      // There is one spare host, and one more for each Machine that is gone.
      if (granted <= countCalls(world, 'deleteNode')) {
        granted += 1;
        return undefined;
      }
      refused += 1;
      return lack('of 4 hosts 4 are in use')();
    });
    const owner = { role: 'control-plane', name: `${name}-control-plane` } as const;
    await send(name, 'restart', { owner, reason: 'a new base image', seenRevision: revision });
    await until(name, isBlocked);
    await send(name, 'resume', { how: 'skip', reason: 'it is a test' });
    const waiting = await until(name, () => refused > 0);
    // One new Machine has joined and an old one is being removed, so the next new Machine has no host yet.
    expect(waiting.machines).toHaveLength(4);
    expect(waiting.machines.filter(({ phase }) => phase === 'Deleting')).toHaveLength(1);
    world.hanging.clear();
    const state = await untilEnded(name);
    expect(operationOf(state)).toMatchObject({ verb: 'restart', phase: 'Succeeded' });
    // Each new Machine was created before an old one was removed, so the rollout never went on without a spare host.
    expect(operationOf(state).withoutSpareHost).toBeUndefined();
    expect(state.machines.filter(({ name: kept }) => machines.some((old) => old.name === kept))).toEqual([]);
  });

  test.for(['worker', 'control-plane'] as const)('if no host is free, the successor of a deleted %s gets its host', async (role) => {
    const name = `full-${role}`;
    await using world = await startWithCluster(name, 3, 2);
    const [machine = ''] = namesOf(world.created, role);
    world.failing.set('claimPlaces', () => (countCalls(world, 'deleteNode') === 0 ? lack('of 5 hosts 5 are in use')() : undefined));
    await send(name, 'replace', { machine });
    const state = await until(name, (seen) => isBlocked(seen) || operationEnded(seen));
    expect(operationOf(state)).toMatchObject({ verb: 'replace', phase: 'Succeeded' });
    expect(operationOf(state).decisions).toBeUndefined();
    expect(namesOf(state, role)).toHaveLength(namesOf(world.created, role).length);
    expect(namesOf(state, role)).not.toContain(machine);
  });

  test.for([
    { role: 'worker', verb: 'replace' },
    { role: 'worker', verb: 'restart' },
    { role: 'control-plane', verb: 'replace' },
  ] as const)('a $role that waits for its data in a $verb gets its successor once a host is added', async ({ role, verb }) => {
    const name = `added-${role}-${verb}`;
    await using world = await startWithCluster(name, 3, 1);
    const before = namesOf(world.created, role);
    const [machine = ''] = before;
    const owner = { role, name: world.created.machines.find((each) => each.name === machine)?.owner ?? '' };
    let [counted, isFree] = [0, false];
    world.facts = (machines) => ({
      ...healthyFacts(machines),
      data: { known: true, at: Date.now(), value: [{ claims: ['shop/db'], nodes: [machine] }] },
      freeHosts: { known: true, at: Date.now(), value: { [describeOwner(owner)]: counted } },
    });
    world.failing.set('claimPlaces', () => (isFree ? undefined : lack('of 4 hosts 4 are in use')()));
    await (verb === 'replace' ? send(name, verb, { machine }) : send(name, verb, { owner }));
    await until(name, waitsFor('data', machine));

    // A command makes the cluster workflow look at once, instead of at its next poll.
    const look = (value: string) => send(name, 'annotate', { machine, set: { 'cluster.x-k8s.io/delete-machine': value }, remove: [] });
    // Another cluster takes the host between the count and the claim.
    const claims = countCalls(world, 'claimPlaces');
    counted = 1;
    await look('first');
    const refused = await until(name, () => countCalls(world, 'claimPlaces') > claims);
    expect(operationOf(refused)).toMatchObject({ phase: 'Running', withoutSpareHost: [describeOwner(owner)] });

    isFree = true;
    await look('second');
    const hasSuccessor = (state: ClusterState) =>
      state.machines.some((each) => each.role === role && each.phase === 'Running' && !before.includes(each.name));
    const state = await until(name, (seen) => hasSuccessor(seen) && waitsFor('data', machine)(seen));
    expect(namesOf(state, role)).toHaveLength(before.length + 1);
  });

  test('a deleted worker whose drain is stuck gets its successor once a host is added', async () => {
    const name = 'added-drain';
    await using world = await startWithCluster(name, 1, 1, { world: createFakeWorld({ host: { drainNode: stuckDrain } }) });
    const [machine = ''] = namesOf(world.created, 'worker');
    world.failing.set('claimPlaces', lack('of 2 hosts 2 are in use'));
    await send(name, 'replace', { machine });
    await until(name, (state) => askForHostAfterMs(state) !== undefined && state.notices !== undefined);

    world.failing.clear();
    // A command makes the cluster workflow ask at once, instead of at its next poll.
    await send(name, 'annotate', { machine, set: { 'cluster.x-k8s.io/delete-machine': '' }, remove: [] });
    const state = await until(name, ({ machines }) => machines.some(({ role, phase }) => role === 'worker' && phase === 'Running'));
    expect(namesOf(state, 'worker')).toHaveLength(2);
    expect(askForHostAfterMs(state)).toBeUndefined();
  });

  test('a lost heartbeat and an unavailable store use up no attempt and undo nothing, and the phase shows why it starts again', async () => {
    await using world = await startWorld();
    world.silent.add('waitForApiServer');
    world.failing.set('runKubeadm', () =>
      countCalls(world, 'runKubeadm') === 1 ? unavailable('StoreUnavailableError', 'cannot write to the store: ENOSPC') : undefined,
    );
    await apply(desiredCluster('silent', 1, 0), { onFailure: 'undo' });
    const { steps } = await until('silent', () => countCalls(world, 'runKubeadm') === 1);
    const step = env().client.workflow.getHandle(steps.find(({ kind }) => kind === 'InitControlPlane')?.id ?? '');
    const troubles = async () => (await step.query(stepQuery)).phases.map(({ trouble }) => trouble);
    await until('silent', () => countCalls(world, 'waitForApiServer') === 1);
    world.hanging.add('waitForApiServer');
    world.silent.clear();
    await until('silent', () => countCalls(world, 'waitForApiServer') === 2);
    expect(await troubles()).toContain("Slipway's worker was stopped, asleep or cut off from Temporal");
    world.hanging.clear();
    expect(operationOf(await untilEnded('silent')).phase).toBe('Succeeded');
    expect(world.calls.filter(({ attempt }) => attempt > 1)).toEqual([]);
    await expect.poll(() => world.recorded.journal.find(({ action }) => action === 'InitControlPlane')?.attempts).toBe(1);
  });
});
