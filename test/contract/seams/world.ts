import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import Docker from 'dockerode';
import { byProvider } from '../../../activities/by-provider.ts';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { createBootstrapDataWriter } from '../../../activities/kubeadm/bootstrap-data.ts';
import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { apiAccess } from '../../../activities/kubernetes/api-access.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import type { SshTarget } from '../../../activities/seams/command-runner.ts';
import type { Infrastructure, Provider } from '../../../activities/seams/provider.ts';
import type { ApiAccess, Whereabouts } from '../../../activities/seams/workload-cluster.ts';
import { sshTarget } from '../../../activities/ssh/ssh-target.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { directoryAddress } from '../../../api/store-address.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { createUpgradeActivities } from '../../../activities/upgrade-activities.ts';
import { defined } from '../../../api/defined.ts';
import type { DesiredCluster, DesiredEndpoint } from '../../../api/desired-cluster.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { providerOf } from '../../../api/provider-name.ts';
import type { ClusterAllocation } from '../../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { kubeadmOptions, type KubeadmOptions } from '../../../domain/kubeadm/kubeadm-options.ts';
import type { BootstrapRole } from '../../../domain/kubeadm/scripts.ts';
import type { Machine, MachineRole } from '../../../domain/state/machine.ts';
import type { NodeState } from '../../../domain/node/node-update.ts';
import { flannelImage, releaseOf, supportedMinors, versions } from '../../../node-image/versions.mjs';
import { createHostAccess, type HostAccess } from '../../../workers/hosts.ts';
import { createProviderLookup, createProviders, overSsh } from '../../../workers/providers.ts';

/** Fixture of the contract tests: one cluster and the worker's implementations for it, real or simulated depending on its manifest. */
export type ContractWorld = Provider & {
  readonly cluster: ClusterIdentity;
  readonly allocation: ClusterAllocation;
  readonly scope: { readonly cluster: ClusterIdentity; readonly allocation: ClusterAllocation };
  readonly access: ApiAccess;
  readonly apiServerPort: number;
  readonly desired: DesiredCluster;
  readonly signal: AbortSignal;
  /** Returns a Machine with a name, an address and a port, which does not exist yet. */
  readonly name: (suffix: string, role: MachineRole) => Promise<Machine>;
  /** Creates the Machine, and waits until SSH reaches it. */
  readonly provision: (machine: Machine) => Promise<void>;
  readonly target: (machine: Machine) => SshTarget;
  readonly options: (machine: Machine) => KubeadmOptions;
  /** Writes the bootstrap data for that role as the worker's activity does. */
  readonly writeBootstrapData: (machine: Machine, role: BootstrapRole) => Promise<void>;
  /** Installs the network add-on, without which no Node is Ready. */
  readonly installNetwork: () => Promise<void>;
  readonly uploadConfig: (
    machine: Machine,
    upgrade: { readonly version: string; readonly node: string; readonly step: number },
  ) => Promise<void>;
  readonly upgradeAddons: (machine: Machine, upgrade: { readonly version: string; readonly step: number }) => Promise<void>;
  readonly readNode: (node: string) => Promise<NodeState>;
  /** Returns the data from which an installation that has lost its store can find the cluster. */
  readonly whereabouts: () => Promise<Whereabouts>;
  /** Switches the Machine off without a shutdown. */
  readonly powerOff: (machine: Machine) => Promise<void>;
  readonly markDeleted: () => Promise<void>;
  readonly remove: () => Promise<void>;
};

export type Backend = {
  readonly inMemory: boolean;
  /** Path of the file with the simulator's address and credentials. Real clusters do not use it. */
  readonly simulatorAccess: string;
  readonly powerOff: (cluster: ClusterIdentity, machine: Machine) => Promise<void>;
  /** A provider that is not part of the product. If set, its Machines make up the cluster. */
  readonly third?: (isDeleted: (uid: string) => Promise<boolean>, hosts: HostAccess) => Infrastructure;
  /** Adds hosts to the inventory. */
  readonly hosts?: (access: HostAccess) => Promise<void>;
  /** Endpoint of a cluster on SSH hosts. */
  readonly endpoint?: DesiredEndpoint;
  /** Reads the state of a Node if there is no API server to ask. */
  readonly readNode?: (cluster: ClusterIdentity, node: string) => Promise<NodeState>;
};

