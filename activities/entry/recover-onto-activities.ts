import { randomUUID } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredEndpoint } from '../../api/desired-cluster.ts';
import { collectSecrets } from '../../api/secrets/map-secrets.ts';
import { apiAddress, describeAddress } from '../../domain/network/reach.ts';
import { nameMissingMachines } from '../../domain/plan/name-machines.ts';
import { findLackingHosts } from '../../domain/recovery/lacking-hosts.ts';
import { atVersions } from '../../domain/recovery/restorable.ts';
import type { ClusterPlacement } from '../../domain/state/identity.ts';
import { pendingRecovery, type RecoveryKeys } from '../../domain/state/recovery.ts';
import type { CheckedSource } from '../../domain/recovery/checked-backup.ts';
import type { NewestKeys } from '../../domain/recovery/newest-keys.ts';
import { renameCluster } from '../../domain/recovery/rename-cluster.ts';
import { type ReadBackup, specificationToRestore } from '../backup/read-backup.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { findNewestKeys } from '../keys/newest-keys.ts';
import { bundlePki } from '../pki/key-ring.ts';
import { findAnnounced, withEndpoint } from '../recovery/new-endpoint.ts';
import { withoutEndedAccess } from '../recovery/without-ended-access.ts';
import { checkedBackup, readWholeBackup, type BackupCheck, type BackupCheckDeps } from './recovery-request-activities.ts';
import { checkImages } from './request-activities.ts';
import { replaceReferences } from './seed-activities.ts';
import type { Services } from '../services/services.ts';
import { clearAbandonedSeeds, concludeSeed, type SeedDeps } from '../store/clear-seeds.ts';
import { cancellationSignal, currentWorkflow, reportProgress } from '../runtime/progress.ts';
import { admitNobodyNew } from '../../domain/rollout/firewall-change.ts';
import { RecordConflictError } from '../store/errors.ts';
import type { CommandedSchedule, PatchSchedule } from '../../domain/state/schedules.ts';
import { ignoreAway, withRoutes } from '../runtime/placement.ts';
import { withoutSeeds } from '../store/cluster-secrets.ts';
import { bequeathVolumeFiles } from '../hosts/volume-files.ts';
import { podTrafficOf } from '../../domain/hosts/pod-encryption.ts';

export type SourceRequest = Omit<BackupCheck, 'cluster' | 'uid'> & {
  /** Name of the new cluster. */
  readonly name: string;
  /**
   * Name of the cluster that the backup was taken of. If undefined, the backup's ID must be given, and its cluster is
   * looked up.
   */
  readonly from?: string;
  /** Hosts for the new cluster's load balancer. Undefined: those that the backup names. */
  readonly loadBalancerHosts?: readonly string[];
};

/** Request to prepare a new cluster from another cluster's backup. `of` is the backed-up cluster, and `uid` must be unused. */
export type NewSeedRequest = {
  readonly name: string;
  readonly uid: string;
  readonly of: { readonly name: string; readonly uid: string };
  readonly id: string;
  readonly keys: RecoveryKeys;
  /** Undefined: as in the backup. */
  readonly endpoint?: DesiredEndpoint;
};

type SeededCluster = {
  readonly desired: DesiredCluster;
  readonly newestKeys: NewestKeys;
  readonly placement: ClusterPlacement;
  /** The backup and patch schedules that users had set with the CLI for the backed-up cluster. The new cluster keeps them. */
  readonly backupSchedule?: CommandedSchedule;
  readonly patchSchedule?: PatchSchedule;
};

