import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { parseFiles } from '../../../../../api/read/parse-files.ts';
import { mapSecrets } from '../../../../../api/secrets/map-secrets.ts';
import { adoptedMachines } from '../../../../../domain/recovery/adopt-kubeadm/adopted-machines.ts';
import { decideAdoption } from '../../../../../domain/recovery/adopt-kubeadm/decide-adoption.ts';
import type { KubeadmFacts, KubeadmNode, SeenContainerd, SeenHost } from '../../../../../domain/recovery/adopt-kubeadm/facts.ts';
import { reportAdoption } from '../../../../../domain/recovery/adopt-kubeadm/report.ts';
import { sampleCluster, sampleFacts, sampleNode, withCluster, withNodes, withSettings } from './sample-cluster.ts';

const decide = (facts: KubeadmFacts, accept: readonly string[] = []) =>
  decideAdoption(facts, { name: 'lab', versions: ['v1.34.4'], accept });

/** Returns the sample cluster with a change of each host, whose number is 1 to 5. */
function onHosts(change: (seen: SeenHost, number: number) => Partial<SeenHost>, facts = sampleFacts): KubeadmFacts {
  const hosts = facts.hosts.map(({ seen, ...host }, index) => ({
    ...host,
    seen: 'failure' in seen ? seen : { ...seen, ...change(seen, index + 1) },
  }));
  return { ...facts, hosts };
}

type Pod = { readonly flags?: readonly string[]; readonly container?: object; readonly spec?: object };
const pod = (name: string, { flags = ['--profiling=true'], container, spec }: Pod = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { containers: [{ name, image: `registry.example/${name}:v1`, command: [name, ...flags], ...container }], ...spec },
});
const manifest = (name: string, value: object) => ({ path: `/etc/kubernetes/manifests/${name}`, content: stringify(value) });

function apiServers(change: (number: number) => Pod, files: SeenHost['files'] = []): KubeadmFacts {
  return onHosts(({ controlPlane }, number) => {
    if (controlPlane === undefined) return {};
    const { flags = [] } = change(number);
    const running = { 'kube-apiserver': Object.fromEntries(flags.map((flag) => flag.slice(2).split('='))) };
    return {
      manifests: [manifest('kube-apiserver.yaml', pod('kube-apiserver', change(number)))],
      files,
      controlPlane: { ...controlPlane, flags: running, rendered: { 'kube-apiserver': pod('kube-apiserver') } },
    };
  });
}
const withFlag = (flag: (number: number) => string) => apiServers((number) => ({ flags: ['--profiling=true', flag(number)] }));
const encrypting = (files: SeenHost['files']) =>
  apiServers(
    () => ({
      flags: ['--profiling=true', '--encryption-provider-config=/enc/keys.yaml'],
      container: { volumeMounts: [{ name: 'enc', mountPath: '/enc' }] },
      spec: { volumes: [{ name: 'enc', hostPath: { path: '/etc/enc' } }] },
    }),
    files,
  );
const keys = {
  path: '/etc/enc/keys.yaml',
  content: 'resources:\n- {resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret: canary}]}}]}\n',
};

const authority = { path: '/etc/ssl/certs/own.pem', content: 'canary' };
const login = { path: '/etc/kubernetes/pki/authentication.yaml', content: 'jwt: []' };

const kubeVips = (env: (number: number) => object) =>
  onHosts(
    ({ controlPlane }, number) => {
      const variables = Object.entries({ cp_enable: 'true', address: '10.0.0.100', ...env(number) }).map(([name, value]) => ({
        name,
        value,
      }));
      const volumes = [{ name: 'admin', hostPath: { path: `/etc/kubernetes/${number === 1 ? 'super-' : ''}admin.conf` } }];
      const manifests = [manifest('kube-vip.yaml', pod('kube-vip', { container: { env: variables }, spec: { volumes } }))];
      return controlPlane ? { manifests, defaultInterface: `ens${number}`, controlPlane: { ...controlPlane, holdsEndpoint: true } } : {};
    },
    withSettings({ controlPlaneEndpoint: '10.0.0.100:6443' }),
  );
