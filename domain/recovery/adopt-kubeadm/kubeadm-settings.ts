import type { Fields } from '../../../api/generate/generated-forms.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import { parseDuration } from '../../../api/validation/durations.ts';
import { withoutEmpty } from '../../../api/generate/without-empty.ts';
import type { HostAndPort } from '../../network/reach.ts';
import { partOf } from './endpoint.ts';
import type { KubeadmCluster } from './facts.ts';
import type { StaticPod } from '../../rollout/template-parts.ts';
import { listAt } from './pod-fields.ts';
import { ofKind, type Setting } from './settings.ts';
import { isPlainVariable, isSecretFlag } from './static-pods.ts';

const dayMs = 24 * 60 * 60 * 1000;

/**
 * Converts kubeadm's ClusterConfiguration to the settings of a KubeadmControlPlane (v1beta2). Leaves out defaults and what other fields of
 * the manifest contain. Manifest validation decides later which of the settings are allowed.
 */
export function toManifestSettings(configuration: Fields, endpoint: HostAndPort): Fields {
  const { featureGates, imageRepository, encryptionAlgorithm, certificateValidityPeriod } = configuration;
  const { dataDir: _folder, ...member } = toComponent(partOf(partOf(configuration, 'etcd'), 'local'));
  const { disabled: _coreDns, ...dns } = partOf(configuration, 'dns');
  const converted = {
    apiServer: withoutEmpty(toApiServer(partOf(configuration, 'apiServer'), endpoint)),
    controllerManager: toComponent(partOf(configuration, 'controllerManager')),
    scheduler: toComponent(partOf(configuration, 'scheduler')),
    etcd: withoutEmpty({ local: member }),
    dns: withoutEmpty(dns),
    featureGates,
    imageRepository: imageRepository === 'registry.k8s.io' ? undefined : imageRepository,
    encryptionAlgorithm: encryptionAlgorithm === 'RSA-2048' ? undefined : encryptionAlgorithm,
    certificateValidityPeriodDays: toDays(certificateValidityPeriod),
  };
  const known = [...Object.keys(converted), 'certificateValidityPeriod', ...saidElsewhere];
  const others = Object.entries(configuration).filter(([name]) => !known.includes(name));
  return withoutEmpty({ ...converted, ...Object.fromEntries(others) });
}

/**
 * Fields of kubeadm's ClusterConfiguration that are not copied to the KubeadmControlPlane. They belong to the Cluster, the SSHCluster or
 * the Machines' version, or have no effect on an existing cluster.
 */
const saidElsewhere = [
  'apiVersion',
  'kind',
  'clusterName',
  'kubernetesVersion',
  'networking',
  'controlPlaneEndpoint',
  'certificatesDir',
  'caCertificateValidityPeriod',
  'proxy',
];

/**
 * Returns a ClusterConfiguration with the arguments, variables and volumes that only the static Pods had. They replace those of the same
 * name. Leaves out what may be secret, because Slipway records this configuration in clear text; `staticPodSettings` makes patches of it.
 */
export function withPodSettings(configuration: Fields, settings: readonly Setting[]): Fields {
  const extend = (pod: StaticPod, part: Fields): Fields => {
    const lists = (['extraArgs', 'extraEnvs', 'extraVolumes'] as const).map((kind) => {
      const own = ofKind(settings, kind).flatMap((setting) => (setting.pod === pod ? setting.value : []));
      const given = listAt(toComponent(part), kind);
      const secret = given.filter((item) =>
        kind === 'extraEnvs' ? !isPlainVariable(item) : kind === 'extraArgs' && isSecretFlag(String(item['name']), String(item['value'])),
      );
      return [kind, [...given.filter(({ name }) => ![...own, ...secret].some((item) => item['name'] === name)), ...own]];
    });
    return { ...part, ...Object.fromEntries(lists) };
  };
  return {
    ...configuration,
    apiServer: extend('kube-apiserver', partOf(configuration, 'apiServer')),
    controllerManager: extend('kube-controller-manager', partOf(configuration, 'controllerManager')),
    scheduler: extend('kube-scheduler', partOf(configuration, 'scheduler')),
    etcd: { local: extend('etcd', partOf(partOf(configuration, 'etcd'), 'local')) },
  };
}

/** Returns the add-ons that kubeadm must not install: those that it has never installed, and a kube-proxy that the owner has deleted. */
export function skippedAddons({ configuration, workloads }: KubeadmCluster): readonly string[] {
  const hasProxy = workloads.some(({ namespace, name }) => namespace === 'kube-system' && name === 'kube-proxy');
  const isDisabled = (name: string): boolean => partOf(configuration, name)['disabled'] === true;
  return [...(isDisabled('dns') ? ['addon/coredns'] : []), ...(isDisabled('proxy') || !hasProxy ? ['addon/kube-proxy'] : [])];
}

function toApiServer(apiServer: Fields, { host }: HostAndPort): Fields {
  // kubeadm used `timeoutForControlPlane` only while it created the cluster, so the manifest does not need it.
  const { timeoutForControlPlane: _limit, certSANs, ...component } = toComponent(apiServer);
  const usual: readonly unknown[] = [host, '127.0.0.1', 'localhost'];
  return { ...component, certSANs: Array.isArray(certSANs) ? certSANs.filter((name) => !usual.includes(name)) : certSANs };
}

/** Converts the arguments of a component to a list. kubeadm stored them as a map up to v1beta3. */
function toComponent(component: Fields): Fields {
  const { extraArgs } = component;
  return withoutEmpty({ ...component, extraArgs: isMap(extraArgs) ? toArguments(extraArgs) : extraArgs });
}

export function toArguments(args: Fields): readonly Fields[] {
  return Object.entries(args).map(([name, value]) => ({ name, value }));
}

/** Converts a certificate validity period of kubeadm's configuration to days. Undefined: it is kubeadm's default. */
function toDays(period: unknown): number | undefined {
  const days = typeof period === 'string' ? (parseDuration(period) ?? 0) / dayMs : 0;
  return days === 0 || days === 365 ? undefined : days;
}
