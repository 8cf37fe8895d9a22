import { assert, property, string } from 'fast-check';
import { expect, test } from 'vitest';
import { createKnownSecretFilter } from '../../../activities/store/known-secrets.ts';

const removed = "[removed: the manifest's]";

test.each([
  {
    what: 'a word of a command',
    secret: 'login --user admin --password=tr0ub4dor-and-3',
    text: '+ tr0ub4dor-and-3 accepted',
    shown: `+ ${removed} accepted`,
  },
  {
    what: 'a line of a file',
    secret: 'user: a\npassphrase: correct horse\n',
    text: 'read passphrase: correct horse',
    shown: `read ${removed}`,
  },
  { what: 'a whole command', secret: 'curl https://host/very-secret', text: '+ curl https://host/very-secret', shown: `+ ${removed}` },
  {
    what: 'a short password',
    secret: "curl -u 'deploy:S3cret99!' https://host",
    text: '+ curl --netrc S3cret99! https://host',
    shown: `+ curl --netrc ${removed} https://host`,
  },
  {
    what: 'a command as set -x prints it',
    secret: "mount -o 'user=ops,pass=gehheim' //nas/share",
    text: '+ mount -o user=ops,pass=gehheim //nas/share',
    shown: `+ ${removed}`,
  },
  {
    what: 'the longer of two overlapping secrets first',
    secret: 'alphabetical\nalphabetical order',
    text: 'alphabetical order',
    shown: removed,
  },
])('removes a secret of the manifest from a log: $what', ({ secret, text, shown }) => {
  expect(createKnownSecretFilter([secret])(text)).toBe(shown);
});

test('removing secrets from a log keeps common words and all text that is not in the manifest', () => {
  const filter = createKnownSecretFilter(['set -eu\nexit 3\nfi', 'mkdir -p /var/log/kubernetes-audit', 'sha256sum -c v1.34.4']);
  const text = 'sh: exit 3\n[init] Using Kubernetes version: v1.34.4\n/var/log/kubernetes-audit exists';
  expect(filter(text)).toBe(text);
});

test('removing secrets from a log keeps the BEGIN and END lines of a key, by which other filters find keys', () => {
  const filter = createKnownSecretFilter(['-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIJ7F\n-----END EC PRIVATE KEY-----']);
  expect(filter('-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIJ7F\nMHcCAnother1')).toBe(
    `-----BEGIN EC PRIVATE KEY-----\n${removed}\nMHcCAnother1`,
  );
});

test('every line of a secret that has at least eight characters is removed from a log, whatever text surrounds it', async () => {
  await assert(
    property(string({ minLength: 8 }), string(), string(), (secret, before, after) => {
      const line = secret.split('\n')[0]?.trim() ?? '';
      const shown = createKnownSecretFilter([secret])(`${before}${secret}${after}`);
      return line.length < 8 || removed.includes(line) || !shown.includes(line);
    }),
  );
});
