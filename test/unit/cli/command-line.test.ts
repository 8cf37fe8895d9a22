import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, test } from 'vitest';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { otherNames } from '../../../cli/arguments/other-names.ts';
import { verbs } from '../../../cli/verbs.ts';
import { scratchOfFile } from '../../scratch.ts';
import { slipwayIn } from './support/run-slipway.ts';

const scratch = scratchOfFile();
const home = join(scratch, 'home');

const slipway = slipwayIn(home);
const nobody = { env: { TEMPORAL_ADDRESS: '127.0.0.1:1' } };

test('for each command name known from other tools, the CLI suggests a Slipway command that exists', () => {
  const known = verbs.map(({ verb }) => verb);
  expect([...otherNames.values()].filter((command) => !known.includes(command.split(' ')[1] ?? ''))).toEqual([]);
  expect([...otherNames.keys()].filter((name) => known.includes(name))).toEqual([]);
});

describe('usage errors', () => {
  test.each([
    [['frobnicate'], "unknown command 'frobnicate'"],
    [['aply'], 'Did you mean apply?'],
    [['upgrade', 'cluster', 'demo'], 'In Slipway, use: slipway apply -f FILE, with the new version in the file'],
    [['apply'], "required option '-f, --filename <file...>' not specified"],
    [['apply', '-f', 'x.yaml', '--on-failure', 'panic'], 'Allowed choices are block, undo, retain'],
    [['apply', '-f', 'x.yaml', '--timeout', '5 parsecs'], 'use for example 90s, 10m or 1h30m'],
    [['apply', '-f', join(scratch, 'missing.yaml')], 'cannot be read'],
    [['adopt'], "missing required argument 'cluster'"],
    [['adopt', 'kubeadm'], "required option '--host <name>' not specified"],
    [['adopt', 'kubeadm', '--host', 'rack-1', '--name', 'My Lab'], '"My Lab" is not a valid name'],
    [['get'], "missing required argument 'kind'"],
    [['get', 'pods'], '"pods"'],
    [['get', 'clusters', '-o', 'xml'], 'Allowed choices are table, wide, json, yaml, name'],
    [['get', 'clusters', '--timeout', '5s'], '--timeout needs --watch'],
    [['get', 'clusters', '--keep-context'], '--keep-context applies only to kubeconfig'],
    [['get', 'software', 'demo', '--cluster', 'other'], '--cluster does not apply together with names'],
    [['get', 'kubeconfig', 'demo', '--watch'], '--watch does not apply to kubeconfig'],
    [['get', 'kubeconfig', 'demo', '-o', 'json'], '-o json does not apply to kubeconfig, which is always YAML'],
    [['get', 'kubeconfig'], 'name one cluster'],
    [['get', 'kubeconfig', 'demo', '--keep-context'], '--keep-context needs --merge'],
    [['get', 'kubeconfig', 'demo', '--group', 'viewers'], '--group needs --user'],
    [['get', 'kubeconfig', 'demo', '--oidc', '--tenant', 'red'], '--tenant does not apply to --oidc'],
    [['access', 'revoke', 'demo', 'ada'], '"ada" is not the ID of a kubeconfig'],
    [['generate', 'tenant', 'red', '--cluster', 'demo', '--admin-group', 'team-red'], 'with the groupsPrefix'],
    [['generate', 'tenant', 'red', '--cluster', 'demo', '--admin-group', 'system:authenticated'], 'with the groupsPrefix'],
    [['get', 'kubeconfig', 'demo', '--user', 'system:admin'], 'names must not begin with "system:"'],
    [['get', 'kubeconfig', 'demo', '--user', 'ada', '--group', 'viewers', '--group', 'system:masters'], '"system:masters" is a group'],
    [['get', 'kubeconfig', 'demo', '--ttl', '9m'], '--ttl: the lifetime must be from 10m to 8760h'],
    [['get', 'kubeconfig', 'demo', '--ttl', '8761h'], 'use for example 90s, 10m or 1h30m'],
    [['describe', 'cluster', 'demo', '--grouping=maybe'], 'Allowed choices are true, false'],
    [['get', 'clusters', '-v', '-q'], "option '-v, --verbose' cannot be used with option '-q, --quiet'"],
    [['completion', 'tcsh'], 'Allowed choices are bash, zsh, fish'],
    [['annotate', 'machine/demo-md-0-x'], 'no annotation was given'],
    [['annotate', 'operation/demo', 'a=b'], '"operation"'],
    [['annotate', 'machine', 'demo-md-0-x', 'yes'], '"yes" is not an annotation: use KEY=VALUE, or KEY- to remove it'],
    [['annotate', 'machine/demo-md-0-x', 'a=b', 'a-'], 'annotation "a" is given twice'],
    [['describe', 'cluster', 'demo', '--cluster', 'demo'], '--cluster applies only to a machine'],
    [['resume', 'cluster', 'demo', '--retry', '--machine', 'demo-md-0-x'], '--machine needs --skip'],
    [['delete', 'cluster', 'demo'], 'there is no terminal to confirm it'],
    [['generate', 'cluster', 'demo', '--worker-machine-count', '1.5'], 'use a whole number, 0 or more'],
    [
      ['generate', 'cluster', 'demo', '--control-plane-endpoint', 'https://api.example.com'],
      'use for example 192.0.2.10 or api.example.com:6443',
    ],
    [['approve', 'cluster', 'demo', '--gate', 'control-plane', '--reason', ' '], '--reason is empty'],
    [['backup', 'list', 'machine/demo'], 'does not take the kind "machine"'],
    [['image', 'load', 'web:1'], "required option '--cluster <name>' not specified"],
    [['image', 'load', 'web:1', 'Web', '--cluster', 'demo'], `"Web" is not an image's NAME or NAME:TAG`],
    [['image', 'load', `sha256:${'4'.repeat(64)}`, '--cluster', 'demo'], "is not an image's NAME or NAME:TAG"],
    [['image', 'load', `web@sha256:${'4'.repeat(64)}`, '--cluster', 'demo'], "is not an image's NAME or NAME:TAG"],
    [['up', '--port', 'abc'], '"abc" is not a port'],
    [['cancel', 'demo'], '"demo" is not an operation ID'],
    [['logs', 'demo-cp-x', '--unit', '../etc/passwd'], 'is not the name of a systemd unit'],
  ])('the CLI exits with code 2 and an explanation for the arguments %j', async (args, message) => {
    const { code, stdout, stderr } = await slipway(args);
    expect(stderr).toContain(message);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });
});

