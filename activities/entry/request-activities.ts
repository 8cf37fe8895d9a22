import { isDelivered, mapSecretsAsync } from '../../api/secrets/map-secrets.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { JumpAccess } from '../../api/host-pool.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import { readSealedText } from '../../api/secrets/sealed-text.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import { sshAddress, type SshReach } from '../../domain/network/reach.ts';
import type { ClusterIdentity, ClusterPlacement } from '../../domain/state/identity.ts';
import { fetchCharts } from '../helm/fetch-charts.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { EngineDescription } from '../docker/describe-engine.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { createKubeconfigActivities } from './kubeconfig-activities.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import type { Infrastructure } from '../seams/provider.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { type Router, ignoreAway, isOverSsh, toReferredCluster, withRoutes } from '../runtime/placement.ts';
import { createSshKey } from '../pki/ssh-keys.ts';
import { lendKey } from '../hosts/host-of-machine.ts';
import { type RunningSoftware, readSoftwareScript, parseOrigins, parseSoftware } from '../../domain/version/running-software.ts';
import { crashesScript, podLogScript } from '../../domain/kubeadm/pod-logs.ts';
import { keepPodNetwork } from '../../domain/state/new-cluster.ts';

type ClusterReference = { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation };
type MachineReference = SshReach & { readonly name: string; readonly uid: string };
/** A CLI request about one Machine. The worker encrypts its answer with `recipient`, the CLI's public key. */
type MachineRequest = { readonly cluster: ClusterReference; readonly machine: MachineReference; readonly recipient: string };
type Admitted = {
  readonly desired: DesiredCluster;
  readonly placement: ClusterPlacement;
  /** True if the cluster is new and was assigned to one of several provider hosts. */
  readonly isPlaced?: true;
};

/** What a worker tells the CLI about its installation and provider host. Includes the public key that the CLI needs to send secrets. */
export type InstallationDescription = EngineDescription & {
  readonly installation: string;
  /** X25519 public key as base64. The CLI seals secrets of manifests to it with the context "manifest". */
  readonly sealingKey: string;
  readonly host: string;
  readonly workerVersion: string;
  /** Address of the worker's Docker engine, for example "unix:///var/run/docker.sock" or "tcp://… (context lab)". */
  readonly dockerEndpoint?: string;
  readonly webUi?: string;
  /** Set if Docker does not answer, and the installation does not need it. */
  readonly needsNoDocker?: boolean;
  /** All provider hosts with the number of their Docker clusters. Undefined: there is only one. */
  readonly hosts?: readonly { readonly name: string; readonly clusters: number }[];
};

