import { type Carrier, requireUnused } from './set-up-load-balancer.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import { EndpointError, OwnersEndpointError } from './errors.ts';
import type { HostDeps } from './inventory.ts';
import type { KeepalivedRequest } from '../../domain/hosts/keepalived-config.ts';
import { LoadBalancerError } from '../haproxy/errors.ts';
import type { RunOptions } from '../seams/command-runner.ts';
import { askAll, createRunOnHost } from './run-on-host.ts';
import { chooseLinks, explainHolders, parseBalancerLook } from '../../domain/hosts/balancer-state.ts';
import { dropAddress } from '../../domain/kubeadm/virtual-address.ts';
import { findAddressDrift, holdAddressScript, lookForAddressScript, lookForKeepalivedScript } from '../../domain/hosts/address-scripts.ts';
import { installTools } from '../../domain/hosts/system/linux.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';

/** It is short, so that one unresponsive host does not time out a health check. */
const lookTimeoutMs = 3_000;
const changeTimeoutMs = 20_000;
const installTimeoutMs = 4 * 60_000;

/** Runs keepalived on a cluster's control planes, which then hold the endpoint's address themselves. */
export function createVirtualAddress({ inventory, runner }: HostDeps): Endpoint {
  const run = createRunOnHost(runner);

  const look = async ({ cluster, allocation }: ClusterScope, options: RunOptions, also = '') => {
    const entries = (await inventory.listOf(cluster)).filter(({ claim }) => claim?.made?.role === 'control-plane');
    const script = `${also}\n${lookForAddressScript(allocation.loadBalancerAddress)}`;
    return askAll(
      entries.map(({ host }) => host),
      async (host) => ({
        host,
        machine: entries.find((entry) => entry.host === host)?.claim?.machine,
        look: parseBalancerLook((await run(host, 'looking for keepalived', script, options)).stdout),
      }),
    );
  };

  const setBackends: Endpoint['setBackends'] = async (scope, backends, signal) => {
    const { loadBalancerAddress: virtualAddress, onControlPlanes } = scope.allocation;
    if (onControlPlanes === undefined) throw new TypeError('the control planes do not hold the endpoint');
    const options = { signal, timeoutMs: changeTimeoutMs };
    // A host that does not answer is left to the drift check.
    const { answers, silent } = await look(scope, options, lookForKeepalivedScript);
    const hosts = backends.map(({ address }) => address).toSorted();
    const holders = answers.flatMap((carrier) =>
      backends
        .filter(({ name }) => name === carrier.machine)
        .map(({ address, port }) => ({
          ...carrier,
          script: scriptFor(carrier, address, { ...onControlPlanes, virtualAddress, port, hosts }),
        })),
    );
    if (holders.length === 0 && backends.length > 0 && silent[0] !== undefined) throw silent[0];
    await untilAllEnded(
      holders
        .filter((holder) => holder.look.missing.length > 0)
        .map(({ host, look: { missing } }) =>
          run(host, `installing ${missing.join(', ')}`, installTools(missing, host.packageRepository), {
            signal,
            timeoutMs: installTimeoutMs,
          }),
        ),
    );
    if (holders[0] !== undefined && answers.every((each) => each.look.config === '')) {
      await requireUnused(run, holders[0], virtualAddress, signal);
    }
    // A leaving host goes while its peers still listen to it. A new one comes when they send to it.
    for (const { host } of answers.filter((each) => each.look.config !== '' && !backends.some(({ name }) => name === each.machine))) {
      await run(host, 'giving up the virtual address', dropAddress(virtualAddress), options);
    }
    for (const { host, script } of holders.toSorted((a, b) => Number(b.look.active) - Number(a.look.active))) {
      await run(host, 'starting keepalived', script, options);
    }
  };

  return {
    // Nothing runs before the first backend.
    ensure: async () => undefined,
    setBackends,
    remove: (scope, signal) => setBackends(scope, [], signal),
    async listBackends(scope, signal) {
      const address = scope.allocation.loadBalancerAddress;
      const { answers } = await look(scope, { signal, timeoutMs: lookTimeoutMs });
      const holding = answers.filter((each) => each.look.links.some((link) => link.address === address));
      if (holding.length > 1) {
        throw new LoadBalancerError(
          `${explainHolders(
            holding.map(({ host }) => ({ host: host.name, holds: true })),
            address,
          )}.`,
        );
      }
      // No proxy checks the API servers, so callers ask their kubelets.
      throw new OwnersEndpointError();
    },
    async checkHosts(scope, signal) {
      const { answers } = await look(scope, { signal, timeoutMs: lookTimeoutMs });
      const reasons = findAddressDrift(
        answers.map((each) => ({ name: each.host.name, address: each.host.facts?.nodeAddress ?? each.host.address, look: each.look })),
      );
      return reasons.length === 0 ? undefined : { action: 'repair', reasons };
    },
  };
}

function scriptFor({ host, look }: Carrier, address: string, request: Omit<KeepalivedRequest, 'own' | 'interface'>): string {
  const links = chooseLinks(look, { address, virtualAddress: request.virtualAddress });
  if (typeof links !== 'string') return holdAddressScript({ ...request, own: { address, interface: links.own }, interface: links.virtual });
  const why = address === request.virtualAddress ? `${address} is its own address` : links;
  throw new EndpointError(
    `host ${host.name} cannot hold the endpoint: ${why}. Nothing was changed there. Choose an unused address of a network that all control planes are in`,
  );
}
