import { setTimeout as delay } from 'node:timers/promises';
import { currentWave } from '../../domain/fleet/fleet-state.ts';
import { endOf, type ClusterState } from '../../domain/state/cluster-state.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { listFleets, readFleet } from '../store/fleet-records.ts';
import type { WorkflowRun } from '../temporal/workflow-runs.ts';
import type { ClusterMarks } from './cluster-marks.ts';
import { continueCluster, type Asker, type ContinueDeps, type Continued } from './continue-cluster.ts';
import { continueFleet, type FleetDeps } from './continue-fleet.ts';
import { createMarkKeeper } from './keep-marks.ts';

type Deps = Omit<ContinueDeps, 'look'> & {
  readonly fleets: FleetDeps;
  readonly marks: ClusterMarks;
  readonly serves: (state: ClusterState) => boolean;
  /** Types of an older version's workflows that are started again from their input. All others are ended. */
  readonly repeated: readonly string[];
  /** True once a newer worker has used the store. This worker must then not restart the workflows that the newer one terminates. */
  readonly isSuperseded: () => Promise<boolean>;
  /** Lists the hosts and pools whose records cannot be read. */
  readonly listDamaged: () => Promise<readonly Finding[]>;
  /** Starts the installation's own workflow, `acceptReaders`, unless it runs. */
  readonly startOwn: () => Promise<void>;
  readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
};

/** `subject` is a workflow's ID, such as "cluster/demo" or "fleet/shop". */
type Finding = { readonly subject: string; readonly reason: string };

/** What a worker has continued since the last report, and what is still not managed. */
type Report = { readonly continued: readonly (Finding & Pick<Continued, 'wasOlder'>)[]; readonly unmanaged: readonly Unmanaged[] };

/** A cluster, fleet, host or pool that nothing manages. `hasMovedOn`: it has a workflow, which waits for a person. */
type Unmanaged = Finding & { readonly hasMovedOn: boolean; readonly isDamaged?: true };

export type WorkflowKeeper = ReturnType<typeof createWorkflowKeeper>;

const everyMs = 10_000;
const sideBySide = 20;
const few = 4;
/**
 * Temporal's list can still show a workflow that has just ended. Up to this number of workflows, `continueAll` and `listUnmanaged` look each
 * one up too. Above it they trust the list, because the look-ups would take seconds.
 */
const lookedUpAtMost = 100;
const never = new AbortController().signal;

/**
 * Keeps a workflow of this generation running for each cluster and fleet of the store. It is not a workflow itself, because it must run
 * before the worker takes its first task, and must outlast Temporal's database (ADR 52).
 */
