import { setTimeout as delay } from 'node:timers/promises';
import { askBackups } from '../../client/backup/request.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { listCopyHolders } from '../../domain/backup/copy-backup.ts';
import { isBackupExpected, wantedSchedule } from '../../domain/backup/wanted-schedule.ts';
import { writeSuccess, writeWarning } from '../terminal.ts';

const PATIENCE_MS = 120_000;
const POLL_MS = 1_000;

/** Waits for the backup that a new cluster on hosts gets, so that a script can go on with `slipway status`. A failure is only a warning. */
export async function awaitFirstBackup(session: TemporalSession, cluster: string): Promise<void> {
  const problem = await pollFirstBackup(session, cluster).catch(onlyFor(CliError, ({ message }) => message));
  if (problem !== undefined) writeWarning(`cluster ${cluster} has no usable backup yet: ${problem}. To check again: slipway status`);
}

/** @returns why there is no backup; undefined if there is one, or none is wanted */
async function pollFirstBackup(session: TemporalSession, cluster: string): Promise<string | undefined> {
  const state = await fetchCluster(session, cluster);
  const schedule = wantedSchedule(state)?.schedule;
  if (!isBackupExpected(state) || schedule === undefined || schedule.paused === true) return undefined;
  // The schedule may have failed earlier, while the cluster had no control plane.
  const since = Math.max(state.createdAt, ...state.operations.map(({ endedAt = 0 }) => endedAt));
  for (const deadline = Date.now() + PATIENCE_MS; Date.now() < deadline; await delay(POLL_MS)) {
    const facts = await askBackups(session, 'observeBackups', { cluster, uid: state.identity.uid });
    const { newest, problem, failure, storedOn, copy } = facts;
    if (problem !== undefined) return problem;
    if (newest === undefined && failure !== undefined && failure.at >= since) return failure.message;
    if (newest === undefined || (storedOn !== undefined && copy === undefined && listCopyHolders(state.machines).length > 0)) continue;
    if (copy?.machines.length === 0) return `it could not be copied to another host: ${copy.problem}`;
    writeSuccess(`cluster ${cluster} has backup ${newest.id}${copy === undefined ? '' : `, with a copy on ${copy.machines.join(', ')}`}`);
    return undefined;
  }
  return 'the first one takes long';
}
