import { expect, test } from 'vitest';
import { edit, FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';

const SPACE = '\u00A0';

test.for([
  ['after a colon', 'kind: DockerCluster\nmeta', `kind:«${SPACE}DockerCluster\nmeta`, 'this character is'],
  ['as indentation', '  name: full-infra\n  namespace', `«${SPACE}${SPACE}name: full-infra\n  namespace`, 'this character is'],
  ['before a number', 'replicas: 4', `replicas: «${SPACE}4`, 'must be a number, and holds'],
  ['at the end of a name', '  replicas: 4', `  «replicas${SPACE}: 4`, 'its name holds'],
] as const)('the error names a no-break space in a manifest: %s', ([, find, replace, beginning]) => {
  const { text, line, column } = edit(FULL, find, replace);
  const message = `${beginning} a no-break space (U+00A0)`;
  expect(problemsIn(text)).toMatchObject([{ line, column, message, expected: 'replace it with an ordinary space' }]);
});

test.for([
  [
    'an en dash in place of a hyphen',
    'name: full-infra\n  namespace',
    'name: «full\u2013infra\n  namespace',
    expect.stringMatching(/, and holds an en dash \(U\+2013\)$/),
    'replace it with -',
  ],
  [
    'curly quotes in place of straight ones',
    'serviceDomain: full.local',
    'serviceDomain: «\u201Cfull.local\u201D',
    expect.stringMatching(/, and holds a curly quote \(U\+201C\)$/),
    'replace it with "',
  ],
  [
    'a Markdown code fence',
    'kind: DockerCluster\nmeta',
    'kind: DockerCluster\n«```\nmeta',
    'this line is a Markdown fence, which is not part of the manifest',
    'remove the line',
  ],
] as const)('the error for a manifest with %s names the character and says how to fix it', ([, find, replace, message, expected]) => {
  const { text, line, column } = edit(FULL, find, replace);
  expect(problemsIn(text)).toMatchObject([{ line, column, message, expected }]);
});

test('the errors for a manifest pasted from Markdown report both code fences', () => {
  const problems = problemsIn(`\`\`\`yaml\n${FULL}\`\`\`\n`);
  expect(problems.map(({ line, expected }) => [line, expected])).toEqual([
    [1, 'remove the line'],
    [FULL.split('\n').length + 1, 'remove the line'],
  ]);
});

test("typographic characters inside a manifest's string values stay as they are", () => {
  const { cluster } = parseGood(FULL.replace('"any text"', `"“Größe”${SPACE}–${SPACE}ein Text"`));
  expect(cluster.metadata.annotations).toEqual({ 'example.com/note': `“Größe”${SPACE}–${SPACE}ein Text` });
});