const labelled = (labels: KubeadmNode['labels']) => withNodes(sampleNode(4, { labels }), sampleNode(5, { labels }));
const onControlPlanes = (change: Partial<SeenHost>) => onHosts(({ controlPlane }) => (controlPlane ? change : {}));

/** Returns a cluster whose API servers have these settings because kubeadm's configuration has them. */
function configured(apiServer: object, change: Pod): KubeadmFacts {
  const written = pod('kube-apiserver', change);
  return onHosts(
    ({ controlPlane }) =>
      controlPlane === undefined
        ? {}
        : {
            manifests: [manifest('kube-apiserver.yaml', written)],
            controlPlane: { ...controlPlane, rendered: { 'kube-apiserver': written } },
          },
    withSettings({ apiServer }),
  );
}

const cri = 'io.containerd.grpc.v1.cri';
const defaults = { root: '/var/lib/containerd', plugins: { [cri]: { containerd: { snapshotter: 'overlayfs' } } } };
const withContainerd = (change: Partial<SeenContainerd>) => onControlPlanes({ containerd: { defaults, used: defaults, ...change } });
const withCri = (settings: object) => withContainerd({ used: { plugins: { [cri]: settings } } });
const withProxyPod = (change: Pod) => withCluster({ proxy: { pod: pod('kube-proxy', { flags: [], ...change }) } });

