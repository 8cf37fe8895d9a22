import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import * as annotations from '../../../api/annotations.ts';
import { APPROVE_BEFORE_ANNOTATION } from '../../../api/approval-gates.ts';
import { GROUP_ANNOTATIONS } from '../../../api/autoscaler.ts';
import { EXTENDED_RESOURCES_ANNOTATION } from '../../../api/extended-resources.ts';
import { newestRelease } from '../../../api/kubernetes-releases.mjs';
import { NETWORK_ADDON_ANNOTATION } from '../../../api/network-addon.ts';
import { readNodeGroup } from '../../../api/node-group.ts';
import { valueIn } from '../../../api/read/manifest-document.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest, type ManifestResult } from '../../../api/read/parse-manifest.ts';
import type { Component } from '../../../api/validation/arguments.ts';
import { listOptions } from '../../../api/validation/known-options.ts';
import { settleSafeguards } from '../../../domain/commands/settle-safeguards.ts';
import { renderInitConfig } from '../../../domain/kubeadm/render-config.ts';
import { WRONG_ARGUMENTS } from '../../programs/wrong-arguments.ts';
import { allocation, machine } from '../domain/support/clusters.ts';
import { parseFields, parseGoodFields } from './support/parse-good.ts';
import { secret } from './support/provided-documents.ts';
import { makeManifest, set, type Fields, type Setting } from './support/small-manifest.ts';
import { writeV1Beta2 } from './support/to-v1beta2.ts';

/** Tests the promise of docs/manifests.md that nothing is ignored silently. fields-coverage.test.ts does so for fields. */

const control = (field: string, value: unknown): Setting => set('KubeadmControlPlane', `spec.kubeadmConfigSpec.${field}`, value);
const at = (version: string) => [
  set('KubeadmControlPlane', 'spec.version', version),
  set('MachineDeployment', 'spec.template.spec.version', version),
];

const ARGUMENTS: Readonly<Record<Component, string>> = {
  'kube-apiserver': 'clusterConfiguration.apiServer.extraArgs',
  'kube-controller-manager': 'clusterConfiguration.controllerManager.extraArgs',
  'kube-scheduler': 'clusterConfiguration.scheduler.extraArgs',
  etcd: 'clusterConfiguration.etcd.local.extraArgs',
  kubelet: 'initConfiguration.nodeRegistration.kubeletExtraArgs',
};
const args = (program: Component, given: Fields): Setting => control(ARGUMENTS[program], given);

/** Returns the refusals or warnings of a manifest as one text, each line beginning with "refused" or "warned". */
const tell = (result: ManifestResult): string =>
  (result.ok ? result.warnings : result.problems)
    .map((problem) => `${result.ok ? 'warned' : 'refused'} ${describeProblem(problem)}`)
    .join('\n');
const said = (...settings: readonly Setting[]): string => tell(parseFields(makeManifest(...settings)));

const saidOfRepeated = (name: string) =>
  tell(
    parseManifest(
      writeV1Beta2(
        control(
          ARGUMENTS['kube-apiserver'],
          ['1h', '2h'].map((value) => ({ name, value })),
        ),
      ),
    ),
  );

const guarded = (spec: Fields, ...settings: readonly Setting[]): string => {
  const document = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: 'demo' } };
  return tell(parseFields([...makeManifest(...settings), { ...document, spec: { clusterName: 'demo', ...spec } }]));
};

const command = (text: string): Setting => control('preKubeadmCommands', [text]);
const file = (fields: Fields): Setting => control('files', [{ path: '/etc/own', ...fields }]);

