import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import type { HostRequests } from '../../domain/hosts/choose-hosts.ts';
import { sshReach } from '../../domain/network/reach.ts';
import type { RecoverySurvey } from '../../domain/recovery/decide-recovery.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { controlPlanesOf } from '../../domain/state/machine.ts';
import { OwnersEndpointError } from '../hosts/errors.ts';
import { dataPatienceMs } from '../kubernetes/read-data.ts';
import { askApi } from '../recovery/ask-api.ts';
import { checkImages } from './request-activities.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { ObservedMachine } from '../seams/machines.ts';
import { HostKeyChangedError, SshError } from '../ssh/errors.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { createObserver } from '../watch/observer.ts';
import { countFreeHosts } from './plan-activities.ts';
import { toCluster, withRoutes } from '../runtime/placement.ts';
import type { NewAddresses } from '../../domain/recovery/moved-hosts.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { areMost, compareKeys } from '../keys/has-other-keys.ts';

type SurveyRequest = ClusterScope &
  Pick<NewAddresses, 'endpoint'> & {
    /** The specification that the recovery would restore. */
    readonly desired: DesiredCluster;
    readonly hosts: HostRequests;
    /** Number of control planes that must run for the volumes to be read. Undefined: they are not read. */
    readonly quorum?: number;
    readonly isLost?: true;
  };

const askedWorkers = 5;

const targetOf = (cluster: ClusterIdentity, found: ObservedMachine) =>
  sshTarget({ cluster, machine: { ...found, name: found.machine, uid: found.machineUid } });

export function createSurveyActivities({ provider, bootstrapper, workload, runner, secrets, now }: Services) {
  const hasOtherKeys = async (cluster: ClusterIdentity, running: readonly ObservedMachine[]): Promise<boolean> => {
    const asked = [...controlPlanesOf(running), ...running.filter(({ role }) => role === 'worker').slice(0, askedWorkers)];
    const verdicts = await compareKeys(
      { runner, secrets },
      cluster,
      asked.map((found) => targetOf(cluster, found)),
    );
    return verdicts.includes('differs') || areMost(verdicts, 'refuses');
  };

  const hasOtherHostKey = (cluster: ClusterIdentity, found: ObservedMachine): Promise<boolean> =>
    bootstrapper.readSize(targetOf(cluster, found), cancellationSignal()).then(
      () => false,
      // The reset installs the cluster's key, which a new system lacks, and reports any other failure.
      (error: unknown) => error instanceof HostKeyChangedError,
    );

  const lookAtEndpoint = async (scope: SurveyRequest): Promise<Pick<RecoverySurvey, 'lacksEndpoint' | 'isEndpointDown'>> => {
    const { cluster, allocation, endpoint: { host = allocation.loadBalancerAddress } = {} } = scope;
    const unfit = await provider.endpoint.whyUnfit?.(
      { cluster, allocation: { ...allocation, loadBalancerAddress: host } },
      cancellationSignal(),
    );
    if (unfit !== undefined) {
      return { lacksEndpoint: `${unfit}. Name an unused address of the hosts' network: --control-plane-endpoint ADDRESS` };
    }
    try {
      return (await provider.endpoint.listBackends(scope, cancellationSignal())).length === 0 ? { isEndpointDown: true } : {};
    } catch (error) {
      if (error instanceof OwnersEndpointError) return {};
      if (!(error instanceof SshError)) return { isEndpointDown: true };
      const instead = `slipway recover cluster/NEW --from cluster/${scope.cluster.name}`;
      return { lacksEndpoint: `no host of the load balancer answers. Start one, or make a new cluster: ${instead}. ${error.message}` };
    }
  };

  const activities = {
    /** Finds what a recovery of the cluster would have to work with. Changes nothing. */
    async surveyCluster(request: SurveyRequest): Promise<RecoverySurvey> {
      const { cluster, desired, hosts, quorum = Infinity } = request;
      const signal = cancellationSignal();
      const [found, endpoint, freeHosts, software] = await Promise.all([
        provider.machines.list(cluster, signal),
        lookAtEndpoint(request),
        countFreeHosts(provider, { cluster, hosts }, signal),
        createObserver({ now, patienceMs: dataPatienceMs })(() => checkImages(provider, desired)),
      ]);
      const running = found.filter(({ state, unknown }) => state === 'running' && unknown === undefined);
      const controlPlanes = controlPlanesOf(running);
      // A host that does not answer Slipway may still serve the API.
      const mayServe = controlPlanesOf(found).filter(({ state, unknown }) => state === 'running' || unknown !== undefined);
      const mayHaveOtherKeys = request.isLost === true && abilitiesOf(desired.controlPlane.infrastructure).hasShell;
      const [otherKeys, inApi] = await Promise.all([
        Promise.all(controlPlanes.map(async (each) => ((await hasOtherHostKey(cluster, each)) ? each.machine : []))),
        mayServe.length < quorum ? {} : askApi({ workload, now }, request),
      ]);
      return {
        answering: running.map((each) => ({ name: each.machine, ...sshReach(each) })),
        ...withoutEmpty({ addresses: Object.fromEntries(found.flatMap((each) => (each.ssh ? [[each.machine, each.address]] : []))) }),
        ...defined({ endpoint: request.endpoint }),
        withOtherKey: otherKeys.flat(),
        ...(mayHaveOtherKeys && (await hasOtherKeys(cluster, running)) && { hasOtherKeys: true }),
        freeHosts,
        ...endpoint,
        ...inApi,
        ...defined({ lacksSoftware: software.known ? undefined : software.reason }),
      };
    },
  };
  return withRoutes(activities, { surveyCluster: toCluster });
}
