import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import type { MachineRole } from '../../../domain/state/machine.ts';
import type { Operation } from '../../../domain/state/operation.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { mapSecrets } from '../../../api/secrets/map-secrets.ts';
import { draw } from '../../../simulator/rules/random.ts';
import type { CommandAccepted } from '../../../domain/commands/command.ts';
import type { ResumeHow } from '../../../domain/commands/resume.ts';
import { clusterQuery } from '../../../workflows/contracts/messages.ts';
import { clusterHandle, namesOf, sendTo } from '../cluster-fixture.ts';
import { applyDesired } from '../simulated-world.ts';
import { runRequest } from '../temporal.ts';
import { startWriting } from '../write-sequence.ts';
import { checkInvariants } from './check-invariants.ts';
import type { OperationRuns } from './choose-faults.ts';
import type { Fault } from './faults.ts';
import { followOperation, isInjected, lastingFailures } from './follow-operation.ts';
import type { MatrixWorld } from './matrix-world.ts';
import type { DrivenCluster, Scenario } from './scenario.ts';
import { readHeld, readRecords, type Size } from './snapshot.ts';

/** How long the test waits for the invariants to hold, because Temporal closes workflows and updates its list with a delay. */
const settleMs = 120_000;

export type Life = {
  readonly world: MatrixWorld;
  readonly scenario: Scenario;
  readonly cluster: string;
  /** The faults to inject, for each operation of the scenario. */
  readonly faults: readonly (readonly Fault[])[];
  readonly seed: string;
};

