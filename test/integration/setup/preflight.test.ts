import { versions } from '../../../api/versions.mjs';
import { describe, expect, test } from 'vitest';
import { parseSetupArguments } from '../../../setup/arguments.mjs';
import { estimateBytes } from '../../../setup/estimate.mjs';
import { checkDisks, checkSystem } from '../../../setup/preflight.mjs';
import { exitCodes, goProblem, registryProblem, stepProblem } from '../../../setup/problems.mjs';

describe('disk space for set-up', () => {
  test('only a build asks for space in the caches of Go, and only an image for space in the engine', () => {
    expect(estimateBytes([{ cost: 'kubernetes/release' }, { cost: 'temporal/release' }])).toMatchObject({ go: 0, engine: 0 });
    expect(estimateBytes([{ cost: 'kubernetes/build' }]).go).toBeGreaterThan(1e9);
    expect(estimateBytes([{ cost: 'machine-image' }]).engine).toBeGreaterThan(1e9);
  });

  test('the needs of folders add up only on the same disk, and the error names the folder', () => {
    const cache = { where: '/cache', device: 1, freeBytes: 3e9, neededBytes: 2e9 };
    expect(() => checkDisks([cache, { ...cache, where: '/engine' }])).toThrow(
      expect.objectContaining({ code: exitCodes.disk, message: '/cache has 3.0 GB free, and set-up needs 4.0 GB on that disk' }),
    );
    expect(() => checkDisks([cache, { ...cache, where: '/engine', device: 2 }])).not.toThrow();
  });
});

describe('supported systems', () => {
  test.each([
    ['linux', 'x64', '26.0.0'],
    ['darwin', 'arm64', '27.1.0'],
  ])('running set-up on %s %s with Node.js %s is supported', (platform, arch, node) => {
    expect(() => checkSystem({ platform, arch, node })).not.toThrow();
  });

  test.each([
    ['win32', 'x64', '26.0.0', /win32-x64 is not supported.*linux-x64/],
    ['linux', 'riscv64', '26.0.0', /linux-riscv64 is not supported/],
    ['linux', 'x64', '24.21.0', /needs Node\.js 26 or later, and this is 24\.21\.0/],
  ])('running set-up on %s %s with Node.js %s is refused', (platform, arch, node, what) => {
    expect(() => checkSystem({ platform, arch, node })).toThrow(
      expect.objectContaining({ code: exitCodes.unsupportedSystem, message: expect.stringMatching(what) }),
    );
  });
});

describe('error messages of set-up', () => {
  test.each([
    ['no Go', goProblem({ found: undefined, minimum: '1.25.0', why: 'https://a.test/go: 404 Not Found' })],
    ['old Go', goProblem({ found: '1.19.8', minimum: '1.25.0', why: 'https://a.test/go: 404 Not Found' })],
    ['registry', registryProblem({ registry: 'the npm registry', evidence: 'E403' })],
    ['step', stepProblem({ step: 'etcd v3.6.5', evidence: 'exit status 1', log: '/c/logs/etcd.log' })],
  ])("set-up's message for the problem %j matches its golden file", async (name, problem) => {
    const golden = `../../golden/setup/problem-${name.replace(' ', '-')}.txt`;
    await expect(`${problem.render()}\n`).toMatchFileSnapshot(golden);
  });

  test('each kind of set-up failure has its own exit code', () => {
    const codes = Object.values(exitCodes);
    expect(new Set(codes).size).toBe(codes.length);
  });
});

describe('arguments of set-up', () => {
  test('without arguments, set-up prepares everything that Slipway needs for the default Kubernetes version', () => {
    const wanted = parseSetupArguments([]);
    expect(wanted.otherVersions).toEqual([]);
    expect([...wanted.only]).toEqual(['packages', 'tools', 'server', 'docker', 'image', 'hosts']);
    expect(wanted).toMatchObject({ check: false, help: false, kubernetesVersion: versions.kubernetes });
  });

  test('set-up accepts the parts to prepare (--only) and a Kubernetes version', () => {
    const argv = ['--check', '--only', 'image', '--only=tools', '--kubernetes-version', 'v1.33.13'];
    const wanted = parseSetupArguments(argv);
    expect([...wanted.only]).toEqual(['tools', 'image']);
    expect(wanted).toMatchObject({ check: true, kubernetesVersion: 'v1.33.13' });
  });

  test.each([
    [
      ['--arch', 'aarch64', '--arch', 'amd64', '--arch', 'arm64'],
      ['arm64', 'amd64'],
    ],
    [['--for-demo'], []],
    [['--only', 'image'], []],
  ])('set-up with %j writes software files for %j', (argv, wanted) => {
    expect(parseSetupArguments(argv).software).toEqual(wanted.map((architecture) => ({ version: versions.kubernetes, architecture })));
  });

  test.each([
    [['--only', 'all'], /--only all: must be one of packages, tools, docker, image/],
    [['--kubernetes-version', '1.34'], /must be a full release/],
    [['--kubernetes-version', 'v1.2.3'], /known minors/],
    [['--arch', 'riscv64'], /--arch riscv64: must be amd64 or arm64/],
    [['--force'], /--force/],
    [['image'], /image/],
  ])('set-up refuses the arguments %j', (argv, what) => {
    expect(() => parseSetupArguments(argv)).toThrow(
      expect.objectContaining({ code: exitCodes.usage, message: expect.stringMatching(what) }),
    );
  });
});