describe('arguments', () => {
  test.for<[Component, Fields, RegExp]>([
    ['kube-apiserver', { 'anonymous-auth': 'true' }, /^$/],
    ['kube-apiserver', { 'anonymous-auth': 'false' }, /^refused .*ask \/readyz without credentials/],
    ['kube-scheduler', { config: '/etc/kubernetes/own.yaml' }, /^warned .*extraVolumes/],
    ['kube-controller-manager', { 'node-cidr-mask-size-ipv6': '64' }, /^refused .*without IPv6/],
    ['etcd', { 'initial-cluster-token': 'lab' }, /^(?!refused)/],
    ['etcd', { 'force-new-cluster': 'true' }, /^refused .*a cluster of its own/],
    ['kubelet', { 'system-reserved': 'cpu=100m, memory=1Gi' }, /^refused .*splits its arguments at spaces/],
    ['kubelet', { 'cluster-dns': '169.254.20.10,10.96.0.10' }, /^$/],
    ['kubelet', { 'cluster-dns': 'dns.example' }, /^refused .*IPv4 addresses/],
  ])('%s with %j is refused only for a true reason', ([program, given, expected]) => {
    expect(said(args(program, given))).toMatch(expected);
  });

  test.for<[Component, string, string, string]>([
    ['kubelet', 'cluster-domain', 'cluster.local', 'lab.example'],
    ['kubelet', 'hostname-override', '{{ ds.meta_data.local_hostname }}', 'node-1'],
    ['kubelet', 'node-ip', '{{ ds.meta_data.local_ipv4 }}', '192.0.2.1'],
    ['kubelet', 'container-runtime-endpoint', 'unix:///run/containerd/containerd.sock', 'unix:///run/crio/crio.sock'],
    ['kube-apiserver', 'secure-port', '6443', '443'],
    ['kube-apiserver', 'client-ca-file', '/etc/kubernetes/pki/ca.crt', '/etc/kubernetes/pki/own.crt'],
    ['kube-controller-manager', 'cluster-name', 'demo', 'kubernetes'],
    ['kube-controller-manager', 'allocate-node-cidrs', 'true', 'false'],
    ['kube-scheduler', 'kubeconfig', '/etc/kubernetes/scheduler.conf', '/etc/kubernetes/admin.conf'],
    ['etcd', 'data-dir', '/var/lib/etcd', '/var/lib/etcd/own'],
  ])('%s may repeat %s as %s, which changes nothing, and may not have %s', ([program, name, same, other]) => {
    expect(parseGoodFields(makeManifest(args(program, { [name]: same })))).toEqual(parseGoodFields(makeManifest()));
    expect(said(args(program, { [name]: other }))).toMatch(/^refused .*not always to this value/);
  });

  test("a repeated network is compared with the Cluster's own", () => {
    const services = set('Cluster', 'spec.clusterNetwork.services.cidrBlocks', ['10.128.0.0/16']);
    const withDns = (address: string) => parseGoodFields(makeManifest(services, args('kubelet', { 'cluster-dns': address })));
    expect(withDns('10.128.0.10')).toEqual(parseGoodFields(makeManifest(services)));
    expect(JSON.stringify(withDns('10.96.0.10').cluster)).toContain('"cluster-dns":"10.96.0.10"');
  });

  test("the API server's cloud-provider: external is left out with a warning, because it would not start with it", () => {
    const { cluster, warnings } = parseGoodFields(makeManifest(args('kube-apiserver', { 'cloud-provider': 'external' })));
    expect(cluster).toEqual(parseGoodFields(makeManifest()).cluster);
    expect(warnings).toEqual([expect.stringContaining('no longer has this flag')]);
  });

  const VALUES: Readonly<Record<string, string>> = { bool: 'true', int: '24', duration: '7m' };

  test.for<[Component, string, string]>([
    ['kube-apiserver', 'ClusterConfiguration', 'apiServer.extraArgs'],
    ['kube-controller-manager', 'ClusterConfiguration', 'controllerManager.extraArgs'],
    ['kube-scheduler', 'ClusterConfiguration', 'scheduler.extraArgs'],
    ['etcd', 'ClusterConfiguration', 'etcd.local.extraArgs'],
    ['kubelet', 'InitConfiguration', 'nodeRegistration.kubeletExtraArgs'],
  ])("each flag of %s is refused, is warned of, or reaches kubeadm's configuration", ([program, kind, field]) => {
    const flags = listOptions(program, newestRelease.replace(/\.\d+$/, '')).map((entry) => entry.split('='));
    // kubeadm passes allocate-node-cidrs=true itself.
    let given = flags
      .map(([name = '', type = '']) => ({ name, value: VALUES[type] ?? 'Chosen' }))
      .filter(({ name }) => name !== 'allocate-node-cidrs');
    const parse = () =>
      parseFields(makeManifest(...at(newestRelease), args(program, Object.fromEntries(given.map(({ name, value }) => [name, value])))));
    // Leaves out the flags that are refused or warned of. Leaving one out can cause the refusal of another.
    for (let result = parse(); !result.ok || result.warnings.length > 0; result = parse()) {
      const paths = (result.ok ? result.warnings : result.problems).map(({ path }) => path);
      const others = given.filter(({ name }) => !paths.some((path) => path.endsWith(`.${name}`)));
      expect(others.length).toBeLessThan(given.length);
      given = others;
    }
    const result = parse();
    if (!result.ok) throw new Error(tell(result));
    const config = renderInitConfig({
      desired: settleSafeguards(result.cluster),
      allocation,
      machine: machine('cp-1'),
      unusedToken: 'a.b',
    });
    const document: unknown = parseAllDocuments(config)
      .find((each) => each.get('kind') === kind)
      ?.toJS();
    expect(given.length).toBeGreaterThan(flags.length / 2);
    expect(valueIn(document, field.split('.'))).toEqual(expect.arrayContaining(given));
  });

  test.for(WRONG_ARGUMENTS)('the API server arguments %j are refused', ([given, refusal]) => {
    expect(said(args('kube-apiserver', given))).toMatch(new RegExp(`^refused .*${refusal.source}`, 'm'));
  });

  test.for<[Component, Fields, string, RegExp]>([
    ['kubelet', { 'network-plugin': 'cni' }, 'v1.34.4', /^refused .*kubelet v1.34 has no flag --network-plugin/],
    ['kubelet', { 'max-pod': '50' }, 'v1.34.4', /^refused .*write "max-pods"/],
    ['kubelet', { containerd: '/run/a.sock' }, 'v1.36.8', /^$/],
    ['kubelet', { containerd: '/run/a.sock' }, 'v1.37.9', /^refused .*kubelet v1.37 dropped the flag --containerd/],
    ['kubelet', { 'not-yet-known': 'a' }, 'v1.37.99', /^warned .*that Slipway knows have no flag --not-yet-known/],
    ['kubelet', { 'reserved-cpus': '0', 'kube-reserved-cgroup': '/kube' }, 'v1.34.4', /^refused .*both --kube-reserved-cgroup and/],
    ['kube-controller-manager', { 'pod-eviction-timeout': '1m' }, 'v1.34.4', /^refused .*has no flag --pod-eviction-timeout/],
    ['kube-controller-manager', { 'node-cidr-mask-size': '24', 'node-cidr-mask-size-ipv4': '24' }, 'v1.34.4', /^refused .*with both/],
    ['kube-scheduler', { address: '0.0.0.0' }, 'v1.34.4', /^refused .*has no flag --address/],
    ['etcd', { 'experimental-initial-corrupt-check': 'true' }, 'v1.36.8', /^$/],
    ['etcd', { 'experimental-initial-corrupt-check': 'true' }, 'v1.37.3', /^refused .*etcd v3.7 no longer has the flag/],
    // --help does not show this flag.
    ['kube-apiserver', { 'apiserver-count': '3' }, 'v1.34.4', /^$/],
    ['kube-apiserver', { 'feature-gates': 'kube:AllBeta=true, NodeSwap=true' }, 'v1.34.4', /^$/],
    ['kube-apiserver', { 'token-auth-file': '/etc/kubernetes/tokens.csv' }, 'v1.34.4', /^warned .*no volume mounts.*does not start/],
    ['kube-apiserver', { 'audit-log-path': '/var/log/audit.log' }, 'v1.34.4', /^warned .*no volume mounts.*is lost/],
    ['kube-apiserver', { 'token-auth-file': '/etc/kubernetes/pki/tokens.csv', 'etcd-prefix': '/own' }, 'v1.34.4', /^$/],
    ['kube-scheduler', { 'tls-cert-file': '/etc/kubernetes/pki/own.crt' }, 'v1.34.4', /^warned .*Pod of kube-scheduler/],
    ['etcd', { 'wal-dir': '/mnt/wal' }, 'v1.34.4', /^warned .*use a path below/],
  ])('%s with %j in %s gives %s', ([program, given, version, expected]) => {
    expect(said(...at(version), args(program, given))).toMatch(expected);
  });

  test('a file counts as mounted by its path in the Pod, not by its path on the Machine', () => {
    const volume = control('clusterConfiguration.apiServer.extraVolumes', [{ name: 'own', hostPath: '/etc/own', mountPath: '/own/' }]);
    const saidOf = (path: string) => said(volume, args('kube-apiserver', { 'token-auth-file': path }));
    expect(['/own/a', '/etc/own/a', '/owner/a'].map((path) => saidOf(path) !== '')).toEqual([false, true, true]);
  });

  test("a feature gate of Kubernetes is refused among kubeadm's", () => {
    expect(said(control('clusterConfiguration.featureGates', { NodeSwap: true }))).toMatch(
      /^refused .*kubeadm v1.34 has no feature gate NodeSwap/,
    );
  });

  test("etcd's flags are those of its imageTag", () => {
    const flag = args('etcd', { 'experimental-initial-corrupt-check': 'true' });
    expect(said(...at('v1.37.3'), flag, control('clusterConfiguration.etcd.local.imageTag', '3.6.17-0'))).toBe('');
  });

  test('a repeated flag is warned of only if the program takes a single value', () => {
    expect(saidOfRepeated('event-ttl')).toMatch(/^warned .*extraArgs\[0\].*takes only one value of --event-ttl[^\n]*$/);
    expect(saidOfRepeated('api-audiences')).toBe('');
  });

  test("a field of kubeletConfiguration that the kubelet's flag overrides is warned of", () => {
    expect(said(control('kubeletConfiguration.maxPods', 50), args('kubelet', { 'max-pods': '60' }))).toMatch(
      /maxPods: Not used.*max-pods wins/,
    );
  });
});

