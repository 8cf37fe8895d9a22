import { UsageError } from '../../client/errors.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { requireName } from './resources.ts';

const roles = new Map<string, Owner['role']>([
  ...['kubeadmcontrolplane', 'kubeadmcontrolplanes', 'kcp'].map((kind) => [kind, 'control-plane'] as const),
  ...['machinedeployment', 'machinedeployments', 'md'].map((kind) => [kind, 'worker'] as const),
  // A manifest's MachinePool becomes a MachineDeployment of its name.
  ...['machinepool', 'machinepools', 'mp'].map((kind) => [kind, 'worker'] as const),
]);

/** Help text for an argument that names a KubeadmControlPlane or MachineDeployment. */
export const ownerHelp = 'kubeadmcontrolplane/NAME (kcp/NAME) or machinedeployment/NAME (md/NAME)';

/**
 * Parses a reference to a KubeadmControlPlane or MachineDeployment, such as "md/demo-md-0".
 * @throws UsageError, with `usage` as advice
 */
export function parseOwner(argument: string, usage: readonly string[]): Owner {
  const [kind = '', name = '', ...rest] = argument.split('/');
  const role = roles.get(kind.toLowerCase());
  if (role !== undefined && name !== '' && rest.length === 0) return { role, name };
  throw new UsageError({ what: `"${argument}" is not a KIND/NAME that this command accepts`, unchanged: 'nothing was sent', next: usage });
}

/** The KubeadmControlPlane, MachineDeployment or whole cluster that a rollout command acts on. */
export type RolloutTarget = { readonly owner: Owner } | { readonly cluster: string };

/**
 * Parses "md/demo-md-0" or "cluster/demo".
 * @throws UsageError
 */
export function parseRolloutTarget(argument: string, usage: readonly string[]): RolloutTarget {
  const [kind = '', name = '', ...rest] = argument.split('/');
  if (/^(cl|clusters?)$/.test(kind.toLowerCase()) && rest.length === 0) return { cluster: requireName(name) };
  return { owner: parseOwner(argument, usage) };
}
