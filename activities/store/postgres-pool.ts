import { Client, Pool, type ClientBase, type ClientConfig } from 'pg';
import { withPostgresVariables, type PostgresParameters } from '../../api/store-address.ts';

/** Connections of one worker. PostgreSQL allows 100 by default, and a Temporal server takes 30 of them. */
const CONNECTIONS = 8;
/** Timeout for connecting to PostgreSQL and for each statement. Shorter than activity timeouts, so that the error names the store. */
const TIMEOUT_MS = 25_000;

/**
 * Connects to PostgreSQL as psql does with these parameters and the PG* variables, except that sslmode defaults to "verify-full" for
 * another host. For the sslmodes "prefer" and "allow", the first connection decides whether the pool uses TLS.
 * @throws the error of the connection, or an AggregateError if it was tried with and without TLS
 */
export async function connectPool(given: PostgresParameters): Promise<Pool> {
  const parameters = withPostgresVariables(given, process.env);
  const failures: unknown[] = [];
  for (const sslmode of sslModesToTry(parameters)) {
    const pool = createPool({ ...parameters, sslmode });
    try {
      (await pool.connect()).release();
      return pool;
    } catch (error) {
      await pool.end();
      failures.push(error);
      if (isUnrelatedToTls(error)) break;
    }
  }
  throw new AggregateError(failures);
}

function sslModesToTry({ host = 'localhost', sslmode, sslrootcert }: PostgresParameters): readonly string[] {
  if (host.startsWith('/')) return ['disable'];
  if (sslmode === undefined && !/^(localhost|127(\.\d+){3}|::1)$/i.test(host)) return ['verify-full'];
  if (sslrootcert === 'system' && sslmode !== 'disable') return ['verify-full'];
  if (sslmode === 'verify-ca' && sslrootcert === undefined) throw new Error('sslmode=verify-ca needs sslrootcert');
  if (sslmode === 'allow') return ['disable', 'require'];
  return sslmode === undefined || sslmode === 'prefer' ? ['require', 'disable'] : [sslmode];
}

/** True if the server was not reached, or a certificate's file cannot be read. node-postgres has no code for its timeout. */
function isUnrelatedToTls(error: unknown): boolean {
  if (!(error instanceof Error) || error instanceof AggregateError) return true;
  return ('syscall' in error && error.syscall !== 'read') || error.message.includes('timeout');
}

function createPool(parameters: PostgresParameters): Pool {
  const { dbname = '', connect_timeout: seconds, channel_binding: binding, target_session_attrs: session = 'any', ...rest } = parameters;
  // node-postgres reads the certificates' files for each connection. uselibpqcompat gives sslmode the meaning that it has for psql.
  const query = new URLSearchParams({ application_name: 'slipway', ...rest, uselibpqcompat: 'true' });
  const usesTls = rest.sslmode !== 'disable';
  if (!usesTls) for (const name of ['sslrootcert', 'sslcert', 'sslkey']) query.delete(name);
  query.delete('sslrootcert', 'system');
  const pool = new Pool({
    connectionString: `postgres:///${encodeURI(dbname)}?${query.toString()}`,
    max: CONNECTIONS,
    connectionTimeoutMillis: Number(seconds) * 1000 || TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
    keepAlive: true,
    allowExitOnIdle: true,
    ...(usesTls && (binding === 'prefer' || binding === 'require') ? { enableChannelBinding: true } : {}),
    ...(binding === 'require' ? { Client: ChannelBindingClient } : {}),
    // oxlint-disable-next-line typescript/no-misused-promises -- pg awaits this hook, although its types say otherwise.
    async onConnect(client) {
      if (client instanceof ChannelBindingClient && !client.isBound) throw noChannelBinding();
      if (session !== 'any') await requireWritable(client, session);
    },
  });
  // The pool drops an idle connection that the server has closed. Without a listener that event would end the process.
  pool.on('error', () => undefined);
  return pool;
}

async function requireWritable(client: ClientBase, session: string): Promise<void> {
  const { rows } = await client.query<{ transaction_read_only: string }>('show transaction_read_only');
  if (rows[0]?.transaction_read_only === 'on') throw new Error(`the server is read-only, but target_session_attrs is ${session}`);
}

/** Enforces channel_binding=require, because node-postgres only prefers it. Disconnects before a password is sent in another way. */
class ChannelBindingClient extends Client {
  isBound = false;

  constructor(config?: ClientConfig) {
    super(config);
    const { connection } = this;
    const refuse = (): void => void connection.stream.destroy(noChannelBinding());
    connection.on('authenticationCleartextPassword', refuse);
    connection.on('authenticationMD5Password', refuse);
    connection.on('authenticationSASL', ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
      if (!mechanisms.includes('SCRAM-SHA-256-PLUS')) refuse();
    });
    connection.on('authenticationSASLFinal', () => (this.isBound = true));
  }
}

function noChannelBinding(): Error {
  return new Error('channel_binding=require needs TLS and a SCRAM password, and the server did not offer both');
}