describe('safeguards', () => {
  const api = (given: Fields): Setting => args('kube-apiserver', given);
  const FILE = '/etc/kubernetes/pki/own.yaml';

  test.for<[string, Setting]>([
    ['auditLog', api({ 'audit-log-path': '-', 'audit-policy-file': FILE })],
    ['auditLog', api({ 'audit-log-path': '' })],
    ['secretsEncryption', api({ 'encryption-provider-config-automatic-reload': 'false' })],
    ['noProfiling', args('kube-scheduler', { profiling: 'true' })],
    ['podSecurity', api({ 'admission-control-config-file': FILE })],
    ['podSecurity', api({ 'disable-admission-plugins': 'LimitRanger,PodSecurity' })],
    ['tenantPools', api({ 'disable-admission-plugins': 'PodNodeSelector' })],
    ['kubeletServingCertificates', api({ 'kubelet-certificate-authority': '' })],
    ['kubeletServingCertificates', args('kubelet', { 'rotate-server-certificates': 'false' })],
    ['nodeLimits', args('kubelet', { 'pod-max-pids': '-1' })],
    ['nodeLimits', control('kubeletConfiguration.podPidsLimit', -1)],
    ['nodeLimits', control('files', [{ path: '/etc/patches/kubeletconfiguration.yaml', content: 'maxPods: 5' }])],
    ['networkPolicies', set('Cluster', 'metadata.annotations', { [NETWORK_ADDON_ANNOTATION]: 'provided' })],
  ])('%s: true is warned of if the manifest undoes it (%#)', ([name, setting]) => {
    expect(guarded({ [name]: true }, setting)).toMatch(new RegExp(`^warned .*${name}`));
    expect(guarded({}, setting)).toBe('');
  });

  test('an own place for the audit log needs a policy only without the safeguard auditLog', () => {
    expect(guarded({ auditLog: true }, api({ 'audit-log-path': '-' }))).toBe('');
    expect(guarded({ auditLog: false }, api({ 'audit-log-path': '-' }))).toMatch(/^warned .*logs nothing/);
  });
});

