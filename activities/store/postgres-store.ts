import type { QueryResultRow } from 'pg';
import type { PostgresParameters } from '../../api/store-address.ts';
import type { StoreValues } from '../seams/store.ts';
import { StoreUnavailableError } from './errors.ts';
import { connectPool } from './postgres-pool.ts';
import { assertOneLine, assertStoreKey, assertStorePrefix } from './store-keys.ts';

/**
 * SQL that creates the store's tables. Appended lines get their own table, so that an append does not rewrite the value. Collation "C"
 * sorts keys as the file store does and lets prefix queries use the index. The advisory lock is needed because concurrent "create table if
 * not exists" statements can fail.
 */
const CREATE_TABLES = `
  select pg_advisory_xact_lock(hashtext('slipway_values'));
  create table if not exists slipway_values (key text collate "C" primary key, value bytea not null);
  create table if not exists slipway_lines (
    key text collate "C" not null references slipway_values on delete cascade,
    number bigint generated always as identity,
    line bytea not null,
    primary key (key, number)
  )`;

const GET = `
  select value, (select string_agg(line, ''::bytea order by number) from slipway_lines where key = $1) as lines
  from slipway_values where key = $1`;

/** SQL query for the end of a stored value. Reads whole appended lines, newest first, until it has $2 bytes, so it may return more. */
const GET_END = `
  with recursive newest as (
    (select number, line, length(line) as bytes from slipway_lines where key = $1 order by number desc limit 1)
    union all
    select before.number, before.line, newest.bytes + length(before.line)
    from newest, lateral (select * from slipway_lines where key = $1 and number < newest.number order by number desc limit 1) before
    where newest.bytes < $2
  ), tail as (select string_agg(line, ''::bytea order by number) as lines, coalesce(max(bytes), 0) as bytes from newest)
  select case when bytes < $2 then substring(value from greatest(1, length(value) - $2 + 1)) else '' end as value, lines
  from slipway_values, tail where key = $1`;

const PUT = `
  with dropped as (delete from slipway_lines where key = $1)
  insert into slipway_values values ($1, $2) on conflict (key) do update set value = excluded.value`;

const CREATE = 'insert into slipway_values values ($1, $2) on conflict do nothing returning key';

const APPEND = `
  with created as (insert into slipway_values values ($1, '') on conflict do nothing)
  insert into slipway_lines (key, line) values ($1, $2)`;

/** SQL query for the keys with the prefix $1. "~" is the upper bound, because it sorts after every character that a key may contain. */
const LIST = `select key from slipway_values where key >= $1 and key < $1 || '~'
  and split_part(substr(key, length($1) + 1), '/', 1) not in (select unnest($2::text[]))
  and split_part(substr(key, length($1) + 1), '/', 2) not in (select unnest($2::text[])) order by key`;

type ValueRow = { readonly value: Buffer; readonly lines: Buffer | null };

/**
 * Opens a PostgreSQL database as key-value storage, which workers of several hosts can share. Each operation is one statement, and so
 * atomic. An operation fails while the server is down, and the next one reconnects. Missing tables are created if `create` is set, and are
 * an error otherwise.
 * @throws StoreUnavailableError
 */
export async function openPostgresValues(
  { parameters, shown }: { readonly parameters: PostgresParameters; readonly shown: string },
  { create }: { readonly create: boolean },
): Promise<StoreValues & { readonly close: () => Promise<void> }> {
  const pool = await connectPool(parameters).catch((error: unknown) => {
    throw new StoreUnavailableError(`cannot open the store in ${shown}: ${reasonOf(error)}`);
  });

  const run = async <Row extends QueryResultRow>(action: string, text: string, values: unknown[] = []): Promise<readonly Row[]> => {
    try {
      return (await pool.query<Row>(text, values)).rows;
    } catch (error) {
      // Does not attach PostgreSQL's error as `cause`, because its details can quote a row of the store.
      throw new StoreUnavailableError(`cannot ${action} the store in ${shown}: ${reasonOf(error)}`);
    }
  };
  const runOn = async <Row extends QueryResultRow>(verb: string, text: string, key: string, ...values: readonly unknown[]) => {
    assertStoreKey(key);
    return run<Row>(`${verb} ${key} in`, text, [key, ...values]);
  };

  try {
    // Checks for the tables before creating them, so that a database role without that permission can use existing ones.
    const [tables] = await run<{ missing: boolean }>('open', `select to_regclass('slipway_lines') is null as missing`);
    if (tables?.missing === true) {
      if (!create) {
        throw new StoreUnavailableError(`there is no store in ${shown}: the database has none of Slipway's tables. Check the address`);
      }
      await run('create the tables of', CREATE_TABLES);
    }
  } catch (error) {
    await pool.end();
    throw error;
  }

  return {
    get: async (key) => joinLines(await runOn<ValueRow>('read', GET, key)),
    getEnd: async (key, bytes) => joinLines(await runOn<ValueRow>('read', GET_END, key, bytes))?.subarray(-bytes),
    async put(key, value) {
      await runOn('write', PUT, key, value);
    },
    createIfAbsent: async (key, value) => (await runOn('create', CREATE, key, value)).length > 0,
    async appendLine(key, line) {
      assertOneLine(key, line);
      await runOn('append to', APPEND, key, Buffer.from(`${line}\n`));
    },
    async delete(key) {
      await runOn('delete', 'delete from slipway_values where key = $1', key);
    },
    async list(prefix, without = new Set()) {
      assertStorePrefix(prefix);
      return (await run<{ key: string }>(`list ${prefix} in`, LIST, [prefix, Iterator.from(without.keys()).toArray()])).map(
        ({ key }) => key,
      );
    },
    close: () => pool.end(),
  };
}

/**
 * Joins a stored value and its appended lines. Inserts a newline if the value lacks one, because a value that was copied from a file store
 * may end in a truncated line.
 */
function joinLines([row]: readonly ValueRow[]): Uint8Array | undefined {
  if (row?.lines == null) return row?.value;
  const isTruncated = row.value.length > 0 && row.value.at(-1) !== 0x0a;
  return Buffer.concat([row.value, Buffer.from(isTruncated ? '\n' : ''), row.lines]);
}

function reasonOf(error: unknown): string {
  // An AggregateError has no message. It stands for attempts at several addresses of a host, or with and without TLS.
  if (error instanceof AggregateError) {
    const reasons = [...new Set(error.errors.map(reasonOf))];
    return reasons.filter((reason) => reasons.length === 1 || !reason.includes('does not support SSL')).join('; ');
  }
  const message = error instanceof Error ? error.message : String(error);
  if (message.includes('client password must be')) return 'the server asks for a password: set PGPASSWORD';
  if (message.includes('does not support SSL')) {
    return `${message}: set ssl = on in the server, or add sslmode=disable to the address if the network is private`;
  }
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return `${message}: use a name that the certificate has, or sslmode=verify-ca`;
  if (!/SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY)/.test(code)) return message;
  return "the server's certificate is not signed by a known authority: name that authority's file in sslrootcert, as in ?sslrootcert=/etc/ssl/ca.crt, or in PGSSLROOTCERT";
}
