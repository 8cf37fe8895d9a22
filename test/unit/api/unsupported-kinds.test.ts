import { describe, expect, test } from 'vitest';
import { KIND_NAMES } from '../../../api/kinds.ts';
import { FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';

const NO_CONTROLLER = 'leave it out: only a controller in a management cluster reads it';
const FROM_HOSTS = 'whose machines are your own hosts or come from a provisioner (docs/provisioners.md)';
const WITH_KUBEADM = 'Slipway makes clusters with kubeadm';

const SERVED = 'use "cluster.x-k8s.io/v1beta2" or "cluster.x-k8s.io/v1beta1"';

const withKind = (apiVersion: string, kind: string): string =>
  `${FULL}---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata:\n  name: more\n`;

describe('a document of a kind that Slipway does not read', () => {
  test.for([
    ['infrastructure.cluster.x-k8s.io/v1beta2', 'DevMachinePool', 'name it in a MachinePool, or leave it out'],
    ['infrastructure.cluster.x-k8s.io/v1beta2', 'DevMachine', 'name it in a worker Machine, or write a template instead'],
    ['infrastructure.cluster.x-k8s.io/v1beta2', 'AWSCluster', `use an SSHCluster, ${FROM_HOSTS}`],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'OscCluster', `use an SSHCluster, ${FROM_HOSTS}`],
    ['vmware.infrastructure.cluster.x-k8s.io/v1beta1', 'VSphereMachineTemplate', `use an SSHMachineTemplate, ${FROM_HOSTS}`],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'K8sInstallerConfigTemplate', NO_CONTROLLER],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'VSphereMachineTemplate', `use an SSHMachineTemplate, ${FROM_HOSTS}`],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'AzureMachinePool', 'use a MachineDeployment'],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'Metal3ClusterTemplate', `use an SSHClusterTemplate, ${FROM_HOSTS}`],
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'Metal3DataTemplate', NO_CONTROLLER],
    ['controlplane.cluster.x-k8s.io/v1beta1', 'K0sControlPlane', `use a KubeadmControlPlane: ${WITH_KUBEADM}`],
    ['controlplane.cluster.x-k8s.io/v1beta1', 'RKE2ControlPlane', `use a KubeadmControlPlane: ${WITH_KUBEADM}`],
    ['controlplane.cluster.x-k8s.io/v1alpha3', 'TalosControlPlane', `use a KubeadmControlPlane: ${WITH_KUBEADM}`],
    ['bootstrap.cluster.x-k8s.io/v1beta1', 'RKE2ConfigTemplate', `use a KubeadmConfigTemplate: ${WITH_KUBEADM}`],
    ['addons.cluster.x-k8s.io/v1alpha1', 'HelmReleaseProxy', 'leave it out: its HelmChartProxy is enough'],
    ['bitnami.com/v1alpha1', 'SealedSecret', 'write a plain Secret: only a controller in a cluster can decrypt this one'],
    ['v1', 'Config', 'leave it out: a kubeconfig only tells kubectl how to reach an existing cluster'],
    ['apps/v1', 'Deployment', 'leave it out, and apply it to the created cluster with kubectl'],
    ['ipam.cluster.x-k8s.io/v1beta1', 'IPAddress', NO_CONTROLLER],
  ])(
    '%s %s gets a warning with advice, which is an error if the manifest lacks an object',
    ([apiVersion = '', kind = '', expected = '']) => {
      const text = withKind(apiVersion, kind);
      const problem = { document: 9, path: 'kind', message: `Slipway does not read the kind ${kind}`, expected };
      expect(parseGood(text).warnings).toContainEqual(expect.stringContaining(`Not used: "${kind}": ${problem.message}; ${expected}`));
      const incomplete = text.replace('name: full-infra\n---', 'name: lost\n---');
      expect(problemsIn(incomplete)).toMatchObject([{ reason: 'Not found' }, { ...problem, reason: 'Unsupported value' }]);
    },
  );

  test.for([
    ['infrastructure.cluster.x-k8s.io/v1beta1', 'OpenstackCluster', 'did you mean OpenStackCluster?'],
    ['v1', 'Clusterr', 'did you mean Cluster?'],
    ['cluster.x-k8s.io/v1beta1', 'MachineDeploymet', 'did you mean MachineDeployment?'],
    ['cluster.x-k8s.io/v1beta1', 'MachineSet', 'use a MachineDeployment'],
    ['slipway.dev/v1alpha1', 'Backups', `use one of ${KIND_NAMES.join(', ')}`],
  ])('%s %s is refused, because it is meant to change the cluster', ([apiVersion = '', kind = '', expected = '']) => {
    expect(problemsIn(withKind(apiVersion, kind))).toMatchObject([{ document: 9, path: 'kind', reason: 'Unsupported value', expected }]);
  });
});

