import { BackupUnusableError } from '../../client/errors.ts';
import { askBackups } from '../../client/backup/request.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export async function drillBackup(cluster: string): Promise<void> {
  writeStory(`reading the newest backup of cluster ${cluster}, and comparing its etcd members`);
  const { action, reasons } = await withTemporal((session) => askBackups(session, 'drillBackup', { cluster }));
  if (action === 'pass') return writeData(`${colorsFor(process.stdout).green('✓')} ${reasons.join('\n  ')}`);
  throw new BackupUnusableError({
    what: ['the drill has failed', ...reasons].join('\n'),
    unchanged: 'the cluster was not touched',
    next: [`slipway backup create cluster/${cluster}   (once the cause is mended)`, `slipway backup drill ${cluster}`],
  });
}