describe('annotations', () => {
  const { size, capacity } = GROUP_ANNOTATIONS;
  const PLACES = {
    cluster: ['Cluster', 'metadata'],
    controlPlane: ['KubeadmControlPlane', 'metadata'],
    pool: ['MachineDeployment', 'metadata'],
    controlPlaneTemplate: ['KubeadmControlPlane', 'spec.machineTemplate.metadata'],
    poolTemplate: ['MachineDeployment', 'spec.template.metadata'],
    infrastructure: ['DockerMachineTemplate', 'metadata'],
    config: ['KubeadmConfigTemplate', 'spec.template.metadata'],
  } as const;
  const OWNERS = ['controlPlane', 'pool'];
  const TEMPLATES = ['controlPlaneTemplate', 'poolTemplate'];
  const { deleteFirst, ...ofMachines } = annotations.MACHINE_ANNOTATIONS;

  test.for<[key: string, value: string, read: readonly string[]]>([
    [APPROVE_BEFORE_ANNOTATION, 'control-plane', ['cluster']],
    [NETWORK_ADDON_ANNOTATION, 'slipway', ['cluster']],
    [annotations.DELETION_PROTECTION_ANNOTATION, 'true', ['cluster']],
    [annotations.KUBE_PROXY_MODE_ANNOTATION, 'nftables', ['cluster']],
    [annotations.ALLOW_DATA_LOSS_ANNOTATION, 'true', [...OWNERS, ...TEMPLATES]],
    [annotations.UPGRADE_ANNOTATION, 'replace', OWNERS],
    [EXTENDED_RESOURCES_ANNOTATION, '', TEMPLATES],
    [deleteFirst, 'yes', []],
    ...Object.values(ofMachines).map((key): [string, string, string[]] => [key, 'yes', TEMPLATES]),
    [`${size}max-size`, '3', ['pool']],
    ['cluster-autoscaler.kubernetes.io/scale-down-disabled', 'true', []],
    // These have no effect without a largest size.
    ...readNodeGroup({}).known.flatMap((key): [string, string, string[]][] => (key.endsWith('max-size') ? [] : [[key, '1', []]])),
  ])('%s is silently accepted only where Slipway reads it, and never misspelt or as a label', ([key, value, read]) => {
    const silent = (field: string, written: string) =>
      Object.entries(PLACES).flatMap(([place, [kind, meta]]) =>
        said(set(kind, `${meta}.${field}`, { [written]: value })) === '' ? place : [],
      );
    expect(silent('annotations', key)).toEqual(read);
    expect(silent('annotations', `${key}x`)).toEqual([]);
    expect(silent('labels', key).filter((place) => read.includes(place))).toEqual([]);
  });

  test.for<[Fields, RegExp]>([
    [{ [`${size}min-size`]: '2' }, /^warned .*min-size.*it is not scaled/],
    [{ [`${size}min-size`]: '2', [`${size}max-size`]: '0' }, /^warned .*it is not scaled/],
    [{ [`${size}min-size`]: '0', [`${size}max-size`]: '0' }, /^$/],
    [{ [`${size}maxsize`]: '3' }, /^warned .*write cluster.x-k8s.io\/cluster-api-autoscaler-node-group-max-size/],
    [{ [`${size}max-size`]: '3', [`${capacity}maxPods`]: '30' }, /^warned .*must both be set/],
    [{ [`${size}max-size`]: '3', [`${capacity}cpu`]: '2', [`${capacity}memory`]: '4096m' }, /^warned .*write "4096Mi"/],
    [{ 'slipway.io/upgrade': 'replace' }, /^warned .*slipway.dev\/upgrade/],
  ])('a MachineDeployment with %j gives %s', ([given, expected]) => {
    expect(said(set('MachineDeployment', 'metadata.annotations', given))).toMatch(expected);
  });
});

