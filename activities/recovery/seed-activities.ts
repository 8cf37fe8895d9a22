import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { mapSecrets } from '../../api/secrets/map-secrets.ts';
import { keepTemplates } from '../../domain/recovery/keep-templates.ts';
import { sshReach } from '../../domain/network/reach.ts';
import { versionsAhead, type LostCluster } from '../../domain/recovery/lost-cluster.ts';
import { userSettingsOf } from '../../domain/state/standing.ts';
import { BackupDamagedError } from '../backup/errors.ts';
import { readBackup, type ReadBackup } from '../backup/read-backup.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { restorePools, type RestoreDeps } from '../provisioner/restore-pools.ts';
import type { Services } from '../runtime/services.ts';
import type { ClusterRecord } from '../store/cluster-record.ts';
import { ClusterDeletedError, RecordConflictError } from '../store/errors.ts';

/** Identifies the backup to restore from. `uid` is the cluster UID that was read from the backup when it was verified. */
export type SeedRequest = { readonly name: string; readonly uid: string; readonly id: string };

/** Restores a cluster's record, secrets and pools from a backup if the store or the cluster's workflow lost them. */
export function createSeedActivities(deps: Services & RestoreDeps) {
  const { host, catalog, keys, records, secrets, provider } = deps;
  const findRecord = async ({ name, uid }: SeedRequest): Promise<ClusterRecord | undefined> => {
    const live = await records.findByName(name);
    if (live !== undefined && live.identity.uid !== uid) {
      throw new RecordConflictError(
        `the store holds another cluster ${name} (UID ${live.identity.uid}; the backup is of UID ${uid}). Nothing was changed. Delete that cluster first, or recover from one of its own backups.`,
      );
    }
    if (await records.isDeleted(uid)) {
      throw new ClusterDeletedError(
        `cluster ${name} (UID ${uid}) was deleted in this installation, and a UID is never used again. Nothing was changed.`,
      );
    }
    return live;
  };

  return {
    /**
     * Writes a lost cluster's secrets from its backup to the store, then the record that refers to them. Keeps what the store already has,
     * so that an interrupted run can be repeated.
     * @throws the errors of openBackup, RecordConflictError, ClusterDeletedError, AllocationError, NotProvisionedError
     */
    async seedCluster(request: SeedRequest): Promise<LostCluster> {
      const signal = cancellationSignal();
      const { name, uid, id } = request;
      const where = `backup ${id} of cluster ${name}`;
      reportProgress({ phase: `reading and checking ${where}` });
      const read = await readBackup(await catalog.open(request, await keys.list(), signal));
      const existing = await findRecord(request);
      reportProgress({ phase: "storing the backup's contents" });
      await records.takeOver(read.manifest.cluster);
      const references = await secrets.restore(uid, read.secrets);
      const refer = (desired: DesiredCluster): DesiredCluster => replaceReferences(desired, references, where);
      const record = existing ?? recordOf(read, { host, refer });
      if (existing === undefined) await records.save(record);
      for (const { revision, ...content } of read.revisions) {
        await records.saveRevision(uid, revision, { ...content, desired: refer(content.desired) });
      }
      const { identity, allocation = { ...read.manifest.allocation, host }, machines, createdAt } = record;
      reportProgress({ phase: "looking for the cluster's machines" });
      await restorePools(deps, {
        cluster: identity,
        pools: read.secrets.pools ?? [],
        machines,
        loadBalancer: allocation.loadBalancer,
        signal,
      });
      const found = await provider.machines.list(identity, signal);
      await provider.addresses.restoreClaims(
        {
          cluster: identity,
          allocation,
          places: Object.fromEntries(found.map((machine) => [machine.machine, { address: machine.address, ...sshReach(machine) }])),
        },
        signal,
      );
      return {
        identity,
        host: allocation.host,
        allocation,
        desired: refer(read.manifest.desired),
        revision: record.revision,
        version: record.version + versionsAhead,
        createdAt,
        ...(record.standing === undefined ? {} : { sayings: userSettingsOf(record.standing) }),
        machines,
        found: found.map(({ machine, machineUid, state: _state, ...facts }) => ({ name: machine, uid: machineUid, ...facts })),
      };
    },
  };
}

/** Builds a cluster's record from its backup. `host` is this worker's provider host; addresses and ports stay those of the backup. */
function recordOf(
  { manifest, revisions }: ReadBackup,
  { host, refer }: { readonly host: string; readonly refer: (desired: DesiredCluster) => DesiredCluster },
): ClusterRecord {
  const specifications = [manifest.desired, ...revisions.map(({ desired }) => desired)].map((before) => ({ before, now: refer(before) }));
  return {
    schemaVersion: 1,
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
