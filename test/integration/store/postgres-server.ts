import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chown, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { findPostgresql } from '../../../setup/postgresql.mjs';

/** The database's password. It has characters that a URL must escape. */
export const postgresPassword = 'canary/5e1b@x';

/** PostgreSQL refuses to run as root, so root runs it as "nobody". */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

type ServerOptions = { readonly programs?: string | undefined; readonly files?: Readonly<Record<string, string>> };

export type PostgresServer = Awaited<ReturnType<typeof startPostgres>>;

/**
 * Starts a PostgreSQL server on loopback, with its data and its socket in a temporary directory. `files` are written into the data
 * directory before the start.
 */
export async function startPostgres({ programs = findPostgresql(), files = {} }: ServerOptions = {}) {
  if (programs === undefined) throw new Error('PostgreSQL is not installed. Run: npm run setup -- --only postgresql');
  const folder = await mkdtemp(join(tmpdir(), 'slipway-postgres-'));
  const [data, passwordFile] = [join(folder, 'data'), join(folder, 'password')];
  await writeFile(passwordFile, postgresPassword);
  if (user !== undefined) for (const path of [folder, passwordFile]) await chown(path, user.uid, user.gid);
  const options = { ...user, cwd: folder, env: { LC_ALL: 'C' } };
  const settings = ['--username=slipway', `--pwfile=${passwordFile}`, '--auth=scram-sha-256', '--encoding=UTF8', '--no-sync'];
  await promisify(execFile)(join(programs, 'initdb'), [...settings, data], options);
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(data, name), text, { mode: 0o600 });
    if (user !== undefined) await chown(join(data, name), user.uid, user.gid);
  }

  /** Starts PostgreSQL on `port`. Resolves with undefined if the port is in use. */
  const start = (port: number): Promise<ChildProcess | undefined> =>
    new Promise((resolve, reject) => {
      const args = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', folder, '-F', '-c', 'shared_buffers=16MB'];
      const child = spawn(join(programs, 'postgres'), args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
      let log = '';
      child.stderr.on('data', (chunk: Buffer) => {
        log = `${log}${chunk.toString()}`.slice(-10_000);
        if (log.includes('ready to accept connections')) resolve(child);
      });
      child.once('error', reject);
      child.once('close', () => (log.includes('could not bind') ? resolve(undefined) : reject(new Error(`PostgreSQL ended:\n${log}`))));
    });

  let port = 0;
  let server: ChildProcess | undefined;
  while (server === undefined) server = await start((port = await freePort()));
  const stop = async (): Promise<void> => {
    if (server?.kill('SIGINT') === true) await once(server, 'close');
    server = undefined;
  };

  const url = `postgres://slipway:${encodeURIComponent(postgresPassword)}@127.0.0.1:${port}/postgres`;
  const query = async (text: string): Promise<readonly unknown[]> => {
    const client = new Client(url);
    await client.connect();
    try {
      return (await client.query(text)).rows;
    } finally {
      await client.end();
    }
  };
  return {
    query,
    port,
    socketFolder: folder,
    /** Returns the address of an empty schema, with the password. A schema is made much faster than a database. */
    newPlace: async () => {
      const schema = `s${randomUUID().replaceAll('-', '')}`;
      await query(`create schema ${schema}`);
      return `${url}?options=-csearch_path%3D${schema}`;
    },
    /** Stops the server, runs `meanwhile`, and starts it on the same port. */
    restart: async (meanwhile?: () => Promise<void>) => {
      await stop();
      try {
        await meanwhile?.();
      } finally {
        while (server === undefined) server = await start(port);
      }
    },
    remove: async () => {
      await stop();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Chooses a free port below the ephemeral range, so that no other test is given it while PostgreSQL restarts. */
async function freePort(): Promise<number> {
  for (;;) {
    const port = 20_000 + Math.floor(Math.random() * 10_000);
    const probe = createServer().listen(port, '127.0.0.1');
    const isFree = await once(probe, 'listening').then(
      () => true,
      () => false,
    );
    if (!isFree) continue;
    await once(probe.close(), 'close');
    return port;
  }
}
