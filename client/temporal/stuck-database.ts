import { setTimeout as delay } from 'node:timers/promises';
import { Connection, type ConnectionOptions } from '@temporalio/client';

/** SQLite's message for a statement that was interrupted. */
const interrupted = /\binterrupted \(9\)/;
const patienceMs = 5_000;
const pauseMs = 1_000;

/**
 * Detects a SQLite bug that makes Temporal's development server fail every statement as "interrupted" until it is restarted
 * (https://gitlab.com/cznic/sqlite/-/issues/241). Probes twice, because a single interrupted request is normal. Returns false if the server
 * is merely too busy to answer. The restart loses no data.
 */
export async function hasStuckDatabase(options: ConnectionOptions): Promise<boolean> {
  // Omits the Temporal client's default interceptors, because they would retry the failing request until the deadline.
  const connection = Connection.lazy({ ...options, interceptors: [] });
  try {
    if (!(await isInterrupted(connection))) return false;
    await delay(pauseMs);
    return await isInterrupted(connection);
  } finally {
    await connection.close();
  }
}

async function isInterrupted(connection: Connection): Promise<boolean> {
  try {
    await connection.withDeadline(Date.now() + patienceMs, () => connection.workflowService.listNamespaces({ pageSize: 1 }));
    return false;
  } catch (error) {
    return error instanceof Error && interrupted.test(error.message);
  }
}
