import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { assert, property, string } from 'fast-check';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { readEmbeddedYaml } from '../../../api/read/embedded-yaml.ts';
import { fillReferences } from '../../../api/read/fill-references.ts';
import { valueAt } from '../../../api/read/manifest-document.ts';
import { readDocuments } from '../../../api/read/yaml-documents.ts';
import { readClusters } from '../../../cli/change/manifest-input.ts';
import { anyCharacter } from '../../any-character.ts';
import { howMany } from '../../how-many.ts';
import { listen } from '../../listen.ts';
import { scratchOfFile } from '../../scratch.ts';
import { capture } from '../../unit/cli/support/capture.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';

const folder = scratchOfFile();
const slipway = slipwayIn(join(folder, 'home'));
const TOKEN = 'canary-of-the-cloud';
const AWKWARD = `a: "b" #'c'\n---\nkind: {{ .D }} $& \${HOME}\\n\u0085\n`;

afterEach(() => void vi.unstubAllEnvs());

function write(name: string, text: string): string {
  mkdirSync(join(folder, name, '..'), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const CLOUDS = [
  { variable: 'HCLOUD_TOKEN', flags: ['-i', 'hetzner'] },
  { variable: 'PROXMOX_TOKEN', flags: ['-i', 'proxmox', '--virtual-address', '192.0.2.9', '--parameter', 'url=https://pve.test'] },
] as const;

async function generate({ variable, flags }: (typeof CLOUDS)[number] = CLOUDS[0]): Promise<string> {
  const { code, stdout } = await slipway(['generate', 'cluster', 'prod', '--long', ...flags], { env: { [variable]: TOKEN } });
  expect(code).toBe(0);
  return stdout;
}

/** Reads a manifest as `apply` does, and returns the variables of its provisioner and what the command said. */
async function read(path: string) {
  const stderr = capture(process.stderr);
  const { manifests } = await readClusters({ filename: [path] });
  return { env: manifests[0].pools?.[0]?.provisioner.env, said: stderr.text() };
}

describe.for(CLOUDS)('a generated manifest that needs $variable', (cloud) => {
  const { variable } = cloud;

  test('has no token, and gets it when it is read', async () => {
    const manifest = await generate(cloud);
    expect(manifest).not.toContain(TOKEN);
    vi.stubEnv(variable, AWKWARD);
    expect(await read(write('prod.yaml', manifest))).toEqual({
      env: [{ name: variable, value: AWKWARD, isSecret: true }],
      said: `Secret/prod-${cloud.flags[1]} reads the variable ${variable}\n`,
    });
  });

  test('keeps the reference in plan --expand', async () => {
    const { code, stdout } = await slipway(['plan', '--expand', '-f', '-'], { stdin: await generate(cloud), env: { [variable]: TOKEN } });
    expect([code, stdout.includes(TOKEN), stdout]).toEqual([0, false, expect.stringContaining(`token: \${${variable}}`)]);
  });

  test.for(['plan -f -', 'apply --yes -f -', 'host import -f -', `create cluster prod ${cloud.flags.join(' ')}`])(
    'is refused by "%s" while the variable is empty, before Temporal is asked',
    async (command) => {
      const { code, stderr } = await slipway(command.split(' '), { stdin: await generate(cloud), env: { [variable]: '' } });
      expect([code, stderr]).toEqual([10, expect.stringContaining(`the variable ${variable} is empty`)]);
    },
  );
});

test('the example for OpenStack takes its credential from variables', async () => {
  vi.stubEnv('OS_APPLICATION_CREDENTIAL_ID', '007');
  vi.stubEnv('OS_APPLICATION_CREDENTIAL_SECRET', AWKWARD);
  const { env } = await read(join(import.meta.dirname, '../../../examples/openstack.yaml'));
  expect(parse(env?.[0]?.value ?? '')).toMatchObject({
    clouds: { openstack: { auth: { application_credential_id: '007', application_credential_secret: AWKWARD } } },
  });
});

test("a provisioner's variable counts as secret if a reference has filled it in", async () => {
  const manifest = (await generate()).replace('${HCLOUD_TOKEN}', 'a').replace('    env:\n', '$&    - {name: KEY, value: "${KEY}"}\n');
  vi.stubEnv('KEY', TOKEN);
  expect((await read(write('env.yaml', manifest))).env?.[0]).toEqual({ name: 'KEY', value: TOKEN, isSecret: true });
});

const referring = async (path: string) => write('sub/prod.yaml', (await generate()).replace('HCLOUD_TOKEN}', `file:${path}}`));

describe('a reference to a file', () => {
  test.for([
    ['token', 'sub/token', `${TOKEN}\r\n`, TOKEN],
    ['~/lines', 'lines', 'one\ntwo\n', 'one\ntwo\n'],
  ] as const)('reads %s, and says so', async ([path, name, text, value]) => {
    const [manifest, file] = [await referring(path), write(name, text)];
    vi.stubEnv('HOME', folder);
    expect(await read(manifest)).toMatchObject({ env: [{ value }], said: `Secret/prod-hetzner reads the file ${file}\n` });
  });

  test.for([
    ['missing', 'does not exist'],
    ['empty', 'is empty'],
    ['.', 'is not a regular file'],
  ] as const)('is refused if "%s" %s', async ([path, why]) => {
    write('sub/empty', '\n');
    const { code, stderr } = await slipway(['plan', '-f', await referring(path)]);
    expect([code, stderr.replaceAll(/\s+/g, ' ')]).toEqual([10, expect.stringContaining(`${join(folder, 'sub', path)} ${why}`)]);
  });
});

const example = (name: string) => readFileSync(join(import.meta.dirname, `../../../examples/fleet/${name}.yaml`), 'utf8');

test('a manifest from a URL reads no variable, not even through the patches of a local ClusterClass', async () => {
  const served: Record<string, string> = { '/prod.yaml': await generate(), '/clusters.yaml': example('clusters') };
  const server = createServer(({ url = '' }, response) => response.end(served[url]));
  onTestFinished(() => void server.close());
  const origin = `http://127.0.0.1:${await listen(server)}`;
  const withFile = example('class').replace(/(kind: KubeadmConfigTemplate\nmetadata:.*?\nspec:).*?(\n---|$)/s, (_all, head, end) =>
    [head, ' {template: {spec: {files: [{path: /etc/a, content: "${HCLOUD_TOKEN}"}]}}}', end].join(''),
  );
  for (const paths of [[`${origin}/prod.yaml`], [write('class.yaml', withFile), `${origin}/clusters.yaml`]]) {
    const { code, stderr } = await slipway(['plan', '--expand', '-f', ...paths], { env: { HCLOUD_TOKEN: TOKEN } });
    expect([code, stderr]).toEqual([10, expect.stringContaining('a manifest from a URL may not read')]);
  }
  const local = await slipway(['plan', '--expand', '-f', join(folder, 'class.yaml'), write('clusters.yaml', example('clusters'))], {
    env: { HCLOUD_TOKEN: TOKEN },
  });
  expect([local.code, local.stdout.includes(TOKEN), local.stderr]).toEqual([0, false, expect.stringContaining('reads the variable')]);
});

/** Fills in one field of one object. Every reference has `value`. */
function fill(kind: string, path: string, text: string, { mode = '', value = 'v' } = {}) {
  const keys = path.split('.').map((key) => (key === '0' ? 0 : key));
  const fields = keys.reduceRight<unknown>((inner, key) => (key === 0 ? [inner] : { [key]: inner }), text);
  const metadata = { name: 'a', ...(mode !== '' && { annotations: { 'slipway.dev/references': mode } }) };
  const { documents, warnings, unresolved } = fillReferences(
    readDocuments(stringify(Object.assign({ kind, metadata }, fields))),
    () => value,
  );
  return { text: valueAt(documents[0], keys), said: [...unresolved, ...warnings].map(({ reason }) => reason).join() };
}

const SCRIPT = '#!/bin/sh\necho "${HOME}" ${DB_PASSWORD:-x} $${A}\n${RUN}\n';
const delivered = (kind: string, value: string) => `kind: ${kind}\nstringData:\n  token: ${value}\n`;

test.for([
  ['Secret', 'stringData.a', '${A}', '', 'v', ''],
  ['Secret', 'data.a', '${A:=b}\n', '', 'v', ''],
  ['ClusterLogin', 'spec.clientSecret', '${A}', '', 'v', ''],
  ['KubeadmControlPlane', 'spec.kubeadmConfigSpec.users.0.passwd', '${A}', '', 'v', ''],
  ['SSHHostPool', 'spec.livenessProbes.0.httpGet.httpHeaders.0.value', '${A}', '', 'v', ''],
  ['Secret', 'stringData.a', delivered('Secret', '"${A}"'), '', delivered('Secret', '"v"'), ''],
  ['HelmChartProxy', 'spec.valuesTemplate', 'a: ${A} # b\nc: {d: "${A}"}\ne: $${A}', 'true', 'a: "v" # b\nc: {d: "v"}\ne: ${A}', ''],
  ['Secret', 'stringData.a', SCRIPT, '', undefined, ''],
  ['Secret', 'stringData.a', '${db.password}', '', undefined, ''],
  ['Secret', 'stringData.a', '${A}', 'false', undefined, ''],
  ['KubeadmControlPlane', 'spec.kubeadmConfigSpec.preKubeadmCommands.0', '${A}', '', undefined, ''],
  ['Secret', 'stringData.a', 'Bearer ${API_TOKEN}', '', undefined, 'Not used'],
  ['Secret', 'stringData.a', delivered('ConfigMap', '${A}'), '', undefined, 'Not used'],
  ['HelmChartProxy', 'spec.valuesTemplate', 'password: ${A}', '', undefined, 'Not used'],
  ['Cluster', 'metadata.annotations.a', '${A}', '', undefined, 'Not used'],
  ['SSHHostPool', 'spec.provisioner.parameters.key', '${A}', '', undefined, 'Forbidden'],
  ['HelmChartProxy', 'spec.valuesTemplate', 'url: "a://b:${A}@c"', 'true', undefined, 'Invalid value'],
  ['Secret', 'stringData.a', 'a', 'yes', undefined, 'Unsupported value'],
] as const)('%s %s with %j and the annotation %j becomes %j, and reports %j', ([kind, path, text, mode, filled = text, said]) => {
  expect(fill(kind, path, text, { mode })).toEqual({ text: filled, said });
});

test('any value stays one string inside YAML, and has no action of a Go template', async () => {
  const staysText = property(string({ unit: anyCharacter }), (random) => {
    const value = `${random.toWellFormed()}${AWKWARD}`;
    const { text } = fill('HelmChartProxy', 'spec.valuesTemplate', 'a: ${A}\nb: c\n', { mode: 'true', value });
    expect([readEmbeddedYaml(String(text)).values, String(text).includes('{')]).toEqual([[{ a: value, b: 'c' }], false]);
  });
  await expect(assert(staysText, { numRuns: howMany(100, 5000) })).resolves.toBeUndefined();
});
