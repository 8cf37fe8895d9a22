import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { listOwnPlaces } from '../../domain/hosts/system/proxy.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { prepareEgress } from '../egress/egress-setup.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { onHostQueue } from '../runtime/placement.ts';

const atOnce = 10;

type Request = ClusterScope & {
  readonly desired: DesiredCluster;
  /** The Machines that the step knows. They reach each other without the proxy. */
  readonly machines: readonly Machine[];
  /** Names of the Machines to configure. */
  readonly only: readonly string[];
  /** True on a host that has yet to install its packages. */
  readonly beforeSoftware?: true;
};

export function createEgressActivities({ bootstrapper, secrets }: Services) {
  return onHostQueue({
    /** Writes the manifest's ClusterEgress to Machines, or removes its files if the manifest has none. */
    async configureEgress(request: Request): Promise<void> {
      const { cluster, allocation, desired, machines, only, beforeSoftware } = request;
      const own = listOwnPlaces(desired.network, allocation, machines);
      const movedTo = allocation.formerEndpoints && allocation.loadBalancerAddress;
      const setup = desired.egress && (await prepareEgress(secrets, desired.egress, { own, hasRuntime: beforeSoftware !== true, movedTo }));
      const chosen = machines.filter(({ name }) => only.includes(name));
      await inBatches(chosen, atOnce, (machine) => {
        reportProgress({ phase: 'proxy and registries', waitingFor: `Machine ${machine.name}` });
        return bootstrapper.configureEgress(sshTarget({ cluster, machine }), setup, cancellationSignal());
      });
    },
  });
}
