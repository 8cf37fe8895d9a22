import { findCluster } from '../../../client/temporal/clusters.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../domain/state/plan-parts.ts';
import { viewCluster, type ClusterView } from '../../../domain/status/cluster-view.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../simulator/rules/state.ts';
import type { Installation, Part } from './installation.ts';
import { Belongings } from './belongings.ts';
import { Judge } from './judge.ts';
import { KeyJudge, keysOf } from './key-judge.ts';
import { checkedObject, type Manifest, plainManifest } from './manifest.ts';
import { plannedOperations } from '../../../domain/state/operations-of.ts';
import { isStopped } from '../../../domain/state/operation.ts';
import { planChangedError } from '../../../domain/plan/agreed-plan.ts';
import { noSafeStepError } from '../../../domain/holds/blocked.ts';
import { forcingDeeds, withData, without } from './world.ts';
import { WriterJudge } from './writer-judge.ts';
import { writerPod } from '../writer.ts';
import { isKnownOff, isSilent } from '../../../simulator/rules/machines.ts';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

/** How long a cluster may lack a workflow. */
const unmanagedMs = 30_000;
/** Errors of operations that only Slipway's own mishaps can cause. */
const ownErrors = /Store|RecordConflict|StepTerminated|StepUnderWay|SecretNotFound|HEARTBEAT|EFBIG/;

/** A cluster of a story. It reads the workflow's state only to know when steps run; the judge gets what a user sees. */
export class StoryCluster {
  readonly name: string;
  readonly judge = new Judge();
  readonly keyJudge = new KeyJudge();
  readonly writerJudge = new WriterJudge();
  readonly belongings: Belongings;
  /** What was last asked for. Undefined after a command that returns to an earlier specification. */
  asked: Manifest | undefined;
  /** True if nothing has run or changed between the last two looks. */
  isAtRest = false;
  /** True once the autoscaler may have chosen other replicas than people have. */
  isAutoscaled = false;
  /** True once Machines may be drained without being replaced. */
  keepsMachines = false;
  /** True once a volume was bound. */
  hasData = false;
  /** True once a fault has hit the cluster, which may stop its operations. */
  isHarmed = false;
  /** The Machines whose data a person has given up, and the operations that were open then. */
  agreement: { readonly machines: readonly string[]; readonly operations: string } | undefined;
  readonly #installation: Installation;
  /** The simulated cluster when the home was copied. */
  #copied: SimulatedCluster | undefined;
  #unmanagedSince: number | undefined;
  #state: ClusterState | undefined;

  constructor(installation: Installation, name: string) {
    this.name = name;
    this.#installation = installation;
    this.belongings = new Belongings(join(installation.home, 'backups', name));
    installation.world.witnesses.set(name, (deed) => {
      if (deed.operation === 'writeFiles') return this.keyJudge.witness(deed.before, deed.after);
      this.writerJudge.witness(deed);
      if (forcingDeeds.some((operation) => operation === deed.operation)) return;
      this.judge.witness(deed);
      this.belongings.witness(deed.before, deed.after);
    });
    installation.world.mourners.set(name, (last) => this.belongings.witness(last, undefined));
  }

  get simulated(): SimulatedCluster {
    const found = this.#installation.world.find(this.name);
    if (found === undefined) throw new Error(`the simulator has no cluster ${this.name}`);
    return found;
  }

