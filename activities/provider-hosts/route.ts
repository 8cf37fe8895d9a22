import { Context } from '@temporalio/activity';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';
import type { createAdoptActivities } from '../adopt/adopt-activities.ts';
import { readBackup } from '../backup/read-backup.ts';
import { createSurveyActivities } from '../recovery/survey-activities.ts';
import type { createObserveActivities } from '../watch/observe-activities.ts';
import type { createPreviewActivities } from '../helm/preview-activities.ts';
import type { createPlanActivities } from '../watch/plan-activities.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { createRecoverOntoActivities } from '../recovery/recover-onto-activities.ts';
import type { createRequestActivities } from '../requests/request-activities.ts';
import { AdmissionRefusedError } from '../requests/request-errors.ts';
import type { createSeedActivities } from '../recovery/seed-activities.ts';
import type { Services } from '../runtime/services.ts';
import type { createSupportActivities } from '../support/support-activities.ts';
import { HostAwayError, type RunOnHost } from '../temporal/run-on-host.ts';
import type { createRiskActivities } from '../watch/risk-activities.ts';
import type { createUptimeActivities } from '../watch/uptime-activities.ts';
import type { createLookActivities } from '../backup-server/look-activities.ts';
import type { createContinuationActivities } from '../continuation/continuation-activities.ts';

type Activities = Pick<
  ReturnType<typeof createRequestActivities>,
  'describeInstallation' | 'admitCluster' | 'readMachineLogs' | 'syncKubeconfig'
> &
  Pick<ReturnType<typeof createPlanActivities>, 'observePlanFacts' | 'findNodeDrift' | 'checkEncryptionChange' | 'previewManifest'> &
  Pick<ReturnType<typeof createRecoverOntoActivities>, 'checkSource'> &
  ReturnType<typeof createPreviewActivities> &
  ReturnType<typeof createRiskActivities> &
  ReturnType<typeof createUptimeActivities> &
  ReturnType<typeof createLookActivities> &
  ReturnType<typeof createObserveActivities> &
  ReturnType<typeof createAdoptActivities> &
  Pick<ReturnType<typeof createContinuationActivities>, 'continueCluster'> &
  ReturnType<typeof createSeedActivities> &
  ReturnType<typeof createSurveyActivities> &
  ReturnType<typeof createSupportActivities>;
type Name = keyof Activities;
type Input<N extends Name> = Parameters<Activities[N]>[0];
type Result<N extends Name> = Awaited<ReturnType<Activities[N]>>;

/** Activities that must run on a particular provider host, because they use its Docker engine or its loopback interface. */
type EngineActivities = { readonly [N in Name]: (input: Input<N>) => Promise<Result<N>> };

type Deps = Pick<Services, 'host' | 'records' | 'clusters' | 'catalog' | 'keys'> & {
  readonly listHosts: () => Promise<readonly string[]>;
  /** Returns the number of Docker clusters on a host. */
  readonly countClusters: (host: string) => Promise<number>;
  readonly runOn: RunOnHost;
};

/**
 * Wraps activities so that each runs on its cluster's provider host, and forwards the call if that is not this worker's host (ADR 29). Also
 * chooses the provider host of a new cluster.
 */
