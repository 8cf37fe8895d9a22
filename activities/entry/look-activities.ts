import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { defined } from '../../api/defined.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import type { Api } from '../kubernetes/read-api.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import type { ApiClients } from '../kubernetes/api-client.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { subjectName } from '../../domain/state/client-identity.ts';
import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { BackupLook, BackupLookRequest, LookReport, OpenBackup } from '../../domain/backup/look.ts';
import type { Services } from '../services/services.ts';
import { type ServingDeps, serveBackup } from '../backup-server/serve-backup.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { diffObjects } from '../backup-server/diff-objects.ts';
import { exportObjects, type Reading } from '../backup-server/export-objects.ts';
import { ignoreAway, toNamedCluster, withRoutes } from '../runtime/placement.ts';
import { listChanges, TooManyObjectsError } from '../backup-server/list-changes.ts';
import { unsealKeys } from '../backup/backup-key.ts';
import { type Moment, MomentNotCoveredError, reachMoment } from '../changes/reach-moment.ts';
import { type LogDeps, readLog } from '../changes/read-log.ts';

type Deps = ServingDeps &
  LogDeps &
  Pick<Services, 'now' | 'kubeconfigs' | 'findRequester'> & {
    readonly records: Pick<Services['records'], 'findByName' | 'listByName' | 'appendJournal'>;
    readonly apiClients: (access: ApiAccess) => Promise<Pick<ApiClients, 'config'>>;
    /** Gives a workflow the next page of its answer. */
    readonly sendPage: (workflowId: string, index: number, page: string) => Promise<void>;
  };

type Task = BackupLookRequest & { readonly workflowId: string };

/** The compressed answer passes through a workflow's history, which Temporal limits to 50 MB. */
const limits = { pageBytes: 256 * 1024, pages: 64 };