/** Runs the operations of a scenario on a cluster, and records the activities in each. */
export function driveCluster(life: Life): {
  readonly driven: DrivenCluster;
  readonly operations: readonly OperationRuns[];
  readonly stop: () => Promise<void>;
} {
  const { world, scenario, cluster, faults, seed } = life;
  const { worker, simulator } = world;
  const handle = clusterHandle(world.env, cluster);
  const command = sendTo(handle);
  const operations: OperationRuns[] = [];
  const owner = (role: MachineRole) => ({ role, name: `${cluster}-${role === 'worker' ? 'md-0' : 'control-plane'}` });
  let size: Size = { controlPlanes: 0, workers: 0 };
  let uid = '';
  let writing: ReturnType<typeof startWriting> | undefined;

  const check = async (state: ClusterState, when: 'Done' | 'Blocked'): Promise<void> => {
    uid = state.identity.uid;
    for (const deadline = Date.now() + settleMs; ; await delay(250)) {
      const acknowledged = [...(writing?.written.acknowledged ?? [])];
      const [held, records] = await Promise.all([readHeld(simulator, uid), readRecords(world, { name: cluster, uid })]);
      const violations = checkInvariants({ held, state, expected: size, acknowledged, ...records }, when);
      if (violations.length === 0) return;
      if (Date.now() > deadline) throw new Error(`${when}, and not sound:\n${violations.join('\n')}`);
    }
  };

  /**
   * Chooses between retry and abort for a Blocked operation, at random by seed. Aborts only a scale or a replace, and only if an injected
   * fault has blocked it.
   */
  const decide = ({ verb, id }: Operation, blocks: number): ResumeHow => {
    const mayAbort = blocks === 0 && (verb === 'scale' || verb === 'replace');
    return mayAbort && draw(seed, `${id}/decision`) < 0.5 ? 'abort' : 'retry';
  };

  /** A command fails if the store refuses its result. A user would mend the store, and send it again. */
  const sendUntilRecorded = async <Answer>(send: () => Promise<Answer>): Promise<Answer> => {
    try {
      return await send();
    } catch (error) {
      if (!isInjected(error, 'recordCluster')) throw error;
      await worker.lift('recordCluster');
      return send();
    }
  };

  /**
   * Injects the faults chosen for this operation, sends its command, and waits for its end. Faults that were not triggered stay
   * for the next operation.
   */
  const operation = async (expected: Size, send: () => Promise<CommandAccepted | undefined>, blocks = 0): Promise<void> => {
    await worker.arm(faults[operations.length] ?? []);
    for (;;) {
      const accepted = await sendUntilRecorded(send);
      if (accepted === undefined) break;
      const before = size;
      const { state, aborted } = await followOperation(
        {
          world,
          cluster,
          blocks,
          decide: (blocked) => decide(blocked, blocks),
          onBlocked: async (seen) => (holdsNothing(seen) ? undefined : check(seen, 'Blocked')),
        },
        accepted.operationId,
      );
      uid = state.identity.uid;
      size = aborted ? before : expected;
      if (state.phase !== 'Deleting') await check(state, 'Done');
      if (!aborted) break;
    }
    // Removes permanent faults that were triggered but did not block this operation, so that they cannot affect the next operation.
    for (const subject of lastingFailures(world)) await worker.lift(subject);
    // The worker process may not have reported its last activities on standard output yet.
    await delay(200);
    operations.push(new Map(worker.ran));
    worker.ran.clear();
  };

  const look = async () => ({ state: await handle.query(clusterQuery), held: await readHeld(simulator, uid) });

  /** Sends a command only if its Machine still exists, because an earlier operation may have removed the Machine despite an abort. */
  const ifThere = async (machine: string, send: () => Promise<CommandAccepted>): Promise<CommandAccepted | undefined> =>
    (await look()).state.machines.some(({ name }) => name === machine) ? send() : undefined;

  const applyManifest = async (manifest: DesiredCluster): Promise<CommandAccepted> => {
    const desired = mapSecrets(manifest, (value) =>
      'plain' in value ? { sealed: sealText(world.sealingKey, value.plain, 'manifest') } : value,
    );
    // Only a test that starts the cluster's workflow itself can make it continue as new after every pass.
    const send = () =>
      scenario.continueAsNewEveryPass === undefined
        ? runRequest(world.env, 'applyCluster', { desired, isPlanned: true, actor: 'tester', onFailure: 'block' })
        : applyDesired(world.env, desired, { continueAsNewEveryPass: true });
    try {
      return await send();
    } catch (error) {
      // If an injected fault made the apply fail, the test applies the manifest again, as a user would.
      const failed = (['admitCluster', 'sendCommand'] as const).find((subject) => isInjected(error, subject));
      if (failed === undefined) throw error;
      await worker.lift(failed);
      return send();
    }
  };

  const driven: DrivenCluster = {
    name: cluster,
    look,
    apply: (change) => operation(size, () => applyManifest(change(scenario.manifest(cluster, size)))),
    pauseRollout: async (role) => {
      await command('pauseRollout', { owner: owner(role), paused: true, reason: 'not now' });
    },
    undo: async (role, { revision, desired }) => {
      await operation(size, () => command('undo', { owner: owner(role), target: { revision, desired }, reason: 'it was better before' }));
    },
    simulate: async (asked, request) => {
      await simulator.call(asked, request(uid), { signal: AbortSignal.timeout(30_000), answer: z.unknown() });
    },
    create: async (wanted) => {
      await operation(wanted, () => applyManifest(scenario.manifest(cluster, wanted)));
      writing = startWriting(simulator, uid, 50);
    },
    scale: async (role, replicas, { blocks } = {}) => {
      const expected = role === 'worker' ? { ...size, workers: replicas } : { ...size, controlPlanes: replicas };
      await operation(expected, () => command('scale', { owner: owner(role), replicas }), blocks === true ? 1 : 0);
    },
    deleteMachine: async (role) => {
      const { state, held } = await look();
      const leader = held.etcd.members.find(({ id }) => id === held.etcd.leader)?.name;
      const candidates = namesOf(state, role);
      const machine = candidates.find((name) => name === leader) ?? candidates[0] ?? '';
      await operation(size, () => ifThere(machine, () => command('replace', { machine })));
    },
    remediate: async (action) => {
      const { state } = await look();
      const machine = state.machines.find(({ role }) => role === 'worker')?.name ?? '';
      await operation(size, () => ifThere(machine, () => command('remediate', { machine, action })));
    },
    patch: async () => {
      const machines = namesOf((await look()).state, 'worker');
      await operation(size, () => command('patch', { machines }));
    },
    maintain: async () => {
      await operation(size, () => command('renewCertificates', {}));
      await operation(size, () => command('defragmentEtcd', {}));
    },
    retire: async () => {
      // No Machine is set aside by a breakfix if an abort has returned that Machine to service.
      const machine = (await look()).state.breakfix?.[0]?.machine.name;
      await operation(size, async () => (machine === undefined ? undefined : command('breakfix', { machine, how: 'retire' })));
    },
    delete: async () => {
      await writing?.stop();
      await operation(size, () => command('delete', { prepared: [] }));
      await handle.result();
    },
  };
  return {
    driven,
    operations,
    stop: async () => {
      await writing?.stop();
    },
  };
}

/** True if the cluster has no Machines or is being deleted, so there is no quorum to check. */
function holdsNothing({ machines, phase }: ClusterState): boolean {
  return machines.length === 0 || phase === 'Deleting';
}
