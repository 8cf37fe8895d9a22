import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { connectPool } from '../../../activities/store/postgres-pool.ts';
import { parseStoreAddress } from '../../../api/store-address.ts';
import { openStore } from '../../../workers/open-store.ts';
import { issueCertificate } from '../../workflow/full/temporal-gate.ts';
import { postgresPassword, startPostgres, type PostgresServer } from './postgres-server.ts';

/** Tries addresses and PG* variables against a server with a certificate of its own authority. Each role has its own way to log in. */

let server: PostgresServer;
let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'slipway-certificates-'));
  for (const name of ['ca', 'db.test']) issueCertificate(folder, name);
  // Names under .test stand for other hosts, and lead to the server on loopback.
  const { lookup } = dns;
  const lookUp = vi.spyOn(dns, 'lookup');
  lookUp.mockImplementation((name, ...rest) => lookup(name.endsWith('.test') ? '127.0.0.1' : name, ...rest));
  const rules = ['hostssl all tls', 'hostnossl all plain', 'host all slipway'].map((rule) => `${rule} all scram-sha-256`);
  server = await startPostgres({
    files: {
      'server.crt': readFileSync(join(folder, 'db.test.crt'), 'utf8'),
      'server.key': readFileSync(join(folder, 'db.test.key'), 'utf8'),
      'postgresql.auto.conf': 'ssl = on\n',
      'pg_hba.conf': [...rules, 'host all trusted all trust', 'host all cleartext all password', 'local all all trust\n'].join('\n'),
    },
  });
  for (const role of ['tls', 'plain', 'trusted', 'cleartext']) {
    await server.query(`create role ${role} login password '${postgresPassword}'`);
  }
  return async () => {
    lookUp.mockRestore();
    await server.remove();
    await rm(folder, { recursive: true });
  };
});
afterEach(() => void vi.unstubAllEnvs());

/** Replaces PORT, SOCKET and CA by those of the server. */
function fillIn(text: string): string {
  const values: Record<string, string> = { PORT: `${server.port}`, SOCKET: server.socketFolder, CA: join(folder, 'ca.crt') };
  return text.replaceAll(/PORT|SOCKET|CA/g, (word) => values[word] ?? word);
}

/** Sets the variables, and parses the address. */
function prepare(address: string, variables: Readonly<Record<string, string>>) {
  for (const name of Object.keys(process.env).filter((key) => key.startsWith('PG'))) vi.stubEnv(name, undefined);
  for (const [name, value] of Object.entries({ PGPASSWORD: postgresPassword, ...variables })) vi.stubEnv(name, fillIn(value));
  return parseStoreAddress(fillIn(address), 'the address');
}

const at = (role: string, query = ''): string => `postgres://${role}@127.0.0.1:PORT/postgres?${query}`;
const remote = (role: string, query = ''): string => at(role, query).replace('127.0.0.1', 'db.test');

