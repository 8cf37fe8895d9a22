import { array, assert, constantFrom, nat, oneof, property, string, tuple } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { hideSecrets } from '../../../api/compare/find-differences.ts';
import { describeProblem, type ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { hideLogins } from '../../../api/validation/hidden.ts';
import { FULL, FULL_V1BETA2 } from './support/edit-manifest.ts';
import { anyCharacter } from '../../any-character.ts';
import { howMany } from '../../how-many.ts';
import { problemsIn } from './support/parse-good.ts';

/** Realistic secrets, one for each field that may hold one. All contain "canary" in some letter case. */
const SECRETS = {
  word: 'CanaryPassphrase7',
  sentence: 'canary horse battery staple',
  token: 'canary.0123456789abcdef',
  hash: '$6$canary$wXyZ',
  pem: '-----BEGIN PRIVATE KEY-----\\ncanaryMIIEvQ\\n-----END PRIVATE KEY-----\\n',
};

const plant = (text: string): string =>
  text
    .replace('content: plain text', `content: ${SECRETS.sentence}`)
    .replace('content: ZW5jb2RlZCB0ZXh0', `content: "${SECRETS.pem}"`)
    .replace('encoding: base64\n', 'owner: root\n')
    .replace('passwd: $6$salt$hash', () => `passwd: ${SECRETS.hash}`)
    .replace('- echo before', `- curl -u admin:${SECRETS.word} https://example.com`)
    .replace('- echo after', `- |\n        export PASSWORD=${SECRETS.word}\n        login`)
    .replace('line one\n            line two', `password: ${SECRETS.word}\n            ${SECRETS.sentence}`)
    .replace('    initConfiguration:\n', `    initConfiguration:\n      bootstrapTokens:\n        - token: ${SECRETS.token}\n`);

const PLANTED = plant(FULL);
const MANIFESTS = { v1beta1: PLANTED, v1beta2: plant(FULL_V1BETA2) };

const isSecretLine = (line: string): boolean => /canary/i.test(line);

const textOf = (problems: readonly ManifestProblem[]): string =>
  problems.map((problem) => `${describeProblem(problem)}\n${JSON.stringify(problem)}`).join('\n');

/** Parses a manifest, and returns each line of its errors or warnings that shows part of a secret. */
const findEchoes = (text: string): readonly string[] => {
  const result = parseManifest(text);
  const shown = textOf(result.ok ? result.warnings : result.problems);
  return shown.split('\n').filter(isSecretLine);
};

const anyLine = nat({ max: PLANTED.split('\n').length - 1 });
const aboutLines = (change: (lines: string[], index: number, more: number) => void) =>
  tuple(anyLine, anyLine).map(
    ([index, more]) =>
      (lines: string[]) =>
        change(lines, index, more),
  );

/** Random editing mistakes in a manifest. Secrets move with their lines, and their text is not changed. */
const anyMutation = oneof(
  aboutLines((lines, index) => void lines.splice(index, 1)),
  aboutLines((lines, index) => void lines.splice(index, 0, lines[index] ?? '')),
  aboutLines((lines, index) => void (lines[index] = `  ${lines[index]}`)),
  aboutLines((lines, index) => void (lines[index] = (lines[index] ?? '').replace(/^ {1,2}/, ''))),
  aboutLines((lines, index) => void (lines[index] = (lines[index] ?? '').replace(/[:-]/, ''))),
  aboutLines((lines, index) => void (lines[index] = (lines[index] ?? '').replace(/["'|]/, ''))),
  aboutLines((lines, index) => void (lines[index] = (lines[index] ?? '').replace(/(\w)(\w)/, '$2$1'))),
  aboutLines((lines, index) => void (lines[index] = `${lines[index]}: {`)),
  aboutLines((lines, index) => void (lines[index] = (lines[index] ?? '').replace(/: .*(?<!canary.*)$/i, ': [1, *x]'))),
  // Swaps two manifest lines, but never one with a secret: in another field the secret would be an ordinary value that errors may show.
  aboutLines((lines, index, more) => {
    const [one = '', other = ''] = [lines[index], lines[more]];
    if (!isSecretLine(one) && !isSecretLine(other)) [lines[index], lines[more]] = [other, one];
  }),
  aboutLines((lines, index) => void (lines.length = index)),
  aboutLines((lines, index) => void lines.splice(index, 0, '---')),
);

const mutate = (text: string, mutations: readonly ((lines: string[]) => void)[]): string => {
  const lines = text.split('\n');
  for (const apply of mutations) apply(lines);
  return lines.join('\n');
};

describe('secrets of a manifest in messages', () => {
  test.for(Object.entries(MANIFESTS))('the test manifest in %s has a secret in every field that can hold one', ([, text]) => {
    expect(text.split('\n').filter(isSecretLine)).toHaveLength(8);
    expect(problemsIn(text).map(({ path, value }) => [path, value])).toEqual([
      ['spec.kubeadmConfigSpec.initConfiguration.bootstrapTokens', '(hidden)'],
    ]);
    expect(findEchoes(text)).toEqual([]);
  });

  test.for(['{ name: api-token, value: "canary\\u0007" }', '{ api-token: canary }', '{ name: canary.0123456789abcdef, value: v }'])(
    'no message shows the secret "canary" in the invalid extraArgs entry %s',
    (argument) => {
      const text = MANIFESTS.v1beta2.replace('- name: audit-log-maxage\n            value: "7"', `- ${argument}`);
      expect(text).toContain(argument);
      expect(findEchoes(text)).toEqual([]);
    },
  );

  test.for([
    ['in a list', 'content: canary horse battery staple', 'content: [canary, 1]'],
    ['as a map', 'content: canary horse battery staple', 'content: {password: canary}'],
    ['as the name of a field', 'content: canary horse battery staple', 'canaryPassphrase7: x'],
    ['as the name of a field, twice', 'content: canary horse battery staple', 'canary: x\n        canary: y'],
    ['under a mistyped field', 'content: canary horse', 'contnet: canary horse'],
    ['as a continuation line of a path', '        content: canary', '         canary'],
    ['as a YAML alias', 'passwd: $6$canary$wXyZ', 'passwd: *canary'],
    ['as a YAML tag', 'passwd: $6$canary$wXyZ', 'passwd: !canary x'],
    [
      'in a selector, which the advice would quote',
      'example.com/pool: general\n  template',
      'example.com/pool: canary.0123456789abcdef\n  template',
    ],
    ['as a public key', '- ssh-ed25519 AAAA', '- "canary"\n          - ssh-ed25519 AAAA'],
  ])('errors do not show a secret that was mistakenly written %s', ([, find = '', replace = '']) => {
    expect(PLANTED).toContain(find);
    const text = PLANTED.replace(find, () => replace);
    const result = parseManifest(text);
    expect(result.ok).toBe(false);
    expect(findEchoes(text)).toEqual([]);
  });

  test("messages show no secret after random edits of the manifest's lines", async () => {
    const anyManifest = constantFrom(...Object.values(MANIFESTS));
    const isSilent = property(anyManifest, array(anyMutation, { minLength: 1, maxLength: 4 }), (text, mutations) => {
      expect(findEchoes(mutate(text, mutations))).toEqual([]);
    });
    await expect(assert(isSilent, { numRuns: howMany(50, 5000) })).resolves.toBeUndefined();
  });
});

test.for([
  ['at postgres://ann:a/b@c@db:5432/x', 'at postgres://(hidden)@db:5432/x'],
  ['"ann:canary@proxy:3128" is wrong', '"(hidden)@proxy:3128" is wrong'],
  ['https://canary@a.example/b?private_token=canary&c=d', 'https://(hidden)@a.example/b?private_token=(hidden)&c=d'],
  ["unknown option '--password=canary'", "unknown option '--password=(hidden)'"],
  ['oidc:ann@example.com ssh://ann@gate:22 app:1@sha256:0a oci://a:5000/b@c'],
])('an error shows %j without logins', ([text = '', shown = text]) => {
  expect(hideLogins(text)).toBe(shown);
});

test('a plan shows no secret of an argument or a variable', () => {
  const extraEnvs = [
    { name: 'HTTPS_PROXY', value: 'http://ann:canary@proxy' },
    { name: 'API_TOKEN', value: 'canary' },
  ];
  const shown = JSON.stringify(hideSecrets({ extraEnvs, extraArgs: { password: ['canary'], 'token-auth-file': '/etc/tokens' } }));
  expect(shown).not.toContain('canary');
  expect(shown).toContain('/etc/tokens');
});

test('a password of digits in a variable is not shown in the advice to quote it', () => {
  const text = FULL_V1BETA2.replace('- name: audit-log-maxage\n            value: "7"', '- { name: password, value: 471147 }');
  expect(problemsIn(text)).toMatchObject([{ value: '(hidden)', expected: 'write a string' }]);
});

describe('any text as a manifest', () => {
  test('parseManifest returns a result for any text, and never throws', async () => {
    const anyToken = constantFrom(...(PLANTED.match(/\w+|\s+|[^\w\s]/g) ?? ['']));
    const anyText = oneof(
      string({ unit: anyCharacter }),
      array(anyToken, { maxLength: 200 }).map((tokens) => tokens.join('')),
    );
    const isAnswered = property(anyText, (text) => {
      const result = parseManifest(text);
      expect(result.ok ? 1 : result.problems.length).toBeGreaterThan(0);
    });
    await expect(assert(isAnswered, { numRuns: howMany(50, 5000) })).resolves.toBeUndefined();
  });
});
