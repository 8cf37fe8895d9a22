import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { readSigningKey } from '../../../api/read/openpgp-key.ts';
import { parsePools } from './support/parse-pools.ts';
import { problemsOf } from './support/parse-good.ts';

/** A package repository's signing key, as gpg exports it. */
const KEY = readFileSync(new URL('../../fixtures/packages-key.asc', import.meta.url), 'utf8');
const uri = 'http://mirror.lab.example/debian';

const parse = (packageRepository: unknown) =>
  parsePools(
    stringify({
      apiVersion: 'slipway.dev/v1alpha1',
      kind: 'SSHHostPool',
      metadata: { name: 'lab' },
      spec: { packageRepository, hosts: [{ address: 'a' }] },
    }),
  );

const read = (packageRepository: unknown) => {
  const result = parse(packageRepository);
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  return result.hosts[0]?.packageRepository;
};

test('a host pool can name the package repository of its hosts', () => {
  expect(read({ uri })).toEqual({ uri });
  expect(read({ uri, suites: ['bookworm', 'bookworm-updates'], components: ['main'], signingKey: KEY })).toEqual({
    uri,
    suites: ['bookworm', 'bookworm-updates'],
    components: ['main'],
    signingKey: KEY.trim(),
  });
  expect(read({ uri: 'file:/srv/packages', suites: ['./'] })).toEqual({ uri: 'file:///srv/packages', suites: ['./'] });
});

test.for<readonly [string, (key: string) => string]>([
  ['with Windows line ends', (key) => `\uFEFF${key.replaceAll('\n', '\r\n')}`],
  ['copied from an apt source file', (key) => key.replaceAll(/^$/gm, '.').replaceAll(/^/gm, ' ')],
  ['with a comment', (key) => key.replace('\n\n', '\nComment: Lab: packages\nVersion: GnuPG v2\n\n')],
  ['without its checksum', (key) => key.replace(/^=.*\n/m, '')],
  ['after a text that describes it', (key) => `The key of the lab:\n\n${key}`],
])("a package repository's signing key %s is read as the same key", ([, spell]) => {
  expect(readSigningKey(spell(KEY))).toBe(KEY.trim());
});

test("the host name in a package repository's address is converted to lower case", () => {
  expect(read({ uri: 'HTTP://Mirror.Lab.Example/debian' })).toEqual({ uri });
});

test.for<readonly [string, unknown, RegExp]>([
  ['no address', {}, /packageRepository\.uri: Required value/],
  [
    'a line of sources.list',
    { uri: `deb ${uri} bookworm main` },
    /uri: .*must contain only the address; write suites and components into fields of their own/,
  ],
  ['a path', { uri: '/srv/packages' }, /uri: .*is not an address that apt reads packages from/],
  ['a scheme that apt does not support', { uri: 's3://packages/debian' }, /uri: .*is not an address that apt reads packages from/],
  [
    'a password',
    { uri: 'https://ann:canary@mirror.lab.example/' },
    /uri: Forbidden: .*must not have a user or a password in it; write them into a file in \/etc\/apt\/auth\.conf\.d/,
  ],
  ['a token', { uri: 'https://canary@mirror.lab.example/' }, /uri: Forbidden: .*must not have a user/],
  ['a query', { uri: `${uri}?a=b` }, /must not have a "\?"/],
  ['a suite with a line end', { uri, suites: ['bookworm\nTrusted: yes'] }, /suites\[0\]: .*is not a suite/],
  ['a component with an option', { uri, components: ['[trusted=yes]'] }, /components\[0\]: .*is not a component/],
  [
    'components for a flat repository',
    { uri, suites: ['./'], components: ['main'] },
    /components: Forbidden: .*a suite that is a folder has no components; leave them out/,
  ],
  ['a suite twice', { uri, suites: ['bookworm', 'bookworm'] }, /suites\[1\]: Duplicate value/],
  [
    'a private key',
    { uri, signingKey: KEY.replaceAll('PUBLIC', 'PRIVATE') },
    /signingKey: .*is a private key; write what "gpg --armor --export/,
  ],
  ['a path of a key', { uri, signingKey: '/usr/share/keyrings/lab.gpg' }, /signingKey: .*is not a whole OpenPGP public key/],
  ['a truncated key', { uri, signingKey: KEY.slice(0, 200) }, /is not a whole OpenPGP public key/],
  ['a damaged key', { uri, signingKey: KEY.replace('BBMWCAA4', 'BBMWCAA5') }, /is not a whole OpenPGP public key/],
  [
    'two key blocks, of which apt would read only one',
    { uri, signingKey: `${KEY}${KEY}` },
    /is not a whole OpenPGP public key; .*one block, also for several keys/,
  ],
])('refuses a package repository with %s', ([, repository, expected]) => {
  const problems = problemsOf(parse(repository));
  expect(problems).toEqual([expect.stringMatching(expected)]);
  expect(problems.join()).not.toMatch(/canary|BEGIN PGP/);
});
