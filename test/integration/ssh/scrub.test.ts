import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { createLineScrubber, scrub } from '../../../domain/secrets/scrub.ts';

const PEM_BODY = Array.from(
  { length: 4 },
  (_, line) => `${'MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQ'.slice(line)}+/${line}aB`,
).join('\n');
const PEM = `-----BEGIN RSA PRIVATE KEY-----\n${PEM_BODY}\n-----END RSA PRIVATE KEY-----`;
const HEX64 = '3f'.repeat(32);

describe('scrubbing secrets from a text', () => {
  test.each([
    ['a bootstrap token', 'kubeadm join --token abcdef.0123456789abcdef', 'kubeadm join --token [removed: bootstrap token]'],
    ['a token in YAML', 'token: abcdef.0123456789abcdef # x', 'token: [removed: credential] # x'],
    ['a certificate key in argv', `--certificate-key ${HEX64} x`, '--certificate-key [removed: credential] x'],
    ['a certificate key in YAML', `certificateKey: ${HEX64}`, 'certificateKey: [removed: credential]'],
    ['a certificate key on a line of its own', `Using certificate key:\n${HEX64}\n`, 'Using certificate key:\n[removed: 64 hex digits]\n'],
    ['a whole private key', `a\n${PEM}\nb`, 'a\n[removed: private key]\nb'],
    ['an indented private key', `k: |\n  ${PEM.replaceAll('\n', '\n  ')}\nb: 1`, 'k: |\n  [removed: private key]\nb: 1'],
    ['a private key without its end', PEM.slice(0, 150), '[removed: private key]'],
    ['a private key without its beginning', `a log line\n${PEM.slice(60)}\nlog`, 'a log line\n[removed: private key]\nlog'],
    [
      'a private key with escaped line ends',
      `{"k":"${PEM.replaceAll('\n', String.raw`\n`)}\\n","b":1}`,
      String.raw`{"k":"[removed: private key]\n","b":1}`,
    ],
    [
      'a cut private key inside JSON',
      `{"k":"${PEM.slice(0, 120).replaceAll('\n', String.raw`\n`)}","b":1}`,
      '{"k":"[removed: private key]","b":1}',
    ],
    ['two private keys', `${PEM}\nx\n${PEM}`, '[removed: private key]\nx\n[removed: private key]'],
    ['kubeconfig data', 'client-key-data: QUJDREVG\nuser: a', 'client-key-data: [removed: credential]\nuser: a'],
    [
      'kubeconfig data in JSON',
      '{"certificate-authority-data":"QUJD","x":1}',
      '{"certificate-authority-data":"[removed: credential]","x":1}',
    ],
    ['PEM in base64', `x=${Buffer.from(PEM).toString('base64')} y`, 'x=[removed: base64 PEM] y'],
    ['a JSON web token', 'got eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJrIn0.c2ln end', 'got [removed: web token] end'],
    ['a bearer token', 'Authorization: Bearer abc.def-ghi123', 'Authorization: Bearer [removed: credential]'],
    ['a password', 'password="hunter2;x" b', 'password="[removed: credential];x" b'],
    ['a number that is a password', '{"password": 4711}', '{"password": "[removed: credential]"}'],
    [
      'a secret in JSON that is nested in a JSON string',
      String.raw`"{\"password\":\"hunter2\"}"`,
      String.raw`"{\"password\":\"[removed: credential]\"}"`,
    ],
    ['a password after an escaped line end', String.raw`"first\npassword: hunter2"`, String.raw`"first\npassword: [removed: credential]"`],
    [
      'a bootstrap token after an escaped line end',
      String.raw`"first\nabcdef.0123456789abcdef"`,
      String.raw`"first\n[removed: bootstrap token]"`,
    ],
    ['64 hex digits after an escaped line end', `"first\\t${HEX64}"`, String.raw`"first\t[removed: 64 hex digits]"`],
    [
      'a bearer token after an escaped line end',
      String.raw`"first\r\nBearer abc.def-ghi123"`,
      String.raw`"first\r\nBearer [removed: credential]"`,
    ],
    [
      'a JSON web token after an escaped line end',
      String.raw`"\neyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJrIn0.c2ln"`,
      String.raw`"\n[removed: web token]"`,
    ],
  ])('scrubbing secrets removes %s', (_, text, expected) => {
    expect(scrub(text)).toBe(expected);
  });

  test.each([
    'the token is expired, ask for another',
    `pulled registry.k8s.io/pause@sha256:${HEX64}`,
    `--discovery-token-ca-cert-hash sha256:${HEX64}`,
    '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----',
    '{"token":null,"password":true}',
    'https://127.0.0.1:6443/api/v1/nodes?timeout=10s',
    'kube-system/coredns-6f6b679f8f-abcde',
  ])('scrubbing secrets does not change a text without a secret: %j', (text) => {
    expect(scrub(text)).toBe(text);
  });

  it('scrubbing secrets does not remove text after a mention of a private key without content', () => {
    const text = 'expected "-----BEGIN PRIVATE KEY-----" at line 1\nerror: see the log';
    expect(scrub(text)).toContain('error: see the log');
  });

  const secret = fc.oneof(
    fc.constant(PEM),
    fc.stringMatching(/^[a-z0-9]{6}\.[a-z0-9]{16}$/),
    fc.stringMatching(/^[a-f0-9]{64}$/),
    fc.constant(Buffer.from(PEM).toString('base64')),
  );
  const noise = fc.string({ unit: fc.constantFrom('a', 'Z', '3', ' ', '\n', '"', '\\', ':', '=', '-', '.', '{', '}', 'token', 'ü') });

  it('scrubbing secrets removes a secret anywhere in a text, and changes nothing the second time', async () => {
    await fc.assert(
      fc.property(noise, secret, noise, (before, hidden, after) => {
        const clean = scrub(`${before}\n${hidden}\n${after}`);
        for (const line of hidden.split('\n').filter((part) => !part.startsWith('-----'))) {
          expect(clean).not.toContain(line);
        }
        expect(scrub(clean)).toBe(clean);
      }),
    );
  });

  it('scrubbing secrets keeps JSON valid', async () => {
    const value = fc.oneof(
      noise,
      secret,
      fc.tuple(noise, secret).map(([a, b]) => `password=${a}${b}`),
      fc.integer(),
      fc.constant(null),
    );
    const key = fc.constantFrom('token', 'password', 'client-key-data', 'message', 'certificateKey');
    await fc.assert(
      fc.property(fc.dictionary(key, value), fc.boolean(), (object, nested) => {
        const text = JSON.stringify(nested ? { body: JSON.stringify(object) } : object);
        expect(() => JSON.parse(scrub(text))).not.toThrow();
      }),
      { numRuns: 1000 },
    );
  });
});

