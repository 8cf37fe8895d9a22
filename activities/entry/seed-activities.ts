import { log } from '@temporalio/activity';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { mapSecrets } from '../../api/secrets/map-secrets.ts';
import type { RunningCluster } from '../../domain/adopt/adopt-running.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';
import { namesOf, withoutAgreed } from '../../domain/loss/loss.ts';
import { controlPlanesOf } from '../../domain/state/machine.ts';
import { keepTemplates } from '../../domain/recovery/keep-templates.ts';
import { countersAfterLoss, type LostCluster } from '../../domain/recovery/lost-cluster.ts';
import { keepKeys } from '../../domain/rollout/keep-keys.ts';
import { userSettingsOf } from '../../domain/state/standing.ts';
import { adoptRunning } from '../adopt/adopt-running.ts';
import type { Fence } from '../adopt/fence.ts';
import { requireRotatedKeys } from '../adopt/require-keys.ts';
import { findNewestKeys, storeFoundKeys } from '../keys/newest-keys.ts';
import { BackupDamagedError } from '../backup/errors.ts';
import { readBackup, type ReadBackup, specificationToRestore } from '../backup/read-backup.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { restorePools, type RestoreDeps, hostsOfPools } from '../hosts/restore-pools.ts';
import type { Services } from '../services/services.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { ClusterDeletedError, RecordConflictError } from '../store/errors.ts';
import { restoreHosts, setAsideChanged } from '../recovery/restore-hosts.ts';
import { askApi } from '../recovery/ask-api.ts';
import { findMachines } from '../recovery/find-machines.ts';
import { withoutEndedAccess } from '../recovery/without-ended-access.ts';
import { type Router, withRoutes } from '../runtime/placement.ts';

/** Identifies the backup to restore from. `uid` is the cluster UID that was read from the backup when it was verified. */
export type SeedRequest = { readonly name: string; readonly uid: string; readonly id: string };