test.for<readonly [string, KubeadmFacts, RegExp]>([
  ['a changed flag', apiServers(() => ({ flags: ['--profiling=false'] })), /name: profiling\s+value: "false"/],
  ['a flag with a secret', withFlag(() => '--tracing-config-file=https://ann:canary@id.example'), /\$\{file:.*tracing-config-file\+json/],
  ['resources', apiServers(() => ({ container: { resources: { limits: { memory: '4Gi' } } } })), /memory: 4Gi[^]*patches:/],
  ['a variable', apiServers(() => ({ container: { env: [{ name: 'LOGIN', value: 'canary' }] } })), /\$\{file:.*kube-apiserver\+strategic/],
  ['the encryption of Secrets', encrypting([keys]), /hostPath: \/etc\/enc[^]*\$\{file:lab-files\/lab-control-plane\/etc\/enc\/keys.yaml/],
  [
    "a flag's file among the system's certificates",
    apiServers(() => ({ flags: ['--profiling=true', `--kubelet-certificate-authority=${authority.path}`] }), [authority]),
    /path: \/etc\/ssl\/certs\/own.pem/,
  ],
  [
    'another static Pod',
    onHosts(() => ({ manifests: [manifest('agent', pod('agent', { flags: ['canary'] }))] })),
    /lab-md-0\/etc\/.*agent/,
  ],
  [
    "kube-vip with each host's own values",
    kubeVips((number) => ({ vip_interface: `ens${number}`, vip_nodename: `node-${number}` })),
    /^(?![^]*(super-admin|vip_interface))[^]*fieldPath: spec.nodeName/,
  ],
  ['kube-vip on a second network', kubeVips(() => ({ vip_interface: 'bond0' })), /value: bond0/],
  ['kube-vip with a password', kubeVips(() => ({ bgp_peers: '10.0.0.254:65000:canary:false' })), /\$\{file:.*kube-vip.yaml/],
  ["a kubelet's flag", onHosts(() => ({ kubeletFlags: { 'cloud-provider': 'external' } })), /name: cloud-provider\s+value: external/],
  [
    "a kubelet's drop-in over its file",
    onHosts(() => ({
      kubelet: { configuration: { maxPods: 1, memorySwap: { swapBehavior: 'LimitedSwap' } }, dropIns: [{ maxPods: 250 }] },
    })),
    /swapBehavior: LimitedSwap[^]*name: max-pods\s+value: "250"/,
  ],
  [
    "a kubelet's file of name servers",
    onHosts(() => ({
      kubelet: { configuration: { resolvConf: '/etc/own.conf' } },
      files: [{ path: '/etc/own.conf', content: 'nameserver 10.1.1.1\n' }],
    })),
    /path: \/etc\/own.conf[^]*resolvConf: \/etc\/own.conf/,
  ],
  ["kube-proxy's mode nftables", withCluster({ proxy: { mode: 'nftables' } }), /slipway.dev\/kube-proxy-mode: nftables/],
  [
    'the lack of kube-proxy',
    withCluster({ workloads: sampleCluster.workloads.filter(({ name }) => name !== 'kube-proxy') }),
    /skipPhases:\s+- addon\/kube-proxy/,
  ],
  ['a role', labelled({ 'node-role.kubernetes.io/gpu': '' }), /labels:\s+node-role.kubernetes.io\/gpu: ""/],
  ['a zone', labelled({ 'topology.kubernetes.io/zone': 'a' }), /value: topology.kubernetes.io\/zone=a/],
])('%s goes into the manifest, which has no secret and describes the adopted cluster', async ([, facts, expected]) => {
  const adoption = decide(facts);
  const { manifest: text = '', privateFiles = {}, desired } = adoption.described ?? {};
  expect([adoption.reasons, adoption.differences]).toEqual([[], []]);
  expect(text).toMatch(expected);
  expect(JSON.stringify(reportAdoption(facts, { name: 'lab', adoption }))).not.toContain('canary');
  const read = await parseFiles([{ text, source: 'lab.yaml' }], async () => [], {
    readReference: (reference) => ('file' in reference ? (privateFiles[reference.file] ?? '') : ''),
  });
  expect(read.ok && read.manifests[0]?.cluster).toEqual(desired);
});

const tainted = sampleNode(2, { taints: [...sampleNode(2).taints, { key: 'slow', effect: 'NoSchedule' }] });

test.for<readonly [string, KubeadmFacts, RegExp]>([
  [
    'a flag of one control plane',
    apiServers((number) => (number === 2 ? { flags: ['--profiling=false'] } : {})),
    /--profiling on node-2 is missing on node-1, node-3/,
  ],
  ['a flag with several values', withFlag((number) => `--v=${Math.min(number, 2)}`), /--v differs between node-1 \| node-2, node-3/],
  [
    "a flag with the host's address",
    withFlag((number) => `--bind-address=10.0.0.${number}`),
    /--bind-address .* address or name of a Node/,
  ],
  ['a removed flag', apiServers(() => ({ flags: [] })), /--profiling .* is not set, but kubeadm would set it/],
  ['a flag that no manifest may have', withFlag(() => '--anonymous-auth=false'), /anonymous-auth.* cannot be expressed/],
  [
    'a file that Slipway would overwrite',
    apiServers(() => ({ flags: ['--profiling=true', `--authentication-config=${login.path}`] }), [login]),
    /authentication.yaml .* Slipway writes itself/,
  ],
  ['another image', apiServers(() => ({ container: { image: 'own.example/api:v1' } })), /image own.example\/api:v1/],
  ['a copy of a static Pod', onControlPlanes({ manifests: [manifest('etcd.yaml.bak', pod('etcd'))] }), /etcd.yaml.bak .* second manifest/],
  [
    'a host without kubeadm',
    onControlPlanes({ manifests: [manifest('etcd.yaml', pod('etcd'))] }),
    /etcd .* cannot be compared .*--profiling/,
  ],
  ['kube-vip on differing second networks', kubeVips((number) => ({ vip_interface: `bond${number}` })), /kube-vip.yaml differs/],
  [
    'an endpoint that a service of the hosts holds',
    onHosts(({ controlPlane }) => (controlPlane ? { controlPlane: { ...controlPlane, holdsEndpoint: true } } : {})),
    /holds the endpoint's address/,
  ],
  [
    'a program that the kubelet runs',
    onControlPlanes({ kubeletFlags: { 'image-credential-provider-bin-dir': '/opt/cred' }, files: [{ path: '/opt/cred/ecr' }] }),
    /file \/opt\/cred\/ecr/,
  ],
  ["the kubelet's service", onControlPlanes({ kubelet: { unitSettings: ['LimitNOFILE in /own.conf'] } }), /LimitNOFILE in \/own.conf/],
  ["containerd's folder", withContainerd({ used: { root: '/data' } }), /containerd setting root on node-1, node-2, node-3/],
  ['a snapshotter', withCri({ containerd: { snapshotter: 'zfs' } }), /containerd setting .*snapshotter/],
  ['a further runtime', withCri({ containerd: { runtimes: { nvidia: { options: { BinaryName: '/n' } } } } }), /runtimes.nvidia on/],
  ["a registry's login", withCri({ registry: { configs: { 'r.example': { auth: { password: 'canary' } } } } }), /configs.r.example on/],
  ["a registry's hosts.toml", withContainerd({ registries: ['/etc/containerd/certs.d/docker.io'] }), /certs.d\/docker.io/],
  ["containerd's proxy", withContainerd({ unitSettings: ['HTTPS_PROXY'] }), /containerd's HTTPS_PROXY/],
  ['a containerd that shows no configuration', withContainerd({ used: {} }), /containerd .* cannot be compared/],
  ["kube-proxy's mode ipvs", withCluster({ proxy: { mode: 'ipvs' } }), /kube-proxy runs in mode ipvs/],
  ['a flag of kube-proxy', withProxyPod({ flags: ['--v=4'] }), /DaemonSet kube-proxy has --v/],
  ['a kube-proxy that is kept off the Nodes', withProxyPod({ spec: { nodeSelector: { off: 'true' } } }), /has nodeSelector off/],
  ['a provider ID', onControlPlanes({ kubeletFlags: { 'provider-id': 'own://1' } }), /--provider-id/],
  ['a label of Kubernetes', labelled({ 'kubernetes.io/role': 'edge' }), /label kubernetes.io\/role=edge/],
  ['a removed label', withNodes(sampleNode(1, { labels: {} })), /exclude-from-external-load-balancers on node-1 is not set/],
  ['a taint of one control plane', withNodes(tainted), /taint slow:NoSchedule on node-2/],
])('%s is named, and stops the adoption until the user accepts it', ([, facts, expected]) => {
  const { action, reasons, differences } = decide(facts);
  expect([action, differences[0]?.message]).toEqual(['refuse', expect.stringMatching(expected)]);
  expect(JSON.stringify(differences)).not.toContain('canary');
  const ids = /--accept (\S+)/.exec(reasons[0]?.next ?? '')?.[1]?.split(',') ?? [];
  expect([decide(facts, ids.slice(1)).action, decide(facts, ids).action]).toEqual(['refuse', 'adopt']);
});

const variables = [
  { name: 'GOGC', value: '50' },
  { name: 'KMS_PIN', value: 'canary' },
  { name: 'HTTPS_PROXY', value: 'http://ann:canary@proxy.example:3128' },
];

test.for<readonly [string, KubeadmFacts]>([
  ['a variable', configured({ extraEnvs: variables }, { container: { env: variables } })],
  ['an argument', configured({ extraArgs: [{ name: 'own-token', value: 'canary' }] }, { flags: ['--own-token=canary'] })],
])("%s of kubeadm's configuration that may be secret reaches new Machines only in an encrypted patch", ([, facts]) => {
  const adoption = decide(facts);
  const { desired = expect.unreachable(), privateFiles } = adoption.described ?? {};
  const stored = mapSecrets(desired, () => ({ ref: 'encrypted' }));
  expect(JSON.stringify([stored, reportAdoption(facts, { name: 'lab', adoption })])).not.toContain('canary');
  expect([adoption.action, Object.entries(privateFiles ?? {})]).toEqual([
    'adopt',
    [[expect.stringContaining('adopted-patches/kube-apiserver'), expect.stringContaining('canary')]],
  ]);
});

test("the user cannot accept the loss of the keys that encrypt the cluster's Secrets", () => {
  const facts = encrypting([{ path: keys.path }]);
  const ids = decide(facts).differences.flatMap(({ id }) => id ?? []);
  expect(decide(facts, ids).reasons[0]?.message).toMatch(/rack-1 runs with --encryption-provider-config=\/enc\/keys.yaml/);
});

test("kubeadm's ConfigMap counts as outdated if only the static Pods had an argument", () => {
  const published = [sampleFacts, withFlag(() => '--v=2')].map((facts) => {
    const { described } = decide(facts);
    return described && adoptedMachines({ ...described, members: sampleCluster.members, hosts: new Map() }).published.config;
  });
  expect(published).toEqual([expect.stringMatching(/^[\da-f]+$/), 'changing']);
});
