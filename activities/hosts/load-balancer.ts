import { setTimeout as delay } from 'node:timers/promises';
import { balancerStatusScript, tryAddressScript } from '../../domain/hosts/balancer-scripts.ts';
import { explainHolders, explainBalancerStatus, mergeBackends, parseBalancerState } from '../../domain/hosts/balancer-state.ts';
import { balancerPaths } from '../../domain/hosts/balancer-units.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { isOrdered, type ClusterAllocation } from '../../domain/network/cluster-network.ts';
import { readSlots } from '../../domain/network/haproxy-config.ts';
import { apiAddress, type HostAndPort } from '../../domain/network/reach.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { backendStates, changeBackends, type RunningHaproxy } from '../haproxy/backends.ts';
import { LoadBalancerError } from '../haproxy/errors.ts';
import { readAnswer, runtimeApiScript, runtimeApiVariables } from '../haproxy/runtime-api.ts';
import { configureEgress } from '../kubeadm/configure-egress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { RunOptions } from '../seams/command-runner.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import { ClusterDeletedError } from '../store/errors.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import { claimLoadBalancer } from './claim-load-balancer.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { listCarriers } from './order-load-balancer.ts';
import { checkOrderedHosts, releaseReplaced, replaceFailedHost } from './replace-load-balancer-host.ts';
import { createRunOnHost, askAll } from './run-on-host.ts';
import { lookAtCarrier, nodeAddress, renderHaproxyFiles, setUpCarriers, type Carrier } from './set-up-load-balancer.ts';

/** Timeout for reading the state of one load balancer host. It is short, so that one unresponsive host does not time out the caller. */
const lookTimeoutMs = 3_000;
const changeTimeoutMs = 10_000;
/**
 * Milliseconds until the load balancer must answer at its address. keepalived takes the address over after about four
 * seconds.
 */
const serveTimeoutMs = 20_000;