/** Activities of the short workflows that the CLI starts. Answers with secrets are sealed to the CLI's key. */
export function createRequestActivities(
  deps: Services & {
    readonly continueCluster: (name: string) => Promise<void>;
    readonly findMoved: Inventory['findMoved'];
    readonly findJumpHost: (target: Pick<SshTarget, 'host' | 'port' | 'hostKey'>) => Promise<JumpAccess | undefined>;
    readonly describe: () => Promise<EngineDescription & { readonly workerVersion: string }>;
  },
) {
  const { provider, records, secrets, runner, box } = deps;

  const activities = {
    ...createKubeconfigActivities(deps),

    /** Describes the installation and the provider host named by `host`. Without `host`, any provider host may answer. */
    async describeInstallation(_request?: { readonly host?: string }): Promise<InstallationDescription> {
      return { installation: deps.installation, sealingKey: box.publicKey, host: deps.host, ...(await deps.describe()) };
    },

    /**
     * Checks that this installation can carry out a manifest, before anything changes. Moves the manifest's secrets into the store and
     * replaces them with references. `host` is the provider host that the user asked for.
     */
    async admitCluster(request: { desired: DesiredCluster; host?: string }): Promise<Admitted> {
      const uid = await records.reserveUid(request.desired.name);
      const desired = keepPodNetwork(request.desired, (await records.load(uid))?.desired);
      const lacksWorkflow = async () => (await records.load(uid)) !== undefined && !(await deps.isManaged(desired.name));
      if ((await lacksWorkflow()) && (await deps.continueCluster(desired.name).then(lacksWorkflow))) {
        throw new AdmissionRefusedError(
          `cluster ${desired.name} is in the store (UID ${uid}), but Temporal has no workflow for it. Nothing was changed. Run: slipway adopt cluster/${desired.name}`,
        );
      }
      await checkImages(provider, desired);
      const withCharts = await fetchCharts(deps, desired, {
        isPlan: false,
        keep: (archive) => secrets.internSecret(uid, archive, 'delivered'),
      });
      const intern = async (value: SecretValue, path: string): Promise<SecretValue> => {
        if ('ref' in value) return value;
        if ('plain' in value) throw new AdmissionRefusedError('a secret of the manifest was sent in plain text; nothing was started');
        const text = readSealedText(box.unseal(value.sealed, 'manifest'));
        return { ref: await secrets.internSecret(uid, text, isDelivered(path) ? 'delivered' : undefined) };
      };
      return {
        desired: await mapSecretsAsync(withCharts, intern),
        placement: { installation: deps.installation, uid, host: deps.host },
      };
    },

    /** Returns secrets of a live cluster's manifests as JSON, by their fingerprints. Leaves out those that the store lacks. */
    async revealSecrets(request: { cluster: string; fingerprints: readonly string[]; recipient: string }): Promise<{ sealed: string }> {
      const { uid } = (await records.findByName(request.cluster))?.identity ?? {};
      const { interned, delivered } = uid === undefined ? { interned: {}, delivered: {} } : await secrets.listReferenced(uid);
      const all: Readonly<Record<string, string>> = { ...interned, ...delivered };
      const texts = Object.fromEntries(request.fingerprints.map((fingerprint) => [fingerprint, all[`${uid}/${fingerprint}`]]));
      return { sealed: seal(request.recipient, JSON.stringify(texts), 'secrets') };
    },

    /** Returns a key that opens only this Machine, and only for two minutes. */
    async issueMachineAccess(request: MachineRequest): Promise<{ sealed: string }> {
      const { uid } = request.cluster.identity;
      const [key, hostKey] = [createSshKey('slipway'), await secrets.ensureHostKey(uid, request.machine.uid)];
      const address = sshAddress(request.machine);
      await lendKey(runner, sshTarget({ cluster: request.cluster.identity, machine: request.machine }), key);
      const moved = address.hostKey === undefined ? undefined : await deps.findMoved(address.hostKey, address);
      const jumpHost = address.hostKey === undefined ? undefined : await deps.findJumpHost({ ...address, ...moved });
      const access = { hostKey: hostKey.publicKey, ...address, ...moved, privateKey: key.privateKey, jumpHost };
      return { sealed: seal(request.recipient, JSON.stringify(access), 'machine-access') };
    },

    /** `unit` is a systemd unit or a static Pod of the control plane. Without it, reads the static Pods that have crashed. */
    async readMachineLogs(request: MachineRequest & { unit?: string; lines: number }): Promise<{ sealed: string }> {
      const target = sshTarget({ cluster: request.cluster.identity, machine: request.machine });
      const [{ unit }, lines] = [request, Math.trunc(request.lines)];
      const script =
        unit === undefined
          ? crashesScript(lines)
          : (podLogScript(unit, lines) ?? `journalctl --no-pager --unit=${quote(unit)} --lines=${lines}`);
      const result = await runner.run(target, script, { signal: cancellationSignal(), timeoutMs: 15_000 });
      return { sealed: seal(request.recipient, scrub(result.stdout), 'logs') };
    },

    /** Returns the versions that run on each Machine, by its name. */
    async readSoftware(request: {
      cluster: ClusterReference;
      machines: readonly MachineReference[];
    }): Promise<Record<string, RunningSoftware>> {
      const signal = cancellationSignal();
      const read = async (machine: MachineReference): Promise<RunningSoftware> => {
        try {
          const target = sshTarget({ cluster: request.cluster.identity, machine });
          const { stdout } = await runner.run(target, readSoftwareScript, {
            signal: AbortSignal.any([signal, AbortSignal.timeout(5_000)]),
            timeoutMs: 5_000,
          });
          return { running: parseSoftware(stdout), origins: parseOrigins(stdout) };
        } catch (error) {
          signal.throwIfAborted();
          return { running: {}, unknown: error instanceof Error ? error.message : String(error) };
        }
      };
      return Object.fromEntries(await Promise.all(request.machines.map(async (machine) => [machine.name, await read(machine)] as const)));
    },
  };
  return withRoutes(activities, {
    readSoftware: toReferredCluster,
    readMachineLogs: toReferredCluster,
    admitCluster: toAdmittingHost,
    describeInstallation: async (request, { hasOthers, runOn, countClusters }) =>
      (await hasOthers()) ? { ...(await runOn(request?.host)), hosts: await countClusters() } : runOn(undefined),
  });
}

/** Checks that the provider can create Machines of each version in the specification. @throws VersionNotAvailableError */
export async function checkImages(
  { images }: Infrastructure,
  { controlPlane, machineDeployments, remediation, network }: DesiredCluster,
): Promise<void> {
  const needsDetector = remediation?.problemDetector !== undefined;
  for (const { version, infrastructure } of [controlPlane, ...machineDeployments]) {
    await images.check({ version, infrastructure, needsDetector, needsNft: network.kubeProxyMode === 'nftables' });
  }
}

/** Also chooses the provider host of a new cluster. */
async function toAdmittingHost(
  { desired, host: wanted }: { readonly desired: DesiredCluster; readonly host?: string },
  router: Router<Admitted>,
): Promise<Admitted> {
  const hosts = await router.hosts();
  if (wanted !== undefined && !hosts.includes(wanted)) throw refusedPlace(`there is no provider host ${wanted}, only ${hosts.join(', ')}`);
  if (isOverSsh(desired)) {
    if (wanted !== undefined) {
      throw refusedPlace(`cluster ${desired.name} is reached over SSH, so it is not tied to one provider host; leave out --host`);
    }
    // Checks that the other provider hosts have the Kubernetes software too, because any of them may install it on Machines over SSH.
    await Promise.all(
      hosts.filter((host) => host !== router.own).map((host) => router.ask(host, 'previewManifest', { desired }).catch(ignoreAway)),
    );
    return router.runOn(undefined);
  }
  if (hosts.length === 1) return router.runOn(undefined);
  const present = await router.hostOf(desired.name);
  if (present === undefined) return { ...(await (wanted === undefined ? router.runOnEmptiest() : router.runOn(wanted))), isPlaced: true };
  if (wanted !== undefined && wanted !== present) {
    throw refusedPlace(`cluster ${desired.name} is on provider host ${present}, and cannot move to ${wanted}`);
  }
  return router.runOn(present);
}

function refusedPlace(reason: string): AdmissionRefusedError {
  return new AdmissionRefusedError(`${reason}. Nothing was changed.`);
}