test.each([
  ['postgresql://slipway@/postgres?host=SOCKET&port=PORT', {}, { ssl: false }],
  ['postgresql://slipway@:PORT/postgres?host=SOCKET&sslmode=require', {}, { ssl: false }],
  ['postgresql://slipway@127.0.0.1:PORT?dbname=postgres', {}, { application: 'slipway' }],
  ['postgresql://', { PGHOST: 'SOCKET', PGPORT: 'PORT', PGUSER: 'slipway', PGDATABASE: 'postgres', PGAPPNAME: 'y' }, { application: 'y' }],
  [at('slipway', 'connect_timeout=60&application_name=x&target_session_attrs=read-write'), {}, { application: 'x' }],
  [at('slipway', 'sslmode=require&channel_binding=require'), {}, { ssl: true }],
  [at('tls'), {}, { ssl: true }],
  [at('slipway', 'sslmode=prefer'), {}, { ssl: true }],
  [at('plain', 'sslmode=prefer'), {}, { ssl: false }],
  [at('slipway', 'sslmode=allow'), {}, { ssl: false }],
  [at('tls', 'sslmode=allow'), {}, { ssl: true }],
  [at('slipway'), { PGSSLMODE: 'require' }, { ssl: true }],
  [at('slipway'), { PGSSLMODE: 'no-verify' }, { ssl: true }],
  [at('slipway', 'sslmode=disable'), { PGSSLMODE: 'require' }, { ssl: false }],
  [at('slipway'), { PGSSLMODE: 'verify-ca', PGSSLROOTCERT: 'CA' }, { ssl: true }],
  [at('plain').replace('127.0.0.1', 'localhost'), {}, { ssl: false }],
  [remote('slipway'), { PGSSLROOTCERT: 'CA' }, { ssl: true }],
  [remote('slipway', 'sslrootcert=CA'), {}, { ssl: true }],
  [remote('slipway', 'sslmode=require'), {}, { ssl: true }],
  [remote('plain', 'sslmode=disable'), {}, { ssl: false }],
  [remote('plain'), { PGSSLMODE: 'prefer' }, { ssl: false }],
])('the store connects to %s with the variables %j as psql does: %j', async (text, variables, session) => {
  const address = prepare(text, variables);
  const pool = await connectPool(address.kind === 'postgres' ? address.parameters : {});
  onTestFinished(() => pool.end());
  const { rows } = await pool.query(
    `select ssl, current_setting('application_name') as application from pg_stat_ssl where pid = pg_backend_pid()`,
  );
  expect(rows).toMatchObject([session]);
});

test.each([
  [remote('slipway'), {}, "name that authority's file in sslrootcert"],
  [at('slipway', 'host=db.test'), {}, "name that authority's file in sslrootcert"],
  ['postgres://slipway@:PORT/postgres', { PGHOST: 'db.test' }, "name that authority's file in sslrootcert"],
  [remote('plain'), { PGSSLROOTCERT: 'CA' }, 'no pg_hba.conf entry'],
  [at('slipway', 'host=other.test'), { PGSSLROOTCERT: 'CA' }, 'use a name that the certificate has'],
  [at('plain'), { PGSSLMODE: 'require' }, 'no pg_hba.conf entry'],
  [at('slipway'), { PGSSLMODE: 'verify-full' }, "name that authority's file in sslrootcert"],
  [at('slipway', 'sslrootcert=system'), {}, "name that authority's file in sslrootcert"],
  [at('slipway', 'sslrootcert=CA'), {}, 'does not match certificate'],
  [at('slipway', 'sslmode=verify-ca'), {}, 'sslmode=verify-ca needs sslrootcert'],
  [at('slipway', 'sslmode=prefer&sslrootcert=/nowhere'), {}, '/nowhere'],
  [at('slipway'), { PGSSLMODE: 'required' }, 'PGSSLMODE has a value for sslmode that is not one of'],
  [at('slipway'), { PGHOST: 'unused,unused', PGCHANNELBINDING: 'require', PGSSLMODE: 'disable' }, 'channel_binding=require needs'],
  [at('trusted', 'sslmode=require&channel_binding=require'), {}, 'channel_binding=require needs'],
  [at('cleartext', 'sslmode=require&channel_binding=require'), { PGPASSWORD: 'never sent' }, 'channel_binding=require needs'],
  [at('slipway', 'target_session_attrs=read-write'), { PGOPTIONS: '-cdefault_transaction_read_only=on' }, 'the server is read-only'],
])('the store refuses to connect to %s with the variables %j: %s', async (text, variables, reason) => {
  await expect(openStore(prepare(text, variables))).rejects.toThrow(reason);
});

test('the store sends nothing in clear text to a remote server that offers no TLS, and names the ways on', async () => {
  await server.query('alter system set ssl = off');
  await server.restart();
  await expect(openStore(prepare(remote('slipway'), {}))).rejects.toThrow(/does not support SSL.*ssl = on.*sslmode=disable/);
});