/** Runs HAProxy and keepalived on hosts of the inventory. keepalived moves the endpoint's address to a working host. */
export function createHostLoadBalancer(
  deps: HostDeps & { readonly isDeleted: (uid: string) => Promise<boolean>; readonly serveTimeoutMs?: number },
): Endpoint {
  const { inventory, runner } = deps;
  const run = createRunOnHost(runner);

  /** Returns the hosts that are still claimed for the cluster's load balancer. They may be fewer than were originally assigned. */
  const findOwn = async ({ cluster, allocation }: ClusterScope): Promise<readonly Host[]> => {
    const { hosts: names } = loadBalancerOf(allocation);
    const own = isOrdered(allocation.loadBalancer)
      ? await listCarriers(inventory, cluster)
      : (await inventory.listOf(cluster)).flatMap(({ host, claim }) =>
          names.includes(host.name) && claim?.machine === undefined ? host : [],
        );
    if (own.length === 0) {
      throw new LoadBalancerError(
        `cluster ${cluster.name}: none of the hosts ${names.join(', ')} is assigned to its load balancer any more. Nothing was changed.`,
      );
    }
    return own;
  };

  const haproxyOn = (host: Host, { port }: HostAndPort, options: Pick<RunOptions, 'signal' | 'timeoutMs'>): RunningHaproxy => ({
    name: `host ${host.name}`,
    async talk(commands) {
      const variables = Object.entries(runtimeApiVariables(balancerPaths, commands)).map(([name, value]) => `${name}=${quote(value)}\n`);
      const { stdout } = await run(host, 'sending commands to HAProxy', `${variables.join('')}${runtimeApiScript}`, options);
      return readAnswer(stdout, { name: `host ${host.name}`, log: 'journalctl --unit slipway-haproxy' });
    },
    async write(slots) {
      const { haproxy, serverState } = renderHaproxyFiles(port, slots);
      const files = [
        { path: balancerPaths.serverState, mode: '0644', content: serverState },
        { path: balancerPaths.config, mode: '0644', content: haproxy },
      ];
      await runner.writeFiles(hostTarget(host), files, options);
    },
  });

  const untilServing = async (carriers: readonly Carrier[], endpoint: HostAndPort, signal: AbortSignal): Promise<void> => {
    const script = tryAddressScript({ address: endpoint.host, port: endpoint.port });
    const until = performance.now() + (deps.serveTimeoutMs ?? serveTimeoutMs);
    for (;;) {
      const balancers = await Promise.all(
        carriers.map(async ({ host }) =>
          parseBalancerState(
            host.name,
            (await run(host, 'connecting to the virtual address', script, { signal, timeoutMs: changeTimeoutMs })).stdout,
          ),
        ),
      );
      const problem = explainBalancerStatus(balancers, { address: endpoint.host, port: endpoint.port });
      if (problem === undefined) return;
      if (performance.now() > until) throw new LoadBalancerError(`${problem}. The load balancer is unchanged, and Slipway retries.`);
      await delay(500, undefined, { signal });
    }
  };

  return {
    async ensure({ cluster, allocation, egress }, signal) {
      if (await deps.isDeleted(cluster.uid)) {
        throw new ClusterDeletedError(`cluster ${cluster.name} (UID ${cluster.uid}) has been deleted, so its hosts are not changed.`);
      }
      const { hosts: names, virtualRouterID } = loadBalancerOf(allocation);
      const scope = { cluster, allocation };
      const isReplaceable = isOrdered(allocation.loadBalancer);
      // Leaves the serving host as it is meanwhile, because setting it up as the only one would stop keepalived and drop the address.
      if (isReplaceable && (await replaceFailedHost(deps, scope, signal)) === 'pending') return;
      const hosts = await (isReplaceable ? findOwn(scope) : claimLoadBalancer(inventory, cluster, names));
      const { answers: carriers, silent } = await askAll(hosts, (host) => lookAtCarrier(run, host, signal));
      // Setting up a new load balancer fails if one of its hosts does not answer. For a load balancer that already has backends, such a
      // host is skipped.
      // The first of two hosts that are both gone is replaced while the other is still silent.
      const isInUse = carriers.some(({ host, look }) => readSlots(look.config).size > 0 || !names.includes(host.name));
      if (silent[0] !== undefined && !isInUse) throw silent[0];
      const endpoint = heldAddress(allocation);
      if (egress !== undefined) await untilAllEnded(carriers.map(({ host }) => configureEgress(runner, hostTarget(host), egress, signal)));
      await setUpCarriers({ run, carriers, addresses: hosts.map(nodeAddress), endpoint, virtualRouterID, signal });
      await untilServing(carriers, endpoint, signal);
      if (isReplaceable) await releaseReplaced(inventory, scope);
    },
    checkHosts: async (scope, signal) => (isOrdered(scope.allocation.loadBalancer) ? checkOrderedHosts(deps, scope, signal) : undefined),
    async setBackends(scope, backends, signal) {
      const { answers, silent } = await askAll(await findOwn(scope), (host) =>
        changeBackends(haproxyOn(host, heldAddress(scope.allocation), { signal, timeoutMs: changeTimeoutMs }), backends, signal),
      );
      // Succeeds if at least one load balancer host got the new backends. A later drift check updates the others.
      if (answers.length === 0) throw silent[0];
    },
    async listBackends({ cluster, allocation }, signal) {
      const endpoint = heldAddress(allocation);
      const options = { signal, timeoutMs: lookTimeoutMs };
      const { answers, silent } = await askAll(await findOwn({ cluster, allocation }), async (host) => {
        const { stdout } = await run(host, 'checking the load balancer', balancerStatusScript(endpoint.host), options);
        const balancer = parseBalancerState(host.name, stdout);
        return { ...balancer, backends: balancer.running ? backendStates(await haproxyOn(host, endpoint, options).talk([])) : [] };
      });
      if (answers.length === 0) throw silent[0];
      if (!answers.some(({ running }) => running)) return [];
      const problem = explainHolders(answers, endpoint.host);
      if (problem !== undefined) throw new LoadBalancerError(`${problem}.`);
      return mergeBackends(answers);
    },
  };
}

/** Returns the address and port at which the load balancer's hosts listen. */
function heldAddress(allocation: ClusterAllocation): HostAndPort {
  const { host, port } = apiAddress(allocation);
  return { host: allocation.loadBalancer?.virtualAddress ?? host, port };
}

function loadBalancerOf({ loadBalancer }: ClusterAllocation): NonNullable<ClusterAllocation['loadBalancer']> {
  if (loadBalancer === undefined) throw new TypeError('the cluster has no load balancer on hosts');
  return loadBalancer;
}
