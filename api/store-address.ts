/**
 * Location of Slipway's store: a directory or a PostgreSQL database. Messages and records use `shown`, because `url` may contain a
 * password.
 */
export type StoreAddress =
  | { readonly kind: 'directory'; readonly path: string; readonly shown: string }
  | { readonly kind: 'postgres'; readonly url: string; readonly shown: string; readonly hasPassword: boolean };

/** Thrown for an invalid store address. The message does not quote the address, because it may contain a password. */
export class StoreAddressError extends Error {
  override readonly name = 'StoreAddressError';
}

export const storeAddressForms = 'an absolute path, or postgres://USER@HOST:PORT/DATABASE';

/**
 * Query parameters that a PostgreSQL URL may have. Others are refused, because the client ignores them: a misspelt `sslmode`
 * would switch TLS off.
 */
const PARAMETERS = ['host', 'port', 'user', 'options', 'sslmode', 'sslrootcert', 'sslcert', 'sslkey'];
const SSL_MODES = ['disable', 'require', 'verify-ca', 'verify-full'];

/**
 * Parses the address of a store. `source` names the variable or flag that it came from.
 * @throws StoreAddressError
 */
export function parseStoreAddress(text: string, source: string): StoreAddress {
  if (text.startsWith('/')) return directoryAddress(text);
  const wrong = (problem: string): StoreAddressError => new StoreAddressError(`${source} ${problem}`);
  if (!/^postgres(ql)?:\/\//.test(text)) throw wrong(`is not a store address: use ${storeAddressForms}`);
  const url = URL.canParse(text) && !/[#\s]|%(?![\da-f]{2})/i.test(text) ? new URL(text) : undefined;
  // Requires a plain database name. An unescaped "/" or "?" in a password would otherwise leak part of the password into the URL's path,
  // which error messages show.
  if (url === undefined || !/^\/[^/@]+$/.test(url.pathname)) {
    throw wrong('is not of the form postgres://USER@HOST:PORT/DATABASE; percent-encode special characters of a password');
  }
  if ([...url.searchParams.keys()].some((name) => !PARAMETERS.includes(name))) {
    throw wrong(`has a parameter that is not one of ${PARAMETERS.join(', ')}`);
  }
  if (url.searchParams.getAll('sslmode').some((mode) => !SSL_MODES.includes(mode))) {
    throw wrong(`has an sslmode that is not one of ${SSL_MODES.join(', ')}`);
  }
  const hasPassword = url.password !== '';
  url.password = '';
  return { kind: 'postgres', url: text, shown: url.href, hasPassword };
}

export function directoryAddress(path: string): StoreAddress {
  return { kind: 'directory', path, shown: path };
}
