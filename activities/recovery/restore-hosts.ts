import { defined } from '../../api/defined.ts';
import type { BackupHost } from '../../domain/backup/backup-manifest.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { withNodeAddress } from '../../domain/hosts/node-address.ts';
import { namedCarriers, type ClusterAllocation } from '../../domain/network/cluster-network.ts';
import { hasLostMachine } from '../../domain/recovery/restore-orders.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { HostInUseError } from '../hosts/errors.ts';
import type { HostDeps, Inventory } from '../hosts/inventory.ts';
import { setQuarantine } from '../hosts/quarantine.ts';
import { readNodeName } from '../hosts/read-node-name.ts';
import { RecordConflictError } from '../store/errors.ts';

type Request = {
  readonly cluster: ClusterIdentity;
  readonly hosts: readonly BackupHost[];
  readonly machines: readonly Machine[];
  readonly loadBalancer: ClusterAllocation['loadBalancer'];
};

/** Differs from `quarantineActor`, whose hosts Slipway cleans by itself. */
const actor = 'take-over';

/**
 * Adds a backup's hosts to the inventory, and claims the hosts of the cluster's Machines and load balancer. A host that the inventory
 * already has keeps its login and address, because those are newer than the backup's. Changes nothing on a host.
 * @throws RecordConflictError, HostInUseError
 */
export async function restoreHosts(inventory: Inventory, { cluster, hosts, machines, loadBalancer }: Request): Promise<void> {
  const present = (await inventory.list()).map(({ host }) => host);
  // Prefers the name and the address to the key alone, because hosts that were copied from one image can share their key.
  const findSame = ({ name, address, port, hostKey }: Partial<Host>): Host | undefined => {
    const there = present.filter((host) => host.address === address && host.port === port);
    return (
      present.find((host) => host.name === name && host.hostKey === hostKey) ??
      there.find((host) => host.hostKey === hostKey || host.name === name)
    );
  };
  const ofMachine = new Map<string, Host>();
  for (const { host, claim, privateKey, jump, probes = [] } of hosts) {
    const same = findSame(host);
    if (same === undefined) {
      if (present.some(({ name }) => name === host.name)) {
        throw new RecordConflictError(
          `the inventory's host ${host.name} is not the one that cluster ${cluster.name} has at ${host.address}. No machine was changed. Add the cluster's host under another name with slipway host add, and try again.`,
        );
      }
      if (!present.some(({ pool }) => pool === host.pool)) await inventory.probes.save({ pool: host.pool, probes });
      // Stays in quarantine until it is claimed, so that no other cluster takes it.
      const quarantined = host.quarantined ?? (claim && keptOut(cluster, claim.machine));
      await inventory.save({ ...host, ...defined({ quarantined }) }, privateKey, jump ?? 'none');
    } else if (same.nodeAddress === undefined && host.nodeAddress !== undefined && host.facts !== undefined) {
      // The user has added the host again without its node address, at which the cluster's Machine still is.
      const entry = await inventory.find(same.name);
      if (entry.claim === undefined) await inventory.save(withNodeAddress(entry.host, host.facts.nodeAddress, host.nodeAddress));
    }
    if (claim?.machine !== undefined) ofMachine.set(claim.machine, same ?? host);
    else if (claim !== undefined) await claimHost(inventory, (same ?? host).name, cluster);
  }
  for (const machine of machines) {
    const { name, ssh, sshPort: port, ordered } = machine;
    // Older backups have no hosts, so the user adds them, possibly by another address.
    const withKey = present.filter(({ hostKey }) => hostKey === ssh?.hostKey);
    const added =
      ssh &&
      (findSame({ address: ssh.host, port, ...defined({ hostKey: ssh.hostKey }) }) ?? (withKey.length === 1 ? withKey[0] : undefined));
    const host = ofMachine.get(name) ?? (ordered === undefined ? added : undefined);
    if (host === undefined) continue;
    // Skips a host that has gone to another cluster since the backup.
    const user = (await inventory.find(host.name)).claim?.cluster ?? cluster;
    if (user.uid === cluster.uid) await claimHost(inventory, host.name, cluster, machine);
  }
  for (const name of namedCarriers(loadBalancer)) if (present.some((host) => host.name === name)) await claimHost(inventory, name, cluster);
}

/** Claims a host for the Machine that runs on it, or for the load balancer. @throws HostInUseError if another cluster has it */
export async function claimHost(inventory: Inventory, name: string, cluster: ClusterIdentity, machine?: Machine): Promise<void> {
  const claimant = { cluster, ...defined({ machine: machine?.name }) };
  const { claim } = await inventory.find(name);
  if (claim?.cluster.uid === cluster.uid && claim.machine !== machine?.name) await setAside(inventory, name, cluster, machine?.name);
  if (!(await inventory.claim(name, claimant))) {
    throw new HostInUseError(name, (await inventory.find(name)).claim ?? { ...claimant, at: 0 });
  }
  if (machine !== undefined) {
    const { uid, role, owner, version, failureDomain } = machine;
    await inventory.noteMade(name, claimant, { uid, role, owner, version, ...defined({ failureDomain }) });
  }
  // `host add` has reported the cluster's own files and ports as failures.
  await inventory.update(name, ({ quarantined, findings = [], ...host }) => ({
    ...host,
    ...defined({ quarantined: quarantined?.actor === actor ? undefined : quarantined }),
    findings: findings.filter(({ check }) => check !== 'cluster' && check !== 'ports'),
  }));
}

/** Releases a host of the cluster without cleaning it. Unless it is known to run no Node, it stays in quarantine until a user cleans it. */
export async function setAside(inventory: Inventory, name: string, cluster: ClusterIdentity, node: string | undefined): Promise<void> {
  if (node !== '') await setQuarantine(inventory, name, keptOut(cluster, node));
  const { claim } = await inventory.find(name);
  if (claim?.cluster.uid === cluster.uid) await inventory.release(name, claim);
}

function keptOut({ name }: ClusterIdentity, node = 'a Node') {
  return { at: Date.now(), actor, reason: `it may run ${node}, which was not taken over with cluster ${name}` };
}

/** Sets aside the hosts that users added and that no longer run the Machine of their claim, so that a recovery does not wipe a newer one. */
export async function setAsideChanged(deps: HostDeps, cluster: ClusterIdentity, signal: AbortSignal): Promise<void> {
  const checks = (await deps.inventory.listOf(cluster)).map(async ({ host, claim }) => {
    if (host.ordered !== undefined || claim?.machine === undefined) return;
    const node = await readNodeName(deps, host, signal);
    if (hasLostMachine(node, claim)) await setAside(deps.inventory, host.name, cluster, node);
  });
  await Promise.all(checks);
}
