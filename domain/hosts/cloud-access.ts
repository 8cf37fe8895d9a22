import type { DesiredCluster, KnownParameters } from '../../api/desired-cluster.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { Host } from './host.ts';
import { type PoolState, type PoolUse, preparationHash } from './order.ts';
import { isInNetwork } from '../../api/in-network.ts';

/** Who may reach a cloud's machines, according to the parameters of Slipway's own provisioners. */

const networkParameters = ['sshNetworks', 'allowedCIDRs'];
const ruleParameters = [...networkParameters, 'securityGroupRules'];

const listOf = (value: unknown): readonly unknown[] => (value === undefined ? [] : [value].flat());
const show = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

const isRunning = ({ prepared, phase, isRestoring }: PoolUse): boolean => prepared !== undefined && !phase && !isRestoring;

/** Returns the uses of a pool for which the provisioner has made rules and networks by other parameters than the pool's. */
export function listOutdated(pool: PoolState): readonly PoolUse[] {
  // A recovered cluster's pool comes from a backup, which may be older than the cloud's rules. Only a later change counts.
  const isChanged = ({ cluster, preparedFor }: PoolUse): boolean =>
    preparedFor === undefined
      ? pool.orders.some((order) => order.cluster.uid === cluster.uid && order.orderedAt < pool.savedAt)
      : preparedFor !== preparationHash(pool);
  return pool.uses.filter((use) => isRunning(use) && isChanged(use));
}

/** Returns a sentence for each way in which storing a pool changes the access to its running machines. */
export function describeAccessChanges(stored: PoolState | undefined, { name, provisioner }: ProvisionedPool): readonly string[] {
  const clusters = stored?.uses.filter(({ prepared }) => prepared !== undefined).map(({ cluster }) => cluster.name) ?? [];
  if (stored === undefined || clusters.length === 0) return [];
  const changes = [...ruleParameters, 'keyName'].flatMap((key) => {
    const valuesOf = (parameters: KnownParameters) =>
      listOf(parameters[key] ?? (networkParameters.includes(key) ? 'all' : undefined)).map(show);
    const [before, after] = [valuesOf(stored.parameters), valuesOf(provisioner.parameters)];
    const parts = [
      ...before.filter((value) => !after.includes(value)).map((value) => `- ${value}`),
      ...after.filter((value) => !before.includes(value) && key !== 'keyName').map((value) => `+ ${value}`),
    ];
    return parts.length === 0 ? [] : `Pool ${name} changes the access to cluster ${clusters.join(', ')}: ${key} ${parts.join(' ')}`;
  });
  if (changes.length > 0 || !ruleParameters.some((key) => key in provisioner.parameters)) return changes;
  return listOutdated(stored).map(({ cluster }) => `Pool ${name} has yet to give cluster ${cluster.name} the rules of its parameters`);
}

/** An address that must reach a cluster's machines, such as Slipway's own. `port` is that of SSH or of the endpoint. */
export type NeededAddress = { readonly address: string; readonly port: number; readonly whose: string };

export const limitsNetworks = (parameters: KnownParameters): boolean => networkParameters.some((key) => key in parameters);

/** Returns the needed addresses that a pool's parameters do not admit. */
export function findLockedOut(parameters: KnownParameters, needed: readonly NeededAddress[]): readonly NeededAddress[] {
  // A group in `securityGroups` may admit any address, and Slipway does not read its rules.
  if (!limitsNetworks(parameters) || 'securityGroups' in parameters) return [];
  const networks = networkParameters.flatMap((key) => listOf(parameters[key]));
  // Hetzner's firewall does not cover the private network.
  if ('sshNetworks' in parameters) networks.push(parameters['network'] ?? '10.0.0.0/16');
  const byRule = (port: number): readonly unknown[] =>
    listOf(parameters['securityGroupRules']).flatMap((rule) => {
      const { role, direction, protocol = 'tcp', portRangeMin: min, portRangeMax: max = min, ...remote } = Object(rule);
      const isOpen = !role && direction !== 'egress' && /^(tcp|6|any)$/.test(protocol) && !(port < min || port > max);
      return isOpen && remote.remoteGroupID === undefined ? [remote.remoteIPPrefix ?? '0.0.0.0/0'] : [];
    });
  return needed.filter(({ address, port }) => ![...networks, ...byRule(port)].some((network) => isInNetwork(show(network), address)));
}

export const networkOfOne = (address: string): string => `${address}/${address.includes(':') ? 128 : 32}`;

/** Returns a pool's parameters with these addresses among the admitted networks. */
export function admitting(parameters: KnownParameters, needed: readonly NeededAddress[]): KnownParameters {
  const more = [...new Set(needed.map(({ address }) => networkOfOne(address)))];
  const widened = networkParameters.filter((key) => key in parameters).map((key) => [key, [...listOf(parameters[key]), ...more]]);
  return { ...parameters, ...Object.fromEntries(widened) };
}

/** True if a machine was made with a key pair that neither its pool nor its cluster's templates name any more. */
export function hasLostKeyPair({ name, pool: poolName }: Host, pools: readonly PoolState[], desired: DesiredCluster | undefined): boolean {
  const pool = pools.find((each) => each.name === poolName);
  const given = pool?.orders.find(({ id }) => id === name)?.spec.parameters['keyName'];
  const owners = desired === undefined ? [] : [desired.controlPlane, ...desired.machineDeployments];
  const all = [pool?.parameters, pool?.bastion, ...owners.map(({ infrastructure }) => infrastructure.ssh?.parameters)];
  return given !== undefined && !all.some((parameters) => parameters?.['keyName'] === given);
}
