import type { DesiredCluster, KnownParameters } from '../../api/desired-cluster.ts';
import type { Host } from './host.ts';
import { type PoolState, type PoolUse, preparationHash } from './order.ts';
import { isInNetwork } from '../../api/in-network.ts';

/** Who may reach a cloud's machines, according to the parameters of Slipway's own provisioners. */

const networkParameters = ['sshNetworks', 'allowedCIDRs'];
export const ruleParameters = [...networkParameters, 'securityGroupRules'];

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

/** Says how a changed parameter alters who may reach running machines, as in "sshNetworks - all + 192.0.2.0/24". Undefined: it does not. */
export function describeAccessChange(key: string, stored: KnownParameters, wanted: KnownParameters): string | undefined {
  if (!ruleParameters.includes(key) && key !== 'keyName') return undefined;
  const valuesOf = (parameters: KnownParameters) =>
    listOf(parameters[key] ?? (networkParameters.includes(key) ? 'all' : undefined)).map(show);
  const [before, after] = [valuesOf(stored), valuesOf(wanted)];
  const lost = before.filter((value) => !after.includes(value)).map((value) => `- ${value}`);
  const gained = after.filter((value) => !before.includes(value)).map((value) => `+ ${value}`);
  const shown = key === 'keyName' ? gained.map((each) => `${each} only for new machines`) : gained;
  return lost.length > 0 || (gained.length > 0 && key !== 'keyName') ? [key, ...lost, ...shown].join(' ') : undefined;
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
  if (more.length === 0) return parameters;
  const widened = networkParameters.filter((key) => key in parameters).map((key) => [key, [...listOf(parameters[key]), ...more]]);
  return { ...parameters, ...Object.fromEntries(widened) };
}

/** Takes `admitting` back for one address. A list that has nothing else stays, because an empty one may admit everybody. */
export function notAdmitting(parameters: KnownParameters, address: string): KnownParameters {
  const narrowed = networkParameters.flatMap((key) => {
    const rest = listOf(parameters[key]).filter((network) => network !== networkOfOne(address));
    return rest.length > 0 && rest.length < listOf(parameters[key]).length ? [[key, rest]] : [];
  });
  return { ...parameters, ...Object.fromEntries(narrowed) };
}

/** True if a machine was made with a key pair that neither its pool nor its cluster's templates name any more. */
export function hasLostKeyPair({ name, pool: poolName }: Host, pools: readonly PoolState[], desired: DesiredCluster | undefined): boolean {
  const pool = pools.find((each) => each.name === poolName);
  const given = pool?.orders.find(({ id }) => id === name)?.spec.parameters['keyName'];
  const owners = desired === undefined ? [] : [desired.controlPlane, ...desired.machineDeployments];
  const all = [pool?.parameters, pool?.bastion, ...owners.map(({ infrastructure }) => infrastructure.ssh?.parameters)];
  return given !== undefined && !all.some((parameters) => parameters?.['keyName'] === given);
}
