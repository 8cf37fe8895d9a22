import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { backupKeyOf, createBackupCatalog } from '../../../activities/backup/backup-catalog.ts';
import { createBackupKeys } from '../../../activities/backup/backup-keys.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { packBackup } from '../../../activities/backup/pack-backup.ts';
import { makeScratch } from '../../../activities/backup/scratch.ts';
import { createOutbox } from '../../../activities/changes/outbox.ts';
import { createRecorders } from '../../../activities/changes/recorders.ts';
import { etcdPki } from '../../../activities/etcd/etcdctl.ts';
import type { SshTarget } from '../../../activities/seams/command-runner.ts';
import { createSshCommandRunner } from '../../../activities/ssh/command-runner.ts';
import { HOSTS_BACKUP_SCHEDULE } from '../../../api/backup-schedule.ts';
import { versions } from '../../../api/versions.mjs';
import { makeBackupId } from '../../../domain/backup/backup-id.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { type ClusterRecord, recordOf } from '../../../stored/cluster-record.ts';
import { running } from '../../unit/domain/recovery/recoveries.ts';
import { describeSample, sampleParts, sampleSecrets, sourcesOf, wholeParts } from '../backup/sample-backup.ts';
import { openTestStore } from '../store/open-store.ts';
import { type MemberAccess, runTool, tools } from './bare-etcd.ts';

export type RecordingWorker = Awaited<ReturnType<typeof startRecordingWorker>>;

const { manifest: sample } = describeSample(sampleParts(0));

/** Runs a worker's recorders for clusters that are only an etcd. Store, outbox and backups are in `home`, where `backups` must exist. */
export async function startRecordingWorker(home: string, clusters: Readonly<Record<string, readonly MemberAccess[]>>) {
  const { store, box } = await openTestStore(home);
  const destination = createDirectoryDestination({ path: join(home, 'backups'), create: false });
  const [catalog, keys] = [createBackupCatalog(destination), createBackupKeys({ store, box, now: Date.now })];
  const records = new Map(Object.entries(clusters).map(([name, { length }]) => [`uid-${name}`, recordFor(name, length)]));
  const members = new Map(
    records
      .values()
      .flatMap(({ identity, machines }) =>
        machines.map(({ name }, index) => [`${identity.uid}/${name}`, clusters[identity.name]?.[index]]),
      ),
  );
  const accessOf = (uid: string): MemberAccess => required(members.values().find((each) => each?.target.machineUid === uid));
  const runner = createSshCommandRunner({
    keys: { clientKey: async (_, uid) => accessOf(uid).clientKey.privateKey, hostKey: async (_, uid) => accessOf(uid).hostKey.publicKey },
  });
  const redirect = ({ clusterUid, machine }: SshTarget, script: string) => {
    const { target, pki, port } = required(members.get(`${clusterUid}/${machine}`));
    return [target, script.replace('/2379', `/${port}`).replace(etcdPki, pki)] as const;
  };
  const [stopped, secretsKeys, requested]: [AbortController, Record<string, string>, string[]] = [new AbortController(), {}, []];
  const outbox = createOutbox(join(home, 'outbox'), destination);
  let isKilled = false;

  const takeSnapshot = async (name: string): Promise<string> => {
    await using scratch = await makeScratch();
    const [createdAt, { identity: cluster }] = [Date.now(), required(records.get(`uid-${name}`))];
    await runTool(tools.etcdctl, [`--endpoints=${clusters[name]?.at(-1)?.url}`, 'snapshot', 'save', 'db'], scratch.folder);
    const { revision } = JSON.parse(await runTool(tools.etcdutl, ['snapshot', 'status', 'db', '-w', 'json'], scratch.folder));
    const [id, parts] = [
      makeBackupId({ at: createdAt, random: crypto.randomUUID() }),
      wholeParts(await readFile(join(scratch.folder, 'db'))),
    ];
    const { header, manifest } = describeSample(parts, { id, cluster, createdAt, kubernetesVersion: versions.kubernetes });
    const etcd = { ...header.etcd, revision, version: '3.99.0' };
    const recipient = await keys.ensureCurrent();
    const { body } = packBackup({ header: { ...header, etcd }, manifest: { ...manifest, etcd }, recipient, sources: sourcesOf(parts) });
    await destination.put(backupKeyOf(cluster, id), body, { signal: new AbortController().signal, onProgress: () => undefined });
    return id;
  };

  const recorders = createRecorders({
    catalog,
    destination,
    keys,
    host: 'local',
    now: Date.now,
    records: { load: async (uid) => records.get(uid) },
    secrets: {
      listSecretsKeys: async () => secretsKeys,
      loadKeyRing: async () => ({ changedAt: 0, settled: { ...sampleSecrets.pki, ssh: sampleSecrets.ssh }, retiredSsh: [] }),
    },
    collect: async (cluster) => ({
      manifest: { ...sample, cluster, kubernetesVersion: versions.kubernetes },
      revisions: [],
      secrets: { ...sampleSecrets, secretsKeys },
    }),
    requestSnapshot: async (name) => requested.push(await takeSnapshot(name)) > 0,
    runner: {
      run: (via, script, options) => runner.run(...redirect(via, script), options),
      stream: (via, script, options) => runner.stream(...redirect(via, script), options),
    },
    outbox: { ...outbox, add: async (...piece) => (isKilled ? undefined : outbox.add(...piece)) },
    isHeld: async () => false,
    warn: () => undefined,
  });
  for (const record of records.values()) recorders.meet(record);
  const recording = recorders.run(stopped.signal);
  const stop = async (): Promise<void> => {
    stopped.abort();
    await recording;
    await runner.close();
  };
  return {
    catalog,
    destination,
    keys,
    recorders,
    now: Date.now,
    etcdTools: async () => tools,
    workerVersion: '0.0.0-test',
    takeSnapshot,
    /** IDs of the snapshots that recorders have requested. */
    requested,
    secretsKeys,
    /** Ends it without saving what it has in memory. */
    kill: (): Promise<void> => ((isKilled = true), stop()),
    [Symbol.asyncDispose]: stop,
  };
}

function recordFor(name: string, controlPlanes: number): ClusterRecord {
  const state = running(controlPlanes, 0);
  const identity: ClusterIdentity = { ...state.identity, name, uid: `uid-${name}` };
  return recordOf({ ...state, identity, desired: { ...state.desired, backupSchedule: HOSTS_BACKUP_SCHEDULE } });
}

function required<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the test has no such cluster or member');
  return value;
}