export function createLookActivities(deps: Deps) {
  const { records, kubeconfigs, now } = deps;

  const connect = async ({ name, uid }: ClusterIdentity): Promise<Api> => {
    const { identity: cluster, allocation } = (await records.findByName(name)) ?? {};
    if (cluster?.uid !== uid || allocation === undefined) {
      throw new ClusterNotFoundError(
        `the cluster of this backup is gone, so there is nothing to compare it with. Run: slipway backup open ${name}`,
      );
    }
    return { config: (await deps.apiClients(apiAccess({ cluster, allocation }))).config, signal: cancellationSignal() };
  };

  /** Another installation's cluster has no history here. */
  const noteInHistory = async (
    { name, uid }: Pick<ClusterIdentity, 'name' | 'uid'>,
    { workflowId, id, look, actor, reason = '' }: Task,
  ): Promise<void> => {
    if (!(await records.listByName(name)).some((known) => known.uid === uid)) return;
    const operation = `${name}-${look.verb}-${workflowId.slice(-8)}`;
    const what = { kind: 'command', operation, subject: `backup/${id}`, action: `backup ${look.verb}`, outcome: 'done' } as const;
    await records.appendJournal(uid, { ...what, id: workflowId, at: now(), actor, reason });
  };

  /** Records the kubeconfig of an open backup, for as long as that is open, so that it is listed and revoked like any other. */
  const recordKubeconfig = async ({ uid }: ClusterIdentity, { id: backup, actor }: Task, expiresAt: number) => {
    const [id, { at: issuedAt, user: fetchedBy }] = [randomBytes(6).toString('hex'), await deps.findRequester()];
    const what = { schemaVersion: 1, grant: 'backup', user: subjectName(id), groups: [], reason: `backup ${backup}` } as const;
    await kubeconfigs.add(uid, { issued: { ...what, id, actor, ...defined({ fetchedBy }), issuedAt, expiresAt } });
    return {
      isRevoked: async () => (await kubeconfigs.list(uid, id)).some(({ revoked }) => revoked !== undefined),
      [Symbol.asyncDispose]: () => kubeconfigs.forget(uid, id),
    };
  };

  const openLog = async ({ cluster: name, key }: Task, until: number) =>
    readLog(
      deps,
      { name },
      { until, keys: key === undefined ? await deps.keys.list() : unsealKeys(deps.box, key), signal: cancellationSignal() },
    );

  const findMoment = async (task: Task, at: number): Promise<Moment> => {
    reportProgress({ phase: 'reading the recorded changes' });
    const { reader, ...log } = await openLog(task, at);
    return reachMoment(reader, { ...log, cluster: task.cluster, at });
  };

  const findChanges = async (task: Task, { span, selection }: Extract<BackupLook, { verb: 'changes' }>, write: Reading['write']) => {
    const log = await openLog(task, span.until);
    if (log.pieces.length === 0) {
      throw new MomentNotCoveredError(
        `cluster ${task.cluster} has no recorded changes. They are recorded while backups are scheduled. Run: slipway backup schedule cluster/${task.cluster}`,
      );
    }
    await noteInHistory(log.pieces.reduce((a, b) => (a.until > b.until ? a : b)).cluster, task);
    return listChanges({
      ...log,
      span,
      selection,
      write,
      serve: (moment, use) => serveBackup(deps, { ...task, id: moment.backup.id, moment }, use),
    });
  };

  const activities = {
    /** Opens, exports or compares a backup, or lists changes. The answer goes to the workflow in pages that only the CLI can read. */
    async lookIntoBackup(task: Task): Promise<LookReport> {
      const { look } = task;
      const { write, end } = createPages((index, page) => deps.sendPage(task.workflowId, index, seal(task.recipient, page, 'backup-look')));
      const conclude = async ({ notes = [], ...report }: LookReport): Promise<LookReport> => {
        await end();
        return { ...report, notes: notes.length > 200 ? [...notes.slice(0, 200), `and ${notes.length - 200} more notes`] : notes };
      };
      if (look.verb === 'changes') return conclude(await findChanges(task, look, write));
      const moment = task.at === undefined ? undefined : await findMoment(task, task.at);
      const found = moment && { reached: { at: moment.at, revision: moment.revision, backup: moment.backup.id }, notes: moment.notes };
      return serveBackup(deps, { ...task, ...(moment && { id: moment.backup.id, moment }) }, async (served, { cluster }) => {
        await noteInHistory(cluster, task);
        if (look.verb !== 'open') {
          const reading = { served, selection: look.selection, connect: () => connect(cluster), write };
          const { notes = [], ...report } = await (look.verb === 'export' ? exportObjects(reading) : diffObjects(reading));
          return conclude({ ...report, ...found, notes: [...(found?.notes ?? []), ...notes] });
        }
        const opened: OpenBackup = {
          ...found,
          kubeconfig: served.kubeconfig,
          host: hostname(),
          port: served.port,
          until: now() + look.ttlMs,
        };
        await using kubeconfig = await recordKubeconfig(cluster, task, opened.until);
        await write(JSON.stringify(opened));
        await end();
        reportProgress({ phase: `open at 127.0.0.1:${opened.port} on ${opened.host}` });
        while (now() < opened.until && !(await kubeconfig.isRevoked())) {
          await sleep(1000, undefined, { signal: served.signal }).then(served.requireRunning);
        }
        return { objects: 0, unread: [] };
      });
    },
  };
  return withRoutes(activities, {
    // Only the cluster's provider host can compare with it, but any can read its backup.
    async lookIntoBackup({ cluster: name, look }, router) {
      const there = toNamedCluster({ name }, router);
      return look.verb === 'diff' ? there : ((await there.catch(ignoreAway)) ?? router.runOn(undefined));
    },
  });
}

/** Cuts a text into pages that, joined, are a gzip stream. */
function createPages(send: (index: number, page: Buffer) => Promise<void>) {
  let [text, packed, sent] = ['', Buffer.alloc(0), 0];
  const flush = async (fewestBytes: number): Promise<void> => {
    [text, packed] = ['', Buffer.concat([packed, gzipSync(text)])];
    for (; packed.length >= fewestBytes; sent += 1) {
      if (sent === limits.pages) {
        throw new TooManyObjectsError(
          `the answer has more than ${(limits.pages * limits.pageBytes) / 2 ** 20} MiB when compressed. Select less with --namespace, --kind or --selector, or use kubectl after slipway backup open`,
        );
      }
      await send(sent, packed.subarray(0, limits.pageBytes));
      packed = packed.subarray(limits.pageBytes);
    }
  };
  return {
    write: async (more: string): Promise<void> => ((text += more).length < limits.pageBytes ? undefined : flush(limits.pageBytes)),
    end: () => flush(1),
  };
}
