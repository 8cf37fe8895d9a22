import { describe, expect, test } from 'vitest';
import { compareNumbered } from '../../../api/compare-numbered.mjs';
import { pinLibraries, renderGoMod } from '../../../setup/go-build.mjs';
import { buildInTurn } from '../../../setup/go-toolchain.mjs';
import { namesVersion } from '../../../setup/part-sources.mjs';
import { containerdModule, machineModules } from '../../../setup/part-modules.mjs';
import { machineParts } from '../../../setup/parts.mjs';
import { releaseOf, versions } from '../../../api/versions.mjs';

const wanted = { release: releaseOf(), arch: 'amd64', probe: 'a', pause: 'b' };
const { kubernetes, etcd } = wanted.release;
const parts = new Map(machineParts(wanted).map((part) => [part.name, part]));

describe('the Go module that pins a build', () => {
  test.each(['kubernetes', 'node-problem-detector', 'flannel', 'etcd', 'coredns'])(
    'the go.mod of %s matches its golden file',
    async (name) => {
      const part = parts.get(name);
      if (part?.build === undefined) throw new Error(`${name} is not built from modules`);
      const libraries = [
        { path: 'k8s.io/api', version: 'v0.34.4', beside: true },
        { path: 'golang.org/x/net', version: 'v0.38.0', beside: false },
      ];
      await expect(renderGoMod({ part, build: part.build, libraries })).toMatchFileSnapshot(`../../golden/setup/${name}.go.mod`);
    },
  );

  test('a machine image is built with the Go library versions that Kubernetes requires, except that etcd decides those of its storage libraries', async () => {
    const requirements: Record<string, readonly { Path: string; Version: string }[]> = {
      [`k8s.io/kubernetes@${kubernetes}`]: [
        { Path: 'k8s.io/api', Version: 'v0.0.0' },
        { Path: 'golang.org/x/net', Version: 'v0.38.0' },
        { Path: 'go.etcd.io/bbolt', Version: 'v1.4.2' },
        { Path: 'github.com/coredns/coredns', Version: 'v1.0.0' },
      ],
      [`go.etcd.io/etcd/server/v3@${etcd}`]: [
        { Path: 'go.etcd.io/bbolt', Version: 'v1.4.3' },
        { Path: 'go.etcd.io/etcd/api/v3', Version: 'v3.6.5' },
        { Path: 'golang.org/x/net', Version: 'v0.1.0' },
      ],
    };
    expect(await pinLibraries(machineModules(wanted.release), async (module) => requirements[module] ?? [])).toEqual([
      { path: 'go.etcd.io/bbolt', version: 'v1.4.3', beside: false },
      { path: 'go.etcd.io/etcd/api/v3', version: 'v3.6.5', beside: false },
      { path: 'k8s.io/api', version: kubernetes.replace('v1.', 'v0.'), beside: true },
      { path: 'golang.org/x/net', version: 'v0.38.0', beside: false },
    ]);
  });

  test("all programs of a machine image are built with the same library versions, except containerd's own libraries", () => {
    const sets = [...parts.values()].flatMap(({ build }) => (build === undefined ? [] : [build.set]));
    const shared = machineModules(wanted.release);
    const own = ['github.com/containerd/', 'k8s.io/cri-'].map((below) => ({ of: containerdModule, below }));
    const policies = { ...shared, modules: { ...shared.modules, 'sigs.k8s.io/kube-network-policies': 'v0.8.0' } };
    expect(sets).toEqual([
      shared,
      shared,
      shared,
      { ...shared, libraries: [...own, ...(shared.libraries ?? [])] },
      { ...shared, modules: { ...shared.modules, 'github.com/flannel-io/flannel': versions.flannel } },
      policies,
      shared,
      { ...shared, modules: { ...shared.modules, 'sigs.k8s.io/cri-tools': versions.crictl } },
    ]);
  });

  test('Go builds run one after the other, also after a failure, and Go queries do not wait for them', async () => {
    const log: string[] = [];
    const ends = Promise.withResolvers<string>();
    const go = buildInTurn(async ([command = '', name = '']) => {
      log.push(`${command} ${name}`);
      return name === 'first' ? ends.promise : name;
    });
    const options = { cwd: '', env: {}, log: '' };
    const first = go(['build', 'first'], options);
    const second = go(['build', 'second'], options);
    expect(await go(['list', 'third'], options)).toBe('third');
    expect(log).toHaveLength(2);
    ends.reject(new Error('no'));
    await expect(first).rejects.toThrow('no');
    expect(await second).toBe('second');
  });

  test('a Go build can start while the previous one is linking', async () => {
    const log: string[] = [];
    const ends = Promise.withResolvers<string>();
    const go = buildInTurn(async ([, name = ''], { onLine }) => {
      log.push(name);
      for (const line of ['example.com/library', 'example.com/b', 'example.com/a']) {
        await Promise.resolve();
        log.push(line);
        onLine?.(line);
      }
      return name === 'first' ? ends.promise : name;
    });
    const options = { cwd: '', env: {}, log: '', programs: ['example.com/a', 'example.com/b'] };
    const first = go(['build', 'first'], options);
    expect(await go(['build', 'second'], options)).toBe('second');
    expect(log.slice(0, 5)).toEqual(['first', 'example.com/library', 'example.com/b', 'example.com/a', 'second']);
    ends.resolve('linked');
    expect(await first).toBe('linked');
  });

  test('Kubernetes is built with its version number, because kubeadm would otherwise report v0.0.0', () => {
    const flags = parts.get('kubernetes')?.build?.linkerFlags.join(' ') ?? '';
    expect(flags).toContain(`-X k8s.io/component-base/version.gitVersion=${kubernetes}`);
    expect(flags).toContain(`-X k8s.io/component-base/version.gitMinor=${kubernetes.split('.')[1]}`);
  });
});

describe('versions in the output of programs', () => {
  test.each([
    ['1.25.0', '1.25.0', 0],
    ['1.26', '1.25.9', 1],
    ['1.9.7', '1.25.0', -1],
    ['1.25.10', '1.25.9', 1],
  ])('comparing Go %s with %s gives %i (-1 older, 0 equal, 1 newer)', (left, right, sign) => {
    expect(Math.sign(compareNumbered(left, right))).toBe(sign);
  });

  test.each([
    ['temporal version 1.5.1 (Server 1.29.1, UI 2.42.1)', 'v1.5.1', true],
    ['{"clientVersion":{"gitVersion":"v1.34.4"}}', 'v1.34.4', true],
    ['temporal version 1.5.10', 'v1.5.1', false],
    ['temporal version 11.5.1', 'v1.5.1', false],
    ['v1.34.4-rc.1', 'v1.34.4', false],
    ['v1.34.4+k3s1', 'v1.34.4', false],
    ['temporal version 0.0.0-DEV (Server 1.29.1)', 'v1.5.1', false],
  ])("a program's output %j counts as naming exactly version %s: %s", (answer, version, expected) => {
    expect(namesVersion(answer, version)).toBe(expected);
  });
});
