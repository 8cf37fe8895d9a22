import { describeDate } from '../../api/validation/dates.ts';
import { hasNodeGroups } from '../autoscaler/read/settings-of.ts';
import { balancerPaths } from '../hosts/balancer-units.ts';
import type { HostEntry } from '../hosts/host.ts';
import { guardApiServer } from '../kubeadm/api-server-safeguards.ts';
import { authenticationConfigPath, encryptionConfigPath } from '../kubeadm/paths.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasGeneratedName } from '../state/machine.ts';
import { addressFolder, addressUnit } from '../kubeadm/virtual-address.ts';
import { hasFirewall } from '../../api/safeguards.ts';
import { firewallFolder, firewallUnit } from '../hosts/firewall-scripts.ts';

/** A task that Slipway no longer does for a released cluster. Scripts may rely on `topic`. */
export type OwnerDuty = { readonly topic: string; readonly text: string };

export type ReleaseFacts = Pick<ClusterState, 'desired' | 'machines' | 'helmReleases' | 'breakfix' | 'patchSchedule'> & {
  /** The hosts that leave the inventory. */
  readonly hosts: readonly HostEntry[];
  /** Names of the pools whose provisioners have made something for the cluster. */
  readonly pools: readonly string[];
  /** When the first certificate of a control plane expires, in epoch milliseconds. Undefined: a control plane did not answer. */
  readonly certificatesEndAt: number | undefined;
};

/** Lists what the owner of this cluster has to do after `slipway release`. */
export function listOwnerDuties(facts: ReleaseFacts): readonly OwnerDuty[] {
  return Object.entries({ ...ofControlPlane(facts), ...ofHosts(facts), ...ofWorkloads(facts) }).flatMap(([topic, text]) =>
    text === false ? [] : [{ topic, text }],
  );
}

/** Texts of duties by their topics. False: the duty does not apply to this cluster. */
type Duties = Readonly<Record<string, string | false>>;

function ofControlPlane({ desired: { controlPlane, endpoint, oidc }, hosts, certificatesEndAt }: ReleaseFacts): Duties {
  const { secretsEncryption = false, kubeletServingCertificates = false } = controlPlane.safeguards ?? {};
  const expiry = certificatesEndAt === undefined ? 'the date of "kubeadm certs check-expiration"' : describeDate(certificatesEndAt);
  const balancers = hosts.filter(({ claim }) => claim !== undefined && claim.machine === undefined);
  const files = [
    ...[...guardApiServer(controlPlane).files, ...controlPlane.bootstrap.files].map(({ path }) => path),
    ...(secretsEncryption ? [encryptionConfigPath] : []),
    ...(oidc === undefined ? [] : [authenticationConfigPath]),
  ];
  return {
    certificates: `Before ${expiry}, run "kubeadm certs renew all" on each control plane, and restart its static Pods.`,
    kubeconfigs:
      'Kubeconfigs from Slipway work until they expire, within a year. Then use /etc/kubernetes/admin.conf of a control plane. To revoke one, delete its bindings slipway:kubeconfig:ID.',
    servingCertificates:
      kubeletServingCertificates &&
      'Approve each kubelet\'s request for a serving certificate after a join, and again about every ten months: "kubectl get csr", "kubectl certificate approve". Otherwise "kubectl logs" and "kubectl exec" fail on its Node.',
    backups:
      "Take your own snapshots of etcd. Slipway keeps its backups, which hold the cluster's keys and the hosts' logins, but takes no more.",
    secretsKey: secretsEncryption && `Keep a copy of ${encryptionConfigPath} with your snapshots. Secrets cannot be read without it.`,
    controlPlaneFiles: endpoint !== undefined && files.length > 0 && `Before a control plane joins, copy to it: ${files.join(', ')}.`,
    virtualAddress:
      endpoint?.onControlPlanes !== undefined &&
      `keepalived keeps holding ${endpoint.host} on the control planes. When these change, edit unicast_peer in ${addressFolder}/${endpoint.host}.conf on each, and reload ${addressUnit(endpoint.host ?? '')}.`,
    loadBalancer:
      balancers.length > 0 &&
      `The load balancer keeps serving on ${namesOf(balancers)}. When control planes change, edit the servers in ${balancerPaths.config} there, delete ${balancerPaths.serverState}, and reload the unit slipway-haproxy.`,
  };
}

function ofHosts({ desired, machines, hosts, pools, patchSchedule, breakfix = [] }: ReleaseFacts): Duties {
  const isInstalled = machines.some(hasGeneratedName);
  const unclean = hosts.filter(({ host }) => host.quarantined?.was !== undefined).map(({ host }) => host.name);
  const broken = [...breakfix.map(({ machine }) => machine.name), ...unclean];
  return {
    software:
      isInstalled &&
      'kubeadm, kubelet and kubectl come from no package, so replace them by hand for an upgrade. If ConfigMap kubeadm-config has etcd.local.imageTag, raise it too. Give "kubeadm upgrade" the flag --ignore-preflight-errors=CreateJob, because its Job upgrade-health-check never ends with Slipway\'s pause image.',
    systemUpdates: `Update containerd yourself, because automatic updates still skip it.${patchSchedule === undefined ? '' : ' Scheduled patches end.'}`,
    podNetwork:
      desired.networkAddon === undefined &&
      'Keep flannel up to date. It installs no CNI configuration: before a host joins, copy /usr/lib/slipway/pod-network and /etc/systemd/system/slipway-pod-network.* to it from a Node, and run "systemctl enable --now slipway-pod-network.path".',
    egress: desired.egress !== undefined && 'Give new hosts the proxy and registry settings of the ClusterEgress.',
    firewall:
      hasFirewall(desired.firewall) &&
      `Before a host joins, add its address to ${firewallFolder}/machines on each other host, and reload the unit ${firewallUnit}.`,
    brokenMachines: broken.length > 0 && `Repair or reset what is out of service: ${broken.join(', ')}.`,
    sshKeys:
      hosts.some(({ host }) => host.ordered === undefined) &&
      'The key that you gave Slipway for the hosts still works there. Remove it from authorized_keys if only Slipway used it.',
    cloud:
      pools.length > 0 &&
      `Everything that pool ${pools.join(', ')} has made for the cluster stays, and your provider charges for it until you delete it. Slipway forgets its logins, so add your own SSH key to each Machine before the release: slipway ssh MACHINE.`,
  };
}

function ofWorkloads({ desired, helmReleases = [] }: ReleaseFacts): Duties {
  const releases = helmReleases.map(({ namespace, releaseName }) => `${namespace}/${releaseName}`);
  const sets = (desired.resourceSets ?? []).map(({ name }) => name);
  return {
    helmReleases: releases.length > 0 && `Upgrade these releases with helm: ${releases.join(', ')}.`,
    resourceSets: sets.length > 0 && `Maintain the objects of these ClusterResourceSets: ${sets.join(', ')}.`,
    nodes: `Watch and repair the Nodes, and defragment etcd.${hasNodeGroups(desired) ? ' Autoscaling ends.' : ''}`,
    manifest: 'Take the cluster and its hosts out of the manifests and fleets that you apply. Otherwise Slipway creates a new cluster.',
  };
}

const namesOf = (hosts: readonly HostEntry[]): string => hosts.map(({ host }) => host.name).join(', ');
