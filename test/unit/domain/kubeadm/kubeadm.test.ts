import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { parseManifest } from '../../../../api/read/parse-manifest.ts';
import { extraArgs } from '../../../../domain/kubeadm/extra-args.ts';
import { patchesFolder, stagedFolder } from '../../../../domain/kubeadm/paths.ts';
import { renderInitConfig, renderJoinConfig } from '../../../../domain/kubeadm/render-config.ts';
import { kubeadmOptions } from '../../../../domain/kubeadm/kubeadm-options.ts';
import { startupProbePatches } from '../../../../domain/kubeadm/static-pods.ts';
import { kubeadmLimits } from '../../../../domain/kubeadm/time-limits.ts';
import { clusterConfiguration } from '../../../../domain/kubeadm/cluster-configuration.ts';
import { skipAllBut } from '../../../../domain/kubeadm/join-phases.ts';
import { kubeadmScript, resetScript, type KubeadmStage } from '../../../../domain/kubeadm/scripts.ts';
import { renderAddonsConfig, renderUploadConfig } from '../../../../domain/kubeadm/render-upgrade.ts';
import { upgradeScript } from '../../../../domain/kubeadm/upgrade-scripts.ts';
import { releaseOf } from '../../../../api/versions.mjs';
import { scratchOfTest } from '../../../scratch.ts';
import { desired, machine, allocation } from '../support/clusters.ts';

const unusedToken = 'abcdef.0123456789abcdef';

