import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterOperation } from '../../../simulator/operations.ts';
import type { RequestOf } from '../../../simulator/protocol.ts';
import { settle } from '../../../simulator/rules/settle.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../simulator/rules/state.ts';
import { Simulator, type Answer } from '../../../simulator/simulator.ts';

/** Deeds that can take a Pod's object away from a kubelet. Only the writer's judge sees them. */
export const forcingDeeds = ['declareOutOfService', 'deletePod', 'deleteNode'] as const;

const deeds = [
  'ensureMachine',
  'deleteMachine',
  'restartMachine',
  'cordonNode',
  'removeMember',
  'deleteClaim',
  'takeSnapshot',
  'writeFiles',
  ...forcingDeeds,
] as const;

/** Something that Slipway has done to a simulated cluster. */
export type Deed = { readonly operation: (typeof deeds)[number]; readonly before: SimulatedCluster; readonly after: SimulatedCluster };

/** A simulator that shows each deed to the witness of its cluster. */
export class World extends Simulator {
  /** By the name of the cluster. */
  readonly witnesses = new Map<string, (deed: Deed) => void>();
  /** Like `witnesses`, for the deletion of a whole cluster. */
  readonly mourners = new Map<string, (last: SimulatedCluster) => void>();
  /** What an answer waits for, by cluster UID and operation. */
  readonly #delays = new Map<string, () => Promise<unknown>>();

  find(nameOrUid: string): SimulatedCluster | undefined {
    const { clusters, now } = this.save();
    const found = clusters.find(({ name, uid }) => name === nameOrUid || uid === nameOrUid);
    return found && settle(found, now);
  }

  override delete(uid: string): readonly string[] {
    const last = this.find(uid);
    if (last !== undefined) this.mourners.get(last.name)?.(last);
    return super.delete(uid);
  }

  override call<O extends ClusterOperation>(called: O, request: RequestOf<O>, signal = new AbortController().signal): Promise<Answer> {
    const operation = deeds.find((deed) => deed === called);
    const before = operation && this.find(request.cluster);
    const answer = super.call(called, request, signal);
    const after = before && this.find(request.cluster);
    if (operation && before && after) this.witnesses.get(after.name)?.({ operation, before, after });
    const delayed = this.#delays.get(`${request.cluster} ${called}`)?.();
    return delayed === undefined ? answer : delayed.then(() => answer);
  }

  /** Runs `act` when the next call of `operation` has taken effect, and holds back its answer meanwhile, for at most 5 s. */
  afterNext(cluster: string, operation: ClusterOperation, act: () => Promise<unknown>): void {
    const key = `${cluster} ${operation}`;
    this.#delays.set(key, async () => this.#delays.delete(key) && Promise.race([act(), delay(5000)]));
  }

  /**
   * Holds back the answer to the first call of `operation` that outlasts `act`, so that Slipway waits for it. Returns a function that lets
   * the answer go, which also happens before Slipway's timeout of 8 s; undefined if no such call has come.
   */
  async catchWaiting(cluster: string, operation: ClusterOperation, act: () => Promise<unknown>): Promise<(() => void) | undefined> {
    const key = `${cluster} ${operation}`;
    const [caught, released] = [Promise.withResolvers<() => void>(), Promise.withResolvers<void>()];
    const acted = Promise.withResolvers<true>();
    this.#delays.set(key, async () => {
      // The plan of a command makes such calls too, and they must be answered.
      if (!(await Promise.race([acted.promise, delay(1500, false)])) || !this.#delays.delete(key)) return;
      caught.resolve(released.resolve);
      await Promise.race([released.promise, delay(5000)]);
    });
    try {
      await act();
      acted.resolve(true);
      return await Promise.race([caught.promise, delay(2000, undefined)]);
    } finally {
      this.#delays.delete(key);
    }
  }
}

/** Returns the Machines whose Nodes are Ready and take Pods. */
export function serving({ machines, nodes }: SimulatedCluster): readonly SimulatedMachine[] {
  return machines.filter(({ name }) => nodes.some((node) => node.name === name && node.ready === 'True' && !node.unschedulable));
}

/** Returns the Machines that have an etcd member. */
export function members({ machines, etcd }: SimulatedCluster): readonly SimulatedMachine[] {
  return machines.filter((machine) => etcd.members.some(({ id }) => id === machine.etcd?.memberId));
}

/** Returns the names of the Machines with a claimed or retained volume. A story names each claim after its Machine. */
export function withData({ workloads: { stored = [] }, machines }: SimulatedCluster): readonly string[] {
  const claims = stored.filter(({ kind }) => kind === 'PersistentVolumeClaim').map(({ metadata }) => metadata.name);
  const volumes = stored.filter(({ kind }) => kind === 'PersistentVolume').map(({ metadata }) => metadata.name);
  return machines.map(({ name }) => name).filter((name) => claims.includes(name) || volumes.includes(`pv-retained-${name}`));
}

export function without(these: readonly SimulatedMachine[], those: readonly SimulatedMachine[]): readonly SimulatedMachine[] {
  return these.filter(({ name }) => !those.some((other) => other.name === name));
}
