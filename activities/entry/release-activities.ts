import { listOwnerDuties, type OwnerDuty } from '../../domain/release/owner-duties.ts';
import type { Host } from '../../domain/hosts/host.ts';
import {
  leaveHostScript,
  unmarkNodesScript,
  requestServingCertificatesScript,
  showClusterInfoScript,
} from '../../domain/hosts/machine-scripts.ts';
import type { Safeguards } from '../../api/safeguards.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { hostTarget } from '../hosts/host-target.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { clusterOn, forgetHosts } from '../adopt/behind-fence.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { clusterKeyPath } from '../../domain/kubeadm/paths.ts';
import { removeGuardScript } from '../../domain/hosts/guard-files.ts';

type Deps = HostDeps & {
  readonly records: Pick<ClusterRecords, 'load'>;
  readonly bootstrapper: Pick<Bootstrapper, 'certificatesExpireAt'>;
};

export type ClusterReleasePlan = { readonly hosts: readonly Pick<Host, 'name' | 'address'>[]; readonly duties: readonly OwnerDuty[] };

const readTimeoutMs = 10_000;
const changeTimeoutMs = 2 * 60_000;

/** Leaves a running cluster and its hosts to their owner. */
export function createClusterReleaseActivities({ inventory, runner, records, bootstrapper }: Deps) {
  /** Returns why the script failed on the host, or undefined if it succeeded. */
  const tryOn = async (host: Host, script: string): Promise<string | undefined> => {
    const signal = cancellationSignal();
    try {
      const { exitCode, stderr } = await runner.run(hostTarget(host), script, { signal, timeoutMs: changeTimeoutMs });
      return exitCode === 0 ? undefined : lastLines(stderr, 1).trim() || `exit code ${exitCode}`;
    } catch (error) {
      signal.throwIfAborted();
      return error instanceof Error ? error.message : String(error);
    }
  };

  /** Runs a script on one host after the other until it succeeds. Returns a warning with `advice` if it never does. */
  const tryOnAny = async (hosts: readonly Host[], script: string, advice: string): Promise<readonly string[]> => {
    let failure: string | undefined;
    for (const host of hosts) {
      failure = await tryOn(host, script);
      if (failure === undefined) break;
    }
    return failure === undefined ? [] : [`no control plane could change the cluster (${failure}). ${advice}`];
  };

  const { planClusterRelease, ...onHosts } = {
    /** @throws ClusterNotFoundError */
    planClusterRelease: async ({ cluster }: { readonly cluster: ClusterIdentity }): Promise<ClusterReleasePlan> => {
      const [record, entries, allPools] = await Promise.all([records.load(cluster.uid), inventory.list(), inventory.pools.list(cluster)]);
      if (record === undefined) throw new ClusterNotFoundError(`the store holds no cluster ${cluster.name}`);
      const signal = AbortSignal.any([cancellationSignal(), AbortSignal.timeout(readTimeoutMs)]);
      const ends = await Promise.all(
        joinedControlPlanes(record.machines).map((machine) =>
          bootstrapper.certificatesExpireAt(sshTarget({ cluster, machine }), 'control-plane', signal).catch(() => undefined),
        ),
      );
      const certificatesEndAt = ends.length > 0 && ends.every((end) => end !== undefined) ? Math.min(...ends) : undefined;
      const isOwn = (each: { readonly cluster: ClusterIdentity }): boolean => each.cluster.uid === cluster.uid;
      const ordered = new Set(allPools.flatMap(({ orders }) => orders.filter(isOwn).map(({ id }) => id)));
      const hosts = entries.filter((entry) => clusterOn(entry) === cluster.uid || ordered.has(entry.host.name));
      const pools = allPools.filter(({ uses }) => uses.some(isOwn)).map(({ name }) => name);
      return {
        hosts: hosts.map(({ host: { name, address } }) => ({ name, address })),
        duties: listOwnerDuties({ ...record, ...record.standing, hosts, pools, certificatesEndAt }),
      };
    },

    /** Prepares the cluster's Machines for their owner. Returns failures as warnings, because a dead host must not prevent the release. */
    async leaveHosts({
      cluster,
      safeguards,
    }: {
      readonly cluster: ClusterIdentity;
      readonly safeguards: Safeguards;
    }): Promise<readonly string[]> {
      const entries = (await inventory.listOf(cluster)).filter(({ claim }) => claim?.machine !== undefined);
      const controlPlanes = entries.filter(({ claim }) => claim?.made?.role === 'control-plane').map(({ host }) => host);
      const warnings = entries.map(async ({ host }): Promise<readonly string[]> => {
        const failure = await tryOn(host, `${removeGuardScript}\n${leaveHostScript(host.user, safeguards)}`);
        const next = `Remove the line in ${clusterKeyPath} from authorized_keys of user ${host.user}, then delete that file`;
        return failure === undefined ? [] : [`host ${host.name} still accepts the cluster's SSH key (${failure}). ${next}`];
      });
      warnings.push(tryOnAny(controlPlanes, unmarkNodesScript, 'Remove the annotations cluster.x-k8s.io/* from its Nodes'));
      warnings.push(tryOnAny(controlPlanes, showClusterInfoScript, 'Run "kubeadm init phase bootstrap-token" before a Node joins'));
      if (safeguards.kubeletServingCertificates === true) {
        const advice = 'Add "serverTLSBootstrap: true" to ConfigMap kube-system/kubelet-config before a Node joins';
        warnings.push(tryOnAny(controlPlanes, requestServingCertificatesScript, advice));
      }
      return (await Promise.all(warnings)).flat();
    },

    /** Takes the cluster's hosts out of the inventory and the pools, and changes nothing on them. */
    async forgetReleasedHosts({ cluster }: { readonly cluster: ClusterIdentity }): Promise<void> {
      const orders = (await inventory.pools.list(cluster))
        .flatMap((pool) => pool.orders)
        .filter((order) => order.cluster.uid === cluster.uid);
      for (const order of orders.filter(({ phase }) => phase === 'ready')) await inventory.pools.noteReleased(order);
      await forgetHosts(inventory, cluster);
    },
  };
  return { planClusterRelease, ...onHostQueue(onHosts) };
}
