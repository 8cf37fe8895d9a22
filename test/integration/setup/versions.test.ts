import { describe, expect, test } from 'vitest';
import { etcdMinorOf, isTooOldFor } from '../../../domain/version/etcd-upgrade.ts';
import { imageConfig, imageRecipes } from '../../../setup/image-recipes.mjs';
import { hostParts, machineParts } from '../../../setup/parts.mjs';
import { knownReleases } from '../../../api/kubernetes-releases.mjs';
import { releaseOf, supportedMinors, versions } from '../../../api/versions.mjs';

const own = { probe: 'a', pause: 'b' };
const render = () => imageRecipes(releaseOf()).map((image) => imageConfig(image, 'arm64'));
const allParts = [
  ...machineParts({ release: releaseOf(), arch: 'arm64', ...own }),
  ...hostParts({ release: releaseOf(), platform: 'darwin-arm64' }),
];

describe('Kubernetes releases', () => {
  test('the pinned Kubernetes version has a row in the table of releases', () => {
    expect(releaseOf().kubernetes).toBe(versions.kubernetes);
  });

  test('the table of Kubernetes releases is sorted from old to new, with one release for each minor version', () => {
    expect(knownReleases.map((release) => release.replace(/\.\d+$/, ''))).toEqual(supportedMinors());
    expect(knownReleases).toEqual(knownReleases.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })));
    expect(versions.kubernetes).toBe(knownReleases.at(-1));
  });

  test.each(knownReleases)('the machine image of %s contains each container image that kubeadm needs exactly once', (version) => {
    const { coredns, pause, etcdImageTag } = releaseOf(version);
    const carried = imageRecipes(releaseOf(version)).map(({ name }) => name.replace('registry.k8s.io/', ''));
    const programs = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'].map((name) => `${name}:${version}`);
    expect(carried).toEqual(expect.arrayContaining([...programs, `coredns/coredns:${coredns}`, `pause:${pause}`, `etcd:${etcdImageTag}`]));
    expect(new Set(carried).size).toBe(carried.length);
  });

  test('the etcd versions of consecutive releases can run in one cluster', () => {
    for (const [index, release] of knownReleases.slice(1).entries()) {
      const [before, after] = [knownReleases[index] ?? '', release].map((version) => releaseOf(version).etcd);
      expect(isTooOldFor(before ?? '', etcdMinorOf({ version: release }) ?? 0), `${before} → ${after}`).toBe(false);
    }
  });

  test.each(['1.34.4', 'v1.34', 'v1.34.4-rc.0', 'v2.0.0', '', 'v1.34.4\n'])('%j is refused as a Kubernetes version', (text) => {
    expect(() => releaseOf(text)).toThrow(/must be a full release such as v1\.\d+\.\d+/);
  });

  test('the error for a minor version that the table of releases lacks lists the available versions', () => {
    expect(() => releaseOf('v1.20.0')).toThrow(/no etcd, CoreDNS and pause .* are pinned for v1\.20.*v1\.33, v1\.34/);
  });
});

describe('parts of the machine images', () => {
  test.each(knownReleases)('for Kubernetes %s, set-up builds or downloads each program of the container images', (version) => {
    const release = releaseOf(version);
    const parts = new Map(machineParts({ release, arch: 'amd64', ...own }).map((part) => [part.name, part]));
    for (const { part, binary } of imageRecipes(release).flatMap(({ files }) => Object.values(files))) {
      expect(parts.get(part)?.programs).toContain(binary);
    }
  });

  test('each part of a machine image can be built from a Go module or from this repository, without a download site', () => {
    for (const { name, programs, build, source } of allParts.filter((part) => (part.pythonPackage ?? part.condaPackage) === undefined)) {
      expect(build === undefined ? [source] : Object.keys(build.packages)).toEqual(build === undefined ? [name] : [...programs]);
    }
  });

  test('each release file that set-up downloads has a checksum, and together the files contain all programs', () => {
    for (const { released, programs } of allParts.filter((part) => part.released.length > 0)) {
      expect(released.flatMap((file) => Object.keys(file.programs))).toEqual([...programs]);
      const files = released.filter((file) => 'url' in file);
      expect(files.map(({ url }) => new URL(url).protocol)).toEqual(files.map(() => 'https:'));
      expect(files.map(({ checksumUrl }) => new URL(checksumUrl).origin)).toEqual(files.map(({ url }) => new URL(url).origin));
    }
  });

  test('the download URL of a release contains version, system and processor', () => {
    const forMac = hostParts({ release: releaseOf('v1.33.13'), platform: 'darwin-arm64' });
    const [temporal, kubectl] = ['temporal', 'kubectl'].map((name) => forMac.find((part) => part.name === name));
    expect(kubectl?.released[0]).toHaveProperty('url', 'https://dl.k8s.io/release/v1.33.13/bin/darwin/arm64/kubectl');
    expect(temporal?.released[0]).toHaveProperty('url', expect.stringContaining('/v1.9.1/temporal_cli_1.9.1_darwin_arm64.tar.gz'));
  });
});

describe('the configuration of a container image', () => {
  test("the generated configuration of a container image is deterministic, and has a placeholder for the layer's digest", () => {
    for (const config of render()) {
      expect(config.architecture).toBe('arm64');
      expect(config.rootfs.diff_ids).toEqual(['@DIFF_ID@']);
    }
    expect(render().map(({ config }) => config.Entrypoint)).toContainEqual(['/coredns']);
    expect(JSON.stringify(render())).toBe(JSON.stringify(render()));
  });
});
