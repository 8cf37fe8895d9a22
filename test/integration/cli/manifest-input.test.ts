import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { InvalidManifestError, UsageError } from '../../../client/errors.ts';
import { nameFiles, parseOrExplain, readClusters, readManifests } from '../../../cli/change/manifest-input.ts';
import { scratchOfFile } from '../../scratch.ts';
import { capture } from '../../unit/cli/support/capture.ts';
import { listen } from '../../listen.ts';

const folder = scratchOfFile();

async function write(name: string, content: string | Buffer): Promise<string> {
  const path = join(folder, name);
  await mkdir(join(path, '..'), { recursive: true });
  await writeFile(path, content);
  return path;
}

/** Runs `attempt`, and returns what it wrote to standard error and the error that it threw. */
async function explained(attempt: () => unknown): Promise<{ readonly said: string; readonly error: unknown }> {
  const stderr = capture(process.stderr);
  const error = await Promise.resolve()
    .then(attempt)
    .catch((reason: unknown) => reason);
  return { said: stderr.text(), error };
}

const TEXT = 'kind: Cluster\nmetadata: {name: grün}\n';
const littleEndian = Buffer.from(`\uFEFF${TEXT}`, 'utf16le');

test.for([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16, as Windows PowerShell redirects', littleEndian],
  ['UTF-16, big-endian', Buffer.from(littleEndian).swap16()],
] as const)('the CLI reads a manifest encoded in %s', async ([name, bytes]) => {
  const path = await write(`${name}.yaml`, bytes);
  expect(await readManifests({ paths: [path] })).toEqual([{ text: TEXT, source: path }]);
});

const documents = generateManifest({
  name: 'prod',
  kubernetesVersion: 'v1.34.4',
  controlPlaneMachineCount: 1,
  workerMachineCount: 1,
}).split('---\n');

test('a manifest split into several files gives the same cluster as one file, in any order', async () => {
  const paths = await Promise.all(documents.map(async (text, index) => write(`parts-${index}.yaml`, text)));
  const whole = parseOrExplain([{ text: documents.join('---\n'), source: 'prod.yaml' }]);
  expect(parseOrExplain(await readManifests({ paths }))).toEqual(whole);
  expect(parseOrExplain(await readManifests({ paths: paths.toReversed() }))).toEqual(whole);
});

test('-f with a folder reads its manifests sorted by name, without the temporary files of editors', async () => {
  for (const name of ['b.yml', 'a.yaml', 'c.json', 'README.md', 'a.yaml~', '.a.yaml.swp', '._a.yaml', 'more/d.yaml']) {
    await write(`folder/${name}`, TEXT);
  }
  const path = join(folder, 'folder');
  const sources = (await readManifests({ paths: [path] })).map(({ source }) => source);
  expect(sources).toEqual(['a.yaml', 'b.yml', 'c.json'].map((name) => join(path, name)));
});

test('the error for a missing file or a folder without manifests names it', async () => {
  await write('notes/README.md', 'nothing');
  await expect(readManifests({ paths: [join(folder, 'notes')] })).rejects.toThrow(
    /notes is a folder without \.yaml, \.yml and \.json files/,
  );
  await expect(readManifests({ paths: [join(folder, 'absent.yaml')] })).rejects.toThrow(UsageError);
});

test('each problem in a manifest names its file, and problems are grouped by file', async () => {
  const [cluster = '', ...others] = documents;
  const files = [
    { text: cluster.replace('metadata:', '\n\nmetadata:').replace('name: prod', 'name: Prod_1'), source: 'b.yaml' },
    { text: others.join('---\n').replace('replicas: 1', 'replicas: 2'), source: 'a.yaml' },
  ];
  const { said, error } = await explained(() => parseOrExplain(files));
  expect(error).toBeInstanceOf(InvalidManifestError);
  expect(String(error)).toMatch(/b\.yaml and 1 more file have \d+ errors/);
  const places = Array.from(said.matchAll(/^ {2}(\w+\.yaml):(\d+)/gm), ([, file = '', line]) => [file, Number(line)] as const);
  expect(new Set(places.map(([file]) => file))).toEqual(new Set(['a.yaml', 'b.yaml']));
  expect(places).toEqual(places.toSorted(([file, line], [other, otherLine]) => file.localeCompare(other) || line - otherLine));
});

test('an object defined in two manifest files is reported in the second one, with the name of the first', async () => {
  const [cluster = '', infrastructure = '', ...others] = documents;
  const files = [
    { text: [cluster, infrastructure, ...others].join('---\n'), source: 'prod.yaml' },
    { text: infrastructure, source: 'shared.yaml' },
  ];
  const { said } = await explained(() => parseOrExplain(files));
  expect(said).toMatch(/shared\.yaml:\d+:\d+ .*Duplicate value: "prod": document 2 of prod\.yaml is a DevCluster of this name already/);
});

