import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { cleanScript } from '../../../../domain/hosts/clean-script.ts';
import {
  forEachNetwork,
  nameOwnersNetworks,
  removeLeases,
  removeNetworks,
  setNetworksAside,
} from '../../../../domain/hosts/pod-networks.ts';
import { scratchOfTest } from '../../../scratch.ts';

let folder: string;
beforeEach(() => void (folder = scratchOfTest()));

const run = (script: string): string => execFileSync('/bin/sh', ['-eu', '-c', script], { encoding: 'utf8' });
const write = (...names: readonly string[]): void => names.forEach((name) => writeFileSync(join(folder, name), '{}'));
const listed = (): readonly string[] => readdirSync(folder).toSorted();

test('CNI files of other tools are set aside while a host is a Machine, and restored afterwards', () => {
  write('10-calico.conflist', '87-podman-bridge.conflist', 'old.conf');
  run(setNetworksAside(folder));
  expect(listed().filter((name) => /\.(conf|conflist|json)$/.test(name))).toEqual([]);
  // Slipway runs the script again if its answer was lost, so the script must be idempotent.
  run(setNetworksAside(folder));
  write('05-cilium.conflist', '90-slipway.conflist', 'calico-kubeconfig');
  mkdirSync(join(folder, 'multus.d'));
  run(removeNetworks(folder));
  run(removeNetworks(folder));
  expect(listed()).toEqual(['87-podman-bridge.conflist']);
});

test('the host check lists CNI files that a cluster has left behind, but not those of other tools', () => {
  write('10-calico.conflist', '87-podman-bridge.conflist', 'calico-kubeconfig');
  expect(run(forEachNetwork('echo "${file##*/}"', folder))).toBe('10-calico.conflist\n');
});

test('the scripts that set CNI files aside and restore them succeed on a host without a CNI folder', () => {
  const none = join(folder, 'none');
  expect(run([setNetworksAside(none), forEachNetwork('echo "$file"', none), removeNetworks(none)].join('\n'))).toBe('');
});

test('cleaning a host deletes the IP leases of Pods, and keeps those of other containers on the host', () => {
  const [networks, leases] = [join(folder, 'net.d'), join(folder, 'cni')];
  const clean = (): string => run([nameOwnersNetworks(networks), removeLeases(leases)].join('\n'));
  const lease = (): void =>
    ['flannel', 'networks/cbr0', 'networks/podman'].forEach((path) => mkdirSync(join(leases, path), { recursive: true }));
  mkdirSync(networks);
  writeFileSync(
    join(networks, '87-podman-bridge.conflist.before-slipway'),
    '{\n  "cniVersion": "0.4.0",\n  "name": "podman",\n  "plugins": []\n}',
  );
  writeFileSync(join(networks, '10-flannel.conflist'), '{"name": "cbr0"}');
  lease();
  clean();
  expect(readdirSync(leases, { recursive: true, encoding: 'utf8' }).toSorted()).toEqual(['networks', 'networks/podman']);
  rmSync(networks, { recursive: true });
  lease();
  clean();
  expect(readdirSync(folder)).toEqual([]);
});

test('cleaning a host deletes the nftables table of kube-network-policies with or without nft', () => {
  const script = cleanScript({ user: 'root' });
  expect(script).toMatch(/pkill -INT -x netpol[^]*kubeadm reset[^]*nft delete table inet kube-network-policies/);
});