it('if SLIPWAY_HOME cannot be written, the error names the folder and suggests another one', async () => {
  const file = join(scratch, 'file');
  writeFileSync(file, '');
  const { code, stderr } = await slipwayIn(join(file, 'home'))(['up']);
  expect(stderr).toContain(`${join(file, 'home')} cannot be written`);
  expect(stderr).toContain('set SLIPWAY_HOME to another folder');
  expect(code).toBe(22);
});

describe('slipway help', () => {
  it.each(verbs.map(({ verb }) => verb))("slipway help %s prints the command's usage", async (verb) => {
    const { code, stdout, stderr } = await slipway(['help', verb]);
    expect(stdout).toContain(`Usage: slipway ${verb}`);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  });

  it('slipway help lists every command and every exit code once', async () => {
    const overview = await slipway(['--help']);
    expect(overview.stdout).toMatch(/^Backups and maintenance:\n {2}backup /m);
    expect(overview.stdout).not.toMatch(/^Commands:/m);
    for (const { verb, summary } of verbs) expect(overview.stdout).toMatch(new RegExp(`^ {2}${verb} .*${summary.slice(0, 12)}`, 'm'));
    const codes = await slipway(['help', 'exit-codes']);
    const numbers = [...codes.stdout.matchAll(/^ +(\d+) {2}/gm)].map(([, code]) => code);
    expect(numbers.length).toBeGreaterThan(10);
    expect(new Set(numbers).size).toBe(numbers.length);
  });
});

