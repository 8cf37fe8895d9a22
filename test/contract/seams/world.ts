import { randomBytes, randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { MockActivityEnvironment } from '@temporalio/testing';
import Docker from 'dockerode';
import { expect } from 'vitest';
import { byProvider } from '../../../activities/providers/by-provider.ts';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { createBootstrapDataWriter } from '../../../activities/kubeadm/bootstrap-data.ts';
import { createApiClients } from '../../../activities/kubernetes/api-client.ts';
import { apiAccess } from '../../../activities/kubernetes/api-access.ts';
import { createCredentials } from '../../../activities/pki/cluster-credentials.ts';
import type { SshTarget } from '../../../activities/seams/command-runner.ts';
import type { Infrastructure } from '../../../activities/seams/provider.ts';
import type { ApiServerLocation } from '../../../activities/seams/workload-cluster.ts';
import { sshTarget } from '../../../activities/ssh/ssh-target.ts';
import { directoryAddress } from '../../../api/store-address.ts';
import type { Restore } from '../../../domain/kubeadm/restore-data.ts';
import { createUpgradeActivities } from '../../../activities/entry/upgrade-activities.ts';
import { defined } from '../../../api/defined.ts';
import type { DesiredCluster, DesiredEndpoint } from '../../../api/desired-cluster.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { providerOf } from '../../../api/provider-name.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { kubeadmOptions } from '../../../domain/kubeadm/kubeadm-options.ts';
import type { BootstrapRole, KubeadmStage } from '../../../domain/kubeadm/scripts.ts';
import type { Machine, MachineRole } from '../../../domain/state/machine.ts';
import type { NodeState } from '../../../domain/node/node-update.ts';
import { flannelImage, versions } from '../../../api/versions.mjs';
import { createHostAccess, type HostAccess } from '../../../workers/hosts.ts';
import { createProviderLookup, createProviders, overSsh, etcdImageTag } from '../../../workers/providers.ts';
import { openTestStore } from '../../integration/store/open-store.ts';

/** Fixture of the contract tests: a real or simulated cluster, and the clients with which the Temporal worker manages it. */
export type ContractWorld = Awaited<ReturnType<typeof createContractWorld>>;

type Backend = {
  readonly inMemory: boolean;
  /** Path of the file with the simulator's address and credentials. Real clusters do not use it. */
  readonly simulatorAccess: string;
  readonly powerOff: (cluster: ClusterIdentity, machine: Machine) => Promise<void>;
  /** Creates a test-only provider. If set, the cluster's Machines come from that provider. */
  readonly third?: (isDeleted: (uid: string) => Promise<boolean>, hosts: HostAccess) => Infrastructure;
  /** Adds the SSH hosts that the test's cluster needs to the host inventory. */
  readonly hosts?: (access: HostAccess) => Promise<void>;
  /** Endpoint of a cluster on SSH hosts. */
  readonly endpoint?: DesiredEndpoint;
};

export const quiet = (): void => undefined;

export async function createContractWorld(backend: Backend) {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-seams-'));
  const { store, box, records, secrets } = await openTestStore(folder);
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
  const third = backend.third?.((uid) => records.isDeleted(uid), hosts);
  const outside =
    third === undefined
      ? byProvider(providers, { ofCluster: createProviderLookup(records), ofSpec: providerOf })
      : byProvider(
          { ...providers, third: overSsh(third, { secrets, apiClients }) },
          { ofCluster: async () => 'third', ofSpec: () => 'third' },
        );
  const writeBootstrapData = createBootstrapDataWriter({ bootstrapper: outside.bootstrapper, secrets, credentials, etcdImageTag });
  const upgrade = createUpgradeActivities({ ...outside, secrets, credentials, etcdImageTag });

  const cluster = { installation: store.id, name: `seams-${randomBytes(3).toString('hex')}`, uid: randomUUID() };
  const desired = { ...describeCluster(cluster.name, backend.inMemory), ...defined({ endpoint: backend.endpoint }) };
  const record = { version: 1, identity: cluster, desired, revision: 1, machines: [], createdAt: Date.now() } as const;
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
  const access = apiAccess(scope);
  const options = (machine: Machine) => kubeadmOptions(desired, machine, 'join');
  const run = (machine: Machine, stage: KubeadmStage, generation: number, more: { readonly restore?: Restore } = {}) =>
    outside.bootstrapper.run(
      target(machine),
      { stage, machine, options: options(machine), generation, ...more },
      { signal, onOutput: quiet },
    );
  const writeData = async (machine: Machine, role: BootstrapRole): Promise<void> => {
    await new MockActivityEnvironment().run(() => writeBootstrapData({ ...task(machine), desired, role }));
  };
  return {
    ...outside,
    cluster,
    allocation,
    scope,
    access,
    apiServerPort,
    desired,
    signal,
    target,
    /** Runs one stage of kubeadm, such as "init" or "join", on a Machine. */
    run,
    /** Writes a Machine's bootstrap data for the given role, as the worker's activity does. */
    writeBootstrapData: writeData,
    /** Reserves a name, an address and a port for a Machine, and returns its record. Does not create the Machine. */
    name: async (suffix: string, role: MachineRole): Promise<Machine> => {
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
    /** Creates the Machine, and waits until SSH reaches it. */
    provision: async (machine: Machine): Promise<void> => {
      const [sshAuthorizedKey, { privateKey: sshHostKey }] = await Promise.all([
        secrets.ensureSshKey(cluster),
        secrets.ensureHostKey(cluster.uid, machine.uid),
      ]);
      const { name, uid: machineUid, infrastructure: spec, ...facts } = machine;
      await outside.machines.ensure({ ...scope, ...facts, machine: name, machineUid, spec, sshAuthorizedKey, sshHostKey }, signal);
      await outside.machines.install?.({ ...scope, machine: name, machineUid, version: machine.version, onProgress: quiet }, signal);
      await outside.waitForSsh(target(machine), { signal, timeoutMs: 600_000, onProgress: quiet });
    },
    /** Writes a Machine's bootstrap data, runs the given kubeadm stages on it, and expects each to succeed. */
    join: async (machine: Machine, role: BootstrapRole, stages: readonly KubeadmStage[], generation = 1001): Promise<void> => {
      await writeData(machine, role);
      for (const stage of stages) expect(await run(machine, stage, generation)).toMatchObject({ exitCode: 0 });
    },
    /** Makes these Machines the load balancer's backends. */
    serve: async (...machines: readonly Machine[]): Promise<void> => {
      const backends = machines.map((machine) => ({ name: machine.name, address: machine.address, port: apiServerPort }));
      await outside.endpoint.setBackends(scope, backends, signal);
    },
    untilApiAnswers: async (): Promise<void> => {
      while (!(await outside.workload.isReady(access, signal))) await delay(100, undefined, { signal });
    },
    untilReady: (machine: Machine) => outside.workload.waitForNodeReady(access, machine.name, { signal, onProgress: quiet }),
    /** Installs the network add-on, without which no Node is Ready. */
    installNetwork: async (): Promise<void> => {
      const apiServer = { address: allocation.loadBalancerAddress, port: apiServerPort };
      await outside.workload.apply(access, flannelObjects({ podCIDR, image: flannelImage, apiServer }), signal);
    },
    uploadConfig: async (machine: Machine, upload: { version: string; node: string; step: number }): Promise<void> => {
      await new MockActivityEnvironment().run(() =>
        upgrade.uploadConfig({ ...task(machine), desired, generation: upload.step * 10 + 1, retries: 0, ...upload }),
      );
    },
    upgradeAddons: async (machine: Machine, addons: { version: string; step: number }): Promise<void> => {
      await new MockActivityEnvironment().run(() =>
        upgrade.upgradeAddons({ ...task(machine), desired, generation: addons.step * 10 + 1, retries: 0, ...addons }),
      );
    },
    /** Runs a Machine's in-place upgrade as if the cluster had the safeguard auditLog. */
    upgradeAuditedNode: async (machine: Machine): Promise<void> => {
      const audited = { ...desired, controlPlane: { ...desired.controlPlane, safeguards: { auditLog: true } } };
      const request = { desired: audited, generation: 1, retries: 0, version: machine.version, step: 1, part: 'node' } as const;
      await new MockActivityEnvironment().run(() => upgrade.upgradeNode({ ...task(machine), ...request }));
    },
    readNode: async (node: string): Promise<NodeState> => {
      return (await outside.workload.readNodes(access, signal)).find(({ name }) => name === node) ?? expect.unreachable(`no Node ${node}`);
    },
    /** Returns the cluster's UID, API addresses, CA and infrastructure: what Slipway needs to find the cluster after losing its store. */
    whereabouts: async (): Promise<ApiServerLocation> => {
      const { infrastructure } = desired.controlPlane;
      const { ca } = await secrets.loadPki(cluster.uid);
      const servers = ['https://127.0.0.1:1', access.server];
      return { uid: cluster.uid, servers, caCertificate: ca.certificatePem, infrastructure };
    },
    /** Switches the Machine off without a shutdown. */
    powerOff: (machine: Machine) => backend.powerOff(cluster, machine),
    markDeleted: () => records.markDeleted(cluster.uid, Date.now()),
    remove: async () => {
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