describe('scrubbing secrets line by line', () => {
  it('scrubbing secrets hides a private key that arrives line by line', () => {
    const scrubLine = createLineScrubber();
    const shown = `before\n${PEM}\nafter abcdef.0123456789abcdef`
      .split('\n')
      .map(scrubLine)
      .filter((line) => line !== undefined);
    expect(shown).toEqual(['before', '[removed: private key]', 'after [removed: bootstrap token]']);
  });
});

/** Length of the texts to scrub. A regular expression with quadratic run time would need hours for them. */
const long = 1024 * 1024;

describe('scrubbing secrets ends in reasonable time', () => {
  test.each([
    ['base64', 'A'.repeat(long)],
    ['base64 before an END line without a BEGIN line', `x ${'A'.repeat(long)}" -----END PRIVATE KEY-----`],
    ['BEGIN lines of private keys', '-----BEGIN PRIVATE KEY-----\n'.repeat(long / 32)],
    ['backslashes', `password=${'\\'.repeat(long)}"`],
    ['hex digits', 'f'.repeat(long)],
    ['blanks', `token${' '.repeat(long)}x`],
    ['repetitions of the word "token"', 'token '.repeat(long / 8)],
  ])('scrubbing secrets ends in reasonable time for a MiB of %s', (_, text) => {
    expect(scrub(text)).not.toBe('');
  });
});