test.for<[Setting, RegExp]>([
  [control('kubeletConfiguration.systemReserved', { memory: '500m' }), /^warned .*thousandths of a byte; write "500Mi"/],
  [control('kubeletConfiguration.systemReserved', { memory: '500MB' }), /^refused .*such as "500Mi"$/],
  [control('kubeletConfiguration.kubeReserved', { memory: '2048' }), /^warned .*only 2048 bytes/],
  [control('kubeletConfiguration.kubeReserved', { cpu: '500M' }), /^warned .*500000000 cores; write "500m"/],
  [control('kubeletConfiguration.kubeReserved', { cpu: '500m', memory: '1G', pid: '1000', 'ephemeral-storage': '0' }), /^$/],
  [control('kubeletConfiguration.evictionHard', { 'memory.available': '500m' }), /^warned .*thousandths/],
  [control('kubeletConfiguration.evictionHard', { 'memory.available': '5%', 'nodefs.inodesFree': '1000' }), /^$/],
  [control('kubeletConfiguration.containerLogMaxSize', '50m'), /^warned .*thousandths/],
  [args('kubelet', { 'system-reserved': 'cpu=500m,memory=300m' }), /^warned .*: 300m is in thousandths[^\n]*$/],
  [args('kubelet', { 'eviction-hard': 'memory.available<100m' }), /^warned .*thousandths/],
  [args('kubelet', { 'container-log-max-size': '50m' }), /^warned .*thousandths/],
])('a quantity is warned of if its unit cannot be meant (%#)', ([setting, expected]) => {
  expect(said(setting)).toMatch(expected);
});

