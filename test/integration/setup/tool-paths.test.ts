import { versions } from '../../../api/versions.mjs';
import { homedir } from 'node:os';
import { describe, expect, test } from 'vitest';
import { cacheDir, partDir, platformOf, slipwayHome, toolPath } from '../../../config/tool-paths.mjs';

describe('folders of set-up', () => {
  test.each([
    [cacheDir, 'SLIPWAY_CACHE', `${homedir()}/.cache/slipway`],
    [slipwayHome, 'SLIPWAY_HOME', `${homedir()}/.slipway`],
  ])('the folder function %o uses its environment variable, or a default if that is empty', (folder, variable, fallback) => {
    expect(folder({ [variable]: '/elsewhere' })).toBe('/elsewhere');
    expect(folder({ [variable]: '' })).toBe(fallback);
    expect(folder({})).toBe(fallback);
  });

  test.each([
    ['linux', 'x64', 'linux-amd64'],
    ['darwin', 'arm64', 'darwin-arm64'],
  ])('the platform %s %s is called %s in Go', (os, arch, expected) => {
    expect(platformOf(os, arch)).toBe(expected);
  });

  test('the path of a tool contains its name, version and platform', () => {
    const env = { SLIPWAY_CACHE: '/c' };
    const here = platformOf();
    expect(toolPath('temporal', { env })).toBe(`/c/temporal/v1.9.1/${here}/bin/temporal`);
    expect(toolPath('kubectl', { env, kubernetesVersion: 'v1.33.13' })).toBe(`/c/kubectl/v1.33.13/${here}/bin/kubectl`);
    expect(toolPath('kubeadm', { env })).toBe(`/c/kubernetes/${versions.kubernetes}/${here}/bin/kubeadm`);
    expect(toolPath('etcdctl', { env, kubernetesVersion: 'v1.34.4' })).toBe(`/c/etcd/v3.6.5/${here}/bin/etcdctl`);
    expect(partDir({ part: 'coredns', version: 'v1', platform: 'linux-arm64', env })).toBe('/c/coredns/v1/linux-arm64');
  });
});
