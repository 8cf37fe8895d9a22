import { defined } from '../../api/defined.ts';
import type { ControlPlaneComponent, DesiredCluster, EnvironmentVariable, ExtraArgs } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import { tolerationArgs } from '../lost-host/precautions.ts';
import type { ClusterAllocation } from '../network/cluster-network.ts';
import { apiAddress, clusterEndpoint } from '../network/reach.ts';
import { isOlder } from '../version/oldest-version.ts';
import { extraArgs } from './extra-args.ts';
import { authenticationConfigPath } from './paths.ts';
import { guardApiServer } from './api-server-safeguards.ts';

/**
 * Raises the controller manager's API rate limit. After each start or leader change it makes about 130 requests for service accounts and
 * tokens, which at the default of 20 per second delay the signing of kubelet certificates by five seconds.
 */
const controllerManagerArgs: ExtraArgs = { 'kube-api-qps': '100', 'kube-api-burst': '200' };

/**
 * Makes the API server's Go runtime collect garbage less often. Garbage collection is half of the API server's work during its start; this
 * setting saves a fifth of the work for a tenth more memory.
 */
const collectLess: readonly EnvironmentVariable[] = [{ name: 'GOGC', value: '200' }];

/** Returns kubeadm's ClusterConfiguration (kubeadm.k8s.io/v1beta4), which is the same on every control-plane Machine. */
export function clusterConfiguration(request: {
  readonly desired: DesiredCluster;
  readonly allocation: ClusterAllocation;
  /** Version of the Machine that runs kubeadm. The desired version may be newer than all Machines. */
  readonly version: string;
  readonly etcdImageTag?: string;
}) {
  const { desired, allocation } = request;
  const { network, controlPlane } = desired;
  const configuration = controlPlane.clusterConfiguration;
  // Slipway's etcd image tag is used only if the manifest sets no image repository of its own.
  const isOwnEtcd = configuration.imageRepository === undefined && configuration.etcd.imageRepository === undefined;
  const etcdImageTag = configuration.etcd.imageTag ?? (isOwnEtcd ? request.etcdImageTag : undefined);
  const { extraEnvs, imageRepository, serverCertSANs, peerCertSANs } = configuration.etcd;
  const profiling: ExtraArgs = controlPlane.safeguards?.noProfiling === true ? { profiling: 'false' } : {};
  const login: ExtraArgs = desired.oidc === undefined ? {} : { 'authentication-config': authenticationConfigPath };
  return {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    clusterName: desired.name,
    kubernetesVersion: request.version,
    controlPlaneEndpoint: clusterEndpoint(allocation, network.apiServerPort),
    networking: {
      podSubnet: network.podCIDR,
      serviceSubnet: network.serviceCIDR,
      dnsDomain: network.serviceDomain,
    },
    apiServer: {
      ...component(
        { ...configuration.apiServer, ...guardApiServer(controlPlane) },
        { ...profiling, ...login, ...tolerationArgs(request) },
        collectLess,
      ),
      // The certificate must be valid for 127.0.0.1, because the provider host reaches the API server through a port on that address.
      certSANs: [
        ...new Set([
          allocation.loadBalancerAddress,
          '127.0.0.1',
          'localhost',
          apiAddress(allocation).host,
          ...(allocation.formerEndpoints ?? []).map(({ host }) => host),
          ...configuration.apiServer.certSANs,
        ]),
      ],
    },
    controllerManager: component(configuration.controllerManager, { ...controllerManagerArgs, ...flexVolumeArgs(request), ...profiling }),
    scheduler: component(configuration.scheduler, profiling),
    etcd: {
      local: {
        dataDir: '/var/lib/etcd',
        extraArgs: extraArgs(configuration.etcd.extraArgs),
        ...defined({ imageTag: etcdImageTag, imageRepository, extraEnvs, serverCertSANs, peerCertSANs }),
      },
    },
    ...addons(desired),
    ...defined({ imageRepository: configuration.imageRepository }),
    ...certificateSettings(desired),
    ...(Object.keys(configuration.featureGates).length === 0 ? {} : { featureGates: configuration.featureGates }),
  };
}

/**
 * Moves the controller manager's folder for FlexVolume drivers out of /usr, which is read-only on some hosts. Older kubeadm versions mount
 * that folder, and the Pod does not start unless the kubelet can create it.
 */
function flexVolumeArgs({ desired, version }: { readonly desired: DesiredCluster; readonly version: string }): ExtraArgs {
  const isMounted = providerOf(desired.controlPlane.infrastructure) === 'ssh' && isOlder(version, 'v1.36.0');
  return isMounted ? { 'flex-volume-plugin-dir': '/var/lib/kubelet/volumeplugins' } : {};
}

/** Returns the fields of kubeadm's ClusterConfiguration for the certificates that it issues. */
export function certificateSettings({ controlPlane }: DesiredCluster) {
  // ECDSA instead of kubeadm's default RSA, because RSA keys take seconds to generate and slow down each TLS handshake.
  const { certificateValidityPeriodDays: days, encryptionAlgorithm = 'ECDSA-P256' } = controlPlane.clusterConfiguration;
  return { ...(days === undefined ? {} : { certificateValidityPeriod: `${days * 24}h0m0s` }), encryptionAlgorithm };
}

/**
 * Disables skipped add-ons in the configuration. `kubeadm upgrade` ignores the list of skipped phases, and would
 * otherwise install CoreDNS and kube-proxy, which could conflict with their replacements (upgrade/addons.go).
 */
function addons({ controlPlane }: DesiredCluster) {
  const { dns } = controlPlane.clusterConfiguration;
  const skipped = controlPlane.init?.skipPhases ?? [];
  const isLeftOut = (addon: string): boolean => skipped.includes('addon') || skipped.includes(`addon/${addon}`);
  return {
    ...(dns === undefined && !isLeftOut('coredns') ? {} : { dns: { ...dns, ...(isLeftOut('coredns') ? { disabled: true } : {}) } }),
    ...(isLeftOut('kube-proxy') ? { proxy: { disabled: true } } : {}),
  };
}

function component(settings: ControlPlaneComponent, defaults: ExtraArgs = {}, defaultEnvs: readonly EnvironmentVariable[] = []) {
  const args = extraArgs(defaults, settings.extraArgs);
  const { extraEnvs = [] } = settings;
  const envs = [...defaultEnvs.filter(({ name }) => !extraEnvs.some((given) => given.name === name)), ...extraEnvs];
  return {
    ...(args.length === 0 ? {} : { extraArgs: args }),
    ...(settings.extraVolumes.length === 0 ? {} : { extraVolumes: settings.extraVolumes }),
    ...(envs.length === 0 ? {} : { extraEnvs: envs }),
  };
}