/** Checks and stores what a new cluster needs to start from another cluster's backup. */
export function createRecoverOntoActivities(deps: Services & SeedDeps & BackupCheckDeps & { readonly inventory: Inventory }) {
  const { catalog, clusters, records, secrets, provider, installation, host } = deps;

  /**
   * Returns why a new cluster cannot have this name, or undefined if it can. A stored cluster without a workflow also blocks its name,
   * because `slipway adopt` can bring that cluster back.
   */
  const whyTaken = async (name: string): Promise<string | undefined> => {
    const uid = (await clusters.find(name))?.identity.uid ?? (await records.findByName(name))?.identity.uid;
    return uid === undefined ? undefined : `there is a cluster ${name} already (UID ${uid}): give another name, or delete that one first`;
  };

  const fateOf = async ({ name, uid }: NewSeedRequest['of']): Promise<CheckedSource['source']['standing']> => {
    const state = await clusters.find(name);
    if (state?.identity.uid !== uid) return 'unknown';
    return pendingRecovery(state) === undefined ? 'managed' : 'recovering';
  };

  const activities = {
    /**
     * Checks that a backup is intact and its images exist, and reports whether the new cluster's name is taken. Changes nothing.
     * @throws the errors of openBackup, BackupNotFoundError, VersionNotAvailableError
     */
    async checkSource(request: SourceRequest): Promise<CheckedSource> {
      const { name, from, loadBalancerHosts, ...check } = request;
      const cluster = from ?? (await catalog.ownerOf(check.id ?? '', cancellationSignal()));
      const read = await readWholeBackup(deps, { ...check, cluster });
      const { endpoint, allocation, kubernetesVersion, cluster: source } = read.manifest;
      const desired = specificationToRestore(read);
      await checkImages(provider, atVersions(desired, kubernetesVersion));
      const taken = await whyTaken(name);
      const { lackingHosts, poolWithEndpoint } = await checkInventory(deps.inventory, read, loadBalancerHosts);
      const found = await findNewestKeys(deps, { cluster: source, id: read.manifest.id, purpose: 'new cluster' }, cancellationSignal());
      return {
        backup: { ...checkedBackup(read), keys: found.keys },
        source: {
          endpoint,
          hostAddress: describeAddress(apiAddress(allocation)),
          caCertificate: bundlePki(found.ring).ca.certificatePem + read.secrets.pki.ca.certificatePem,
          standing: await fateOf(source),
          ...defined({ announced: findAnnounced({ desired, interned: read.secrets.interned }), poolWithEndpoint }),
        },
        host,
        ...defined({ taken, lackingHosts }),
      };
    },

    /**
     * Copies the manifest's secrets from a backup to a new cluster. Copies the newest certificate authorities only if `keys` is 'kept', and never
     * copies SSH keys. Adds the pools that the store lacks, without their orders and hosts, which stay the other cluster's.
     * @throws the errors of openBackup, RecordConflictError if the name has been taken meanwhile
     */
    async seedNewCluster(request: NewSeedRequest): Promise<SeededCluster> {
      const { name, uid, of, id, keys } = request;
      const taken = await whyTaken(name);
      if (taken !== undefined) throw new RecordConflictError(`${taken}. Nothing was changed.`);
      const read = await withoutEndedAccess(deps, await readWholeBackup(deps, { cluster: of.name, uid: of.uid, id }));
      await clearAbandonedSeeds(deps);
      reportProgress({ phase: "storing the backup's contents" });
      await deps.seeds.begin({ uid, name, attempt: currentWorkflow() });
      const { delivered } = read.secrets;
      const found = await findNewestKeys(deps, { cluster: of, id, purpose: 'new cluster' }, cancellationSignal());
      const { ssh: _ssh, ...pki } = (await found.settle()).settled;
      const { desired: moved, interned } = withEndpoint(
        { desired: specificationToRestore(read), interned: read.secrets.interned },
        request.endpoint,
      );
      // A clone gets only the keys of the snapshot's Secrets, and makes any later one itself.
      const secretsKeys = withoutSeeds({ ...(keys === 'kept' && found.secretsKeys), ...read.secrets.secretsKeys });
      // If the new cluster gets its own keys, drops the certificate authorities that the backed-up cluster's manifest provides.
      const { pki: provided, ...rest } = admitNobodyNew(moved, (await records.load(of.uid))?.desired ?? moved);
      const before: DesiredCluster = keys === 'own' || provided === undefined ? rest : { ...rest, pki: provided };
      const wanted = new Set(collectSecrets(before).flatMap(({ value }) => ('ref' in value ? [value.ref] : [])));
      const texts = { interned: pick(interned, wanted), delivered: pick(delivered, wanted) };
      const references = await secrets.restore(uid, { ...texts, secretsKeys, ...(keys === 'kept' && { pki }) });
      const desired = renameCluster(replaceReferences(before, references, `backup ${id} of cluster ${of.name}`), name);
      for (const { pool } of read.secrets.pools ?? []) await deps.inventory.pools.add(pool);
      await bequeathVolumeFiles(deps.inventory, of.uid, uid);
      const { backupSchedule, patchSchedule } = read.manifest.sayings ?? {};
      return { desired, newestKeys: found.keys, placement: { installation, uid, host }, ...defined({ backupSchedule, patchSchedule }) };
    },

    async concludeSeed(seed: { readonly name: string; readonly uid: string; readonly used: boolean }): Promise<void> {
      await concludeSeed(deps, seed);
    },
  };
  return withRoutes(activities, {
    // Only a worker on the provider host of the backed-up cluster can tell whether that cluster is still running.
    async checkSource({ from, id = '' }, { hasOthers, hostOf, runOn, runOnEmptiest }) {
      if (!(await hasOthers())) return runOn(undefined);
      const place = await hostOf(from ?? (await deps.catalog.ownerOf(id, cancellationSignal())));
      return (place === undefined ? undefined : await runOn(place).catch(ignoreAway)) ?? runOnEmptiest();
    },
  });
}

/** Checks what a new cluster on hosts needs of the inventory. A pool of the store wins over the backup's, as in `seedNewCluster`. */
async function checkInventory(
  inventory: Inventory,
  { manifest: { desired, cluster, allocation }, secrets }: ReadBackup,
  loadBalancerHosts = desired.endpoint?.loadBalancer?.hosts ?? [],
) {
  if (desired.controlPlane.infrastructure.ssh === undefined) return {};
  const ofBackup = (secrets.pools ?? []).map(({ pool }) => ({ name: pool.name, parameters: pool.provisioner.parameters }));
  const pools = [...(await inventory.pools.list()), ...ofBackup];
  const pool = pools.find(({ name }) => name === desired.endpoint?.ordered?.pool);
  const fixed = pool?.parameters['endpointFloatingIP'] ?? pool?.parameters['endpointFixedIP'];
  const machines = nameMissingMachines({ desired, existing: [], newUid: randomUUID });
  return {
    lackingHosts: findLackingHosts({
      machines,
      loadBalancerHosts,
      pools: pools.map(({ name }) => name),
      entries: await inventory.list(),
      clusterUid: cluster.uid,
      podTraffic: podTrafficOf({ desired, allocation }),
    }),
    poolWithEndpoint: fixed === undefined ? undefined : pool?.name,
  };
}

function pick(texts: Readonly<Record<string, string>>, wanted: ReadonlySet<string>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(texts).filter(([reference]) => wanted.has(reference)));
}
