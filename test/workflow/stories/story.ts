import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { exitCodeOf } from '../../../cli/exit-codes.ts';
import { ClusterUnreadableError, NoWorkerError } from '../../../client/errors.ts';
import type { FleetView } from '../../../domain/fleet/view-fleet.ts';
import { FleetJudge } from './fleet-judge.ts';
import type { Installation, Listener, Part, Terminal } from './installation.ts';
import { plainManifest, renderCluster, renderFleet, type Manifest } from './manifest.ts';
import { StoryCluster } from './story-cluster.ts';
import type { Ended } from './terminal-thread.ts';
import { serving } from './world.ts';
import { writer } from '../writer.ts';
import { until } from '../../e2e/harness/until.ts';

/** How a story begins. `fleet`: it has staging and production, and this lies between their waves. */
export type Opening = Partial<Manifest> & { readonly fleet?: 'approval' | 'soak' | undefined; readonly hasWriter?: boolean };

/** Flags that a story adds to the commands that have them, so that no command asks or waits. */
const addedFlags = [
  [/^(?:apply|scale|delete|rollout (?:restart|undo)|recover|host patch)\b|--abort/, '--yes -o wide'],
  [
    /^(?:apply|scale|delete|rollout (?:restart|undo)|recover|host patch|resume|cancel|remediate|breakfix|certs|etcd|backup create)\b(?!.*--timeout)/,
    '--detach',
  ],
] as const;

/** How long a story's clusters may fail to answer, while new workers replay the histories of all stories. */
const silenceMs = 4 * 60_000;

let count = 0;

/** Ends a story whose clusters are newer than the store that was put back. Their keys are lost, so Slipway cannot manage them. */
export class ForgottenError extends Error {}

/** One cluster or a small fleet, with its files and with all that was done to it. */
export class Story implements Listener {
  readonly name = `s${(count += 1)}`;
  readonly installation: Installation;
  readonly clusters: readonly [StoryCluster, ...StoryCluster[]];
  readonly transcript: string[] = [];
  readonly commands: string[] = [];
  /** The manifest that was last accepted, and the one before it. */
  manifest: Manifest;
  earlier: Manifest;
  /** The reason that CI gives its applies of `manifest`. */
  commitId = 'commit-0';
  fleet: FleetView | undefined;
  /** When the worker last failed to answer. */
  unansweredAt = 0;
  readonly faults: string[] = [];
  readonly fleetJudge = new FleetJudge();
  /** Clusters that CI creates beside the story's own. */
  others: StoryCluster[] = [];
  /** The events of this story, and the mishaps of the others that it has met. */
  readonly met: string[] = [];
  /** True if an older store may lack the newest manifest. */
  isBehind = false;
  /** When an older home was last put back. */
  homeReturnedAt = 0;
  /** Lets go of the answer that Slipway is waiting for. */
  endWait: (() => void) | undefined;
  readonly #opening: Opening;
  #hasBegun = false;
  #answeredAt = Date.now();
  #isInCopy = false;
  #isForgotten = false;
  readonly #startedAt = Date.now();

  constructor(installation: Installation, opening: Opening) {
    const { fleet, hasWriter: _hasWriter, ...settings } = opening;
    const cluster = (stage: string) => new StoryCluster(installation, `${this.name}-${stage}`);
    this.installation = installation;
    this.clusters = fleet === undefined ? [cluster('lab')] : [cluster('staging'), cluster('prod')];
    this.manifest = this.earlier = { ...plainManifest, ...settings };
    this.#opening = opening;
    installation.listeners.add(this);
  }

  meet(mishap: string): void {
    this.met.push(`met: ${mishap}`);
    this.note(`# to all stories: ${mishap}`);
  }

  noteCopy(): void {
    this.#isInCopy = this.#hasBegun;
    for (const cluster of this.clusters) cluster.noteCopy();
  }

