import type { ClusterView } from '../../../domain/status/cluster-view.ts';
import { hasQuorum } from '../../../simulator/rules/members.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../simulator/rules/state.ts';
import type { Manifest } from './manifest.ts';
import { members, serving, without, type Deed } from './world.ts';

type Covers = (machine: Pick<SimulatedMachine, 'role' | 'owner'> & { readonly name?: string }) => boolean;

/**
 * Something that forbids to replace the Machines that it covers. It counts from the cluster's next rest, because running steps finish.
 * `isStrict`: it also forbids to remove or remediate them.
 */
type Hold = {
  readonly covers: Covers;
  readonly isStrict: boolean;
  readonly taken: string[];
  /** Machines that scaling may take. */ spare?: number;
};

const isWorker: Covers = ({ role }) => role === 'worker';
const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

/** Judges one cluster by what happens in the simulated world, and by what `slipway get cluster` and the plans show. */
export class Judge {
  readonly faults: string[] = [];
  /** Machines that have failed, or that a person has named. They may go at any time. */
  readonly #excused = new Set<string>();
  /** Machines that a recovery has left on the hosts of another template, and has named. */
  readonly #keptHosts = new Set<string>();
  readonly #holds = new Map<string, Hold>();
  /** Machines that were taken out of service since the last look, each with the number of workers that still served. */
  #taken: { readonly machine: SimulatedMachine; readonly left: number; readonly holds: readonly Hold[] }[] = [];
  #owners: readonly { readonly role: SimulatedMachine['role']; readonly owner: string; readonly replicas: number }[] = [];
  #fewestWorkers = 0;
  #maxUnavailable = 0;
  /** Number of drains that plans have shown, and that have not happened yet. */
  #planned = 0;
  #backedUpVersions: readonly string[] = [];
  #isRecovering = false;
  /** Machines that the cluster has got since the copy that was put back, until a person asks for a change. */
  #gained: readonly SimulatedMachine[] = [];