  get view(): ClusterView {
    if (this.#state === undefined) throw new Error(`Slipway has no cluster ${this.name}`);
    return viewCluster(this.#state);
  }

  get version(): number | undefined {
    return this.#state?.version;
  }

  get hasMovedOn(): boolean {
    return this.#state?.movedOn !== undefined;
  }

  get isManaged(): boolean {
    return this.#state !== undefined && this.#unmanagedSince === undefined;
  }

  /** Returns the state, or undefined while the cluster has no workflow. */
  async #read(): Promise<ClusterState | undefined> {
    const state = await findCluster(this.#installation.session, this.name);
    const since = this.#unmanagedSince ?? Date.now();
    this.#unmanagedSince = state === undefined ? since : undefined;
    if (state !== undefined || Date.now() - since < unmanagedMs || !this.#installation.isCalmSince(Date.now() - unmanagedMs)) return state;
    throw new Error(
      `rule 7: ${this.name} ${this.#installation.world.find(this.name) === undefined ? 'was deleted' : 'is left without a workflow'}`,
    );
  }

  async look(): Promise<void> {
    const before = this.version;
    this.isAtRest = false;
    this.belongings.look();
    await this.judge.look(async () => {
      this.#state = (await this.#read()) ?? this.#state;
      // Machines that hold data are upgraded in place.
      if (this.hasData && this.#state?.desired.controlPlane.version !== plainManifest.version) this.keepMachines();
      return this.isManaged ? this.view : undefined;
    });
    if (this.#state === undefined || !this.isManaged) return;
    this.#judgeStops();
    this.writerJudge.look(this.simulated);
    if (this.#state.desired.mirror !== undefined && this.#state.infrastructureReady) this.#showNodes();
    const { operations, rollout } = this.view;
    const isHeld = (this.#state.paused ?? this.#state.holdUps) !== undefined || plannedOperations(this.#state).some(isStopped);
    const isIdle = runningSteps(this.#state).length === 0;
    this.isAtRest = isIdle && (operations.length === 0 || (isHeld && before === this.version));
    if (this.isAtRest) this.judge.rest(this.simulated, { isWhole: operations.length === 0 && rollout === null && !isHeld });
  }

  /** Only a fault of the cluster, or a plan that no longer fits, may stop an operation. */
  #judgeStops(): void {
    for (const { id, verb, phase, evidence } of this.view.operations) {
      const isAtKeys = this.#state?.steps.some((step) => step.operation === id && step.kind === 'RotateKeys' && step.state === 'Blocked');
      if (verb === 'recover' && isAtKeys) this.judge.faults.push(`rule 8: ${id} is Blocked by a rotation`);
      const why = `${evidence?.error}: ${evidence?.message}`;
      const isExplained = this.isHarmed ? !ownErrors.test(why) : [planChangedError, noSafeStepError].includes(evidence?.error ?? '');
      if (phase === 'Undoing' || (phase === 'Blocked' && !isExplained)) this.judge.faults.push(`rule 7: ${id} is ${phase} by ${why}`);
    }
  }

  /** The IDs of the open operations. */
  get openOperations(): string {
    return this.view.operations.map(({ id }) => id).join();
  }

  /** True if what is put back, with the backups that then exist, may lack keys that the Machines have got. */
  losesKeys(part: Part): boolean {
    const now = keysOf(this.#installation.world.find(this.name)?.machines ?? []);
    const [isBackedUp, { rotation }] = [part === 'store', { ...this.#state?.keys }];
    const hasNew = this.#copied !== undefined && now.difference(keysOf(this.#copied.machines)).size > 0;
    return isBackedUp
      ? rotation !== undefined && (rotation.review === undefined || rotation.isBack === true)
      : hasNew || rotation !== undefined;
  }

  noteCopy(): void {
    this.#copied = this.#installation.world.find(this.name);
  }

  /** An older home lacks the wishes that came after it. What they have done to the cluster must stay. */
  notePutBack(part: Part): void {
    if (part === 'home') this.belongings.forget();
    if (part !== 'home' || this.#copied === undefined) return;
    this.forget();
    // The story may have deleted the cluster since the copy.
    this.judge.protect(without(this.#installation.world.find(this.name)?.machines ?? [], this.#copied.machines));
  }

  forget(): void {
    this.asked = this.agreement = undefined;
    this.judge.forget();
  }

  /** Notes a confirmed pause. It does not hold a recovery that has begun. */
  notePause(): void {
    if (!this.view.operations.some(({ verb }) => verb === 'recover')) this.judge.hold('pause', undefined, { isStrict: true });
  }

  #showNodes(): void {
    const nodes = this.simulated.nodes.map(({ name, ready }) => ({
      name,
      ready,
      reason: 'Story',
      message: '',
      kubeletVersion: '',
      readySince: 0,
    }));
    this.#installation.mirrors.change(this.name, () => ({ nodes }));
  }

  /** True if kubectl would list the Machines that exist, and no deletion is left. */
  get isMirrored(): boolean {
    if (this.#state?.desired.mirror === undefined) return true;
    const shown = this.#installation.mirrors.read(this.name).objects.filter(({ kind }) => kind === 'Machine');
    const names = shown.map(({ metadata }) => metadata.deletionTimestamp ?? metadata.name);
    return isDeepStrictEqual(new Set(names), new Set(this.simulated.machines.map(({ name }) => name)));
  }

  /** Ends the faults that no command of Slipway can end. */
  async heal(): Promise<void> {
    const [{ world }, cluster] = [this.#installation, this.simulated.uid];
    await world.call('control/clearFaults', { cluster });
    await world.call('apply', { cluster, objects: [], stored: [checkedObject(true)] });
    for (const { name, partitioned, frozen, power } of this.silentHosts) {
      // The writer's host stays lost, so that only a fence can move the writer.
      const isLost = partitioned || frozen === true || !power.on;
      if (!isLost || name !== writerPod(this.simulated)?.node) await this.bringBack(name);
    }
  }

  /** The Machines that do not answer, except those that Slipway only has to switch on. */
  get silentHosts(): readonly SimulatedMachine[] {
    return this.simulated.machines.filter((machine) => machine.unreachable || (isSilent(machine) && !isKnownOff(machine)));
  }

  /** Switches a Machine on, lets it continue, and connects it again. */
  async bringBack(machine: string): Promise<void> {
    const [{ world }, cluster] = [this.#installation, this.simulated.uid];
    await world.call('control/setPower', { cluster, machine, on: true });
    await world.call('control/setFrozen', { cluster, machine, frozen: false });
    await world.call('control/setPartitioned', { cluster, machine, partitioned: false });
    await world.call('control/setUnreachable', { cluster, machine, unreachable: false });
    this.writerJudge.noteReturn(machine);
  }

  /** Expects patches or upgrades in place. They drain one Machine of each pool without a replacement, and hooks do not hold them. */
  keepMachines(): void {
    this.keepsMachines = true;
    this.judge.allowUnavailable(3);
    this.judge.release('hook');
  }

  /** Tells the judge what a command allows, before Slipway can act on it. */
  announce(command: string): void {
    const { judge } = this;
    const named = /^(?:delete machine|remediate|breakfix \w+) (\S+)/.exec(command)?.[1];
    if (named !== undefined) judge.excuse(named);
    if (named !== undefined && command.includes('--allow-data-loss')) this.belongings.giveUp(named);
    if (/^(?:apply|recover|delete cluster).*--allow-data-loss/.test(command)) {
      for (const machine of withData(this.simulated)) this.belongings.giveUp(machine);
    }
    if (command.endsWith('deletion-protection-')) this.belongings.isProtected = false;
    if (/^(?:apply|rollout)/.test(command)) judge.allowCanaries();
    if (command.startsWith('recover')) {
      judge.beginRecovery();
      this.writerJudge.beginRecovery(this.#installation.world.find(this.name));
    }
    if (/^recover|^rollout undo|--abort/.test(command)) this.asked = undefined;
    for (const [pattern, ...holds] of releases) if (pattern.test(command)) judge.release(...holds);
  }

  /** Tells the judge what the plan of an accepted command has shown. */
  accept(command: string, output: string): void {
    if (/^(?:apply|scale|rollout|recover|host patch|(?:resume|approve) fleet)|--abort/.test(command)) this.judge.protect([]);
    if (command.endsWith('deletion-protection=true')) this.belongings.isProtected = true;
    const drains = output.match(/^ *[-~] \S+(?: \d+\))? {2}/gm)?.length ?? 0;
    // Such a plan says that it cannot show all steps, and a retry accepts a plan that has changed.
    const isOpenEnded = /(?<!first) waits?: /.test(output) || /--retry|^resume fleet/.test(command);
    this.judge.allowDrains(isOpenEnded ? Infinity : drains);
    for (const [, machine = ''] of output.matchAll(/(\S+) stays on its host/g)) this.judge.keepHost(machine);
    if (/continues operation \S+, which \S+ cancelled/.test(output)) this.judge.release('cancel');
  }
}

/** Commands, and the holds that each may end. */
const releases = [
  [/^resume cluster \S+$/, 'pause'],
  [/^rollout (?:resume|undo)/, 'rollout pause'],
  [/^approve cluster/, 'gate'],
  [/--outside-window/, 'window'],
  [/^annotate .*-$/, 'hook'],
  [/^host patch/, 'gate', 'rollout pause', 'cancel'],
  [/^rollout (?:restart|undo)|--abort|^resume fleet|^apply -f \S+\.yaml/, 'cancel'],
  [/^rollout undo cluster|--abort/, 'window', 'gate', 'rollout pause'],
] as const;
