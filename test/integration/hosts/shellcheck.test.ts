import { spawnSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { countEncryptedScript } from '../../../activities/etcd/count-encrypted.ts';
import { discardSnapshotScript, takeSnapshotScript } from '../../../activities/etcd/snapshot-script.ts';
import { lastStartScript } from '../../../activities/ssh/durable-script.ts';
import { readAuditLogScript } from '../../../domain/backup/audit-log.ts';
import { receiveCopyScript } from '../../../domain/backup/copy-backup.ts';
import * as balancer from '../../../domain/hosts/balancer-scripts.ts';
import { startEgressScript, tryConfigScript } from '../../../domain/hosts/egress-scripts.ts';
import { pullScript } from '../../../domain/hosts/try-pull.ts';
import { cleanScript } from '../../../domain/hosts/clean-script.ts';
import { setUpDisksScript } from '../../../domain/hosts/disk-scripts.ts';
import { addProgramsScript, installScript, unpackScript } from '../../../domain/hosts/install-script.ts';
import {
  admitClusterScript,
  removeClusterKeyScript,
  readMarksScript,
  writeMarkScript,
  leaveHostScript,
  lendKeyScript,
  restoreClusterKeyScript,
} from '../../../domain/hosts/machine-scripts.ts';
import { moveNodeScript } from '../../../domain/hosts/move-node-script.ts';
import { setUpNtpScript } from '../../../domain/hosts/ntp-scripts.ts';
import { tcp, udp } from '../../../domain/hosts/reach-between.ts';
import { awaitListenersScript, connectScript, listenScript } from '../../../domain/hosts/reach-scripts.ts';
import { replacePoliciesScript, stageScript } from '../../../domain/hosts/stage-script.ts';
import { installTools } from '../../../domain/hosts/system/linux.ts';
import { renewalScript } from '../../../domain/kubeadm/certificate-scripts.ts';
import { reuseScript } from '../../../domain/kubeadm/reuse-machine.ts';
import { nodeOptions, upgradeScript } from '../../../domain/kubeadm/upgrade-scripts.ts';
import { waitForReloadScript } from '../../../domain/kubeadm/wait-for-api-server.ts';
import { scratchOfTest } from '../../scratch.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { desired, machine } from '../../unit/domain/support/clusters.ts';
import * as ostree from '../../../domain/hosts/system/ostree.ts';
import { certifyScript, moveKubeconfigsScript, tryEndpointScript } from '../../../domain/kubeadm/endpoint-scripts.ts';
import { holdAddressScript, lookForAddressScript } from '../../../domain/hosts/address-scripts.ts';
import { settingsScript } from '../../../domain/kubeadm/settings-script.ts';
import { admitHostsScript, setFirewallScript, tryFirewallScript } from '../../../domain/hosts/firewall-scripts.ts';
import { probeConnectionsScript } from '../../../domain/hosts/firewall-probes.ts';
import { keyScript } from '../../../domain/kubeadm/key-scripts.ts';
import { KEY_NAMES } from '../../../api/rotate-keys.ts';
import {
  checkKeptScript,
  endShareScript,
  fetchFromHostScript,
  fetchFromSitesScript,
  listKeptScript,
  receiveFileScript,
  shareFilesScript,
} from '../../../domain/hosts/share-scripts.ts';
import { beginStagingScript, stageRuntimeScript, switchRuntimeScript } from '../../../domain/hosts/runtime-scripts.ts';
import { installLoginScript, removeLoginScript } from '../../../domain/hosts/own-login.ts';
import { lookForVolumeFilesScript, wipeVolumeFilesScript } from '../../../domain/hosts/volume-files.ts';
import { guardFolder } from '../../../domain/hosts/guard-files.ts';
import { guardLibrary } from '../../../domain/guard/guard-library.ts';
import { guardHostScript } from '../../../domain/guard/guard-scripts.ts';
import { orderScript, selfFenceScripts } from '../../../domain/guard/self-fence-scripts.ts';
import { shutdownScripts } from '../../../domain/guard/shutdown-scripts.ts';
import { readFilesScript } from '../../../domain/hosts/kubeadm-look-scripts.ts';
import * as moving from '../../../domain/move/move-scripts.ts';
import { crashesScript, podLogScript } from '../../../domain/kubeadm/pod-logs.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const [address, user, id] = ['192.0.2.10', 'admin', 'v1'];
const repository = { uri: 'http://packages.example/debian', signingKey: 'first\n\nlast' };
const image = { url: 'http://images.example/repo', commit: 'a'.repeat(64), timeoutMs: 60_000 };
const admission = { known: [address], hosts: new Map([['web-1', [address]]]), api: undefined };
const site = { host: createHost('web-1'), address, opened: [tcp(6443), udp(8472)], used: [tcp(10_250)] };
const [cluster, controlPlane] = [desired(), machine('cp-1')];

const [kept, share] = [
  { digest: 'ab', bytes: 1 },
  { address: '192.0.2.1', port: 61_000 },
];

const move = { id, phase: 'moved', host: 'a', key: { privateKey: '', publicKey: 'ssh-ed25519 AAAA' } } as const;
const hosted = { folder: 'program-1', node: 'node-1', product: 'slipway', stamp: id };

/** Examples of the scripts that take arguments, by the name of their function. */
const rendered = {
  claimScript: moving.claimScript(move, user),
  finishProgramScript: moving.finishProgramScript(hosted),
  holdsScript: moving.holdsScript(move),
  keepNodeScript: moving.keepNodeScript(id),
  lookScript: moving.lookScript(['ipmitool']),
  startScript: moving.startScript(hosted),
  unpackNodeScript: moving.unpackNodeScript({ digest: id, member: 'bin/node', to: id }),
  wipeScript: moving.wipeScript(move, user),
  guardHostScript: guardHostScript('w-1', [controlPlane]),
  orderScript: orderScript(controlPlane, { node: 'cp-1', renewedAt: '1', version: '2', readAt: '3' }),
  endShareScript: endShareScript(share),
  readFilesScript: readFilesScript(['/etc/a b/kube-vip.yaml']),
  readAuditLogScript: readAuditLogScript(['/var/log/a b/audit.log']),
  receiveCopyScript: receiveCopyScript({ key: 'demo/uid/id.slipway-backup', sha256: 'ab' }),
  addProgramsScript: addProgramsScript(id),
  checkKeptScript: checkKeptScript([kept], true),
  fetchFromHostScript: fetchFromHostScript([kept], share, 'a'),
  fetchFromSitesScript: fetchFromSitesScript([{ ...kept, url: 'https://site.example/a' }]),
  listKeptScript: listKeptScript([kept]),
  receiveFileScript: receiveFileScript(kept),
  replacePoliciesScript: replacePoliciesScript(id),
  shareFilesScript: shareFilesScript(share, '192.0.2.2'),
  certifyScript: certifyScript({ desired: cluster, machine: controlPlane }, [address]),
  holdAddressScript: holdAddressScript({
    virtualAddress: address,
    virtualRouterID: 1,
    hosts: [address],
    own: { address, interface: 'eth0' },
    interface: 'eth0',
    port: 6443,
  }),
  leaveHostScript: leaveHostScript(user, { kubeletServingCertificates: true }),
  lookForAddressScript: lookForAddressScript(address),
  moveKubeconfigsScript: moveKubeconfigsScript({ admin: `https://${address}`, kubelet: `https://${address}` }),
  settingsScript: settingsScript({
    desired: cluster,
    machine: controlPlane,
    changed: ['etcd', 'kubelet', 'certSANs'],
    written: ['/a'],
    removed: ['/b'],
  }),
  tryEndpointScript: tryEndpointScript({ host: address, port: 6443 }),
  readMarksScript: readMarksScript('uid'),
  writeMarkScript: writeMarkScript('uid', 'mark'),
  lookForVolumeFilesScript: lookForVolumeFilesScript({ cluster: { name: 'a', uid: id }, folders: ['/data'] }),
  wipeVolumeFilesScript: wipeVolumeFilesScript({ user }, ['/data']),
  admitClusterScript: admitClusterScript({ user, authorizedKey: 'ssh-ed25519 AAAA' }),
  awaitListenersScript: awaitListenersScript(site),
  balancerStatusScript: balancer.balancerStatusScript(address),
  bootImageOnceScript: ostree.bootImageOnceScript(image),
  deployImageScript: ostree.deployImageScript(image),
  dropImageScript: ostree.dropImageScript(image),
  keepImageScript: ostree.keepImageScript(image),
  pullImageScript: ostree.pullImageScript(image),
  cleanAfterUseScript: balancer.cleanAfterUseScript({ user }),
  cleanScript: cleanScript({ user }),
  connectScript: connectScript('192.0.2.11', [site]),
  crashesScript: crashesScript(10),
  podLogScript: podLogScript('etcd', 10) ?? '',
  countEncryptedScript: countEncryptedScript(['/registry/secrets/']),
  discardSnapshotScript: discardSnapshotScript(id),
  findHolderScript: balancer.findHolderScript(address),
  installBalancerScript: balancer.installBalancerScript(['haproxy'], repository),
  installScript: installScript(),
  lastStartScript: lastStartScript('init'),
  listenScript: listenScript(site, 10),
  moveNodeScript: moveNodeScript(address),
  pullScript: pullScript('registry.example/name:tag'),
  reachPeerScript: balancer.reachPeerScript({ address, port: 6443 }),
  stageScript: stageScript({ id, archive: id }),
  removeClusterKeyScript: removeClusterKeyScript(user),
  renewalScript: renewalScript({ part: 'kubernetes', desired: cluster, machine: controlPlane }),
  reuseScript: reuseScript({ step: 1, version: 'v1.34.4', isNewNode: false }),
  setUpDisksScript: setUpDisksScript({ partitions: [], filesystems: [], mounts: [['LABEL=data', '/data']] }),
  setFirewallScript: setFirewallScript('table inet slipway', admission),
  tryFirewallScript: tryFirewallScript('table inet slipway', admission),
  probeConnectionsScript: probeConnectionsScript([{ says: '', from: 'pods', addresses: [address], port: 9 }]),
  admitHostsScript: admitHostsScript(admission),
  lendKeyScript: lendKeyScript({ user, publicKey: 'ssh-ed25519 AAAA' }),
  beginStagingScript: beginStagingScript(id),
  stageRuntimeScript: stageRuntimeScript('runc', 'named', id),
  switchRuntimeScript: switchRuntimeScript({ desired: cluster, machine: controlPlane }),
  installLoginScript: installLoginScript('ssh-ed25519 AAAA'),
  removeLoginScript: removeLoginScript('ssh-ed25519 AAAA'),
  restoreClusterKeyScript: restoreClusterKeyScript(user),
  keyScript: keyScript({
    desired: cluster,
    machine: controlPlane,
    phase: 'use',
    names: KEY_NAMES,
    written: [],
    ssh: { user, trusted: ['a b'], retired: ['a c'] },
    mark: id,
  }),
  setUpNtpScript: setUpNtpScript(['time.example']),
  startEgressScript: startEgressScript(id, true),
  tryConfigScript: tryConfigScript(['[table]']),
  takeSnapshotScript: takeSnapshotScript({ id, files: ['/etc/kubernetes/admin.conf'] }),
  tryAddressScript: balancer.tryAddressScript({ address, port: 6443 }),
  unpackScript: unpackScript({ id, archive: id }),
  upgradeScript: upgradeScript({
    part: 'node',
    version: 'v1.34.4',
    node: nodeOptions(cluster, controlPlane),
    controlPlane: { desired: cluster, machine: controlPlane },
  }),
  waitForReloadScript: waitForReloadScript({ server: `https://${address}:6443`, path: '/etc/file.yaml', controller: 'encryption' }),
};

/** Functions whose scripts are golden files. */
const inGoldenFiles = [
  'configureBalancerScript',
  'detachCloneScript',
  'frameScript',
  'kubeadmScript',
  'renderDurableScript',
  'resetScript',
  'restoreDataScript',
  'setWebhooksAsideScript',
];

/** Findings that are meant: a loop over a rendered list of one word, and `mkdir -p -m` for only the last folder. */
const intended = ['SC2041', 'SC2043', 'SC2174'];

/** Returns the exports of the product whose names end in "Script". */
async function listScripts(): Promise<readonly (readonly [string, unknown])[]> {
  const files = globSync(join(root, '{domain,activities}/**/*.ts')).filter((file) =>
    /^export \w+ \w+Script\b/m.test(readFileSync(file, 'utf8')),
  );
  const modules = await Promise.all(files.map((file): Promise<object> => import(file)));
  return modules.flatMap((module) => Object.entries(module)).filter(([name]) => name.endsWith('Script'));
}

test('shellcheck finds nothing in the scripts that Slipway sends to machines', async () => {
  const exported = await listScripts();
  const functions = exported.flatMap(([name, value]) => (typeof value === 'function' ? name : []));
  expect(functions.toSorted()).toEqual([...Object.keys(rendered), ...inGoldenFiles].toSorted());
  const golden = globSync(join(root, 'test/golden/**/*.sh')).map((file) => [basename(file, '.sh'), readFileSync(file, 'utf8')] as const);
  const guards = Object.entries({ ...shutdownScripts, ...selfFenceScripts }).map(
    ([name, text]) => [name, text.replace(`. ${guardFolder}/library`, () => guardLibrary('w-1'))] as const,
  );
  const scripts = [...exported, ...Object.entries(rendered), ...golden, ...guards, ['installTools', installTools(['curl'])] as const];
  // Rust's install 0.8 replaces a link above the target of -D with an empty folder, and cannot copy /dev/stdin over a file.
  const onHosts = [...scripts, ['pod-network', readFileSync(join(root, 'node-image/rootfs/usr/lib/slipway/pod-network'), 'utf8')]];
  expect(onHosts.flatMap(([name, script]) => (/\binstall (-D|[^\n;|]*\/dev\/stdin)/.test(String(script)) ? name : []))).toEqual([]);
  const folder = scratchOfTest();
  const files = scripts.flatMap(([name, text]) => {
    if (typeof text !== 'string') return [];
    writeFileSync(join(folder, name), text);
    return name;
  });
  const args = ['--shell=sh', '--severity=warning', '--format=gcc', `--exclude=${intended.join(',')}`, ...files];
  const { error, stderr, stdout } = spawnSync('shellcheck', args, { cwd: folder, encoding: 'utf8' });
  expect({ error, stderr }).toEqual({ stderr: '' });
  // shellcheck does not see the assignment inside a trap.
  expect(stdout.split('\n').filter((line) => line !== '' && !line.includes('slipway_code is referenced'))).toEqual([]);
});
