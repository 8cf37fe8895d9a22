import { randomUUID } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { readSecretsKeys, writingKey } from '../../domain/kubeadm/encryption-config.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { findEncryptionFile } from '../../domain/kubeadm/storage-arguments.ts';
import { decideRunningAdoption, roleOf, type RunningAdoption, type RunningNode, completeNodes } from '../../domain/adopt/adopt-running.ts';
import type { LostCluster } from '../../domain/recovery/lost-cluster.ts';
import { askFirstServing } from '../etcd/ask-serving.ts';
import { placeOn } from '../hosts/addresses.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { claimHost, setAside } from '../recovery/restore-hosts.ts';
import { readNodeName } from '../hosts/read-node-name.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';

type Deps = Services & HostDeps;
type Request = {
  readonly source?: string;
  readonly lost: LostCluster;
  readonly backupAt: number;
  readonly leavesUnknown: boolean;
  readonly signal: AbortSignal;
};

/**
 * Compares a running cluster with its backup, and makes the claims of hosts follow its Nodes. Only reads from the cluster.
 * @throws AdmissionRefusedError
 */
export async function adoptRunning(deps: Deps, { lost, backupAt, signal, ...how }: Request): Promise<RunningAdoption> {
  const { workload, inventory } = deps;
  const { identity: cluster, allocation } = lost;
  const access = apiAccess({ cluster, allocation });
  if (!(await workload.isReady(access, signal))) {
    throw new AdmissionRefusedError(
      `the API of cluster ${cluster.name} does not answer at ${access.server}. If it is behind a jump host, add its hosts with slipway host add. If it is broken: slipway recover cluster/${cluster.name}`,
    );
  }
  const [listed, read, hosts] = await Promise.all([
    workload.listNodes(access, signal),
    workload.readNodes(access, signal),
    lookAtHosts(deps, lost, signal),
  ]);
  const hostOf = (name: string): Host | undefined =>
    (hosts.find(({ node }) => node === name) ?? hosts.find(({ node, claim }) => !node && claim?.machine === name))?.host;
  const placeOf = (name: string): RunningNode['place'] => {
    const [known, host] = [[...lost.machines, ...lost.found].find((machine) => machine.name === name), hostOf(name)];
    if (host === undefined) return known && !known.ssh ? { uid: known.uid, address: known.address, sshPort: known.sshPort } : undefined;
    return { uid: known?.uid ?? randomUUID(), address: host.address, ...placeOn(host), ...defined({ failureDomain: host.failureDomain }) };
  };
  const registered = read.flatMap((node) => {
    const version = listed.find(({ name }) => name === node.name)?.kubeletVersion;
    return version === undefined ? [] : [{ ...node, version, ...defined({ place: placeOf(node.name) }) }];
  });
  // Keeps only hosts that still run their Node, because `lost.found` comes from claims, which may be older than a host's reset.
  const found = lost.found.filter(({ name, ssh }) => ssh === undefined || hosts.some(({ node }) => node === name));
  const nodes = completeNodes(registered, { ...lost, found });
  const question = { backup: { ...lost, createdAt: backupAt }, nodes, ...how };
  const { action, reasons, machines } = decideRunningAdoption(question);
  if (action === 'refuse') {
    const otherwise = nodes.some((node) => node.place === undefined && roleOf(node) === 'control-plane')
      ? 'If a machine is gone for good, delete its Node with kubectl instead.'
      : 'Or pass --leave-unknown to leave these workers running without Slipway.';
    throw new AdmissionRefusedError([...reasons, 'Add missing hosts with slipway host add, and adopt again.', otherwise].join('\n'));
  }
  const secretsKey = await takeSecretsKeys(deps, { ...lost, machines }, signal);
  const adoption = decideRunningAdoption({ ...question, ...defined({ secretsKey }) });
  const adopted = new Map([...adoption.machines, ...adoption.keptAside].map((machine) => [hostOf(machine.name), machine]));
  for (const { host, claim, node } of hosts) {
    const machine = adopted.get(host);
    if (machine !== undefined) await claimHost(inventory, host.name, cluster, machine);
    else if (claim !== undefined) await setAside(inventory, host.name, cluster, node);
  }
  return adoption;
}

/** Asks the cluster's hosts and the free ones which Node they run. */
async function lookAtHosts(deps: Deps, { identity, machines }: LostCluster, signal: AbortSignal) {
  if (machines.every(({ ssh }) => ssh === undefined)) return [];
  const candidates = (await deps.inventory.list()).filter(
    ({ claim }) => claim === undefined || (claim.cluster.uid === identity.uid && claim.machine !== undefined),
  );
  return Promise.all(candidates.map(async (entry) => ({ ...entry, node: await readNodeName(deps, entry.host, signal) })));
}

/**
 * Stores the API servers' keys for Secrets, because a new API server also needs those that are newer than the backup. Returns the number
 * of the key that they write with, or undefined if they use none of Slipway's.
 */
async function takeSecretsKeys(deps: Deps, { identity: cluster, desired, machines }: LostCluster, signal: AbortSignal) {
  if (findEncryptionFile(desired.controlPlane) !== undefined) return undefined;
  const config = await askFirstServing({ cluster, machines, signal }, (via) =>
    deps.bootstrapper.readEncryption(via, encryptionConfigPath, signal).catch((error: unknown) => {
      if (error instanceof CommandFailedError && desired.controlPlane.secretsKey === undefined) return undefined;
      throw error;
    }),
  );
  if (config === undefined) return undefined;
  await deps.secrets.restore(cluster.uid, { secretsKeys: readSecretsKeys(config), interned: {}, delivered: {} });
  return writingKey(config);
}
