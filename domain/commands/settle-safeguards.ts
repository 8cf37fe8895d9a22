import type { DesiredCluster, DesiredControlPlane } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { SAFEGUARD_NAMES, type SafeguardName, type Safeguards } from '../../api/safeguards.ts';
import { rewriteCommand } from '../kubeadm/storage-arguments.ts';
import { templateHash } from '../rollout/machine-template.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { unfinishedOperations } from '../state/operations-of.ts';
import { advanceSecretsKey } from '../rollout/keep-keys.ts';

/**
 * Safeguards that belong to the template of a worker Machine. They include networkPolicies, because the Machine needs the container
 * image that enforces NetworkPolicies.
 */
const ofWorkers: readonly SafeguardName[] = ['kubeletServingCertificates', 'privateFiles', 'nodeLimits', 'networkPolicies'];

/**
 * Fills in the safeguards that a manifest leaves out: a new cluster gets all, and an existing one keeps what it has. A new default
 * therefore never replaces a Machine. The firewall needs no new Machine, so it is exactly as the manifest says, and on by default.
 * @param current specification of the cluster; undefined if it does not exist yet
 */
export function settleSafeguards(
  { firewall = {}, runtime: named, podEncryption: ofPods, ...manifest }: DesiredCluster,
  current?: DesiredCluster,
): DesiredCluster {
  const { safeguards: chosen = {}, secretsKey: chosenKey, ...controlPlane } = manifest.controlPlane;
  const usual = (name: SafeguardName): boolean =>
    current === undefined
      ? name !== 'secretsEncryption' || !hasOwnEncryption(controlPlane)
      : current.controlPlane.safeguards?.[name] === true;
  const on = SAFEGUARD_NAMES.filter((name) => chosen[name] ?? usual(name));
  const rotateKeys = { ...current?.rotateKeys, ...manifest.rotateKeys };
  const secretsKey = chosenKey ?? (on.includes('secretsEncryption') ? (current?.controlPlane.secretsKey ?? 1) : undefined);
  const podEncryption = ofPods ?? (current === undefined ? 'auto' : current.podEncryption);
  const canEncrypt = controlPlane.infrastructure.ssh !== undefined && manifest.networkAddon === undefined;
  const releases = Object.entries({ ...current?.runtime, ...named }).filter(([, release]) => release !== 'default');
  const settled = {
    ...manifest,
    ...(releases.length > 0 && controlPlane.infrastructure.ssh !== undefined && { runtime: Object.fromEntries(releases) }),
    ...(controlPlane.infrastructure.ssh !== undefined && { firewall }),
    ...(podEncryption !== undefined && canEncrypt && { podEncryption }),
    ...withoutEmpty({ rotateKeys }),
    controlPlane: { ...controlPlane, ...switchedOn(on), ...withoutEmpty({ secretsKey }) },
    machineDeployments: manifest.machineDeployments.map(({ safeguards: _before, ...deployment }) => ({
      ...deployment,
      ...switchedOn(on.filter((name) => ofWorkers.includes(name))),
    })),
  };
  return advanceSecretsKey(settled, current ?? settled);
}

function switchedOn(names: readonly SafeguardName[]): { readonly safeguards?: Safeguards } {
  return withoutEmpty({ safeguards: Object.fromEntries(names.map((name) => [name, true])) });
}

function hasOwnEncryption({ clusterConfiguration }: Pick<DesiredControlPlane, 'clusterConfiguration'>): boolean {
  return 'encryption-provider-config' in clusterConfiguration.apiServer.extraArgs;
}

/**
 * Returns why a cluster cannot get this encryption of Secrets; undefined if it can. At every moment, each API server must be able to
 * read what any other has written.
 * @param state undefined if the cluster does not exist yet
 */
export function checkEncryption(desired: DesiredCluster, state?: ClusterState): string | undefined {
  const { safeguards, secretsKey } = desired.controlPlane;
  const before = state?.desired.controlPlane.secretsKey;
  const field = 'ClusterSafeguards.spec';
  if (safeguards?.secretsEncryption !== true) {
    if (before !== undefined) {
      return `${field}.secretsEncryption cannot be switched off, because API servers could no longer read Secrets. To store them unencrypted, set secretsKey: 0`;
    }
    return secretsKey === undefined ? undefined : `${field}.secretsKey needs secretsEncryption: true`;
  }
  if (hasOwnEncryption(desired.controlPlane)) {
    const way =
      state !== undefined && hasOwnEncryption(state.desired.controlPlane)
        ? `To change to Slipway's keys, make identity the first provider of your file and apply without secretsEncryption, rewrite the Secrets (${rewriteCommand('secrets')}), apply without the argument and with secretsKey: 0, and then with secretsKey: 1`
        : 'Leave the argument out';
    return `the API server's argument encryption-provider-config would replace the keys of ${field}.secretsEncryption. ${way}`;
  }
  if (state === undefined || secretsKey === before) return undefined;
  if (before === undefined) {
    return secretsKey === 0
      ? undefined
      : `${field}.secretsEncryption takes two applies on a cluster that exists, because its API servers cannot read encrypted Secrets yet. Apply it with secretsKey: 0, which restarts or replaces the API servers, and then with secretsKey: 1`;
  }
  return isReadyForKey(state, desired)
    ? undefined
    : `${field}.secretsKey cannot change while Machines are made or replaced. Apply the other changes first, and wait until they are complete`;
}

/** True if every API server has Slipway's encryption keys for Secrets, and no abort could bring back API servers without these keys. */
function isReadyForKey(state: ClusterState, desired: DesiredCluster): boolean {
  const { phase, machines, previous = desired, holdUps = [] } = state;
  const mayAbort = unfinishedOperations(state).length > 0 || holdUps.length > 0;
  if (phase !== 'Provisioned' || (mayAbort && previous.controlPlane.secretsKey === undefined)) return false;
  // A new control plane writes with the manifest's key at once, before the others have loaded it.
  if (desired.controlPlane.replicas > state.desired.controlPlane.replicas) return false;
  return machines.every(
    (machine) =>
      machine.role === 'worker' || (machine.template === templateHash(desired, machine) && machine.upgrading?.settings === undefined),
  );
}
