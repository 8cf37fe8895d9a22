import { describeDateTime } from '../../api/validation/dates.ts';
import { askBackups, requireBackupId } from '../../client/backup/request.ts';
import { isDatedAhead } from '../../domain/backup/backup-order.ts';
import type { BackupList, ListedBackup } from '../../domain/backup/backup-view.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { formatBytes } from '../render/bytes.ts';
import { renderColumns, renderFields } from '../render/table.ts';
import { writeData, writeStory, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { wholeSeconds } from '../../domain/backup/changes/coverage.ts';
import { listClusterNames } from '../../client/temporal/clusters.ts';

export async function listBackups(cluster: string, output: OutputFormat): Promise<void> {
  const list = await withTemporal((session) => askBackups(session, 'listBackups', { cluster }));
  const covered = wholeSeconds(list.spans ?? []);
  if (output === 'json' || output === 'yaml') {
    const spans = covered.map(({ since, until }) => ({ since: isoTime(since), until: isoTime(until) }));
    await writeValue(
      { kind: 'BackupList', cluster, location: list.location, items: list.backups.map(viewBackup), unreadable: list.unreadable, spans },
      output,
    );
  } else if (output === 'name') {
    for (const { id } of list.backups) writeData(`backup/${id}`);
  } else {
    writeData(renderBackups(list, output === 'wide', Date.now()));
    for (const { since, until } of covered.toReversed()) {
      writeStory(`--at reaches any second from ${describeDateTime(since)} to ${describeDateTime(until)}`);
    }
    writeStory(`stored in ${list.location}`);
  }
  for (const { key, reason } of list.unreadable) writeWarning(`${key}: ${reason}`);
}

export async function listAllBackups(output: OutputFormat): Promise<void> {
  const lists = await withTemporal(async (session) => {
    const all = [];
    for (const names of Map.groupBy(await listClusterNames(session), (_, index) => Math.floor(index / 20)).values()) {
      all.push(...(await Promise.all(names.map((cluster) => askBackups(session, 'listBackups', { cluster })))));
    }
    return all;
  });
  const [backups, unreadable] = [lists.flatMap((list) => list.backups), lists.flatMap((list) => list.unreadable)];
  if (output === 'json' || output === 'yaml') await writeValue({ kind: 'BackupList', items: backups.map(viewBackup), unreadable }, output);
  else if (output === 'name') for (const { id } of backups) writeData(`backup/${id}`);
  else if (backups.length === 0) writeStory('no backups found');
  else writeData(renderBackups({ backups }, output === 'wide', Date.now(), { ofAll: true }));
  for (const { key, reason } of unreadable) writeWarning(`${key}: ${reason}`);
}

/** Returns a table with one line for each backup. */
export function renderBackups({ backups }: Pick<BackupList, 'backups'>, wide: boolean, now: number, { ofAll = false } = {}): string {
  return renderColumns(backups, {
    ...(ofAll && { CLUSTER: ({ cluster }) => cluster.name }),
    ID: ({ id }) => id,
    AGE: (backup) => (isDatedAhead(backup, now) ? 'dated ahead' : formatAge(now - backup.createdAt)),
    ORIGIN: ({ origin }) => origin,
    KUBERNETES: ({ kubernetesVersion }) => kubernetesVersion,
    REVISION: ({ etcd }) => etcd.revision,
    SIZE: ({ bytes }) => formatBytes(bytes),
    STATE: ({ damaged }) => (damaged === undefined ? 'complete' : 'damaged'),
    ...(wide && {
      ETCD: ({ etcd }) => etcd.version,
      KEYS: ({ etcd }) => etcd.totalKeys,
      MACHINE: ({ etcd }) => etcd.machine,
      'BACKUP-KEY': ({ keyId }) => keyId,
      'CLUSTER-UID': ({ cluster }) => cluster.uid,
    }),
    ...(backups.some((backup) => noteOf(backup) !== undefined) && { NOTE: (backup) => noteOf(backup) ?? '' }),
  });
}

function noteOf({ ofFormerCluster, cluster, beforeRecovery, moment, survivor }: ListedBackup): string | undefined {
  if (ofFormerCluster === true) return `of an earlier cluster (UID ${cluster.uid})`;
  if (beforeRecovery === true) return 'before a recovery';
  if (moment !== undefined) return `a moment after ${moment.of}`;
  return survivor && `from a survivor${survivor.behind === undefined ? '' : `, behind ${survivor.behind}`}`;
}

export async function describeBackup(cluster: string, id: string, output: OutputFormat): Promise<void> {
  const input = { cluster, id: requireBackupId(id, cluster) };
  const { backup, location } = await withTemporal((session) => askBackups(session, 'describeBackup', input));
  if (output === 'json' || output === 'yaml') return writeValue({ ...viewBackup(backup), location }, output);
  const { etcd, damaged } = backup;
  const text = renderFields({
    Backup: backup.id,
    Cluster: `${backup.cluster.name} (UID ${backup.cluster.uid})`,
    Taken: `${describeDateTime(backup.createdAt)}, ${formatAge(Date.now() - backup.createdAt)} ago, ${backup.origin}`,
    Note: noteOf(backup),
    Kubernetes: backup.kubernetesVersion,
    etcd: `${etcd.version}, revision ${etcd.revision}, ${etcd.totalKeys} keys, hash ${etcd.hash}, from Machine ${etcd.machine}`,
    Snapshot: `${formatBytes(etcd.bytes)}, SHA-256 ${etcd.sha256}`,
    Object: `${formatBytes(backup.bytes)} in ${location}, format ${backup.formatVersion}, ${backup.compression}`,
    Damaged: damaged && `${damaged.reason} (found ${formatAge(Date.now() - damaged.at)} ago)`,
    'Sealed to': `backup key ${backup.keyId}`,
    'Written by': `Slipway ${backup.writtenBy}`,
  });
  writeData(text);
}

/** Returns a backup's metadata for JSON and YAML output, with times in ISO 8601. Users' scripts rely on the keys, so do not rename them. */
function viewBackup(backup: ListedBackup): object {
  return { kind: 'Backup', ...backup, createdAt: isoTime(backup.createdAt) };
}