test('manifest files that are too large together are refused at the one that exceeds the limit', async () => {
  const large = `# ${'x'.repeat(2_000_000)}\n`;
  const paths = await Promise.all(Array.from({ length: 10 }, (_, index) => write(`part-${index + 1}.yaml`, large)));
  const { said, error } = await explained(async () => readManifests({ paths }));
  expect(error).toBeInstanceOf(InvalidManifestError);
  expect(said).toContain('part-9.yaml:1:1');
  expect(said).toContain('together are larger than 16 MiB');
});

test.for([
  [['a.yaml'], 'a.yaml'],
  [['a.yaml', 'b.yaml'], 'a.yaml and 1 more file'],
  [['a.yaml', 'b.yaml', 'c.yaml'], 'a.yaml and 2 more files'],
] as const)('messages refer to the manifest files %j as %j', ([sources, name]) => {
  expect(nameFiles(sources.map((source) => ({ source })))).toBe(name);
});

test("the CLI's -f option accepts glob patterns and comma-separated paths, and -R also reads subfolders", async () => {
  for (const name of ['a.yaml', 'b.yml', 'pools/c.yaml', '.github/d.yaml']) await write(`tree/${name}`, TEXT);
  const tree = join(folder, 'tree');
  const read = async (path: string, recursive?: true) =>
    (await readManifests({ paths: [path], recursive })).map(({ source }) => source.slice(tree.length + 1));
  expect(await read(tree, true)).toEqual(['a.yaml', 'b.yml', 'pools/c.yaml']);
  expect(await read(`${tree}/*.yml,${tree}/pools`)).toEqual(['b.yml', 'pools/c.yaml']);
});

test('-f reads a manifest from a URL with redirect and login, and keeps its password and query out of messages', async () => {
  const server = createServer(({ url = '', headers }, response) => {
    if (url.startsWith('/moved')) response.writeHead(302, { location: '/a.yaml' }).end();
    else if (url === '/a.yaml' && headers.authorization === `Basic ${btoa('me:p@ss')}`) response.end(TEXT);
    else response.writeHead(404).end();
  });
  onTestFinished(() => void server.close());
  const host = `127.0.0.1:${await listen(server)}`;
  const read = async (path: string) => readManifests({ paths: [`http://me:p%40ss@${host}/${path}?token=a,b`] });
  expect(await read('moved')).toEqual([{ text: TEXT, source: `http://${host}/moved` }]);
  await expect(read('none')).rejects.toThrow(`the manifest http://${host}/none cannot be read: the server answered 404 Not Found`);
});

test('plan and apply name the manifests that they skip in a folder, and no other files', async () => {
  const schedule = 'kind: BackupSchedule\nspec: {clusterName: prod}\n';
  const encrypted = Buffer.from([0x85, 0xff, 0x01]);
  const files = {
    ...Object.fromEntries(
      ['a.YAML', 'b.yam', 'more/deep/c.yaml', '../outside/d.yaml', 'e.yaml.disabled', '.old/f.yaml'].map((name) => [name, schedule]),
    ),
    'cluster.yaml': documents.join('---\n'),
    'cluster.yaml.gpg': encrypted,
    'login.yaml.gpg': encrypted,
    '../.gitmodules': '[submodule "a"]\n\tpath = skips/submodule\n',
    'logo.png': encrypted,
    'apply.sh': `cat <<END\n${schedule}END\n`,
    'more/values.yaml': 'replicas: 1\n',
  };
  for (const [name, content] of Object.entries(files)) await write(`skips/${name}`, content);
  const root = join(folder, 'skips');
  for (const name of ['submodule', 'emptied']) await mkdir(join(root, name));
  for (const [name, target] of Object.entries({ linked: '../outside', loop: '.', broken: 'nowhere' })) {
    await symlink(target, join(root, name));
  }
  const stderr = capture(process.stderr);
  const { missing } = await readClusters({ filename: [root] });
  expect(missing.map(({ source }) => source.slice(root.length + 1)).toSorted()).toEqual([
    'a.YAML',
    'b.yam',
    'broken',
    'linked/d.yaml',
    'login.yaml.gpg',
    'more/deep/c.yaml',
    'submodule',
  ]);
  expect(stderr.text()).toContain('c.yaml is in a subfolder, and was not read; add -R');
  expect((await readClusters({ filename: [`${root}/*.yaml`] })).missing).toEqual([]);
});
