import { X509Certificate } from 'node:crypto';
import type { ClusterScope, MachineTask } from '../seams/cluster-scope.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { EndpointError } from '../hosts/errors.ts';
import type { Services } from '../services/services.ts';
import {
  answerWithinSeconds,
  certifyScript,
  moveKubeconfigsScript,
  printServingCertificateScript,
  tryEndpointScript,
} from '../../domain/kubeadm/endpoint-scripts.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { clusterEndpoint, describeAddress } from '../../domain/network/reach.ts';
import { endpointOf, isServedBySlipway } from '../../domain/rollout/endpoint-move.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

const timeoutMs = (answerWithinSeconds + 20) * 1000;
const unmoved = 'No client was moved to it.';

/** Activities that move a cluster on hosts to the endpoint in their `allocation`. */
export function createEndpointActivities({ provider, runner, workload }: Services) {
  const run = async (task: MachineTask, what: string, script: string): Promise<string> => {
    const target = sshTarget(task);
    const result = await runner.run(target, script, { signal: cancellationSignal(), timeoutMs });
    if (result.exitCode === 0) return result.stdout;
    throw new CommandFailedError({ target, what, result, next: 'The former endpoint is unchanged.' });
  };

  return onHostQueue({
    /** Adds the endpoint's name to the certificate of a control plane's API server. All its other names stay. */
    async certifyEndpoint(task: MachineTask & { readonly desired: DesiredCluster }): Promise<void> {
      const { host } = endpointOf(task.allocation);
      const pem = await run(task, "reading the API server's certificate", printServingCertificateScript);
      if (pem === '') return;
      const names = new X509Certificate(pem).subjectAltName?.split(', ').map((name) => name.replace(/^[^:]+:/, '')) ?? [];
      if (!names.includes(host)) await run(task, "issuing the API server's certificate", certifyScript(task, [...names, host]));
    },

    /** @throws EndpointError unless the Machine reaches an API server of its cluster at the endpoint, and not through one that is `closing` */
    async tryEndpoint(task: MachineTask & { readonly closing: readonly string[] }): Promise<void> {
      const endpoint = endpointOf(task.allocation);
      const { exitCode, stdout, stderr } = await runner.run(sshTarget(task), tryEndpointScript(endpoint), {
        signal: cancellationSignal(),
        timeoutMs,
      });
      if (exitCode !== 0) {
        const next = isServedBySlipway(endpoint)
          ? 'The network must let hosts take a further address'
          : "Point it to the control planes' API servers, without ending TLS";
        throw new EndpointError(
          `Machine ${task.machine.name} reaches no API server of this cluster at ${describeAddress(endpoint)}: ${stderr.trim()}. ${unmoved} ${next}.`,
        );
      }
      if (!task.closing.includes(stdout.trim())) return;
      throw new EndpointError(
        `${endpoint.host} is a name of ${stdout.trim()}, which Slipway would stop after the move. ${unmoved} Keep the endpoint, and add the name to the API server's certSANs.`,
      );
    },

    /** Fails unless this worker reaches the API at the endpoint. */
    async reachEndpoint(scope: ClusterScope): Promise<void> {
      const access = apiAccess(scope);
      await workload.listNodes(access, AbortSignal.any([cancellationSignal(), AbortSignal.timeout(10_000)])).catch((error: unknown) => {
        throw new Error(
          `Slipway's worker does not reach ${access.server}, although the Machines do. ${unmoved} Give the worker a route to it. ${String(error)}`,
        );
      });
    },

    /** A control plane's kubelet gets its own API server, as after `kubeadm join`, so that it never talks to an older one. */
    async moveKubeconfigs(task: MachineTask & { readonly apiServerPort: number }): Promise<void> {
      const { allocation, machine, apiServerPort } = task;
      const admin = `https://${clusterEndpoint(allocation, apiServerPort)}`;
      const kubelet = machine.role === 'worker' ? admin : `https://${machine.address}:${apiServerPort}`;
      await run(task, 'changing its kubeconfigs', moveKubeconfigsScript({ admin, kubelet }));
    },

    /** Replaces every former endpoint in kubeadm's ConfigMaps, kube-proxy, and workloads that name it. */
    async moveWorkloads(scope: ClusterScope): Promise<void> {
      const to = `https://${describeAddress(endpointOf(scope.allocation))}`;
      for (const former of scope.allocation.formerEndpoints ?? []) {
        await workload.moveEndpoint(
          apiAccess(scope),
          { from: `https://${describeAddress(former)}`, to, keys: 'kept' },
          cancellationSignal(),
        );
      }
    },

    async removeEndpoint(scope: ClusterScope): Promise<void> {
      await provider.endpoint.remove?.(scope, cancellationSignal());
    },
  });
}
