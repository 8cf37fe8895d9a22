import type { Machine } from '../state/machine.ts';

type Named = { readonly identity: { readonly name: string }; readonly machines: readonly Machine[] };
type Found<Cluster> = { readonly cluster: Cluster; readonly machine: Machine };

/**
 * Returns a function that finds the Machine of an alert by its labels. `node`, else `instance`, has the name or the
 * address of its Node, with or without a port. `cluster`, if present, has the name of its cluster. Returns undefined if
 * no Machine or several match.
 * Labels with the prefix `exported_` take precedence. Prometheus adds it if the metric and its target have the same
 * label: the metric's label names the Node that the alert is about, and the target's only the Node on which
 * kube-state-metrics runs.
 */
export function alertedMachines<Cluster extends Named>(
  clusters: readonly Cluster[],
): (labels: Readonly<Record<string, string>>) => Found<Cluster> | undefined {
  const byPlace = new Map<string, readonly Found<Cluster>[]>();
  for (const cluster of clusters) {
    for (const machine of cluster.machines) {
      for (const place of [machine.name, machine.address]) byPlace.set(place, [...(byPlace.get(place) ?? []), { cluster, machine }]);
    }
  }
  return (labels) => {
    const { place, cluster } = readAlertLabels(labels);
    const found = (byPlace.get(place) ?? []).filter(({ cluster: { identity } }) => !cluster || identity.name === cluster);
    return found.length === 1 ? found[0] : undefined;
  };
}

/** Returns the Node and the cluster that an alert's labels name, each "" if they name none. */
export function readAlertLabels(labels: Readonly<Record<string, string>>): { readonly place: string; readonly cluster: string } {
  const own = (name: string): string => labels[`exported_${name}`] || labels[name] || '';
  return { place: (own('node') || own('instance')).replace(/:\d+$/, ''), cluster: own('cluster') };
}