describe("cloud-init's variables", () => {
  test.for<[Setting, RegExp]>([
    [command('echo {{ ds.meta_data.hostname }} {{v1.local_hostname}} {{ ds.meta_data["local-hostname"] }}'), /^$/],
    [command("docker inspect -f '{{ .State.Pid }} {{json .v1.region}} {{range $ds := .}}{{ $ds.meta_data }}{{end}}' a"), /^$/],
    [command('kubectl get no -o go-template=\'{{ index .metadata.labels "region" }}\'; echo ${a:-{{}}'), /^$/],
    [command('echo {{ local_hostname }} {{ ds.meta_data.local_ipv4 }}'), /^refused .*\(hidden\).*variable ds.meta_data.local_ipv4;/],
    [command('echo {{ instance_id }}'), /^refused .*variable instance_id;/],
    [command('{% if v1.distro == "ubuntu" %}a{% endif %}'), /^refused .*variable v1.distro;/],
    [command("sed -i 's/{{ region }}/north/' /etc/own"), /^warned .*variable region;/],
    [command('docker inspect -f {% raw %}{{.Id}}{% endraw %} a'), /^warned .*without \{% raw %\}/],
    [file({ content: 'id: {{ ds.meta_data["instance-id"] }}' }), /^refused .*variable ds.meta_data\["instance-id"\];/],
    [file({ content: 'legend: {{ instance_id }}' }), /^warned .*variable instance_id;/],
    [file({ content: btoa('{{ v1.region }}'), encoding: 'base64' }), /^$/],
    [args('etcd', { 'listen-metrics-urls': 'http://{{ local_hostname }}:2381' }), /^refused .*variable local_hostname here/],
  ])('a variable is filled in or named, and other braces are accepted (%#)', ([setting, expected]) => {
    expect(said(setting)).toMatch(expected);
  });

  test('a variable in a file from a Secret is refused too', () => {
    const documents = makeManifest(file({ contentFrom: { secret: { name: 'own', key: 'a' } } }));
    expect(tell(parseFields([...documents, secret('own', { stringData: { a: '{{ v1.region }}' } })]))).toMatch(/^refused .*v1.region/);
  });
});