describe('slipway generate', () => {
  it('slipway generate prints a valid manifest', async () => {
    const counts = ['--control-plane-machine-count', '3', '--worker-machine-count', '2', '--kubernetes-version', 'v1.34.4'];
    const { code, stdout, stderr } = await slipway(['generate', 'cluster', 'demo', '--long', ...counts]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const result = parseManifest(stdout);
    expect(result.ok && [result.cluster.controlPlane.replicas, result.cluster.machineDeployments[0]?.replicas]).toEqual([3, 2]);
  });

  it('slipway generate prints a manifest for SSH hosts', async () => {
    const flags = ['--infrastructure', 'ssh', '--control-plane-endpoint', 'api.example.com:8443', '--control-plane-machine-count', '3'];
    const { code, stdout, stderr } = await slipway(['generate', 'cluster', 'demo', '--long', ...flags]);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const result = parseManifest(stdout);
    expect(result.ok && result.cluster).toMatchObject({
      endpoint: { host: 'api.example.com', port: 8443 },
      controlPlane: { infrastructure: { ssh: {} } },
    });
  });

  it('slipway generate prints the built-in remediation rules as a manifest', async () => {
    const manifest = await slipway(['generate', 'cluster', 'demo', '--target-namespace', 'team-a']);
    const { code, stdout, stderr } = await slipway(['generate', 'remediation-policy', '--cluster', 'demo', '--target-namespace', 'team-a']);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(parseManifest(`${manifest.stdout}---\n${stdout}`)).toEqual(parseManifest(manifest.stdout));
  });

  it.each([
    [['--cluster', 'Demo'], '--cluster: must be a DNS-1123 label'],
    [['--cluster', 'demo', '--target-namespace', 'X'], '--target-namespace: '],
    [[], "required option '--cluster <name>' not specified"],
  ])('"generate remediation-policy" refuses the flags %j', async (args, message) => {
    const { code, stdout, stderr } = await slipway(['generate', 'remediation-policy', ...args]);
    expect(stderr).toContain(message);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });

  it.each([
    [['demo', '--control-plane-machine-count', '2'], '--control-plane-machine-count: Invalid value: 2: must be odd'],
    [['demo', '--worker-machine-count', '9999'], '--worker-machine-count: '],
    [['demo', '--kubernetes-version', '1.34'], '--kubernetes-version: '],
    [['Demo'], 'NAME: Invalid value: "Demo"'],
    [['demo', '--target-namespace', 'X'], '--target-namespace: '],
    [['demo', '-i', 'ssh', '--control-plane-machine-count', '3'], 'with 3 control planes'],
    [
      ['demo', '-i', 'ssh', '--control-plane-endpoint', '127.0.0.1'],
      '--control-plane-endpoint: Invalid value: "127.0.0.1": is a local address, at which each machine would reach only itself',
    ],
    [['demo', '--control-plane-endpoint', '192.0.2.10'], '--control-plane-endpoint: Forbidden: '],
  ])('"generate cluster" refuses the arguments %j, and names the invalid one', async (args, message) => {
    const { code, stdout, stderr } = await slipway(['generate', 'cluster', ...args]);
    expect(stderr).toContain(`Error: ${message}`);
    expect(stderr).not.toContain('generated');
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
  });
});

describe('slipway apply', () => {
  const broken = 'apiVersion: cluster.x-k8s.io/v1beta1\nkind: Cluster\nmetadata:\n  name: Demo\nspec:\n  paused: 7\n';

  it('slipway apply shows every error of a manifest from standard input and starts nothing', async () => {
    const { code, stdout, stderr } = await slipway(['apply', '-f', '-'], { stdin: broken, ...nobody });
    expect(stderr).toContain('stdin:4:');
    expect(stderr).toContain('stdin:6:');
    expect(stderr).toMatch(/unchanged: +nothing was started/);
    expect({ code, stdout }).toEqual({ code: 10, stdout: '' });
  });

  it("errors of slipway apply name the manifest's file, and never show a value that may be a secret", async () => {
    const path = join(scratch, 'secret.yaml');
    writeFileSync(
      path,
      `${broken}---\nkind: KubeadmConfigTemplate\nspec:\n  template:\n    spec:\n      files:\n        - path: relative\n          content: canary-4711\n`,
    );
    const { code, stderr } = await slipway(['apply', '-f', path], nobody);
    expect(stderr).toContain(`${path}:4:`);
    expect(stderr).not.toContain('canary-4711');
    expect(code).toBe(10);
  });
});

describe('without a Temporal server', () => {
  test.each([
    [['get', 'clusters']],
    [['describe', 'cluster', 'demo']],
    [['delete', 'cluster', 'demo', '--yes']],
    [['create', 'cluster', 'demo']],
  ])("without a Temporal server, the command %j fails and names the server's address", async (args) => {
    const { code, stdout, stderr } = await slipway(args, nobody);
    expect(stderr).toContain('Temporal at 127.0.0.1:1 does not answer');
    expect({ code, stdout }).toEqual({ code: 20, stdout: '' });
  });

  it('without a Temporal server, "status -o json" reports that and exits with 1', async () => {
    const { code, stdout } = await slipway(['status', '-o', 'json'], nobody);
    const status: unknown = JSON.parse(stdout);
    expect(status).toMatchObject({
      healthy: false,
      components: [
        { name: 'temporal', healthy: false },
        { name: 'worker', healthy: false },
      ],
    });
    expect(code).toBe(1);
  });

  it('"slipway down" succeeds if nothing is running, and leaves its run folder empty', async () => {
    const { code, stderr } = await slipway(['down']);
    expect(stderr).toContain('worker not running');
    expect(code).toBe(0);
    expect(readdirSync(join(home, 'run'))).toEqual([]);
  });
});

describe('the flags -v and -q, before and after the command', () => {
  it.each([[['-v', 'get', 'clusters']], [['get', 'clusters', '--verbose']]])(
    'the command %j prints the causes of an error',
    async (args) => {
      const { code, stderr } = await slipway(args, nobody);
      expect(stderr).toMatch(/^Error: Temporal at 127\.0\.0\.1:1 does not answer\n/);
      expect(stderr).toMatch(/ {4}TemporalUnreachableError: .*\n +at .*\n +at connect/);
      expect(stderr).toContain('    caused by: ');
      expect(code).toBe(20);
    },
  );

  it('the CLI leaves out the causes of an error without --verbose', async () => {
    const { stderr } = await slipway(['get', 'clusters'], nobody);
    expect(stderr).not.toMatch(/TemporalUnreachableError|caused by/);
  });

  it.each([[['-q', 'down']], [['down', '--quiet']]])('the command %j prints no progress', async (args) => {
    expect(await slipway(args)).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  it.each([
    [['-q', 'get', 'clusters'], 20, 'does not answer'],
    [['-q', 'apply', '-f', '-'], 10, 'stdin:'],
    [['-q', 'get', 'pods'], 2, 'does not take the kind'],
  ])('the failing command %j prints its error despite -q', async (args, code, message) => {
    const ended = await slipway(args, { ...nobody, stdin: 'kind: Cluster\n' });
    expect(ended).toEqual({ code, stdout: '', stderr: expect.stringContaining(message) });
  });

  it('the CLI does not read -q as its own flag after --', async () => {
    const { stderr } = await slipway(['ssh', 'machine', '--', 'ls', '-q'], nobody);
    expect(stderr).toContain('does not answer');
  });
});

describe('colour of the output', () => {
  const red = '\u001B[31m';
  it.each([
    ['off', { NO_COLOR: '', FORCE_COLOR: '' }, false],
    ['on', { NO_COLOR: '', FORCE_COLOR: '1' }, true],
    ['off', { NO_COLOR: '1', FORCE_COLOR: '1' }, false],
    ['off', { NO_COLOR: '', FORCE_COLOR: '0' }, false],
  ])('coloured output is %s without a terminal and with the variables %j', async (_what, env, coloured) => {
    const { stderr } = await slipway(['get', 'pods'], { env });
    expect(stderr.includes(red)).toBe(coloured);
    expect(stderr).not.toContain('Warning');
  });
});
