import { listWaitingKeyFiles } from '../../client/backup/key-folder.ts';
import { fetchBackupReport } from '../../client/backup/request.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { BackupReport } from '../../domain/backup/judge-backups.ts';
import { counted } from '../render/text.ts';
import type { ComponentStatus } from './component-status.ts';

/** Returns the rows of `slipway status` about backups. There are none without a cluster on hosts or in a cloud. */
export function observeBackupStatus(home: LocalHome, session: TemporalSession): Promise<readonly ComponentStatus[]> {
  return fetchBackupReport(session).then(
    (report) => backupRows(report, listWaitingKeyFiles(home)),
    onlyFor(CliError, ({ message }) => [{ name: 'backups', healthy: false, state: `cannot be checked: ${message}` }]),
  );
}

export function backupRows({ clusters, findings, isKeyExported }: BackupReport, keyFiles: readonly string[]): readonly ComponentStatus[] {
  if (clusters === 0) return [];
  const rows = findings.map(({ cluster, reason, message, isUsable }): ComponentStatus => {
    const next = reason === 'DrillFailed' ? `slipway backup drill ${cluster}` : `slipway backup create cluster/${cluster}`;
    return { name: `backups/${cluster}`, healthy: isUsable, state: message, ...(!isUsable && { next }) };
  });
  const key = { name: 'backup key', healthy: isKeyExported };
  if (!isKeyExported) {
    const state = 'was never exported: without this installation, no backup can be decrypted';
    return [...rows, { ...key, state, next: 'slipway backup key export -f FILE   (keep the file on another computer)' }];
  }
  if (keyFiles.length === 0) return rows;
  return [...rows, { ...key, state: `move ${counted(keyFiles.length, 'file')} to another computer: ${keyFiles.join(', ')}` }];
}
