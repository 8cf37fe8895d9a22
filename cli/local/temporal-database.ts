import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { setTimeout as delay } from 'node:timers/promises';
import { messageOf, SetupError } from '../../client/errors.ts';
import { isServing } from '../../client/temporal/listening.ts';
import { findFreePorts } from './ports.ts';
import { searchAttributes } from '../../client/temporal/search-attributes.ts';

export const searchAttributeArgs = Object.entries(searchAttributes).map(([name, type]) => `--search-attribute=${name}=${type}`);

/** The latest addition to the schema of the pinned Temporal. A database without it is from an older one. */
const NEWEST_TABLE = 'current_chasm_executions';

/**
 * Gives the database of an older development server the schema of `program`, which never migrates a database itself. Copies all rows into a
 * new database, and replaces the old file only when the copy is complete. No server may be using the database.
 * Creates a missing database, with the namespace "default", if `creates` is set.
 * @returns false if there was nothing to migrate
 * @throws SetupError
 */
export async function migrateTemporalDatabase(program: string, path: string, { creates = false } = {}): Promise<boolean> {
  const exists = existsSync(path);
  if (!exists && !creates) return false;
  const folder = `${path}.new`;
  try {
    if (exists && (await withDatabase(path, tablesOf)).includes(NEWEST_TABLE)) return false;
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    const copy = join(folder, 'temporal.db');
    await createDatabase(program, copy);
    await withDatabase(copy, (database) => (exists ? copyRows(database, path) : tablesOf(database)));
    // The log of a deleted database would corrupt the new one.
    for (const ending of ['-wal', '-shm']) rmSync(`${path}${ending}`, { force: true });
    renameSync(copy, path);
    return exists;
  } catch (cause) {
    throw new SetupError({
      what: `Temporal's database cannot be prepared for this version of Temporal: ${messageOf(cause)}`,
      where: path,
      unchanged: 'the database and all clusters',
      next: ['make sure that the disk has room for a copy of the file, and that no other program uses it', 'slipway up'],
      cause,
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Deletes the addresses of the last server's services. The next one would try to reach them, and so start seconds later. */
export function forgetMembers(path: string): Promise<void> {
  return withDatabase(path, (database) => database.exec('delete from cluster_membership'));
}

async function withDatabase<Result>(path: string, use: (database: DatabaseSync) => Result): Promise<Result> {
  const sqlite = await import('node:sqlite');
  // Temporal's schema has strings in double quotes.
  const database = new sqlite.DatabaseSync(path, { enableDoubleQuotedStringLiterals: true });
  try {
    return use(database);
  } finally {
    database.close();
  }
}

/** Lists ordinary tables. Leaves out the full-text indexes, which the schema's triggers fill. */
function tablesOf(database: DatabaseSync, schema = 'main'): string[] {
  const query = database.prepare("select name from pragma_table_list where schema = ? and type = 'table' and name not like 'sqlite%'");
  return query.all(schema).map(({ name }) => String(name));
}

/** Runs the server until it has created its database, which is the only way to get its schema. Uses a port that no client knows. */
async function createDatabase(program: string, path: string): Promise<void> {
  const [port] = await findFreePorts(1);
  const args = ['server', 'start-dev', '--headless', '--ip=127.0.0.1', `--port=${port}`, `--db-filename=${path}`, '--log-level=never'];
  const server = spawn(program, [...args, ...searchAttributeArgs], { stdio: ['ignore', 'ignore', 'inherit'] });
  await once(server, 'spawn');
  const closed = once(server, 'close');
  while (!(await isServing(`127.0.0.1:${port}`))) {
    const ended = server.exitCode ?? server.signalCode;
    if (ended !== null) throw new Error(`Temporal's server ended (${ended})`);
    await delay(25);
  }
  server.kill('SIGKILL');
  await closed;
}

function copyRows(database: DatabaseSync, from: string): void {
  database.prepare('attach ? as old').run(from);
  // Leaving WAL mode fails while another program has the database open. It also removes the log, which would corrupt the new file.
  database.exec('pragma old.journal_mode = delete; begin');
  for (const table of tablesOf(database)) database.exec(`delete from main."${table}"`);
  for (const table of tablesOf(database, 'old')) {
    // table_info leaves out generated columns, which cannot be written.
    const columns = database.prepare("select name from pragma_table_info(?, 'old')").all(table);
    const names = columns.map(({ name }) => `"${String(name)}"`).join(', ');
    database.exec(`insert into main."${table}" (${names}) select ${names} from old."${table}"`);
  }
  database.exec('commit');
}
