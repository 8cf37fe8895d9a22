import type { Fields } from '../../../api/generate/generated-forms.ts';
import { isMap } from '../../../api/read/manifest-document.ts';
import { SAFEGUARD_NAMES, type SafeguardName } from '../../../api/safeguards.ts';
import { guardApiServer } from '../../kubeadm/api-server-safeguards.ts';
import { partOf } from './endpoint.ts';
import { examined, type KubeadmHost } from './facts.ts';
import { seedOf, KEYS_PER_SEED } from '../../../api/rotate-keys.ts';

type Recognized = {
  /** Fields for the ClusterSafeguards. Empty if the cluster has none. */
  readonly safeguards: Fields;
  /** kubeadm's ClusterConfiguration without the arguments and volumes that these safeguards add. */
  readonly configuration: Fields;
};

/** Returns the arguments, volumes and files that one safeguard gives to the API server. Its first argument switches it on. */
export function partsOfSafeguard(name: SafeguardName) {
  return guardApiServer({ safeguards: { [name]: true }, clusterConfiguration: { apiServer: { extraArgs: {}, extraVolumes: [] } } });
}

/**
 * Finds the safeguards that a cluster had when Slipway released it, and that its owner has not changed since. As plain arguments they would
 * name files that neither a new control plane nor a backup has.
 */
export function recognizeSafeguards(configuration: Fields, hosts: readonly KubeadmHost[]): Recognized {
  const notes = examined(hosts).flatMap(({ controlPlane }) => controlPlane?.released ?? []);
  const [first] = notes;
  if (first === undefined) return { safeguards: {}, configuration };
  const apiServer = partOf(configuration, 'apiServer');
  const args = listOf(apiServer['extraArgs']);
  const names = SAFEGUARD_NAMES.filter((name) => {
    const [flag, value] = Object.entries(partsOfSafeguard(name).extraArgs)[0] ?? [];
    const isOn = flag === undefined || args.some((arg) => arg['name'] === flag && arg['value'] === value);
    // networkPolicies is part of the network add-on, which the owner of an adopted cluster manages.
    return isOn && name !== 'networkPolicies' && notes.every(({ safeguards }) => safeguards.includes(name));
  });
  const parts = names.map(partsOfSafeguard);
  const extraArgs = args.filter(({ name, value }) => !parts.some((part) => part.extraArgs[String(name)] === value));
  const added = parts.flatMap((part) => part.extraVolumes);
  const extraVolumes = listOf(apiServer['extraVolumes']).filter(({ name }) => !added.some((volume) => volume.name === name));
  return {
    safeguards: {
      ...Object.fromEntries(names.map((name) => [name, true])),
      ...examined(hosts).find(({ controlPlane }) => controlPlane?.firewall)?.controlPlane?.firewall,
      ...(names.includes('secretsEncryption') && { secretsKey: first.secretsKey % KEYS_PER_SEED }),
      ...(seedOf(first.secretsKey) > 0 && { rotateKeys: { secrets: seedOf(first.secretsKey) } }),
    },
    configuration: { ...configuration, apiServer: { ...apiServer, extraArgs, extraVolumes } },
  };
}

const listOf = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.filter(isMap) : []);