  notePutBack(part: Part): void {
    if (part === 'database') return;
    if (part === 'home') this.homeReturnedAt = Date.now();
    this.others = [];
    this.forget([]);
    if (!this.#isInCopy && this.commands.length > 0) this.#isForgotten = true;
    if (this.clusters.some((cluster) => cluster.losesKeys(part))) this.#isForgotten = true;
    for (const cluster of this.clusters) cluster.notePutBack(part);
  }

  /** Notes that Slipway may lack the newest wishes for the fleet, and for these clusters. */
  forget(clusters: readonly StoryCluster[]): void {
    this.isBehind = true;
    this.fleetJudge.forget();
    for (const cluster of clusters) cluster.forget();
  }

  /** Returns the path of a cluster's file, or of the folder with all files. */
  path(cluster?: StoryCluster): string {
    return join(this.installation.home, this.name, cluster === undefined ? '' : `${cluster.name}.yaml`);
  }

  async begin(): Promise<void> {
    const { fleet, hasWriter = false } = this.#opening;
    await mkdir(this.path());
    await this.#write(this.manifest);
    for (const cluster of this.clusters) await this.must(`apply -f ${this.path(cluster)} --on-failure undo`);
    while (!(await this.settle()));
    for (const { simulated } of hasWriter ? this.clusters : []) {
      await this.installation.world.call('apply', { cluster: simulated.uid, objects: [writer] });
    }
    this.#hasBegun = true;
    if (fleet !== undefined) {
      await writeFile(join(this.path(), 'fleet.yaml'), renderFleet(this.name, { approval: fleet === 'approval' }));
    }
    for (const cluster of this.clusters) this.#noteApplied(cluster);
    await this.look();
    if (this.manifest.keys) for (const { name } of this.clusters) await this.must(`backup create ${name} --timeout 2m`);
  }

  /** Begins the create of another cluster, whose Nodes need some seconds to start. Only an older command may be refused. */
  async createAnother(older?: Terminal): Promise<void> {
    const other = new StoryCluster(this.installation, `${this.name}-other${this.commands.length}`);
    const path = join(this.installation.home, `${other.name}.yaml`);
    await writeFile(path, renderCluster(other.name, { ...plainManifest, pools: [{ name: 'a', replicas: 1, template: 300_000 }] }));
    const { code, stderr } = await (older ?? this.installation.slipway)(['apply', '-f', path, '--yes', '--detach', '--on-failure=undo']);
    this.note(`slipway apply -f ${path}   # ${code}: ${/^Error.*/m.exec(stderr)?.[0] ?? ''}`);
    if (code === 0) this.others.push(other);
    else if (older !== undefined && code === exitCodeOf('noWorker')) {
      throw new Error('rule 7: an older command is refused without the reason');
    }
  }

  note(line: string): void {
    this.transcript.push(
      `${((Date.now() - this.#startedAt) / 1000).toFixed(1).padStart(6)}  ${line.replaceAll(`${this.installation.home}/`, '')}`,
    );
  }

  /** Runs a command as a person would. A refusal is no fault, but a crash is. */
  async slipway(command: string, terminal: Terminal = this.installation.slipway): Promise<Ended> {
    this.commands.push(command);
    const named = this.clusters.filter(({ name }) => command.includes(name));
    const concerned = named.length > 0 ? named : this.clusters;
    for (const cluster of concerned) cluster.announce(command);
    if (command.startsWith('resume fleet')) this.fleetJudge.resume();
    const flags = addedFlags.filter(([pattern]) => pattern.test(command)).map(([, flag]) => flag);
    const ended = await terminal([command, ...flags].join(' ').split(' '));
    const { code, stderr } = ended;
    const isAccepted = !isRefusal(ended);
    const answer = isAccepted ? stderr.split('\n').findLast((line) => /^(?:cluster|fleet|✓)/.test(line)) : /^Error.*/m.exec(stderr)?.[0];
    this.note(`slipway ${command}   # ${code}: ${answer ?? ''}`);
    if (code === exitCodeOf('usage') || code === exitCodeOf('invalidManifest') || stderr.includes('TypeError')) throw new Error(stderr);
    if (isAccepted) for (const cluster of concerned) cluster.accept(command, stderr);
    return ended;
  }

  async must(command: string): Promise<void> {
    const { code, stderr } = await this.slipway(command);
    if (code !== 0) throw new (this.#isForgotten ? ForgottenError : Error)(stderr);
  }

  /** Commits a manifest, and lets CI apply it. A commit that is refused is taken out again. */
  async commit(manifest: Manifest, flags = ''): Promise<Ended> {
    const isChanged = !isDeepStrictEqual(manifest, this.manifest);
    const commitId = isChanged ? `commit-${this.commands.length}` : this.commitId;
    const isFleet = this.#opening.fleet !== undefined;
    await this.#write(manifest);
    for (const { judge } of this.clusters) {
      if (!manifest.isWindowClosed) judge.release('window');
      if (manifest.gate !== this.manifest.gate) judge.release('gate');
      judge.allowUnavailable(manifest.maxUnavailable * Math.max(manifest.pools.length, this.manifest.pools.length));
    }
    if (isChanged) this.#allowOvertaking();
    if (isChanged || flags.includes('--force')) this.fleetJudge.changeManifest();
    const ended = await this.slipway(`apply -f ${this.path(isFleet ? undefined : this.clusters[0])} --reason ${commitId} ${flags}`.trim());
    if (isFleet && (this.fleet !== undefined || (isChanged && !isRefusal(ended)))) {
      // Another story may have killed the worker.
      await until('the fleet', () => this.#readFleet().then(() => true));
    }
    if (isRefusal(ended)) {
      const goesOn =
        this.fleet?.clusters.some(({ phase }) => phase === 'Pending') === true &&
        ['Running', 'WaitingForApproval'].includes(this.fleet.phase);
      if (isChanged && goesOn && !/(?:pause|cancel) fleet/.test(ended.stderr)) {
        throw new Error('rule 3: the fleet goes on with the earlier commit, and the refusal does not say so');
      }
      await this.#write(this.manifest);
      return ended;
    }
    if (isChanged) [this.earlier, this.manifest, this.commitId] = [this.manifest, manifest, commitId];
    // A fleet's cluster gets its manifest at an unknown time, so people's commands may come before or after it.
    for (const cluster of this.clusters) cluster.asked = undefined;
    if (!isFleet) this.#noteApplied(this.clusters[0]);
    this.isBehind = false;
    return ended;
  }

  /** The fleet may give a cluster the earlier commit while the next is planned. That plan cannot show the earlier one's new Machines. */
  #allowOvertaking(): void {
    const { controlPlane, pools } = this.manifest;
    const members = this.fleet?.phase === 'Running' ? this.fleet.clusters : [];
    const next = members.find(({ phase, operation }) => phase === 'Pending' || (phase === 'Changing' && operation === null));
    const cluster = this.clusters.find(({ name }) => name === next?.name);
    for (const { replicas } of [controlPlane, ...pools]) cluster?.judge.allowDrains(replicas);
  }

  #noteApplied(cluster: StoryCluster): void {
    const { judge, view } = cluster;
    const { isWindowClosed, gate, maxUnavailable, pools } = this.manifest;
    cluster.asked = this.manifest;
    judge.allowUnavailable(maxUnavailable * pools.length);
    // An approval or --outside-window may still count for a rollout that was under way.
    if (view.operations.length > 0 || view.rollout !== null) return;
    if (isWindowClosed && !this.#hasSaid('--outside-window')) judge.hold('window');
    // An apply that catches up may begin a rollout, whose canaries the hold would not know.
    if (gate === 'after-canary' && this.isBehind) return;
    if (gate === undefined || this.#hasSaid('approve cluster')) return;
    judge.hold(`gate ${gate}`, ({ role }) => role === (gate === 'control-plane' ? gate : 'worker'));
  }

  #hasSaid(words: string): boolean {
    return this.commands.some((line) => line.includes(words));
  }

  async #write(manifest: Manifest): Promise<void> {
    for (const cluster of this.clusters) await writeFile(this.path(cluster), renderCluster(cluster.name, manifest));
  }

  async #readFleet(): Promise<void> {
    // Asks through the command, because this process cannot talk to a newer worker.
    const { code, stdout, stderr } = await this.installation.slipway(['status', 'fleet', this.name, '-o', 'json']);
    if (stdout === '' && code !== exitCodeOf('notFound')) throw new NoWorkerError({ what: stderr });
    this.fleet = stdout === '' ? undefined : JSON.parse(stdout);
  }

