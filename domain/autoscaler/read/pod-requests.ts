import type { KubernetesContainer, KubernetesPod } from './kubernetes-pod.ts';
import type { Resources } from '../pod-class.ts';
import { parseResources } from './quantity.ts';

type Amounts = Record<string, number>;

/**
 * Returns a Pod's effective resource requests as the scheduler computes them: the peak over its lifetime. The peak is either an init
 * container plus the sidecars started before it, or all regular containers plus all sidecars.
 */
export function podRequests({ spec }: KubernetesPod): Resources {
  const running: Amounts = {};
  for (const container of spec.containers) add(running, requestsOf(container));
  const sidecars: Amounts = {};
  const starting: Amounts = {};
  for (const container of spec.initContainers ?? []) {
    const own = requestsOf(container);
    if (container.restartPolicy === 'Always') add(sidecars, own);
    raise(starting, container.restartPolicy === 'Always' ? sidecars : add({ ...sidecars }, own));
  }
  const most = raise(add(running, sidecars), starting);
  // A resource with a Pod-level limit but no request gets the limit as its request, as the API server defaults it.
  const limits = Object.entries(parseResources(spec.resources?.limits)).filter(([resource]) => most[resource] === undefined);
  const whole = Object.entries({ ...Object.fromEntries(limits), ...parseResources(spec.resources?.requests) });
  Object.assign(most, Object.fromEntries(whole.filter(([resource]) => isOfPods(resource))));
  add(most, parseResources(spec.overhead));
  return Object.fromEntries(Object.entries(most).filter(([, amount]) => amount > 0));
}

/** Returns whether a resource can be requested for the whole Pod, so that its containers share it. */
function isOfPods(resource: string): boolean {
  return resource === 'cpu' || resource === 'memory' || resource.startsWith('hugepages-');
}

function requestsOf({ resources }: KubernetesContainer): Amounts {
  return parseResources({ ...resources?.limits, ...resources?.requests });
}

function add(sum: Amounts, amounts: Resources): Amounts {
  for (const [resource, amount] of Object.entries(amounts)) sum[resource] = (sum[resource] ?? 0) + amount;
  return sum;
}

function raise(most: Amounts, amounts: Resources): Amounts {
  for (const [resource, amount] of Object.entries(amounts)) most[resource] = Math.max(most[resource] ?? 0, amount);
  return most;
}