  witness({ operation, before, after }: Deed): void {
    if (operation === 'takeSnapshot') {
      this.#backedUpVersions = [...this.#backedUpVersions, ...members(before).map(({ version }) => version)];
    }
    if (this.#isRecovering) return;
    if (operation !== 'restartMachine' && hasQuorum(before) && !hasQuorum(after)) {
      this.faults.push(`rule 1: ${operation} has cost the quorum`);
    }
    for (const { name, version } of without(members(before), members(after))) {
      const isLast = members(after).every((other) => other.version > version);
      if (isLast && !this.#backedUpVersions.includes(version)) {
        this.faults.push(`rule 3: ${name}, the last member of ${version}, went without a backup`);
      }
    }
    if (without(after.machines, before.machines).length > 0 && this.#holds.get('pause')?.spare !== undefined) {
      this.faults.push('rule 3: a Machine was made in a paused cluster');
    }
    for (const made of without(after.machines, before.machines)) {
      const newer = this.#gained.filter(({ owner }) => owner === made.owner);
      if (newer.length > 0 && newer.every(({ version }) => version > made.version)) {
        this.faults.push(`rule 7: ${made.name} was made at ${made.version}, from a state that was put back`);
      }
    }
    for (const machine of operation === 'restartMachine' ? [] : without(serving(before), serving(after))) {
      const holds = [...this.#holds.values()].filter(({ covers, spare }) => spare !== undefined && covers(machine));
      this.#taken.push({ machine, left: serving(after).filter(isWorker).length, holds });
    }
  }

  /** Judges the Machines that were taken so far. It reads the cluster afterwards, because lower replicas may explain them. */
  async look(read: () => Promise<ClusterView | undefined>): Promise<void> {
    const count = this.#taken.length;
    const view = await read();
    if (view === undefined) return;
    const taken = this.#taken.splice(0, count);
    this.#noteReplicas(view);
    for (const { machine, left, holds } of taken) {
      const isExcused = this.#excused.has(machine.name);
      // Calls `covers` again, because `witness` used an older view. A rollout pause ends when its MachineDeployment is dropped.
      for (const hold of holds) if (hold.covers(machine) && (hold.isStrict || !isExcused)) hold.taken.push(machine.name);
      if (isExcused) continue;
      if (this.#gained.some(({ name }) => name === machine.name)) {
        this.faults.push(`rule 7: ${machine.name} was drained, which the cluster has got since the copy that was put back`);
      }
      if ((this.#planned -= 1) < 0) this.faults.push(`rule 3: no plan has shown the drain of ${machine.name}`);
      const needed = this.#fewestWorkers - this.#maxUnavailable;
      if (isWorker(machine) && left < needed) {
        this.faults.push(`rule 2: without ${machine.name}, ${left} workers serve instead of ${needed}`);
      }
    }
    for (const [name, { isStrict, spare = 0, taken: names }] of this.#holds) {
      if (names.length > (isStrict ? 0 : spare)) this.faults.push(`rule 3: ${names.join()} was drained against the ${name}`);
    }
  }

  #noteReplicas({ controlPlane, machineDeployments }: ClusterView): void {
    const before = this.#owners;
    this.#owners = [
      { role: 'control-plane', owner: controlPlane.name, replicas: controlPlane.replicas },
      ...machineDeployments.map(({ name, replicas }) => ({ role: 'worker' as const, owner: name, replicas })),
    ];
    const total = (owners: typeof before, covers: Covers): number => sum(owners.filter(covers).map(({ replicas }) => replicas));
    const fewer = (covers: Covers): number => Math.max(0, total(before, covers) - total(this.#owners, covers));
    this.#fewestWorkers -= fewer(isWorker);
    for (const hold of this.#holds.values()) {
      const scaledDown = sum(this.#owners.filter(hold.covers).map(({ owner }) => fewer((each) => each.owner === owner)));
      if (hold.spare !== undefined) {
        hold.spare += scaledDown + (before.length === this.#owners.length && scaledDown > 0 ? 0 : fewer(hold.covers));
      }
    }
  }

  /** Notes that no step runs. `isWhole`: nothing is left to do either. */
  rest(cluster: SimulatedCluster, { isWhole }: { readonly isWhole: boolean }): void {
    for (const hold of this.#holds.values()) {
      const byOwner = Map.groupBy(cluster.machines.filter(hold.covers), ({ owner }) => owner);
      const wanted = (name: string): number => this.#owners.find(({ owner }) => owner === name)?.replicas ?? 0;
      const excused = cluster.machines.filter(({ name }) => this.#excused.has(name)).length;
      hold.spare ??= excused + sum([...byOwner].map(([owner, { length }]) => Math.max(0, length - wanted(owner))));
    }
    if (!isWhole) return;
    this.#isRecovering = false;
    this.#fewestWorkers = serving(cluster).filter((machine) => isWorker(machine) && !this.#excused.has(machine.name)).length;
  }

  hold(name: string, covers: Covers = () => true, { isStrict = false } = {}): void {
    if (!this.#holds.has(name)) this.#holds.set(name, { covers, isStrict, taken: [] });
  }

  /** Ends the holds whose names begin so. */
  release(...beginnings: readonly string[]): void {
    for (const name of this.#holds.keys()) if (beginnings.some((each) => name.startsWith(each))) this.#holds.delete(name);
  }

  /** Drops the holds, and the drains that only a newer state of Slipway could explain. */
  forget(): void {
    this.#holds.clear();
    this.#taken = [];
    this.#fewestWorkers = 0;
  }

  /** Forbids to take these Machines back. */
  protect(gained: readonly SimulatedMachine[]): void {
    this.#gained = gained;
  }

  /** Lets a Machine go. If it recovers or returns, its replacement may go instead. */
  excuse(machine: string): void {
    this.#excused.add(machine);
    this.#fewestWorkers -= 1;
    this.#planned += 1;
    for (const hold of this.#holds.values()) if (hold.spare !== undefined) hold.spare += 1;
  }

  /** Lets the gate `after-canary` pass one Machine of each pool: the canary's predecessor, or a canary that is taken back. */
  allowCanaries(): void {
    const hold = this.#holds.get('gate after-canary');
    if (hold?.spare !== undefined) hold.spare += this.#owners.filter(isWorker).length;
  }

  allowDrains(count: number): void {
    this.#planned += count;
  }

  allowUnavailable(count: number): void {
    this.#maxUnavailable = Math.max(this.#maxUnavailable, count);
  }

  keepHost(machine: string): void {
    this.#keptHosts.add(machine);
  }

  /** A recovery stops etcd and brings back an older manifest, so only `Belongings` judges until it is over. */
  beginRecovery(): void {
    this.#isRecovering = true;
    this.#holds.clear();
  }

  /** Returns how the world differs from a manifest. Machines that have failed, and `drained` others, do not count, unless `isExact`. */
  differences(
    cluster: SimulatedCluster,
    { version, controlPlane, pools }: Manifest,
    { isExact = false, drained = 0 } = {},
  ): readonly string[] {
    const groups = [controlPlane, ...pools];
    const templateOf = ({ name, owner, timing }: SimulatedMachine): number | undefined =>
      this.#keptHosts.has(name) ? groups.find((group) => owner === `${cluster.name}-${group.name}`)?.template : timing.node;
    const wanted = groups.flatMap(({ name, replicas, template }) =>
      Array.from({ length: replicas }, () => `${cluster.name}-${name} at ${version} with template ${template}`),
    );
    const healthy = serving(cluster).filter(({ name }) => isExact || !this.#excused.has(name));
    const found = healthy.map((machine) => `${machine.owner} at ${machine.version} with template ${templateOf(machine)}`);
    const slack = isExact ? 0 : this.#excused.size + drained;
    return [
      ...[...new Set([...wanted, ...found])].flatMap((kind) => {
        const [asked = 0, there = 0] = [wanted, found].map((list) => list.filter((each) => each === kind).length);
        return there > asked || there + slack < asked ? [`${there} instead of ${asked} Machines of ${kind}`] : [];
      }),
      ...(isExact ? without(cluster.machines, healthy).map(({ name }) => `${name} does not serve`) : []),
    ];
  }
}