/** Reads a manifest. Together, the two example manifests set every field to a value other than its default. */
function readCluster(path: string): DesiredCluster {
  const parsed = parseManifest(readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8'));
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.cluster;
}

const controlPlane = machine('cp-1', 'Provisioned', { owner: 'full-cp' });
const worker = machine('w-1', 'Provisioned', { owner: 'full-md', version: 'v1.33.13' });
const full = { desired: readCluster('test/fixtures/manifests/full.yaml'), allocation };
const others = { desired: withRarer(readCluster('examples/every-option.yaml')), allocation };
const otherControlPlane = machine('cp-1', 'Provisioned', { owner: 'every-option-control-plane', failureDomain: 'rack-a' });
const otherWorker = machine('w-1', 'Provisioned', { owner: 'every-option-md-0', failureDomain: 'rack-b' });

/** Adds settings that the example manifests lack: other image repositories, SANs for etcd, a scheduler variable and a taint. */
function withRarer(cluster: DesiredCluster): DesiredCluster {
  const sans = { serverCertSANs: ['etcd.example.com'], peerCertSANs: ['peer.example.com'] };
  const rarer: DesiredCluster['controlPlane']['clusterConfiguration'] = {
    ...cluster.controlPlane.clusterConfiguration,
    etcd: { ...cluster.controlPlane.clusterConfiguration.etcd, imageRepository: 'registry.example.com/etcd', ...sans },
    dns: { imageRepository: 'registry.example.com/dns', imageTag: 'v1.12.1' },
    imageRepository: 'registry.example.com',
    scheduler: { ...cluster.controlPlane.clusterConfiguration.scheduler, extraEnvs: [{ name: 'GOGC', value: '75' }] },
  };
  const taints = [{ key: 'example.com/own', value: 'yes', effect: 'NoExecute', propagation: 'Always' }] as const;
  return { ...cluster, controlPlane: { ...cluster.controlPlane, clusterConfiguration: rarer, taints } };
}

const addon = z.object({ disabled: z.boolean() }).optional();
const clusterConfigurationSchema = z.object({ kind: z.literal('ClusterConfiguration'), dns: addon, proxy: addon });
const plain = { desired: desired(1, 1), allocation };
const stages: readonly KubeadmStage[] = ['init', 'restore', 'join', 'prepare', 'etcd', 'serve'];
const script = (stage: KubeadmStage, more: Partial<ReturnType<typeof kubeadmOptions>> = {}, of: { isClone?: true } = {}): string =>
  kubeadmScript({
    stage,
    machine: machine('cp-1'),
    options: { ...kubeadmOptions(plain.desired, machine('cp-1'), 'join'), ...more },
    restore: { backup: { id: 'b-1', createdAt: 0, kubernetesVersion: 'v1.34.4' }, acceptedAt: 1, ...of },
  });
const older = releaseOf('v1.33.13').etcdImageTag;

const configs: Readonly<Record<string, string>> = {
  'init-plain': renderInitConfig({ ...plain, machine: machine('cp-1'), unusedToken }),
  'init-etcd-of-1.33': renderInitConfig({ ...plain, machine: machine('cp-1'), unusedToken, etcdImageTag: older }),
  'init-all-options': renderInitConfig({ ...full, machine: controlPlane, unusedToken, etcdImageTag: older }),
  'join-control-plane-plain': renderJoinConfig({ ...plain, machine: machine('cp-1') }),
  'join-control-plane-all-options': renderJoinConfig({ ...full, machine: controlPlane }),
  'join-worker-plain': renderJoinConfig({ ...plain, machine: machine('w-1') }),
  'join-worker-all-options': renderJoinConfig({ ...full, machine: worker }),
  'upload-config-plain': renderUploadConfig({ ...plain, machine: machine('cp-2'), node: 'cp-1', version: 'v1.35.0' }),
  'upload-config-etcd-of-1.33': renderUploadConfig({
    ...plain,
    machine: machine('cp-2'),
    node: 'cp-1',
    version: 'v1.33.13',
    etcdImageTag: older,
  }),
  'upload-config-all-options': renderUploadConfig({ ...full, machine: controlPlane, node: 'cp-1', version: 'v1.34.4' }),
  'addons-plain': renderAddonsConfig({ ...plain, version: 'v1.34.4' }),
  'addons-other-options': renderAddonsConfig({ ...others, version: 'v1.34.4' }),
  'init-other-options': renderInitConfig({ ...others, machine: otherControlPlane, unusedToken, etcdImageTag: older }),
  'join-control-plane-other-options': renderJoinConfig({ ...others, machine: otherControlPlane }),
  'join-worker-other-options': renderJoinConfig({ ...others, machine: otherWorker }),
};

const startupProbeOf = (name: string, failureThreshold: number) => ({
  path: `${patchesFolder}/${name}+strategic.json`,
  patch: { spec: { containers: [{ name, startupProbe: { initialDelaySeconds: 0, periodSeconds: 1, failureThreshold } }] } },
});
const readPatches = (patches: ReturnType<typeof startupProbePatches>) =>
  patches.map(({ path, content }): unknown => ({ path, patch: JSON.parse(content) }));

describe('kubeadm patches for the startup probes of static Pods', () => {
  const names = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

  test("the startup probes of static Pods check each component every second, for as long as kubeadm's timeout allows", () => {
    expect(readPatches(startupProbePatches())).toEqual(names.map((name) => startupProbeOf(name, 240)));
    const patient = startupProbePatches({ timeouts: { controlPlaneComponentHealthCheck: 600 } });
    expect(readPatches(patient)).toEqual(names.map((name) => startupProbeOf(name, 600)));
  });

  test('Slipway adds no kubeadm patches if the manifest names its own patches folder', () => {
    expect(startupProbePatches({ patches: '/etc/kubernetes/patches' })).toEqual([]);
  });
});

describe('kubeadm configuration', () => {
  test.each(Object.entries(configs))('the kubeadm configuration %s matches its golden file', async (name, config) => {
    await expect(config).toMatchFileSnapshot(`../../../golden/kubeadm/${name}.yaml`);
  });

  test("the kubeadm configuration has the Machine's Kubernetes version, not the desired one", () => {
    const config = renderInitConfig({ ...plain, machine: machine('cp-1', 'Provisioned', { version: 'v1.33.13' }), unusedToken });
    expect(config).toContain('kubernetesVersion: v1.33.13\n');
    expect(config).not.toContain(plain.desired.controlPlane.version);
  });

  test("kubeadm init gets kube-proxy's mode", () => {
    const nft = { ...plain.desired, network: { ...plain.desired.network, kubeProxyMode: 'nftables' as const } };
    expect(renderInitConfig({ desired: nft, allocation, machine: machine('cp-1'), unusedToken })).toMatch(/^mode: "?nftables"?$/m);
  });

  test.each([
    [undefined, {}],
    [['preflight'], {}],
    [['addon'], { dns: { disabled: true }, proxy: { disabled: true } }],
    [['addon/coredns'], { dns: { disabled: true } }],
    [['addon/kube-proxy'], { proxy: { disabled: true } }],
  ])(
    'add-ons that kubeadm init skips (skipPhases: %j) stay disabled in later upgrades (ClusterConfiguration: %j)',
    (skipPhases, disabled) => {
      const init = skipPhases === undefined ? {} : { skipPhases };
      const without = { ...plain.desired, controlPlane: { ...plain.desired.controlPlane, init } };
      for (const config of [
        renderInitConfig({ desired: without, allocation, machine: machine('cp-1'), unusedToken }),
        renderUploadConfig({ desired: without, allocation, machine: machine('cp-1'), node: 'cp-1', version: 'v1.34.4' }),
      ]) {
        const { dns, proxy } = clusterConfigurationSchema.parse(parseAllDocuments(config)[1]?.toJS());
        expect({ dns, proxy }).toEqual(disabled);
      }
    },
  );

  test("a Machine's failure domain does not override a zone label that the manifest sets for the kubelet", () => {
    const labelled = {
      ...full.desired.controlPlane.joinNodeRegistration,
      kubeletExtraArgs: { 'node-labels': 'a=b,topology.kubernetes.io/zone=mine' },
    };
    const controlPlaneOnly = { ...full.desired, controlPlane: { ...full.desired.controlPlane, joinNodeRegistration: labelled } };
    const config = renderJoinConfig({ desired: controlPlaneOnly, allocation, machine: { ...controlPlane, failureDomain: 'rack-a' } });
    expect(config).toContain('value: a=b,topology.kubernetes.io/zone=mine\n');
    expect(config).not.toContain('rack-a');
  });

  test("kubeadm's options come from the Machine's control plane or MachineDeployment", () => {
    expect(kubeadmOptions(others.desired, otherControlPlane, 'join')).toEqual({
      apiServerPort: 6443,
      skipPhases: [],
      verbosity: 2,
      waitSeconds: 300,
    });
    expect(kubeadmOptions(others.desired, otherWorker, 'join')).toEqual({ apiServerPort: 6443, skipPhases: [], waitSeconds: 300 });
  });

  test("rendering kubeadm's configuration throws an error for a worker whose MachineDeployment does not exist", () => {
    const stray = machine('w-1', 'Provisioned', { owner: 'gone' });
    expect(() => renderJoinConfig({ ...full, machine: stray })).toThrow(
      'Machine w-1 belongs to MachineDeployment gone, which the manifest lacks',
    );
  });

  test("kubeadm's extra arguments are sorted by name, the last map wins, and several values of a name keep their order", () => {
    const given = { 'service-account-issuer': ['https://new.example', 'https://old.example'] };
    expect(extraArgs({ v: '2', 'service-account-issuer': 'https://first.example' }, given)).toEqual([
      { name: 'service-account-issuer', value: 'https://new.example' },
      { name: 'service-account-issuer', value: 'https://old.example' },
      { name: 'v', value: '2' },
    ]);
  });
});

describe('kubeadm scripts', () => {
  test.each(stages)('the kubeadm script of stage %s matches its golden file and has valid shell syntax', async (stage) => {
    await expect(script(stage)).toMatchFileSnapshot(`../../../golden/kubeadm/stage-${stage}.sh`);
    expect(execFileSync('sh', ['-n'], { input: script(stage, { verbosity: 5 }), encoding: 'utf8' })).toBe('');
  });

  test.each(['upload-config', 'addons'] as const)(
    'the upgrade script for %s matches its golden file and has valid shell syntax',
    async (part) => {
      await expect(upgradeScript({ part, version: 'v1.34.4' })).toMatchFileSnapshot(`../../../golden/kubeadm/upgrade-${part}.sh`);
      expect(execFileSync('sh', ['-n'], { input: upgradeScript({ part, version: 'v1.34.4', verbosity: 5 }), encoding: 'utf8' })).toBe('');
    },
  );

  test('a clone is detached from its original before the controller manager and the scheduler start', async () => {
    const text = script('restore', {}, { isClone: true });
    await expect(text).toMatchFileSnapshot('../../../golden/kubeadm/stage-restore-clone.sh');
    const before = skipped(text.slice(0, text.indexOf('until detach_clone')));
    expect(before.map((left) => [...left])).toEqual([
      expect.arrayContaining(['control-plane/controller-manager', 'control-plane/scheduler']),
    ]);
  });

  test("a restore from a backup skips kubeadm's add-ons and the phases that the manifest skips", () => {
    const text = script('restore', { skipPhases: ['show-join-command', 'addon'] });
    const runs = skipped(text);
    expect(runs).toHaveLength(3);
    for (const left of runs) expect([...left]).toEqual(expect.arrayContaining(['addon', 'show-join-command']));
    expect(text.indexOf('kubeadm init phase upload-config kubeadm --config')).toBeGreaterThan(text.lastIndexOf('kubeadm init --config'));
  });

  test.each([
    ['only the add-on that it is given', { addon: 'coredns' }, ['coredns']],
    ['kube-proxy after it has waited for CoreDNS, even in vain', {}, ['coredns', 'wait', 'kube-proxy']],
  ])('the add-ons script upgrades %s', (_what, options, order) => {
    const input = `kubeadm() { echo "$5"; }; timeout() { echo wait; return 124; }\n${upgradeScript({ part: 'addons', version: 'v1.34.4', ...options })}`;
    expect(execFileSync('sh', { input, encoding: 'utf8' }).trim().split('\n')).toEqual(order);
  });

  test.each([
    ['upgraded them', 'echo "[addons] Applied essential addon: kube-proxy"', 0],
    [
      'left them as they are',
      'echo "[upgrade/addon] Skipping upgrade of addons because control plane instances [cp-1] have not been upgraded"',
      3,
    ],
    ['failed', 'echo "connection refused" >&2; exit 1', 1],
  ])('the exit code of the add-ons script tells whether kubeadm %s', (_what, kubeadm, status) => {
    const run = spawnSync('sh', {
      input: `kubeadm() { ${kubeadm}; }; timeout() { :; }\n${upgradeScript({ part: 'addons', version: 'v1.34.4' })}`,
      encoding: 'utf8',
    });
    expect(run.status).toBe(status);
    expect(run.stdout).toMatch(/addon|refused/);
  });

  test.each([
    ['node-preflight', 'v1.34.4', 0],
    ['node', 'v1.34.4', 0],
    ['node-preflight', 'v1.33.13', 127],
  ] as const)('the script for %s waits for that of a terminated step; if that leaves %s, it exits with %i', (part, left, status) => {
    const earlier = 'staged=$(mktemp -d); exec 8<$staged; flock 8; { sleep 0.2; rm -r $staged; } & exec 8<&-';
    const later = upgradeScript({ part, version: 'v1.34.4' }).replaceAll(stagedFolder, '$staged');
    const input = `kubelet() { [ -d $staged ] || echo Kubernetes ${left}; }\n${earlier}\n${later.split('\npatches=')[0]}${part === 'node' ? '\nexit 9' : ''}`;
    expect(spawnSync('sh', { input }).status).toBe(status);
  });

  test('the kubeadm reset script matches its golden file, and does not remove the etcd member', async () => {
    await expect(resetScript()).toMatchFileSnapshot('../../../golden/kubeadm/reset.sh');
    expect(resetScript()).toContain('--skip-phases=remove-etcd-member');
  });

  test('no kubeadm command line contains a token or a key', () => {
    for (const text of [...stages.map((stage) => script(stage)), resetScript()]) {
      expect(text).not.toMatch(/--token[= ]|--certificate-key|--discovery-token/);
    }
  });
});

/** Returns the phases that each kubeadm run in a script skips. */
function skipped(text: string): readonly ReadonlySet<string>[] {
  return [...text.matchAll(/--skip-phases=(\S+)/g)].map(([, names = '']) => new Set(names.split(',')));
}

describe('kubeadm init, in three runs', () => {
  const runs = skipped(script('init'));
  const everything = new Set(runs.flatMap((left) => [...left]));

  test('the three runs of kubeadm init execute each phase once, except for kubelet-finalize, which would restart the kubelet', () => {
    const done = [...everything].map((phase) => [phase, runs.filter((left) => !left.has(phase)).length]);
    expect(Object.fromEntries(done)).toEqual({ ...Object.fromEntries([...everything].map((phase) => [phase, 1])), 'kubelet-finalize': 0 });
  });

  test('kubeadm init starts controller manager and scheduler only after the API server answers', () => {
    const [first, then] = runs;
    for (const controller of ['control-plane/controller-manager', 'control-plane/scheduler']) {
      expect([first?.has(controller), then?.has(controller)]).toEqual([true, false]);
    }
    expect([first?.has('control-plane/apiserver'), first?.has('kubelet-start')]).toEqual([false, false]);
  });

  test('the last run of kubeadm init, which waits for the control plane, is left out if the manifest skips wait-control-plane', () => {
    expect(skipped(script('init', { skipPhases: ['wait-control-plane'] }))).toHaveLength(2);
  });

  test.each([
    [{}, '/var/lib/kubelet/pki'],
    [{ kubeletCertificates: '/srv/kubelet' }, '/srv/kubelet'],
  ])('with the options %j, init points kubelet.conf at the rotating client certificate in %s', (options, folder) => {
    const [line = ''] = script('init', options)
      .split('\n')
      .filter((each) => each.includes('sed -i') && each.includes('kubelet.conf'));
    const file = join(scratchOfTest(), 'kubelet.conf');
    writeFileSync(file, 'users:\n- name: default-auth\n  user:\n    client-certificate-data: QUJD\n    client-key-data: REVG\n');
    execFileSync('sh', ['-eu'], { input: line.replace('/etc/kubernetes/kubelet.conf', file) });
    const pem = `${folder}/kubelet-client-current.pem`;
    expect(readFileSync(file, 'utf8')).toBe(
      `users:\n- name: default-auth\n  user:\n    client-certificate: ${pem}\n    client-key: ${pem}\n`,
    );
  });
});

describe('the join of a control plane, in stages', () => {
  const runs = (['prepare', 'etcd', 'serve'] as const).flatMap((stage) => skipped(script(stage)));
  const everything = [...skipAllBut([], { version: machine('cp-1').version, alsoSkipped: [] })];
  const at = (phase: string) => runs.findIndex((left) => !left.has(phase));

  test("a control plane's join runs each phase once and in kubeadm's order, except for two checks that Slipway does itself", () => {
    const done = runs.map((left) => everything.filter((phase) => !left.has(phase)));
    // Slipway skips kubeadm's phases check-etcd and wait-control-plane, because it checks etcd and the API server itself.
    const wanted = everything.filter((phase) => phase !== 'check-etcd' && phase !== 'wait-control-plane');
    expect(done.flat().toSorted()).toEqual(wanted.toSorted());
    for (const phases of done) expect(phases).toEqual(everything.filter((phase) => phases.includes(phase)));
  });

  test("a control plane's join starts the API server only after etcd has joined", () => {
    expect(at('etcd-join')).toBeLessThan(at('control-plane-prepare/control-plane'));
    expect(at('control-plane-join/etcd')).toBe(at('etcd-join'));
    expect(at('kubelet-start')).toBeLessThan(at('etcd-join'));
    // kubeadm must write the static Pod manifests before its phase kubelet-wait-bootstrap, which waits for the API server.
    expect(at('kubelet-wait-bootstrap')).toBeGreaterThan(at('control-plane-prepare/control-plane'));
  });

  test('every run of kubeadm join skips the phases that the manifest skips, and uses its verbosity', () => {
    const options = { skipPhases: ['preflight', 'control-plane-join/mark-control-plane'], verbosity: 5 };
    for (const stage of ['prepare', 'etcd', 'serve'] as const) {
      for (const left of skipped(script(stage, options))) expect([...left]).toEqual(expect.arrayContaining(options.skipPhases));
      expect(script(stage, options)).toMatch(/kubeadm join --config \S+ -v=5 /);
    }
    expect(script('init', options)).toMatch(/kubeadm init --config \S+ .* -v=5\n/);
  });
});

test("kubelets on hosts keep Kubernetes' defaults for disk and memory, also through an upgrade", () => {
  const onHosts = { desired: readCluster('examples/hosts.yaml'), allocation, machine: machine('cp-1') };
  for (const config of [
    renderInitConfig({ ...onHosts, unusedToken }),
    renderUploadConfig({ ...onHosts, node: 'cp-1', version: 'v1.35.0' }),
  ]) {
    expect(config).toContain('KubeletConfiguration');
    expect(config).not.toMatch(/eviction|imageGC|oomScoreAdj/);
  }
});

test.for([
  [60, 240],
  [900, 900],
] as const)(
  'with a timeout of %d s in the manifest, all Machines wait %d s, and kubeadm may be silent twice as long',
  ([given, seconds]) => {
    const init = { timeouts: { controlPlaneComponentHealthCheck: given } };
    const slow = { ...full.desired, controlPlane: { ...full.desired.controlPlane, init, join: {} } };
    const options = kubeadmOptions(slow, controlPlane, 'join');
    expect(kubeadmScript({ stage: 'serve', machine: controlPlane, options })).toContain(`deadline=$(($(date +%s) + ${seconds}))`);
    expect(kubeadmLimits(kubeadmOptions(slow, worker, 'join').waitSeconds).silenceSeconds).toBe(2 * seconds);
    expect(startupProbePatches({}, options.waitSeconds)[0]?.content).toContain(`"failureThreshold":${seconds}`);
  },
);

test.for([
  ['v1.35.0', true],
  ['v1.36.0', false],
] as const)("on hosts with %s, the controller manager's folder for FlexVolume drivers is moved out of /usr: %s", ([version, isMoved]) => {
  const { controllerManager } = clusterConfiguration({ desired: readCluster('examples/hosts.yaml'), allocation, version });
  expect(controllerManager.extraArgs?.some(({ name }) => name === 'flex-volume-plugin-dir')).toBe(isMoved);
});