export async function createContractWorld(backend: Backend): Promise<ContractWorld> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-seams-'));
  const store = await openFileStore(join(folder, 'store'));
  const box = createSecretBox(await loadStoreKey(join(folder, 'key.json')));
  const records = createClusterRecords(store);
  const secrets = createClusterSecrets({ store, box });
  const credentials = createCredentials({ secrets, now: Date.now });
  const config = {
    store: directoryAddress(folder),
    storeKey: { kind: 'environment', text: '' },
    host: 'local',
    identity: 'test',
    simulatorAccess: backend.simulatorAccess,
    backups: { kind: 'directory', path: join(folder, 'backups'), create: true },
  } as const;
  const apiClients = createApiClients({ credentials, now: Date.now });
  const docker = new Docker();
  const hosts = createHostAccess({ store, box, docker });
  await backend.hosts?.(hosts);
  const providers = createProviders({ config, docker, store, records, secrets, apiClients, hosts });
  const { third } = backend;
  const outside =
    third === undefined
      ? byProvider(providers, { ofCluster: createProviderLookup(records), ofSpec: providerOf })
      : byProvider(
          {
            ...providers,
            third: overSsh(
              third((uid) => records.isDeleted(uid), hosts),
              { secrets, apiClients },
            ),
          },
          { ofCluster: async () => 'third', ofSpec: () => 'third' },
        );
  const writeBootstrapData = createBootstrapDataWriter({ bootstrapper: outside.bootstrapper, secrets, credentials, etcdImageTag });
  const upgrade = createUpgradeActivities({ ...outside, credentials, etcdImageTag });

  const cluster = { installation: store.id, name: `seams-${randomBytes(3).toString('hex')}`, uid: randomUUID() };
  const desired = { ...describeCluster(cluster.name, backend.inMemory), ...defined({ endpoint: backend.endpoint }) };
  const record = { schemaVersion: 1, version: 1, identity: cluster, desired, revision: 1, machines: [], createdAt: Date.now() } as const;
  await records.save(record);
  await secrets.ensure(cluster);
  const signal = AbortSignal.timeout(60 * 60_000);
  const { podCIDR, serviceCIDR, apiServerPort } = desired.network;
  const allocation = await outside.addresses.allocate(
    { cluster, avoid: [podCIDR, serviceCIDR], apiServerPort, ...defined({ endpoint: desired.endpoint }) },
    signal,
  );
  const scope = { cluster, allocation };

  let address = 10;
  const task = (machine: Machine) => ({ ...scope, machine });
  const target = (machine: Machine): SshTarget => sshTarget(task(machine));
  return {
    ...outside,
    cluster,
    allocation,
    scope,
    access: apiAccess(scope),
    apiServerPort,
    desired,
    signal,
    target,
    options: (machine) => kubeadmOptions(desired, machine, 'join'),
    async name(suffix, role) {
      const name = `${cluster.name}-${suffix}`;
      const places = await outside.addresses.claimPlaces({ cluster, names: [name] });
      const owner = role === 'control-plane' ? desired.controlPlane.name : (desired.machineDeployments[0]?.name ?? '');
      const { infrastructure } = desired.controlPlane;
      const place = { address: (allocation.subnet ?? '').replace(/0\/21$/, String(address++)), sshPort: 0, ...places[name] };
      const now = Date.now();
      return {
        name,
        uid: randomUUID(),
        role,
        owner,
        version: versions.kubernetes,
        infrastructure,
        ...place,
        phase: 'Provisioned',
        createdAt: now,
        phaseSince: now,
      };
    },
    async provision(machine) {
      const [sshAuthorizedKey, { privateKey: sshHostKey }] = await Promise.all([
        secrets.ensureSshKey(cluster),
        secrets.ensureHostKey(cluster.uid, machine.uid),
      ]);
      const { name, uid: machineUid, infrastructure: spec, ...facts } = machine;
      await outside.machines.ensure({ ...scope, ...facts, machine: name, machineUid, spec, sshAuthorizedKey, sshHostKey }, signal);
      await outside.machines.install?.(
        { ...scope, machine: name, machineUid, version: machine.version, onProgress: () => undefined },
        signal,
      );
      await outside.waitForSsh(target(machine), { signal, timeoutMs: 600_000, onProgress: () => undefined });
    },
    async writeBootstrapData(machine, role) {
      await new MockActivityEnvironment().run(() => writeBootstrapData({ ...task(machine), desired, role }));
    },
    async installNetwork() {
      const apiServer = { address: allocation.loadBalancerAddress, port: apiServerPort };
      await outside.workload.apply(apiAccess(scope), flannelObjects({ podCIDR, image: flannelImage, apiServer }), signal);
    },
    async uploadConfig(machine, upload) {
      await new MockActivityEnvironment().run(() =>
        upgrade.uploadConfig({ ...task(machine), desired, generation: upload.step * 10 + 1, ...upload }),
      );
    },
    async upgradeAddons(machine, addons) {
      await new MockActivityEnvironment().run(() =>
        upgrade.upgradeAddons({ ...task(machine), desired, generation: addons.step * 10 + 1, ...addons }),
      );
    },
    async readNode(node) {
      if (backend.readNode !== undefined) return backend.readNode(cluster, node);
      const { core } = await apiClients(apiAccess(scope));
      const { metadata, spec } = await core(signal).readNode({ name: node });
      return { labels: metadata?.labels ?? {}, annotations: metadata?.annotations ?? {}, taints: spec?.taints ?? [] };
    },
    async whereabouts() {
      const { infrastructure } = desired.controlPlane;
      const { ca } = await secrets.loadPki(cluster.uid);
      const servers = ['https://127.0.0.1:1', apiAccess(scope).server];
      return { uid: cluster.uid, servers, caCertificate: ca.certificatePem, infrastructure };
    },
    powerOff: (machine) => backend.powerOff(cluster, machine),
    markDeleted: () => records.markDeleted(cluster.uid, Date.now()),
    async remove() {
      await records.markDeleted(cluster.uid, Date.now());
      await outside.deleteCluster(cluster, AbortSignal.timeout(600_000));
      await outside.close();
      await hosts.runner.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

function describeCluster(name: string, inMemory: boolean): DesiredCluster {
  const manifest = generateManifest({ name, kubernetesVersion: versions.kubernetes, controlPlaneMachineCount: 1, workerMachineCount: 1 });
  const parsed = parseManifest(inMemory ? manifest.replaceAll(/docker: *(\{\})?/g, 'inMemory: {}') : manifest);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.cluster;
}

function etcdImageTag(kubernetesVersion: string): string | undefined {
  // Simulated clusters and clusters with a customImage may have a version for which no etcd version is known.
  if (!supportedMinors().some((minor) => kubernetesVersion.startsWith(`${minor}.`))) return undefined;
  const release = releaseOf(kubernetesVersion);
  return release.etcdImageTagIsDefault ? undefined : release.etcdImageTag;
}