  /**
   * Shows the judges the clusters. Returns true if they are all at rest.
   * @throws the first fault that a judge has found
   */
  async look(): Promise<boolean> {
    const [staging, production] = this.clusters;
    const before = JSON.stringify(this.fleet);
    await this.installation.untilUp();
    if (this.#isForgotten) await this.#endForgotten();
    const askedAt = Date.now();
    try {
      if (this.fleet !== undefined) await this.#readFleet();
      for (const cluster of [...this.clusters, ...this.others]) await cluster.look();
    } catch (error) {
      const isSilent = error instanceof NoWorkerError || error instanceof ClusterUnreadableError;
      if (!isSilent && this.installation.isCalmSince(askedAt)) throw error;
      this.unansweredAt = Date.now();
      if (this.unansweredAt - this.#answeredAt > silenceMs) {
        throw new Error(`rule 7: no worker answers: ${String(error)}`, { cause: error });
      }
      return false;
    }
    this.#answeredAt = Date.now();
    if (!this.clusters.every(({ isManaged }) => isManaged)) return false;
    const isAtRest = this.clusters.every((cluster) => cluster.isAtRest) && before === JSON.stringify(this.fleet) && !this.#isFleetMoving();
    if (this.fleet !== undefined && production !== undefined) {
      this.fleetJudge.look(this.fleet, production.view, { doubt: this.#doubt(staging), commitId: this.commitId, isAtRest });
    }
    const [fault] = [...this.clusters, ...this.others]
      .flatMap(({ judge, keyJudge, writerJudge, belongings }) => [belongings, keyJudge, writerJudge, judge].flatMap(({ faults }) => faults))
      .concat(this.fleetJudge.faults, this.faults);
    if (fault !== undefined) throw new Error(fault);
    return isAtRest;
  }

  /**
   * Ends the story with a script that deletes the first cluster, and agrees to nothing but `--yes`.
   * @throws if that loses something, or is refused although nothing would be lost
   */
  async deleteCarelessly(): Promise<void> {
    const [{ name, belongings, hasData }] = this.clusters;
    const askedAt = Date.now();
    const { code, stderr } = await this.slipway(`delete cluster ${name} --timeout 5m`);
    belongings.look();
    if (belongings.faults[0] !== undefined) throw new Error(belongings.faults[0]);
    if (code !== 0 && !hasData && !belongings.isProtected && !stderr.includes('is protected') && this.installation.isCalmSince(askedAt)) {
      throw new Error(`rule 5: a cluster without data is not deleted\n${stderr}`);
    }
  }

  /** Shows the judges a new kubeconfig of each cluster that has rotated a key out. */
  async getKubeconfigs(): Promise<void> {
    for (const { name, keyJudge } of this.clusters.filter((cluster) => cluster.keyJudge.hasRetired)) {
      keyJudge.readKubeconfig((await this.installation.slipway(['get', 'kubeconfig', name])).stdout);
    }
  }

  /**
   * Makes a new cluster from the oldest backup of the first one, if that has rotated a key out and is deleted.
   * @throws if the new cluster trusts such a key
   */
  async recoverDeleted(): Promise<void> {
    const [{ name, keyJudge, belongings }] = this.clusters;
    const [{ world }, [oldest]] = [this.installation, belongings.backups];
    if (!keyJudge.hasRetired || oldest === undefined || world.find(name) !== undefined) return;
    const again = new StoryCluster(this.installation, `${this.name}-again`);
    this.others.push(again);
    await this.must(`recover cluster/${again.name} --from ${oldest} --timeout 5m`);
    keyJudge.rest(again.simulated);
    if (keyJudge.faults[0] !== undefined) throw new Error(keyJudge.faults[0]);
  }

  /** Gives Slipway some seconds in which it must not delete the clusters that its store lacks. */
  async #endForgotten(): Promise<never> {
    const existing = () => this.clusters.filter(({ name }) => this.installation.world.find(name) !== undefined).length;
    const before = existing();
    await delay(5000);
    throw existing() < before ? new Error('rule 7: a cluster was deleted that the store has forgotten') : new ForgottenError();
  }

  /** True if the fleet is about to begin a cluster or to end a wave. */
  #isFleetMoving(): boolean {
    if (this.fleet?.phase !== 'Running' || (this.#opening.fleet === 'soak' && this.fleet.soakEnd !== null)) return false;
    return this.clusters.every(({ view }) => view.operations.length === 0);
  }

  #doubt({ simulated, name }: StoryCluster): string | undefined {
    const { version, controlPlane, pools } = this.manifest;
    const other = serving(simulated).find(
      (machine) =>
        machine.version !== version ||
        ![controlPlane, ...pools].some((group) => machine.owner === `${name}-${group.name}` && machine.timing.node === group.template),
    );
    return other && `${other.name}, which lacks the change`;
  }

  /** Waits until the clusters rest. Returns false if they do not within 20 s, as when a step is being retried. */
  async settle(): Promise<boolean> {
    for (const end = Date.now() + 20_000; Date.now() < end;) {
      const askedAt = Date.now();
      if (await this.look()) return true;
      await delay(Math.min(4000, 700 + 8 * (Date.now() - askedAt)));
    }
    return false;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.installation.listeners.delete(this);
    for (const { name } of [...this.clusters, ...this.others]) {
      this.installation.world.witnesses.delete(name);
      this.installation.world.mourners.delete(name);
      if (this.installation.world.find(name) === undefined) this.installation.deleted.push(name);
      else await this.installation.remove(name);
    }
  }
}

/** True if a command has changed nothing. The exit codes from 30 on tell how accepted work has ended. */
export function isRefusal({ code }: Ended): boolean {
  return code > exitCodeOf('differs') && code < exitCodeOf('operationBlocked');
}
