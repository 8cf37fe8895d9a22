/**
 * Location of Slipway's store: a directory or a PostgreSQL database. Messages and records use `shown`, because `parameters` may contain a
 * password.
 */
export type StoreAddress =
  | { readonly kind: 'directory'; readonly path: string; readonly shown: string }
  | { readonly kind: 'postgres'; readonly parameters: PostgresParameters; readonly shown: string };

/** Thrown for an invalid store address. The message does not quote the address, because it may contain a password. */
export class StoreAddressError extends Error {
  override readonly name = 'StoreAddressError';
}

export const storeAddressForms = 'an absolute path, or postgres://USER@HOST:PORT/DATABASE';

/**
 * Query parameters that a PostgreSQL URL may have, each with the variable that psql reads in its place. Others are refused, because the
 * client ignores them: a misspelt `sslmode` would switch the check of certificates off.
 */
const VARIABLES = {
  host: 'PGHOST',
  port: 'PGPORT',
  user: 'PGUSER',
  dbname: 'PGDATABASE',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  channel_binding: 'PGCHANNELBINDING',
  sslmode: 'PGSSLMODE',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
} as const;
const CHOICES: Readonly<Record<string, readonly string[]>> = {
  sslmode: ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'],
  channel_binding: ['disable', 'prefer', 'require'],
  target_session_attrs: ['any', 'read-write', 'primary'],
};
const ONE_HOST = 'names several hosts, but Slipway connects to one: use a name or a proxy that leads to the primary';
/** Stands for an empty host while a URL is parsed, because the class URL refuses a user or a port without a host. */
const NO_HOST = 'no-host.invalid';

/** Decoded parts of a PostgreSQL URL, by the names that psql has for them. */
export type PostgresParameters = Readonly<Partial<Record<keyof typeof VARIABLES | 'password', string>>>;

/**
 * Parses the address of a store. `source` names the variable or flag that it came from.
 * @throws StoreAddressError
 */
export function parseStoreAddress(text: string, source: string): StoreAddress {
  if (text.startsWith('/')) return directoryAddress(text);
  const wrong = (problem: string): StoreAddressError => new StoreAddressError(`${source} ${problem}`);
  const [, start, host = '', rest = ''] = /^(postgres(?:ql)?:\/\/(?:[^/?]*@)?)([^/?]*)(.*)$/s.exec(text) ?? [];
  if (start === undefined) throw wrong(`is not a store address: use ${storeAddressForms}`);
  const url = URL.parse(`${start}${/^(:|$)/.test(host) ? NO_HOST : ''}${host}${rest}`);
  const unknown = [...(url?.searchParams.keys() ?? [])].find((name) => !Object.hasOwn(VARIABLES, name));
  // An unescaped "/" or "?" in a password moves its end and the "@" into the path or the query, which messages would show.
  const isPasswordSplit = rest.includes('@') && (url === null || /^$|@/.test(url.pathname) || unknown !== undefined);
  const parts = url === null ? undefined : decodeParts(url);
  if (isPasswordSplit || /[#\s]|%(?![\da-f]{2})/i.test(text)) {
    throw wrong('has a special character in its password or another part: percent-encode it, such as %2F for "/" and %20 for a space');
  }
  if (host.includes(',')) throw wrong(ONE_HOST);
  if (url === null || parts === undefined) throw wrong('is not of the form postgres://USER@HOST:PORT/DATABASE');
  if (unknown !== undefined) {
    throw wrong(`has the parameter "${unknown}", which Slipway does not read; it reads ${Object.keys(VARIABLES).join(', ')}`);
  }
  const given = Object.entries({ ...parts, ...Object.fromEntries(url.searchParams) });
  for (const [name, value] of given) {
    const problem = problemOf(name, value);
    if (problem !== undefined) throw wrong(problem);
  }
  url.password = '';
  const parameters = Object.fromEntries(given.filter(([, value]) => value !== ''));
  return { kind: 'postgres', parameters, shown: url.href.replace(NO_HOST, '') };
}

/** Returns undefined if a part is not percent-encoded UTF-8, or the path is more than a database's name. */
function decodeParts({ username, password, hostname, port, pathname }: URL): Record<string, string> | undefined {
  if (pathname.includes('/', 1)) return undefined;
  const parts = {
    user: username,
    password,
    host: hostname.replace(NO_HOST, '').replaceAll(/^\[|]$/g, ''),
    port,
    dbname: pathname.slice(1),
  };
  try {
    return Object.fromEntries(Object.entries(parts).map(([name, value]) => [name, decodeURIComponent(value)]));
  } catch {
    return undefined;
  }
}

function problemOf(name: string, value: string): string | undefined {
  const choices = CHOICES[name];
  if (choices?.includes(value) === false) return `has a value for ${name} that is not one of ${choices.join(', ')}`;
  if (name === 'host' && value.includes(',')) return ONE_HOST;
  if (['port', 'connect_timeout'].includes(name) && !/^\d*$/.test(value)) return `has a value for ${name} that is not a number`;
  return undefined;
}

/**
 * Adds what psql's variables say about parameters that the address leaves out. node-postgres reads PGPASSWORD and ~/.pgpass itself.
 * @throws StoreAddressError
 */
export function withPostgresVariables(given: PostgresParameters, env: Readonly<Record<string, string | undefined>>): PostgresParameters {
  const added = Object.entries(VARIABLES).flatMap(([name, variable]) => {
    // "no-verify" is node-postgres' name for "require".
    const value = variable === 'PGSSLMODE' && env[variable] === 'no-verify' ? 'require' : env[variable];
    if (name in given || value === undefined || value === '') return [];
    const problem = problemOf(name, value);
    if (problem !== undefined) throw new StoreAddressError(`${variable} ${problem}`);
    return [[name, value] as const];
  });
  // Unlike psql, an address with a certificate and no sslmode verifies the server, as it has in every release of Slipway.
  const hasCertificate = (given.sslrootcert ?? given.sslcert ?? given.sslkey) !== undefined;
  return { ...Object.fromEntries(added), ...(hasCertificate && !env['PGSSLMODE'] ? { sslmode: 'verify-full' } : {}), ...given };
}

export function directoryAddress(path: string): StoreAddress {
  return { kind: 'directory', path, shown: path };
}
