import { askBackups, newestBackup, requireBackupId } from '../../client/backup/request.ts';
import type { VerifiedBackup } from '../../domain/backup/backup-view.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { formatAge, formatDuration } from '../render/age.ts';
import { formatBytes } from '../render/bytes.ts';
import { colorsFor, writeData, writeStory, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { readKeyFile, sealKey } from './key-file.ts';
import { BackupUnusableError } from '../../client/errors.ts';

export type VerifyFlags = OutputFlags & { readonly restore?: true; readonly key?: string };

/** Lets the worker verify a backup, because only the worker can read the storage that holds the backups. */
export async function verifyBackup(cluster: string, id: string | undefined, flags: VerifyFlags): Promise<void> {
  const named = id === undefined ? undefined : requireBackupId(id, cluster);
  const key = flags.key === undefined ? undefined : await readKeyFile(flags.key);
  const verified = await withTemporal(async (session) => {
    const backup = named ?? (await newestBackup(session, cluster));
    const sealed = key === undefined ? {} : { key: await sealKey(session, key) };
    const input = {
      cluster,
      id: backup,
      restore: flags.restore === true,
      ...sealed,
      ...(named === undefined && { allChanges: true as const }),
    };
    writeStory(`verifying backup ${backup} of cluster ${cluster}${flags.restore === true ? ', restoring it into a temporary etcd' : ''}`);
    return askBackups(session, 'verifyBackup', input);
  });
  if (verified.ofFormerCluster === true) {
    writeWarning(
      `backup ${verified.id} is of an earlier cluster named ${cluster}, and cannot recover the present one. For its data in a new cluster, run: slipway recover cluster/NEW --from ${verified.id}`,
    );
  }
  for (const reason of verified.obstacles ?? []) writeWarning(`cluster ${cluster} could not be recovered from it as it stands: ${reason}`);
  if (verified.notJudged !== undefined) writeWarning(`whether a recovery could finish is unknown: ${verified.notJudged}`);
  const ageMs = Date.now() - verified.createdAt;
  if (flags.output === 'table') writeData(renderVerified(verified, ageMs));
  else await writeValue({ kind: 'VerifiedBackup', ...verified, createdAt: isoTime(verified.createdAt), dataAgeMs: ageMs }, flags.output);
  const { faults = [] } = verified.changes ?? {};
  if (faults.length === 0) return;
  throw new BackupUnusableError({
    what: faults.join('\n'),
    unchanged: `backup ${verified.id} is intact, and only the moments from there to the next snapshot cannot be restored`,
    next: [`slipway backup list cluster/${cluster}   (shows what is still covered)`],
  });
}

function renderVerified({ id, bytes, parts, etcd, checkedInMs, restored, changes }: VerifiedBackup, ageMs: number): string {
  const good = colorsFor(process.stdout).green('✓');
  const lines = [
    `${good} backup ${id}: ${formatBytes(bytes)}, all checksums correct, in ${formatDuration(checkedInMs)}`,
    ...parts.map(({ path, bytes: size }) => `    ${path}  ${formatBytes(size)}`),
    `${good} etcd's snapshot hash is correct: revision ${etcd.revision}, ${etcd.totalKeys} keys`,
  ];
  if (restored !== undefined) {
    lines.push(
      `${good} restored: etcd ${restored.etcdVersion} serves revision ${restored.revision} and ${restored.totalKeys} keys after ${formatDuration(restored.restoredInMs)}`,
    );
  }
  if (changes?.faults.length === 0) lines.push(`${good} ${changes.changes} recorded changes in ${changes.pieces} pieces are intact`);
  lines.push(`A recovery from it${changes === undefined ? '' : ' alone'} would lose what was written in the last ${formatAge(ageMs)}.`);
  return lines.join('\n');
}
