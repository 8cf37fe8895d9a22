import type { DrainPod } from './drain-pod.ts';

/** `startedAt` is the start of its oldest running container in epoch milliseconds; Infinity if none runs. */
export type RotatedPod = DrainPod & { readonly hasToken: boolean; readonly startedAt: number };

/** True if a Pod has a service-account token and started before `renewedAt`. It may have read ca.crt and the token only at its start. */
export function mayHaveOldKeys({ hasToken, startedAt }: RotatedPod, renewedAt: number): boolean {
  return hasToken && startedAt < renewedAt;
}

type Restarts = {
  /** The Pods before the first restart, and now. */
  readonly first: readonly RotatedPod[];
  readonly pods: readonly RotatedPod[];
  /** UIDs of the Pods to restart. */
  readonly old: ReadonlySet<string>;
  /** False: only those of kube-proxy, CoreDNS and flannel. */
  readonly all: boolean;
};

/**
 * Chooses the Pods to evict now: a tenth of each controller's, once it has as many ready Pods as at first. That protects workloads without
 * a budget too. A Job's Pods would lose their work, and those without a controller would not come back.
 */
export function decideRestarts({ first, pods, old, all }: Restarts) {
  const chosen = (each: readonly RotatedPod[]) =>
    Map.groupBy(
      each.filter((pod) => (all || isOwn(pod)) && !['Job', 'Node', undefined].includes(pod.controller?.kind)),
      nameController,
    );
  const [before, now] = [chosen(first), chosen(pods)];
  const groups = [...before].flatMap(([name, earlier]) => {
    const own = now.get(name) ?? [];
    const left = own.filter(({ uid }) => old.has(uid));
    const isWhole = countReady(own) >= countReady(earlier) && own.every(({ deletingSince }) => deletingSince === undefined);
    if (!earlier.some(({ uid }) => old.has(uid)) || (isWhole && left.length === 0)) return [];
    return [{ name, evicted: isWhole ? left.slice(0, Math.ceil(own.length / 10)) : [] }];
  });
  const action = groups.length === 0 ? 'done' : 'restart';
  return {
    action,
    evicted: groups.flatMap(({ evicted }) => evicted),
    reasons: groups.slice(0, 5).map(({ name }) => `the Pods of ${name}`),
  } as const;
}

const nameController = ({ namespace, controller }: RotatedPod): string => `${controller?.kind} ${namespace}/${controller?.name}`;
const countReady = (pods: readonly RotatedPod[]): number =>
  pods.filter(({ ready, deletingSince }) => ready && deletingSince === undefined).length;

function isOwn({ namespace, labels = {} }: RotatedPod): boolean {
  return namespace === 'kube-flannel' || (namespace === 'kube-system' && ['kube-proxy', 'kube-dns'].includes(labels['k8s-app'] ?? ''));
}

const namedAtMost = 30;

/** Returns a line for each kind that has names. */
export function describeDependents(byKind: Readonly<Record<string, readonly string[]>>): readonly string[] {
  return Object.entries(byKind).flatMap(([kind, names]) => {
    const more = names.length > namedAtMost ? ` and ${names.length - namedAtMost} more` : '';
    return names.length === 0 ? [] : `${kind}: ${names.slice(0, namedAtMost).join(', ')}${more}`;
  });
}
