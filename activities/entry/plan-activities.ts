import type { ClusterCheck } from '../../api/cluster-check.ts';
import { defined } from '../../api/defined.ts';
import { readSealedText } from '../../api/secrets/sealed-text.ts';
import { mapSecretsAsync } from '../../api/secrets/map-secrets.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { type TransitionResult, checkTransitions } from '../../api/topology/transitions.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Drift } from '../../domain/plan/find-drift.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { findNodeDrift } from '../../domain/node/node-drift.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import type { HostRequests } from '../../domain/hosts/choose-hosts.ts';
import type { FreeHosts } from '../../domain/rollout/upgrade-way.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { createEncryptionCheck } from '../keys/check-encryption.ts';
import { askFirstServing } from '../etcd/ask-serving.ts';
import { fetchCharts } from '../helm/fetch-charts.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { dataPatienceMs, readData } from '../kubernetes/read-data.ts';
import { runCheck } from '../kubernetes/run-check.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { checkImages } from './request-activities.ts';
import type { Services } from '../services/services.ts';
import { createObserver } from '../watch/observer.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { isOverSsh, toCluster, withRoutes } from '../runtime/placement.ts';
import type { HeldData } from '../../domain/state/observation.ts';
import { keepPodNetwork } from '../../domain/state/new-cluster.ts';
import { previewForReader } from '../helm/preview-for-reader.ts';

/** Timeout in milliseconds for each read of a cluster's state. After it the result counts as unknown, and the planner waits. */
const patienceMs = 8000;
/** Timeout for reading etcd's members, which takes up to three etcdctl commands in a row. Each takes seconds on a busy Machine. */
const etcdPatienceMs = 15_000;

/**
 * Activities that read a cluster's workflow state, Nodes, machines and etcd for the planner. They change nothing.
 * @param compare compares a cluster that did not answer at the worker's start with the store, before the planner acts on its first answer
 */
export function createPlanActivities(services: Services, compare?: (uid: string) => Promise<void>) {
  const { clusters, records, provider, workload, members, bootstrapper, secrets, box, now } = services;
  const observe = createObserver({ now, patienceMs });
  const observeEtcd = createObserver({ now, patienceMs: etcdPatienceMs });
  const observeAll = createObserver({ now, patienceMs: dataPatienceMs });

  const readWithMoves = async (scope: ClusterScope, signal: AbortSignal): Promise<readonly HeldData[]> => {
    const data = await readData(workload, apiAccess(scope), signal);
    const moved = data.some(({ placed }) => placed !== undefined) ? await provider.addresses.listMoved?.(scope, signal) : undefined;
    return data.map((held) => (held.placed && moved ? { ...held, placed: { ...held.placed, moved } } : held));
  };

  const activities = {
    async lookUpCluster(request: { readonly name: string }): Promise<{ readonly state?: ClusterState }> {
      return defined({ state: await clusters.find(request.name) });
    },

    /** Observes Nodes, machines, etcd and control-plane components in parallel, and free hosts, data and checks if asked for. */
    async observePlanFacts(
      request: ClusterScope & {
        readonly machines: readonly Machine[];
        readonly data?: boolean;
        readonly hosts?: HostRequests;
        readonly checks?: readonly ClusterCheck[];
      },
    ): Promise<PlanFacts> {
      const { cluster, machines, hosts } = request;
      const access = apiAccess(request);
      const [nodes, infrastructure, etcd, components, freeHosts, data, checks] = await Promise.all([
        observe((signal) => workload.listNodes(access, signal)),
        observe(async (signal) => (await provider.machines.list(cluster, signal)).map(({ machine, state }) => ({ name: machine, state }))),
        observeEtcd((signal) => askFirstServing({ cluster, machines, signal }, (via) => members.observe(via, signal))),
        observe((signal) => workload.listComponents(access, signal)),
        hosts === undefined ? undefined : observe((signal) => countFreeHosts(provider, { cluster, hosts }, signal)),
        request.data === true ? observeAll((signal) => readWithMoves(request, signal)) : undefined,
        request.checks &&
          Promise.all(request.checks.map((check) => runCheck({ workload, access, check, patienceMs, signal: cancellationSignal() }))),
        compare?.(cluster.uid),
      ]);
      return { nodes, infrastructure, etcd, components, ...defined({ freeHosts, data, checks }) };
    },

    /**
     * Returns differences between the manifest and the Nodes' labels, annotations and taints. Empty if the API does not
     * answer.
     */
    async findNodeDrift(
      request: ClusterScope & { readonly desired: DesiredCluster; readonly machines: readonly Machine[] },
    ): Promise<readonly Drift[]> {
      const nodes = await observe((signal) => workload.readNodes(apiAccess(request), signal));
      return nodes.known ? findNodeDrift(request.desired, request.machines, nodes.value) : [];
    },

    checkEncryptionChange: createEncryptionCheck({ bootstrapper, members, secrets, box, now }),

    /** Checks a manifest's variables against the stored ones, by the transition rules of its class. */
    async checkVariableChange(request: { readonly before: SecretValue; readonly after: SecretValue }): Promise<TransitionResult> {
      return checkTransitions(await revealSecret(services, request.before), await revealSecret(services, request.after));
    },

    /** Returns a manifest's specification with its secrets replaced by references, as a real apply would, but stores nothing. */
    async previewManifest(request: {
      readonly desired: DesiredCluster;
      readonly uid?: string;
      readonly fetchId?: string;
      readonly isOfReader?: true;
    }): Promise<DesiredCluster> {
      const { uid = 'new', fetchId } = request;
      const stored = request.uid === undefined ? undefined : (await records.load(request.uid))?.desired;
      const desired = keepPodNetwork(request.desired, stored);
      await checkImages(provider, desired);
      if (request.isOfReader) return previewForReader(services, desired, { uid, stored });
      const withCharts = await fetchCharts(services, desired, {
        isPlan: true,
        fetchId,
        keep: async (archive) => secrets.referenceTo(uid, archive),
      });
      return mapSecretsAsync(withCharts, async (value): Promise<SecretValue> => {
        if ('ref' in value) return value;
        if ('plain' in value) throw new AdmissionRefusedError('a secret of the manifest was sent in plain text; nothing was changed');
        return { ref: secrets.referenceTo(uid, readSealedText(box.unseal(value.sealed, 'manifest'))) };
      });
    },
  };
  return withRoutes(activities, {
    observePlanFacts: toCluster,
    findNodeDrift: toCluster,
    checkEncryptionChange: toCluster,
    async previewManifest({ desired }, { hasOthers, hostOf, runOn, runOnEmptiest }) {
      if (isOverSsh(desired) || !(await hasOthers())) return runOn(undefined);
      const present = await hostOf(desired.name);
      return present === undefined ? runOnEmptiest() : runOn(present);
    },
  });
}

export async function countFreeHosts(
  { addresses }: Services['provider'],
  { cluster, hosts }: Pick<ClusterScope, 'cluster'> & { readonly hosts: HostRequests },
  signal: AbortSignal,
): Promise<FreeHosts> {
  const counts = Object.entries(hosts).map(
    async ([owner, host]) => [owner, (await addresses.countFree?.({ cluster, host }, signal)) ?? Number.MAX_SAFE_INTEGER] as const,
  );
  return Object.fromEntries(await Promise.all(counts));
}