export function createWorkflowKeeper(deps: Deps) {
  const { records, runs, workflow, fleets, warn } = deps;
  const continued = new Map<string, Continued>();
  const failed = new Map<string, string>();
  const working = new Map<string, Promise<unknown>>();
  const inTurn = takeTurns();
  /** The latest version that each record is known to have had, by UID. */
  let seen = new Map<string, number>();
  /** False before the first round and after a failed one, when Temporal's database or the store may have been replaced. */
  let isSure = false;
  let isRunning = false;
  /** Idle clusters that a round has left to the next. */
  const deferred = new Set<string>();

  /** Runs one work at a time for each workflow, and remembers its result for the report. */
  const attend = (subject: string, work: () => Promise<Continued | undefined>): Promise<void> => {
    const turn = (async () => {
      await working.get(subject);
      const result = (await deps.isSuperseded()) ? undefined : await work();
      failed.delete(subject);
      if (result === undefined) return;
      continued.set(subject, result);
      warn('a workflow is continued from the store', { workflowId: subject, reason: result.reasons.join('; ') });
    })();
    const settled: Promise<unknown> = turn.catch(() => undefined).then(() => working.get(subject) === settled && working.delete(subject));
    working.set(subject, settled);
    return turn;
  };
  const noteFailure =
    (subject: string) =>
    (error: unknown): undefined => {
      const reason = scrub(error instanceof Error ? error.message : String(error));
      if (failed.get(subject) !== reason) {
        warn('a workflow could not be continued; the worker keeps trying', { workflowId: subject, reason });
      }
      failed.set(subject, reason);
    };

  const attendCluster = (name: string, asker?: Asker) =>
    attend(workflow.idOf(name), () => continueCluster({ ...deps, look: marks.look }, name, asker));
  const marks = createMarkKeeper({ ...deps, hold: attendCluster });

  const takeOver = async (run: WorkflowRun): Promise<undefined> => {
    const reason = 'an older version ran it';
    const args = deps.repeated.includes(run.type) ? await runs.readArguments(run) : undefined;
    if (args === undefined) await runs.end(run, reason);
    // Compares the run IDs, because another worker may have restarted this workflow since it was listed.
    else if ((await runs.find(run.workflowId))?.runId === run.runId) await runs.begin(run, { args, reason, replaces: true });
  };

  const hasWorkflow = async (workflowId: string): Promise<boolean> => {
    const run = await runs.find(workflowId);
    return run?.isOpen === true && run.generation !== 'older';
  };

  /** Lists the clusters and fleets that need a workflow, as the store has them. `running` fleets are not read, and count among them. */
  const listStored = async (running: readonly string[] = []) => {
    const stored = await records.listUnended().catch(noteFailure('store'));
    if (stored !== undefined) failed.delete('store');
    const damaged = stored === undefined ? [] : await records.listDamaged();
    const others = (await listFleets(fleets.store)).filter((name) => !running.includes(name));
    // Counts an unreadable fleet as unfinished, so that `continueFleet` reports the error and the other fleets are still listed.
    const unfinished = await inBatches(others, sideBySide, (name) =>
      readFleet(fleets.store, name).then(
        (state) => (state && currentWave(state) ? [name] : []),
        () => [name],
      ),
    );
    const clusters = (stored ?? []).filter(needsWorkflow).map(({ identity }) => identity.name);
    const fleetNames = [...running, ...unfinished.flat()];
    return {
      stored: stored ?? [],
      damaged,
      clusters,
      fleetNames,
      ids: [...clusters.map(workflow.idOf), ...fleetNames.map(fleets.workflow.idOf)],
    };
  };

  /** Lists the clusters and fleets that need a workflow or have one. `current` has the IDs of the open runs that no older version started. */
  const survey = async () => {
    const open = await runs.listOpen();
    const current = idsOfCurrent(open);
    const namesOf = ({ type, idOf }: FleetDeps['workflow']) =>
      open.filter((run) => run.type === type).map(({ workflowId }) => workflowId.slice(idOf('').length));
    const { stored, damaged, clusters, fleetNames } = await listStored(namesOf(fleets.workflow));
    const unread = damaged.map(({ name }) => name);
    for (const name of unread) current.delete(workflow.idOf(name));
    return { open, stored, current, clusters: [...new Set([...clusters, ...unread, ...namesOf(workflow)])], fleetNames };
  };

  /**
   * @param sure given if a person waits for the result, so that a workflow that has only just ended must not be missed in Temporal's list.
   * The round adds those that it has found running.
   */
  const round = async (sure?: Set<string>): Promise<void> => {
    const wasSure = isSure;
    isSure = false;
    const known = new Map(seen);
    const { open, stored, current, clusters, fleetNames } = await survey();
    const isInDoubt = !wasSure || stored.some(({ identity, version }) => version < (known.get(identity.uid) ?? 0));
    if (isInDoubt) marks.distrustAll();
    if (!wasSure) await deps.startOwn();
    const isListed = async (id: string) =>
      sure === undefined || ((current.size > lookedUpAtMost || (await hasWorkflow(id))) && sure.add(id));
    const isDue = async (id: string) => isInDoubt || !current.has(id) || failed.has(id) || !(await isListed(id));
    const attendEach = (names: readonly string[], idOf: (name: string) => string, work: (name: string) => Promise<void>) =>
      inBatches(names, sideBySide, async (name) => {
        if (await isDue(idOf(name))) await work(name).catch(noteFailure(idOf(name)));
      });
    // An idle cluster whose workflow and record agree does nothing before it has been compared, so a start waits only for a few of them.
    const later = new Set(isInDoubt && isRunning ? findIdle(open, stored).slice(sideBySide) : []);
    await attendEach(
      clusters.filter((name) => !later.has(name)),
      workflow.idOf,
      attendCluster,
    );
    await attendEach(fleetNames, fleets.workflow.idOf, (name) => attend(fleets.workflow.idOf(name), () => continueFleet(fleets, name)));
    const others = open.filter(({ generation, type, workflowId }) => {
      // `continueCluster` ends older steps. This round ends only those that are left after their cluster was taken over.
      const isStepOfOlderCluster = workflow.steps.includes(type) && !current.has(workflowId.split('/', 2).join('/'));
      const isOwn = type === workflow.type || type === fleets.workflow.type || isStepOfOlderCluster;
      return generation === 'older' && !isOwn;
    });
    await inBatches(others, sideBySide, (run) => attend(run.workflowId, () => takeOver(run)).catch(noteFailure(run.workflowId)));
    seen = new Map(stored.map(({ identity, version }) => [identity.uid, version]));
    isSure = true;
    for (const name of later) deferred.add(name);
  };

  /** Checks the deferred clusters, and brings the marks up to date. No command waits for it. */
  const catchUp = async (): Promise<void> => {
    await inBatches([...deferred], few, async (name) => {
      if (isRunning && deferred.delete(name)) await attendCluster(name).catch(noteFailure(workflow.idOf(name)));
    });
    for (const [uid, version] of seen) if (isRunning) void marks.update(uid, version);
  };

  const tryRound = (sure?: Set<string>): Promise<void> =>
    inTurn(never, () => round(sure)).then(() => void failed.delete('installation'), noteFailure('installation'));

  /** @param known IDs of the workflows that the round of `continueAll` has just found running; they are not looked up again */
  const listUnmanaged = async (known?: ReadonlySet<string>): Promise<readonly Unmanaged[]> => {
    const { stored, damaged, ids } = await listStored();
    const sure = known ?? (ids.length > lookedUpAtMost ? idsOfCurrent(await runs.listOpen()) : new Set());
    const missing = (await inBatches(ids, sideBySide, async (id) => (sure.has(id) || (await hasWorkflow(id)) ? [] : [id]))).flat();
    // Reads the store again, because a workflow may have ended in order meanwhile.
    const needed = new Set(missing.length === 0 ? [] : (await listStored()).ids);
    const found = missing
      .filter((id) => needed.has(id))
      .map((subject) => {
        const reason = `has no workflow of this version${failed.has(subject) ? `: ${failed.get(subject)}` : ''}`;
        return { subject, reason, hasMovedOn: false };
      });
    const moved = stored.flatMap(({ identity, work }) =>
      work?.movedOn === undefined
        ? []
        : [{ subject: workflow.idOf(identity.name), reason: `has moved on: ${work.movedOn.reasons.join('; ')}`, hasMovedOn: true }],
    );
    const unread = failed.has('store') ? [{ subject: 'store', reason: `cannot be read: ${failed.get('store')}`, hasMovedOn: false }] : [];
    const broken = [
      ...damaged.map(({ name, problem }) => ({ subject: workflow.idOf(name), reason: problem })),
      ...(failed.has('store') ? [] : await deps.listDamaged()),
    ].map(({ subject, reason }): Unmanaged => ({ subject, reason: `cannot be read: ${reason}`, hasMovedOn: false, isDamaged: true }));
    return [...unread, ...broken, ...found, ...moved];
  };

  return {
    /** Continues a cluster at once if it needs that. */
    continueCluster: attendCluster,
    /** Holds a cluster if it turns out to have moved on, for one that did not answer when the worker started. */
    compare: async (uid: string): Promise<void> => (isRunning ? marks.compare(uid) : undefined),
    /** Is told of each state that a workflow has saved. */
    recorded({ identity: { uid }, version }: ClusterRecord): void {
      if (!isRunning) return;
      seen.set(uid, version);
      void marks.update(uid, version);
    },

    async continueAll(): Promise<Report> {
      const sure = new Set<string>();
      await tryRound(sure);
      const unmanaged = await listUnmanaged(sure);
      const news = [...continued].map(([subject, { reasons, wasOlder }]) => ({ subject, reason: reasons.join('; '), wasOlder }));
      continued.clear();
      return { continued: news, unmanaged };
    },

    listUnmanaged: () => listUnmanaged(),

    /** Makes the first round, and returns a function that makes further ones, each inside `inRound`, until its signal aborts. */
    async start(): Promise<(signal: AbortSignal, inRound: (round: () => Promise<void>) => Promise<void>) => Promise<void>> {
      isRunning = true;
      await tryRound();
      return async (signal, inRound) => {
        signal.addEventListener('abort', () => (isRunning = false));
        const repeat = async (work: () => Promise<void>): Promise<void> => {
          while (await delay(everyMs, true, { signal }).catch(() => false)) await inRound(work);
        };
        await Promise.all([repeat(() => tryRound()), inRound(catchUp).then(() => repeat(catchUp))]);
      };
    },
  };
}

function idsOfCurrent(open: readonly WorkflowRun[]): Set<string> {
  return new Set(open.filter(({ generation }) => generation !== 'older').map(({ workflowId }) => workflowId));
}

/** Returns the names of the idle clusters whose workflow is of this generation and has the state that the store has. */
function findIdle(open: readonly WorkflowRun[], stored: readonly ClusterRecord[]): readonly string[] {
  const states = new Set(open.flatMap(({ generation, restsAt }) => (generation === 'same' ? [restsAt] : [])));
  return stored.flatMap(({ identity, version }) => (states.has(`${identity.uid}/${version}`) ? identity.name : []));
}

/** False for a backup's record, which its recovery or adoption continues, and for a cluster that has ended. */
function needsWorkflow({ fromBackup, deletedAt, work }: ClusterRecord): boolean {
  return fromBackup === undefined && (work === undefined ? deletedAt === undefined : endOf(work) === undefined);
}
