import { LIMITS } from '../limits.ts';
import { readSigningKey } from '../read/openpgp-key.ts';
import { checkThat, type Check } from './wrong.ts';

/** Validation of the apt source from which hosts install packages. */

const SCHEMES: ReadonlySet<string> = new Set(['http:', 'https:', 'file:']);
const URI_EXPECTED = 'write its address, such as "http://mirror.example.com/debian"';

export const checkRepositoryUri: Check<string> = (uri) => {
  if (/\s/.test(uri.trim())) {
    return { message: 'must contain only the address', expected: 'write suites and components into fields of their own' };
  }
  const url = URL.canParse(uri) ? new URL(uri) : undefined;
  if (url === undefined || !SCHEMES.has(url.protocol)) {
    return { message: 'is not an address that apt reads packages from', expected: URI_EXPECTED };
  }
  if (url.username !== '' || url.password !== '') {
    return {
      reason: 'Forbidden',
      message: 'must not have a user or a password in it',
      expected: 'write them into a file in /etc/apt/auth.conf.d on the hosts',
    };
  }
  // A "?" or "#" in the URI is refused, because apt appends paths to the URI.
  return url.search === '' && url.hash === '' ? undefined : { message: 'must not have a "?" or "#" in it', expected: URI_EXPECTED };
};

/** Checks the suite of an apt source: a name such as "bookworm", or a folder such as "./". */
export const checkSuite = checkThat(/^[\w.][\w.+~:/-]{0,127}$/, {
  message: 'is not a suite',
  expected: 'write one such as "bookworm" or "noble-updates"; "./" for a repository without suites',
});

export const checkComponent = checkThat(/^\w[\w.+~/-]{0,127}$/, { message: 'is not a component', expected: 'write one such as "main"' });

export const checkSigningKey: Check<string> = (text) => {
  const expected = 'write what "gpg --armor --export KEY…" prints, from BEGIN to END: one block, also for several keys';
  if (text.includes('PRIVATE KEY')) return { message: 'is a private key', expected };
  const key = readSigningKey(text);
  if (key === undefined) return { message: 'is not a whole OpenPGP public key', expected };
  return key.length > LIMITS.signingKeyLength
    ? {
        reason: 'Too long',
        message: `has ${key.length} characters`,
        expected: `use at most ${LIMITS.signingKeyLength}: leave out keys that sign nothing there`,
      }
    : undefined;
};