describe('the configuration file of another tool is refused as a manifest', () => {
  test.for([
    ['kind.x-k8s.io/v1alpha4', 'Cluster', '"slipway generate cluster NAME" prints a manifest to begin with'],
    ['kubeone.k8c.io/v1beta2', 'KubeOneCluster', '"slipway generate cluster NAME" prints a manifest to begin with'],
    ['k0sctl.k0sproject.io/v1beta1', 'Cluster', '"slipway generate cluster NAME" prints a manifest to begin with'],
    ['kubeadm.k8s.io/v1beta4', 'ClusterConfiguration', 'write its fields into the kubeadmConfigSpec of the KubeadmControlPlane'],
    ['kubelet.config.k8s.io/v1beta1', 'KubeletConfiguration', 'kubeletConfiguration'],
    ['kubelet.config.k8s.io/v1beta1', 'KubeletConfiguration', '/etc/kubernetes/kubelet.conf.d/'],
    ['kubeproxy.config.k8s.io/v1alpha1', 'KubeProxyConfiguration', 'addon/kube-proxy'],
    ['audit.k8s.io/v1', 'Policy', 'put it into files'],
    ['kustomize.config.k8s.io/v1beta1', 'Kustomization', 'build it first, and use the output: kubectl kustomize FOLDER'],
  ])("another tool's configuration file (%s %s) is refused as a manifest", ([apiVersion = '', kind = '', expected = '']) => {
    expect(problemsIn(`${FULL}---\napiVersion: ${apiVersion}\nkind: ${kind}\n`)).toMatchObject([
      {
        document: 9,
        path: 'apiVersion',
        value: `"${apiVersion}"`,
        message: 'configures another tool',
        expected: expect.stringContaining(expected),
      },
    ]);
  });
});

test.for([
  ['resources: [a.yaml]', 'is missing: this looks like a Kustomization'],
  ['all: {hosts: {web1: null}}', 'is missing: this looks like an Ansible inventory'],
  ['services: {web: {image: nginx}}', 'is missing: this looks like a file of Docker Compose'],
  ['replicaCount: 1', 'is missing'],
])('for the file %j, the error says that "kind" %s', ([text = '', message = '']) => {
  expect(problemsIn(text)).toMatchObject([{ path: 'kind', reason: 'Required value', message }]);
});

describe('refuses an unsupported apiVersion', () => {
  test.for([
    ['cluster.x-k8s.io/v1alpha2', 'v1alpha2 is no longer served by Cluster API'],
    ['cluster.x-k8s.io/v1alpha3', 'v1alpha3 is no longer served by Cluster API'],
    ['cluster.x-k8s.io/v1alpha4', 'v1alpha4 is no longer served by Cluster API'],
    ['cluster.x-k8s.io/v2', 'is not a version of Cluster'],
    ['cluster.x-k8s.io/v1beta22', 'is not a version of Cluster'],
    ['clusters.x-k8s.io/v1beta1', 'is not the API group of Cluster'],
    ['infrastructure.cluster.x-k8s.io/v1beta2', 'is not the API group of Cluster'],
    ['v1beta2', 'is not the API group of Cluster'],
  ])('a manifest with the unsupported apiVersion %s is refused', ([apiVersion = '', message = '']) => {
    const text = FULL.replace('apiVersion: cluster.x-k8s.io/v1beta1\nkind: Cluster\n', `apiVersion: ${apiVersion}\nkind: Cluster\n`);
    const place = { document: 1, path: 'apiVersion', line: 2, column: 13 };
    expect(problemsIn(text)).toMatchObject([
      { ...place, reason: 'Unsupported value', value: `"${apiVersion}"`, message, expected: SERVED },
    ]);
  });

  test('a document without kind or apiVersion is refused, and the error lists the allowed values', () => {
    expect(problemsIn(FULL.replace('kind: Cluster\n', ''))).toMatchObject([
      { path: 'kind', line: 2, reason: 'Required value', expected: `use one of ${KIND_NAMES.join(', ')}` },
    ]);
    expect(problemsIn(FULL.replace('apiVersion: cluster.x-k8s.io/v1beta1\nkind: Cluster\n', 'kind: Cluster\n'))).toMatchObject([
      { path: 'apiVersion', line: 2, reason: 'Required value', expected: SERVED },
    ]);
  });

  test('a manifest in v1alpha4 causes one error for each document, and no others', () => {
    const problems = problemsIn(FULL.replaceAll('/v1beta1', '/v1alpha4'));
    expect(problems.map(({ path }) => path)).toEqual(Array.from({ length: 8 }, () => 'apiVersion'));
  });
});

test.for([
  ['Cluster', '{controlPlaneRef: {kind: TalosControlPlane}, infrastructureRef: {kind: ProxmoxCluster}}'],
  ['Cluster', '{controlPlaneRef: {kind: RKE2ControlPlane}, infrastructureRef: {kind: DockerCluster}}'],
  ['Cluster', '{controlPlaneRef: {kind: VCluster}, infrastructureRef: {kind: VCluster}}'],
  ['ClusterClass', '{controlPlane: {ref: {kind: K0smotronControlPlaneTemplate}}, infrastructure: {ref: {kind: AWSClusterTemplate}}}'],
])("the only error of a %s with %s is that its control plane is not kubeadm's", ([kind, spec]) => {
  const text = `apiVersion: cluster.x-k8s.io/v1beta1\nkind: ${kind}\nmetadata: {name: lab}\nspec: ${spec}`;
  expect(problemsIn(text)).toMatchObject([{ message: expect.stringContaining("is not kubeadm's") }]);
});
