import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Step } from '../state/step.ts';
import { canonicalHash } from './canonical-hash.ts';
import { controlPlaneSpec } from './machine-spec.ts';
import { type MachineTemplate, templateHash } from './machine-template.ts';
import type { Published } from '../state/published-hashes.ts';
import { remember } from '../state/once.ts';
import type { Machine } from '../state/machine.ts';
import { hasFirewall } from '../../api/safeguards.ts';
import { defined } from '../../api/defined.ts';

/** Returns the hashes of the kubeadm configuration and add-ons that the cluster needs for control-plane Machines of the given version. */
export function wantedPublished(
  desired: DesiredCluster,
  { version, olderEtcd }: Pick<MachineTemplate, 'version' | 'olderEtcd'>,
): Published {
  const wanted = publishedOf(desired, version);
  return olderEtcd === true ? { ...wanted, config: canonicalHash([wanted.config, 'older etcd']) } : wanted;
}

const publishedOf = remember(
  ({ controlPlane, machineDeployments, remediation, egress, firewall, selfFencing, oidc }: DesiredCluster, version: string): Published => {
    const { secretsKey } = controlPlane;
    const { clusterConfiguration, safeguards } = controlPlaneSpec(controlPlane);
    const { dns, imageRepository } = clusterConfiguration;
    const owners = [controlPlane, ...machineDeployments].map(({ name, machineMetadata, taints = [] }) => ({
      name,
      machineMetadata,
      taints,
    }));
    return {
      config: canonicalHash({ version, clusterConfiguration, safeguards, hasLogin: oidc && true }),
      addons: canonicalHash({ version, dns, imageRepository }),
      nodes: canonicalHash(owners.toSorted((a, b) => (a.name < b.name ? -1 : 1))),
      detector: remediation?.problemDetector === undefined ? noDetector : canonicalHash(remediation.problemDetector),
      ...(egress === undefined ? {} : { egress: canonicalHash(egress) }),
      ...(hasFirewall(firewall) && { firewall: canonicalHash({ ...firewall, ...defined({ selfFencing }) }) }),
      ...(oidc === undefined ? {} : { login: loginHash(oidc) }),
      ...(secretsKey === undefined ? {} : { secretsKey: String(secretsKey) }),
    };
  },
);

/** Returns a hash of the settings that the InstallAddons step applies and that a later manifest may change. */
export function addonsHash({ resourceSets, controlPlane }: DesiredCluster): string {
  return canonicalHash({ resourceSets, networkPolicies: controlPlaneSpec(controlPlane).safeguards?.networkPolicies });
}

/** Value of `Published.detector` if node-problem-detector is not installed. */
export const noDetector = 'none';

/** Value of `Published.egress` after the ClusterEgress has left the manifest. */
export const noEgress = 'none';

/** Value of `Published.firewall` after the firewall was switched off. */
export const noFirewall = 'none';

/** Returns the value of `Published.login` for a manifest's ClusterLogin. */
export function loginHash(oidc: DesiredCluster['oidc']): string {
  return oidc === undefined ? 'none' : canonicalHash({ ...oidc, extraScopes: undefined, clientSecret: undefined });
}

/** True if the API servers may have another ClusterLogin than the manifest. */
export function isLoginOutdated(state: ClusterState): boolean {
  return (publishedBefore(state).login ?? loginHash(undefined)) !== loginHash(state.desired.oidc);
}

/** Returns the hashes of the configuration and add-ons that Slipway last wrote into the cluster, at its creation or since. */
export function publishedBefore(state: ClusterState): Published {
  return state.published ?? wantedPublished(state.desired, state.desired.controlPlane);
}

/** Returns a function that stores the hash of what a finished step has written into the cluster. */
export function recordPublished(part: keyof Published): (state: ClusterState, step: Pick<Step, 'brings'>) => ClusterState {
  return (state, { brings }) => (brings === undefined ? state : { ...state, published: { ...publishedBefore(state), [part]: brings } });
}

/**
 * Records that some Machines may now get the manifest's new ClusterLogin or ClusterEgress. Otherwise, if the user reverted the change
 * half-way, the planner would see nothing to take back.
 */
export function recordChanging(state: ClusterState): ClusterState {
  const { published, desired } = state;
  if (published === undefined) return state;
  const isOtherEgress = (published.egress ?? noEgress) !== (wantedPublished(desired, desired.controlPlane).egress ?? noEgress);
  return {
    ...state,
    published: { ...published, ...(isLoginOutdated(state) && { login: 'changing' }), ...(isOtherEgress && { egress: 'changing' }) },
  };
}

/**
 * Returns the specification to set a Machine up with. A control plane with the earlier template gets that one, as long as kubeadm's
 * configuration in the cluster fits it.
 */
export function desiredFor({ desired, previous, published }: ClusterState, machine: Machine): DesiredCluster {
  if (machine.role === 'worker' || previous === undefined) return desired;
  if (machine.template === templateHash(desired, machine) || machine.template !== templateHash(previous, machine)) return desired;
  const { safeguards: _newer, join: _join, ...others } = desired.controlPlane;
  const { infrastructure, clusterConfiguration, joinNodeRegistration, join, bootstrap, safeguards } = previous.controlPlane;
  const template = { infrastructure, clusterConfiguration, joinNodeRegistration, bootstrap, ...defined({ join, safeguards }) };
  const earlier = { ...desired, controlPlane: { ...others, ...template } };
  return published?.config === wantedPublished(earlier, machine).config ? earlier : desired;
}