export function routeToHosts(local: EngineActivities, deps: Deps): EngineActivities {
  const { host: own, listHosts, records, catalog, keys } = deps;

  const on = <N extends Name>(host: string | undefined, activity: N, input: Input<N>): Promise<Result<N>> => {
    if (host === undefined || host === own || host === anyHost) return local[activity](input);
    return deps.runOn({ host, activity, input }, { signal: cancellationSignal(), timeoutMs: Context.current().info.startToCloseTimeoutMs });
  };

  const hostAt = async ({ uid }: ClusterIdentity, { host }: ClusterAllocation): Promise<string> => {
    const record = host === own ? undefined : await records.load(uid);
    return record === undefined ? host : servingHost({ host, desired: record.desired });
  };

  /** Returns the provider host of the cluster with this name, or undefined if there is no such cluster. */
  const hostOf = async (name: string): Promise<string | undefined> => {
    const record = await records.findByName(name);
    if (record === undefined) return undefined;
    const host = record.allocation?.host ?? (await deps.clusters.find(name))?.host;
    return host === undefined ? undefined : servingHost({ host, desired: record.desired });
  };

  const hasOthers = (hosts: readonly string[]): boolean => hosts.some((host) => host !== own);

  const hostOfStored = async (name: string) => (hasOthers(await listHosts()) ? hostOf(name) : own);
  const hostOfBackup = async (request: Input<'seedCluster'>): Promise<string> => {
    const hosts = await listHosts();
    if (!hasOthers(hosts)) return own;
    const read = async () => readBackup(await catalog.open(request, await keys.list(), cancellationSignal()));
    const host = (await hostOf(request.name)) ?? (await read()).manifest.allocation.host;
    return hosts.includes(host) ? host : own;
  };

  /** Counts the Docker clusters of each provider host, and sorts the hosts by that count, lowest first. */
  const countHosts = async (hosts: readonly string[]) => {
    const counted = await Promise.all(hosts.map(async (name) => ({ name, clusters: await deps.countClusters(name) })));
    return counted.toSorted((a, b) => a.clusters - b.clusters);
  };

  /** Runs an activity on one provider host after the other until it succeeds. Throws the errors of all hosts if it never does. */
  const onEmptiest = async <N extends Name>(hosts: readonly string[], activity: N, input: Input<N>): Promise<Result<N>> => {
    const errors: Error[] = [];
    for (const { name: host } of await countHosts(hosts)) {
      try {
        return await on(host, activity, input);
      } catch (error) {
        if (!(error instanceof Error) || cancellationSignal().aborted) throw error;
        errors.push(host === own ? Object.assign(new Error(`on provider host ${own}: ${error.message}`), { name: error.name }) : error);
      }
    }
    const { name } = errors.find((error) => !(error instanceof HostAwayError)) ?? new Error();
    throw Object.assign(new Error(errors.map(({ message }) => message).join('\n')), { name });
  };

  return {
    async describeInstallation(request) {
      const hosts = await listHosts();
      if (!hasOthers(hosts)) return local.describeInstallation(request);
      return { ...(await on(request?.host, 'describeInstallation', request)), hosts: await countHosts(hosts) };
    },

    async admitCluster(request) {
      const { desired, host: wanted } = request;
      const hosts = await listHosts();
      if (wanted !== undefined && !hosts.includes(wanted)) throw refused(`there is no provider host ${wanted}, only ${hosts.join(', ')}`);
      if (isOverSsh(desired)) {
        if (wanted !== undefined) {
          throw refused(`cluster ${desired.name} is reached over SSH, so it is not tied to one provider host; leave out --host`);
        }
        // Checks that the other provider hosts have the Kubernetes software too, because any of them may install it on Machines over SSH.
        await Promise.all(hosts.filter((host) => host !== own).map((host) => on(host, 'previewManifest', { desired }).catch(ignoreAway)));
        return local.admitCluster(request);
      }
      if (hosts.length === 1) return local.admitCluster(request);
      const present = await hostOf(desired.name);
      if (present === undefined) {
        const admitted = await (wanted === undefined ? onEmptiest(hosts, 'admitCluster', request) : on(wanted, 'admitCluster', request));
        return { ...admitted, isPlaced: true };
      }
      if (wanted !== undefined && wanted !== present) {
        throw refused(`cluster ${desired.name} is on provider host ${present}, and cannot move to ${wanted}`);
      }
      return on(present, 'admitCluster', request);
    },

    async previewManifest(request) {
      const hosts = isOverSsh(request.desired) ? [own] : await listHosts();
      if (!hasOthers(hosts)) return local.previewManifest(request);
      const present = await hostOf(request.desired.name);
      return present === undefined ? onEmptiest(hosts, 'previewManifest', request) : on(present, 'previewManifest', request);
    },

    /**
     * Checks the backup on the provider host of the backed-up cluster if possible, because only a worker there can tell whether that
     * cluster is still running.
     */
    async checkSource(request) {
      const hosts = await listHosts();
      if (!hasOthers(hosts)) return local.checkSource(request);
      const source = await hostOf(request.from ?? (await catalog.ownerOf(request.id ?? '', cancellationSignal())));
      const checked = source === undefined ? undefined : await on(source, 'checkSource', request).catch(ignoreAway);
      return checked ?? onEmptiest(hosts, 'checkSource', request);
    },

    /** Only the cluster's provider host can compare with it, but any can read its backup. */
    async lookIntoBackup(request) {
      const host = hasOthers(await listHosts()) ? await hostOf(request.cluster) : own;
      const there = on(host, 'lookIntoBackup', request);
      return request.look.verb === 'diff' ? there : ((await there.catch(ignoreAway)) ?? local.lookIntoBackup(request));
    },

    seedCluster: async (request) => on(await hostOfBackup(request), 'seedCluster', request),
    seedRunningCluster: async (request) => on(await hostOfBackup(request), 'seedRunningCluster', request),

    async collectSupport(request) {
      const needsMachines = ['kubernetes', 'etcd', 'machine'].includes(request.part.kind) && hasOthers(await listHosts());
      return on(needsMachines ? await hostOf(request.name) : own, 'collectSupport', request);
    },

    continueCluster: async (request) => on(await hostOfStored(request.name), 'continueCluster', request),
    findMovedCluster: async (request) => on(await hostOfStored(request.name), 'findMovedCluster', request),
    observePlanFacts: async (request) => on(await hostAt(request.cluster, request.allocation), 'observePlanFacts', request),
    surveyCluster: async (request) => on(await hostAt(request.cluster, request.allocation), 'surveyCluster', request),
    previewReleases: async (request) =>
      on(request.scope && (await hostAt(request.scope.cluster, request.scope.allocation)), 'previewReleases', request),
    findNodeDrift: async (request) => on(await hostAt(request.cluster, request.allocation), 'findNodeDrift', request),
    findWatchedTime: async (request) => on(await hostAt(request.cluster, request.allocation), 'findWatchedTime', request),
    findRisks: async (request) => on(await hostAt(request.cluster, request.allocation), 'findRisks', request),
    checkEncryptionChange: async (request) => on(await hostAt(request.cluster, request.allocation), 'checkEncryptionChange', request),
    observeCluster: async (request) => on(await hostAt(request.cluster.identity, request.cluster.allocation), 'observeCluster', request),
    readMachineLogs: async (request) => on(await hostAt(request.cluster.identity, request.cluster.allocation), 'readMachineLogs', request),
    syncKubeconfig: async (request) => on(await hostAt(request.cluster.identity, request.cluster.allocation), 'syncKubeconfig', request),
  };
}

function isOverSsh(desired: DesiredCluster): boolean {
  return providerOf(desired.controlPlane.infrastructure) === 'ssh';
}

function ignoreAway(error: unknown): undefined {
  if (!(error instanceof HostAwayError)) throw error;
}

function refused(reason: string): AdmissionRefusedError {
  return new AdmissionRefusedError(`${reason}. Nothing was changed.`);
}
