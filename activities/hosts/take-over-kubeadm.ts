import { pipeline, Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { createGunzip } from 'node:zlib';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { collectSecrets, mapSecrets } from '../../api/secrets/map-secrets.ts';
import { adoptedDropIn } from '../../domain/recovery/adopt-kubeadm/kubelet-settings.ts';
import { filesOf } from '../../domain/recovery/adopt-kubeadm/manifest.ts';
import { adoptedPatches } from '../../domain/recovery/adopt-kubeadm/static-pods.ts';
import { settleSafeguards } from '../../domain/commands/settle-safeguards.ts';
import { bringToolsScript, hasToolsScript, ownTools } from '../../domain/hosts/kubeadm-look-scripts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { withNodeAddress } from '../../domain/hosts/node-address.ts';
import type { HostCheck } from '../../domain/hosts/host-finding.ts';
import { admitClusterScript } from '../../domain/hosts/machine-scripts.ts';
import { adoptedMachines } from '../../domain/recovery/adopt-kubeadm/adopted-machines.ts';
import type { KubeadmFacts } from '../../domain/recovery/adopt-kubeadm/facts.ts';
import type { NodeGroup } from '../../domain/recovery/adopt-kubeadm/worker-groups.ts';
import { keepFirewall } from '../../domain/rollout/firewall-change.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { Addresses } from '../seams/addresses.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { HostInUseError } from './errors.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps, Inventory } from './inventory.ts';
import { pickFromTar } from './pick-from-tar.ts';
import { createRunOnHost, createSendToHost, findArchitecture } from './run-on-host.ts';
import { readKubeadmPki, readKubeadmSecretsKeys } from './read-kubeadm-pki.ts';
import { releaseOf } from '../../api/versions.mjs';
import { addProgramsScript } from '../../domain/hosts/install-script.ts';
import type { HostSoftware } from './software.ts';
import { createSoftwareSpreader, type Delivered, type DeliveredFile } from './spread-software.ts';

const changeTimeoutMs = 30_000;
/** Number of a kubeadm cluster's hosts that are prepared for its take-over in parallel. Each receives about 70 MB. */
const sideBySide = 8;
const ofItsCluster: readonly HostCheck[] = ['cluster', 'ports'];

export type KubeadmTakeOver = HostDeps & {
  readonly software: HostSoftware;
  readonly addresses: Pick<Addresses, 'allocate'>;
  readonly records: Pick<ClusterRecords, 'load' | 'save'>;
  readonly secrets: Pick<ClusterSecrets, 'restore' | 'ensureSshKey' | 'referenceTo'>;
};

/**
 * Prepares a kubeadm cluster for `slipway adopt cluster/NAME`: stores its record and secrets, and gives Slipway SSH access to its hosts.
 * Does not touch anything that runs there. Safe to retry after an interruption.
 */
export async function takeOverKubeadm(
  deps: KubeadmTakeOver,
  request: {
    readonly cluster: ClusterIdentity;
    readonly facts: KubeadmFacts;
    readonly desired: DesiredCluster;
    readonly owners: ReadonlyMap<string, NodeGroup>;
    readonly onProgress: (phase: string) => void;
  },
  signal: AbortSignal,
): Promise<void> {
  const { inventory, runner, addresses, secrets } = deps;
  const { cluster, facts, owners, onProgress } = request;
  // Gives the workers their part of the manifest's safeguards. The cluster exists, so it gets no others. The firewall follows in an
  // operation of its own.
  const settled = keepFirewall(settleSafeguards(request.desired, request.desired), request.desired);
  const desired = mapSecrets(settled, (value) => ('plain' in value ? { ref: secrets.referenceTo(cluster.uid, value.plain) } : value));
  const texts = collectSecrets(settled).flatMap(({ value }) => ('plain' in value ? [value.plain] : []));
  const interned = Object.fromEntries(texts.map((text) => [secrets.referenceTo(cluster.uid, text), text]));
  const hosts = new Map<string, Host>();
  for (const { name, seen } of facts.hosts) {
    if (!('failure' in seen) && seen.node !== undefined) hosts.set(seen.node, (await inventory.find(name)).host);
  }
  const { machines, published } = adoptedMachines({ desired, owners, members: facts.cluster?.members ?? [], hosts });
  const [first] = machines.filter(({ role }) => role === 'control-plane');
  const firstHost = hosts.get(first?.name ?? '');
  if (first === undefined || firstHost === undefined) {
    throw new TypeError(`cluster ${cluster.name} has no control plane on a host of the inventory`);
  }
  onProgress('its certificate authorities');
  const pki = await readKubeadmPki(runner, firstHost, signal);
  const { secretsKey } = desired.controlPlane;
  const secretsKeys = secretsKey === undefined ? {} : await readKubeadmSecretsKeys(runner, firstHost, secretsKey, signal);
  await claimAll(inventory, { cluster, machines, hosts });
  const authorizedKey = await secrets.ensureSshKey(cluster);
  const [readTools, deliver] = [createToolsReader(), createSoftwareSpreader(deps)];
  const options = { signal, timeoutMs: changeTimeoutMs };
  const prepare = async (machine: Machine): Promise<void> => {
    const host = hosts.get(machine.name);
    if (host === undefined) return;
    await noteMachine(inventory, cluster, machine, host);
    await createRunOnHost(runner)(
      host,
      "installing the cluster's SSH key",
      admitClusterScript({ user: host.user, authorizedKey }),
      options,
    );
    // Writes the adopted patches and kubelet drop-in. They match the running settings, and a later change in place reads them.
    const group = owners.get(machine.owner);
    const made = (group === undefined ? [] : filesOf(group)).filter(
      ({ path }) => path === adoptedDropIn || path.startsWith(adoptedPatches),
    );
    if (made.length > 0) {
      await runner.writeFiles(
        hostTarget(host),
        made.map(({ path, content }) => ({ path, content, mode: '0600' })),
        options,
      );
    }
    // Installs etcdctl and etcdutl on the host if they are missing, because kubeadm does not install them.
    if ((await runner.run(hostTarget(host), hasToolsScript, options)).exitCode === 0) return;
    const wanted = { cluster, version: machine.version, architecture: await findArchitecture(runner, host, signal) };
    const [software, what] = [await deps.software.open(wanted), "installing etcd's tools"];
    if (software.assembly === undefined) {
      return createSendToHost(runner)(host, what, bringToolsScript, { signal, input: Readable.from(await readTools(software)) });
    }
    const tools = await deps.software.open({ ...wanted, version: `etcdctl-${releaseOf(machine.version).etcd}` });
    await deliver({ cluster, host, software: tools, what, onProgress, signal }, addProgramsScript);
  };
  for (let start = 0; start < machines.length; start += sideBySide) {
    onProgress(`${machines.length - start} of ${machines.length} hosts to be prepared`);
    await untilAllEnded(machines.slice(start, start + sideBySide).map(prepare));
  }
  const { apiServerPort, podCIDR, serviceCIDR } = desired.network;
  const allocation = await addresses.allocate(
    { cluster, apiServerPort, avoid: [podCIDR, serviceCIDR], ...defined({ endpoint: desired.endpoint }), firstPlace: first },
    signal,
  );
  const createdAt = Math.min(...machines.map((machine) => machine.createdAt));
  // Stores the certificate authorities last, just before the cluster's record. Otherwise an interrupted take-over could leave them behind,
  // and a new cluster of the same name would inherit them.
  await secrets.restore(cluster.uid, { pki, secretsKeys, interned, delivered: {} });
  await save(deps.records, {
    version: 1,
    revision: 1,
    identity: cluster,
    desired,
    allocation,
    machines,
    standing: { published },
    createdAt,
  });
}

type Claims = { readonly cluster: ClusterIdentity; readonly machines: readonly Machine[]; readonly hosts: ReadonlyMap<string, Host> };

/** Claims all hosts of the cluster, or none if one is in use. @throws HostInUseError */
async function claimAll(inventory: Inventory, { cluster, machines, hosts }: Claims): Promise<void> {
  const claims = machines.flatMap(({ name: machine }) => {
    const host = hosts.get(machine)?.name;
    return host === undefined ? [] : [{ host, claimant: { cluster, machine } }];
  });
  for (const { host, claimant } of claims) {
    if (await inventory.claim(host, claimant)) continue;
    const { claim = { ...claimant, at: 0 } } = await inventory.find(host);
    await Promise.all(claims.map((own) => inventory.release(own.host, own.claimant)));
    throw new HostInUseError(host, claim);
  }
}

async function noteMachine(inventory: Inventory, cluster: ClusterIdentity, machine: Machine, host: Host): Promise<void> {
  const { name, uid, role, owner, version, failureDomain } = machine;
  await inventory.noteMade(host.name, { cluster, machine: name }, { uid, role, owner, version, ...defined({ failureDomain }) });
  // Drops host check failures that the adopted cluster itself causes. Otherwise they would keep new Machines off the host even after it is
  // cleaned.
  await inventory.update(host.name, ({ findings, ...rest }) => ({
    ...(rest.facts?.nodeAddress === machine.address ? rest : withNodeAddress(rest, machine.address)),
    ...defined({ findings: findings?.filter(({ check }) => !ofItsCluster.includes(check)) }),
  }));
}

/**
 * Returns a function that extracts etcd's tools from the software archive. Caches them per file, because reading the archive takes
 * seconds, or a minute on a busy worker.
 */
function createToolsReader(): (software: Delivered) => Promise<readonly Uint8Array[]> {
  const tools = new Map<string, Promise<readonly Uint8Array[]>>();
  return ({ id, files }) => tools.getOrInsertComputed(id, async () => (await Promise.all(files.map(pickTools))).flat());
}

async function pickTools(file: DeliveredFile): Promise<readonly Uint8Array[]> {
  const archive = pipeline((await file.open())(), createGunzip(), () => undefined);
  const pieces: Uint8Array[] = [];
  for await (const piece of pickFromTar(archive, ownTools)) pieces.push(piece);
  return pieces;
}

/** Saves the adopted cluster's record, with a higher version if an earlier attempt saved a different record. */
async function save(records: KubeadmTakeOver['records'], record: ClusterRecord): Promise<void> {
  const before = await records.load(record.identity.uid);
  if (before === undefined) return void (await records.save(record));
  const revision = isDeepStrictEqual(before.desired, record.desired) ? before.revision : before.revision + 1;
  const next = { ...record, revision, version: before.version };
  if (!isDeepStrictEqual(before, next)) await records.save({ ...next, version: before.version + 1 });
}
