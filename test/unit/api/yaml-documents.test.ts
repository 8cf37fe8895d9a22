import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { readObjects } from '../../../api/delivered-objects.ts';
import { readDocuments } from '../../../api/read/yaml-documents.ts';
import { FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { set, writeManifest } from './support/small-manifest.ts';

const findingsOf = (text: string) =>
  readDocuments(text).problems.map(({ document, line, column, reason, message }) => [document, line, column, reason, message]);

const withFiles = (files: readonly object[]): string => writeManifest(set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.files', files));

const TOO_LARGE = [{ reason: 'Too long', message: 'the cluster takes more than 1048576 bytes' }];

describe("limits of a manifest's size", () => {
  test('refuses a manifest of more than 2 MiB before parsing it', () => {
    expect(problemsIn(`${FULL}# ${'x'.repeat(5 * 1024 * 1024)}`)).toMatchObject([
      { reason: 'Too long', message: 'the manifest is larger than 2 MiB' },
    ]);
  });

  test('the size limit of a manifest counts bytes, not characters', () => {
    expect(findingsOf(`# ${'ü'.repeat(1_100_000)}`)).toEqual([[1, 1, 1, 'Too long', 'the manifest is larger than 2 MiB']]);
  });

  test('refuses YAML whose aliases expand to too many values', () => {
    const levels = Array.from({ length: 30 }, (_, index) => {
      const aliases = Array.from({ length: 9 }, () => `*a${index}`).join(', ');
      return `a${index + 1}: &a${index + 1} [${aliases}]`;
    });
    const text = `a0: &a0 x\n${levels.join('\n')}\n`;
    expect(findingsOf(text)).toEqual([
      [1, expect.any(Number), expect.any(Number), 'Too long', expect.stringMatching(/^the manifest holds more than \d+ values/)],
    ]);
  });

  test('refuses a YAML alias that refers to a value containing that alias', () => {
    expect(findingsOf('a: &a [*a]\n')).toEqual([[1, 1, expect.any(Number), 'Too long', 'the YAML is nested too deeply']]);
  });

  test.for([
    ['flow lists', '['.repeat(500_000), 1, 68],
    ['flow maps', '{a: '.repeat(100_000), 1, 266],
    ['block lists', '- '.repeat(100_000), 1, 134],
    ['closed flow lists', `${'['.repeat(5000)}${']'.repeat(5000)}`, 1, 68],
    ['block maps', Array.from({ length: 1000 }, (_, index) => `${' '.repeat(index)}a:`).join('\n'), 67, 68],
  ] as const)('the YAML parser stops reading at the deepest allowed level of nested %s', ([, text, line, column]) => {
    expect(findingsOf(text)).toEqual([[1, line, column, 'Too long', 'the YAML is nested too deeply']]);
  });

  test.for([
    ['YAML documents', '---\n', 2002, 1, 'the manifest has more than 2000 documents'],
    ['values', '-\n', 100_001, 1, 'the manifest holds more than 50000 values, aliases expanded'],
    ['directives', '%a\n', 5, 1, 'a % directive is not understood'],
  ] as const)('the YAML parser stops reading at the limit if the manifest has too many %s', ([, text, line, column, message]) => {
    expect(findingsOf(text.repeat(300_000))).toEqual([[1, line, column, expect.any(String), message]]);
  });

  test('the number of YAML comments and punctuation marks in a manifest is limited', () => {
    const message = 'the manifest has more than 400000 YAML tokens (names, values, punctuation and comments)';
    expect(findingsOf('#\n'.repeat(300_000))).toEqual([[1, 200_001, 1, 'Too long', message]]);
  });

  test('a manifest with ten thousand labels is refused', () => {
    const labels = Array.from({ length: 10_000 }, (_, index) => `    example.com/l${index}: a`).join('\n');
    expect(problemsIn(FULL.replace('    example.com/team: a', labels))).toMatchObject([
      { path: 'metadata.labels', reason: 'Too long', message: 'has 10000 entries', expected: 'use at most 128' },
    ]);
  });

  test("a manifest's files are refused if they are too large together, even if each one is small enough", () => {
    const files = Array.from({ length: 150 }, (_, index) => ({ path: `/etc/f${index}`, content: 'x'.repeat(9000) }));
    expect(problemsIn(withFiles(files))).toMatchObject(TOO_LARGE);
  });

  const packed = { encoding: 'gzip+base64', content: gzipSync(Buffer.alloc(900_000)).toString('base64') };
  const named = { contentFrom: { secret: { name: 'large', key: 'a' } } };
  const secret = `---\napiVersion: v1\nkind: Secret\nmetadata: {name: large}\nstringData: {a: ${'x'.repeat(600_000)}}\n`;
  test.for([
    ['compressed files', packed, ''],
    ['two files from the same Secret value', named, secret],
  ] as const)("refuses %s whose expanded content exceeds a manifest's size limit", ([, file, more]) => {
    const files = ['/etc/a', '/etc/b'].map((path) => ({ path, ...file }));
    expect(problemsIn(withFiles(files) + more)).toMatchObject(TOO_LARGE);
  });
});

/** Parses a manifest whose MachineDeployment has the unquoted YAML value 1_0 in the given field, and returns that MachineDeployment. */
const pool = (path: string) => parseGood(writeManifest(set('MachineDeployment', path, '1_0'))).cluster.machineDeployments[0];

describe('YAML as kubectl reads it', () => {
  test('the YAML parser reads leading zeros as octal, keys as text, and a List with null items as empty', () => {
    const { documents } = readDocuments('{a: 010, b: "010", 8080: web, true: c}\n---\n{kind: List, items: null}');
    expect(documents.map(({ value }) => value)).toEqual([{ a: 8, b: '010', 8080: 'web', true: 'c' }]);
  });

  test.for([
    ['yes', true],
    ['Off', false],
  ] as const)('reads the unquoted word %j as a boolean in a boolean field, and as text in a string field', ([word, append]) => {
    const text = withFiles([{ path: '/etc/a', content: word, append: word }]);
    expect(parseGood(text).cluster.controlPlane.bootstrap.files).toMatchObject([{ content: { plain: word }, append }]);
  });

  // The expected values are those that kubectl v1.37 sends to an API server for the same YAML.
  test.for([
    ['{a: {b: 1}, a: {c: 2}}', { a: { c: 2 } }, ['the field a is repeated, and only its last value counts']],
    ['{a: 1, <<: {a: 2}}', { a: 2 }, ['the field a is overwritten by the merge key (<<) after it']],
    ['{<<: {a: 1}, <<: {a: 2}}', { a: 2 }, []],
    ['!!binary |\n  aG\n  k=', 'hi', []],
    ['[!mine 1, !!float 1, !!timestamp 2001-01-01]', ['1', 1, '2001-01-01'], ['the tag has no effect', 'the tag has no effect']],
    ['{&a k: 1, b: {*a : 2}}', { k: 1, b: { k: 2 } }, []],
    ['\n  k: [a,\nb\nc, {d: 1,\ne: 2}\n]\n  l: |\n    m', { k: ['a', 'b c', { d: 1, e: 2 }], l: 'm\n' }, []],
    ['\n  k: "a\nb\n\nc"\n  l: m', { k: 'a b\nc', l: 'm' }, []],
    ['["a"]#comment', ['a'], []],
  ] as const)('reads the YAML %j alike in a manifest and in a ClusterResourceSet', ([yaml, x, warnings]) => {
    const text = `apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nx: ${yaml}\n`;
    const read = readDocuments(text);
    expect([read.problems, read.documents[0]?.value['x'], readObjects(text)?.[0]?.['x']]).toEqual([[], x, x]);
    expect(read.warnings.map(({ message }) => message)).toEqual(warnings);
  });

  test('a repeated YAML key causes a warning at the line of the value that is used', () => {
    const { cluster, warnings } = parseGood(FULL.replace('  replicas: 3\n', '  replicas: 2\n  replicas: 5\n'));
    const line = FULL.split('\n').indexOf('  replicas: 3') + 2;
    expect(cluster.controlPlane.replicas).toBe(5);
    expect(warnings).toContainEqual(expect.stringContaining(`:${line}:3: Duplicate value`));
  });

  test('reads the unquoted 1_0 as 10 in a number field, and as text in a string field', () => {
    expect(pool('spec.replicas')?.replicas).toBe(10);
    expect(JSON.stringify(pool('spec.strategy.rollingUpdate.maxSurge'))).toContain('"maxSurge":10');
    expect(JSON.stringify(pool('metadata.labels.build'))).toContain('"build":"1_0"');
  });

  test('gives unquoted words in the objects of a ClusterResourceSet the types that kubectl gives them', () => {
    const words = '[yes, "yes", Off, yEs, 1_0, 1_0.5, 0x_1F, -0b11, 0o17, 0_17, 08, 1e3, _1, 1:30, 1.2.3, 2001-01-01]';
    expect(readObjects(`{apiVersion: v1, kind: Pod, metadata: {name: a}, x: ${words}}`)?.[0]?.['x']).toEqual([
      true,
      'yes',
      false,
      'yEs',
      10,
      10.5,
      31,
      -3,
      15,
      15,
      8,
      1000,
      '_1',
      '1:30',
      '1.2.3',
      '2001-01-01',
    ]);
  });

  test('reads file modes, merge keys and Lists in the objects of a ClusterResourceSet', () => {
    const item = '{apiVersion: v1, kind: Pod, metadata: {name: a}, one: &one {defaultMode: 0400}, two: {<<: *one}}';
    expect(readObjects(`{apiVersion: v1, kind: List, items: [${item}]}`)).toMatchObject([{ two: { defaultMode: 0o400 } }]);
  });
});

describe('invalid YAML', () => {
  test.for([
    ['a: *nowhere', [[1, 1, 4, 'Syntax error', 'an alias refers to an anchor that is not defined before it']]],
    ['a: b\n<<: c', [[1, 2, 1, 'Syntax error', 'a merge key (<<) has no map to merge']]],
    ['a: b\n<<: [{c: d}, [{e: f}]]', [[1, 2, 1, 'Syntax error', 'a merge key (<<) has no map to merge']]],
    ['name: {{ .Values.name }}', [[1, 1, 7, 'Syntax error', 'this line is an unrendered Helm template']]],
    ['{{- if .Values.a }}\na: b\n{{- end }}', [[1, 1, 1, 'Syntax error', 'this line is an unrendered Helm template']]],
    ['$ANSIBLE_VAULT;1.1;AES256\n6231', [[1, 1, 1, 'Syntax error', 'the file is encrypted with Ansible Vault']]],
    ['-----BEGIN AGE ENCRYPTED FILE-----\nYWdl', [[1, 1, 1, 'Syntax error', 'the file is encrypted with age']]],
    [
      'a: 1\nb: ENC[AES256_GCM,data:8QmB,type:str]\nc: ENC[AES256_GCM,data:8QmB,type:str]',
      [[1, 2, 4, 'Unsupported value', 'the document is encrypted with SOPS']],
    ],
    [
      'a: "ENC[AES256_GCM,data:8QmB,type:str]"\nsops: {mac: "ENC[AES256_GCM,data:aGk=,type:str]"}',
      [[1, 1, 4, 'Unsupported value', 'the document is encrypted with SOPS']],
    ],
    ['a: !!binary "*"', [[1, 1, 4, 'Syntax error', 'a value does not have the type that its tag names']]],
    ['a: !!int b', [[1, 1, 4, 'Syntax error', 'a value does not have the type that its tag names']]],
    ['a: !vault |\n  $ANSIBLE_VAULT;1.1;AES256', [[1, 1, 11, 'Syntax error', 'the value is encrypted with Ansible Vault']]],
    ['a: "b\nc: "d"', [[1, 1, 6, 'Syntax error', 'a character is missing, such as ":", "-" or a closing quote or bracket']]],
    ['? [a]\n: b', [[1, 1, 1, 'Syntax error', 'a field name is not a string']]],
    ['a: "b', [[1, 1, 6, 'Syntax error', 'a character is missing, such as ":", "-" or a closing quote or bracket']]],
    ['a: `b', [[1, 1, 4, 'Syntax error', 'a value begins with a character that YAML reserves']]],
    ['a:\n\tb: c', [[1, 2, 1, 'Syntax error', 'a tab is used for indentation']]],
    ['- a\n- b', [[1, 1, 1, 'Syntax error', 'the document is a list, which kubectl does not read either']]],
    ['text', [[1, 1, 1, 'Syntax error', 'the document is not a map of fields']]],
  ])('the invalid YAML %j is refused with its line, column and reason', ([text, expected]) => {
    expect(findingsOf(String(text))).toEqual(expected);
  });

  test('YAML merge keys add fields that a map does not have itself, and the first merged map wins', () => {
    const text = 'x: &x {a: 1, b: 1}\ny: &y {b: 2, c: 2}\nz:\n  <<: [*x, *y]\n  a: 3\nw: {<<: *x}\n"<<": d\n';
    const [document] = readDocuments(text).documents;
    expect(document?.value).toEqual({ x: { a: 1, b: 1 }, y: { b: 2, c: 2 }, z: { a: 3, b: 1, c: 2 }, w: { a: 1, b: 1 }, '<<': 'd' });
    expect(document?.locate(['z', 'c'])).toEqual({ line: 2, column: 17 });
  });

  test('an error in one of several JSON objects names its own line and column', () => {
    const read = readDocuments('{"a": 1}\n{"b": 2,\n "b" 3} {"c": 4}\n{"d": [}\n');
    expect(read.documents.map(({ number, value }) => [number, value])).toEqual([
      [1, { a: 1 }],
      [3, { c: 4 }],
    ]);
    expect(read.problems.map(({ document, line, column }) => [document, line, column])).toEqual([
      [2, 3, 6],
      [4, 4, 8],
    ]);
  });

  test('only the first syntax error of a YAML document is reported', () => {
    const text = FULL.replace('  replicas: 3\n', '\treplicas: 3\n');
    expect(findingsOf(text)).toEqual([[3, expect.any(Number), 1, 'Syntax error', 'a tab is used for indentation']]);
  });

  test('the YAML documents before and after a broken one are still read and counted', () => {
    const read = readDocuments('a: 1\n---\nb: [\n---\n# nothing\n---\nc: 3\n');
    expect(read.documents.map(({ number, value }) => [number, value])).toEqual([
      [1, { a: 1 }],
      [3, { c: 3 }],
    ]);
    expect(new Set(read.problems.map(({ document }) => document))).toEqual(new Set([2]));
  });

  test('a manifest may consist of concatenated files that each begin with a byte order mark', () => {
    const joined = FULL.split('---\n').join('---\n\uFEFF');
    expect(parseGood(`\uFEFF${joined}`)).toEqual(parseGood(FULL));
  });

  test('a manifest may have carriage returns as line ends', () => {
    expect(parseGood(`# a comment\n${FULL}`.replaceAll('\n', '\r'))).toEqual(parseGood(FULL));
  });

  test('a Kubernetes List is read as the documents in it, and errors are reported at their lines', () => {
    const items = FULL.split('---\n').map((document) => `- ${document.trimEnd().replaceAll('\n', '\n  ')}\n`);
    const list = `apiVersion: v1\nkind: List\nitems:\n${items.join('')}`;
    expect(parseGood(list).cluster).toEqual(parseGood(FULL).cluster);
    const line = list.split('\n').findIndex((text) => text.includes('replicas: 3')) + 1;
    expect(problemsIn(list.replace('replicas: 3', 'replicas: 2'))).toMatchObject([
      { kind: 'KubeadmControlPlane', path: 'spec.replicas', line, value: '2' },
    ]);
  });

  test('labels and arguments with names that are special in JavaScript are read like others, but a field called __proto__ is refused', () => {
    const text = FULL.replace('    example.com/team: a', '    constructor: b\n    toString: c');
    expect(parseGood(text).cluster.metadata.labels).toEqual({ constructor: 'b', toString: 'c' });
    expect(problemsIn(text.replace('constructor: b', 'constructor: 1'))).toMatchObject([{ message: 'must be a string' }]);
    expect(problemsIn(FULL.replace('audit-log-maxage', 'constructor'))).toMatchObject([{ reason: 'Unsupported value' }]);
    expect(findingsOf('__proto__: {a: b}')).toEqual([[1, 1, 1, 'Forbidden', 'a field must not be called __proto__']]);
  });
});