/** Restores a cluster's record, secrets, hosts and pools from a backup if the store or the cluster's workflow lost them. */
export function createSeedActivities(deps: Services & RestoreDeps & { readonly fence: Fence }) {
  const { host, catalog, keys, records, secrets, inventory, fence } = deps;
  const findRecord = async ({ name, uid }: SeedRequest): Promise<ClusterRecord | undefined> => {
    const live = await records.findByName(name);
    if (live !== undefined && live.identity.uid !== uid) {
      throw new RecordConflictError(
        `the store holds another cluster ${name} (UID ${live.identity.uid}; the backup is of UID ${uid}). Nothing was changed. Delete that cluster first, or recover from one of its own backups.`,
      );
    }
    if ((await records.load(uid))?.isReleased === true) {
      throw new ClusterDeletedError(
        `cluster ${name} (UID ${uid}) was released, so Slipway leaves its hosts alone. Nothing was changed. If it still runs, add its hosts, then: slipway adopt kubeadm`,
      );
    }
    if (await records.isDeleted(uid)) {
      throw new ClusterDeletedError(
        `cluster ${name} (UID ${uid}) was deleted in this installation, and a UID is never used again. Nothing was changed.`,
      );
    }
    await fence.assertOwn(uid);
    return live;
  };

  /**
   * Writes a lost cluster's secrets from its backup to the store, then the record that refers to them. Keeps what the store already has,
   * so that an interrupted run can be repeated.
   */
  const seed = async (request: SeedRequest, signal: AbortSignal) => {
    const { name, uid, id } = request;
    const where = `backup ${id} of cluster ${name}`;
    reportProgress({ phase: `reading and checking ${where}` });
    const read = await withoutEndedAccess(deps, await readBackup(await catalog.open(request, await keys.list(), signal)));
    const existing = await findRecord(request);
    reportProgress({ phase: "storing the backup's contents" });
    await records.takeOver(read.manifest.cluster);
    const references = await secrets.restore(uid, read.secrets);
    await storeFoundKeys(deps, uid, await findNewestKeys(deps, { cluster: request, id, purpose: 'in place' }, signal));
    const refer = (desired: DesiredCluster): DesiredCluster => replaceReferences(desired, references, where);
    const isKept = existing !== undefined && (existing.fromBackup === undefined || existing.version >= read.manifest.recordVersion);
    const record = isKept ? existing : recordOf(read, { host, refer });
    if (!isKept) await records.save(record);
    for (const { revision, ...content } of read.revisions) {
      await records.saveRevision(uid, revision, { ...content, desired: refer(content.desired) });
    }
    const { identity, allocation = { ...read.manifest.allocation, host }, machines, createdAt } = record;
    const lost: LostCluster = {
      identity,
      host: allocation.host,
      allocation,
      desired: refer(read.manifest.desired),
      revision: record.revision,
      ...countersAfterLoss(record, deps.now()),
      createdAt,
      ...(record.standing === undefined ? {} : { sayings: userSettingsOf(record.standing) }),
      machines,
      ...defined({ breakfix: record.standing?.breakfix }),
      found: [],
    };
    const { pools = [], hosts = [] } = read.secrets;
    reportProgress({ phase: "looking for the cluster's machines" });
    const saved = { cluster: identity, pools, hosts, machines, loadBalancer: allocation.loadBalancer, signal };
    return {
      lost,
      toRestore: refer(specificationToRestore(read)),
      saved,
      backupAt: read.manifest.createdAt,
      isTakeOver: record.fromBackup === true,
    };
  };

  /** Fences the old installation off, and returns a warning for each place without the mark. */
  const takeOver = async ({ identity }: LostCluster, signal: AbortSignal): Promise<readonly string[]> =>
    (await fence.takeOver(identity, signal)).map((place) => `${place} could not be marked against the old installation`);

  const activities = {
    /**
     * Prepares the store for the recovery of a lost cluster.
     * @throws the errors of openBackup, RecordConflictError, ClusterDeletedError, AllocationError, NotProvisionedError, AdmissionRefusedError
     */
    async seedCluster(
      request: SeedRequest & { readonly allowDataLoss?: true },
    ): Promise<LostCluster & { readonly lostData?: readonly string[] }> {
      const signal = cancellationSignal();
      const { lost, toRestore, saved, isTakeOver } = await seed(request, signal);
      if (isTakeOver) await restoreHosts(inventory, saved);
      const lostData = saved.pools.length === 0 ? [] : await findLostWithPools(deps, lost);
      if (lostData.length > 0 && request.allowDataLoss !== true) {
        throw new AdmissionRefusedError(
          `the recovery wipes or deletes the machines that are newer than the backup, and with them ${lostData.join(', ')}. To keep them: slipway adopt cluster/${request.name} --key FILE. To lose them, add --allow-data-loss`,
        );
      }
      await restorePools(deps, saved);
      if (isTakeOver) await setAsideChanged(deps, lost.identity, signal);
      const found = await findMachines(deps, lost, signal);
      if (isTakeOver) for (const warning of await takeOver(lost, signal)) log.warn(warning, { cluster: request.name });
      return { ...lost, desired: toRestore, found, ...withoutEmpty({ lostData }) };
    },

    /** Prepares the store for the adoption of a lost cluster that still runs. @throws as seedCluster, and AdmissionRefusedError */
    async seedRunningCluster(
      request: SeedRequest & { readonly leavesUnknown: boolean },
    ): Promise<RunningCluster & { readonly hasMovedOn?: true }> {
      const signal = cancellationSignal();
      const { name, leavesUnknown } = request;
      const existing = await findRecord(request);
      // A cluster that has moved on may need the backup's keys and hosts, which an older store lacks.
      const hasMovedOn = existing?.work?.movedOn !== undefined;
      if (!hasMovedOn && (await deps.isManaged(name))) {
        throw new AdmissionRefusedError(`Slipway already manages cluster ${name}: slipway describe cluster ${name}`);
      }
      if (!hasMovedOn && existing !== undefined && existing.fromBackup === undefined) {
        throw new AdmissionRefusedError(`the store still has cluster ${name}, so it needs no backup: slipway adopt cluster/${name}`);
      }
      const { lost: seeded, saved, backupAt } = await seed(request, signal);
      const { numbers, state } = await requireRotatedKeys(deps, { cluster: seeded.identity }, signal);
      const lost = { ...seeded, desired: keepKeys(seeded.desired, numbers), sayings: { ...seeded.sayings, ...defined({ keys: state }) } };
      await restoreHosts(inventory, { ...saved, hosts: [...saved.hosts, ...hostsOfPools(saved.pools)] });
      const { desired, machines, keptAside, reasons } = await adoptRunning(deps, { lost, backupAt, leavesUnknown, signal });
      await findMachines(deps, lost, signal);
      await restorePools(deps, { ...saved, machines, isRunning: true });
      const changes = [...reasons, ...(await takeOver(lost, signal))];
      return { ...lost, desired, machines, keptAside, changes, ...(hasMovedOn && { hasMovedOn }) };
    },
  };
  const toBackupsHost = async <Result>(request: Parameters<typeof activities.seedCluster>[0], router: Router<Result>): Promise<Result> => {
    if (!(await router.hasOthers())) return router.runOn(undefined);
    const read = async () => readBackup(await deps.catalog.open(request, await deps.keys.list(), cancellationSignal()));
    const place = (await router.hostOf(request.name)) ?? (await read()).manifest.allocation.host;
    return router.runOn((await router.hosts()).includes(place) ? place : undefined);
  };
  return withRoutes(activities, { seedCluster: toBackupsHost, seedRunningCluster: toBackupsHost });
}

/** Returns the data on those Nodes of a running cluster that its backup lacks. `restorePools` wipes or deletes their machines. */
async function findLostWithPools(deps: Services, { identity: cluster, allocation, machines }: LostCluster): Promise<readonly string[]> {
  const survey = await askApi(deps, { cluster, allocation });
  const nodes = Object.keys(survey.kubelets ?? {});
  const removed = nodes.filter((node) => !machines.some(({ name }) => name === node));
  const takesEtcd = !controlPlanesOf(machines).some(({ name }) => nodes.includes(name));
  return namesOf(withoutAgreed(findLosses({ action: 'recover', survey, removed, takesEtcd })));
}

/** Builds a cluster's record from its backup. `host` is this worker's provider host; addresses and ports stay those of the backup. */
function recordOf(
  { manifest, revisions }: ReadBackup,
  { host, refer }: { readonly host: string; readonly refer: (desired: DesiredCluster) => DesiredCluster },
): ClusterRecord {
  const specifications = [manifest.desired, ...revisions.map(({ desired }) => desired)].map((before) => ({ before, now: refer(before) }));
  return {
    fromBackup: true,
    version: manifest.recordVersion,
    identity: manifest.cluster,
    desired: refer(manifest.desired),
    revision: manifest.revision,
    allocation: { ...manifest.allocation, host },
    machines: keepTemplates(manifest.machines, specifications),
    createdAt: manifest.clusterCreatedAt,
    ...defined({ standing: manifest.sayings }),
  };
}

export function replaceReferences(desired: DesiredCluster, references: ReadonlyMap<string, string>, where: string): DesiredCluster {
  return mapSecrets(desired, (value, path) => {
    if (!('ref' in value)) return value;
    const ref = references.get(value.ref);
    if (ref === undefined) throw new BackupDamagedError(where, `the text of ${path} is missing`);
    return { ref };
  });
}
