import { defined } from '../../api/defined.ts';
import type { WorkloadObject } from '../protocol.ts';
import { key, withWorkloads } from './pods.ts';
import type { Controller, SimulatedCluster, SimulatedPod } from './state.ts';

/** Adds or replaces a Kubernetes object in a simulated cluster. Applying the same object again changes nothing. */
export function applyObject(cluster: SimulatedCluster, object: WorkloadObject): SimulatedCluster {
  const { workloads } = cluster;
  const kind = object.kind === 'Other' ? object.of : object.kind;
  const id = `${kind}/${object.namespace}/${object.name}`;
  const remembered = workloads.applied.includes(id) ? cluster : withWorkloads(cluster, { applied: [...workloads.applied, id] });
  switch (object.kind) {
    case 'Other':
      return remembered;
    case 'Pod':
      return workloads.applied.includes(id) ? cluster : withWorkloads(remembered, { pods: [...workloads.pods, barePod(object)] });
    case 'PodDisruptionBudget': {
      const { kind: _kind, ...budget } = object;
      const others = workloads.budgets.filter(({ namespace, name }) => namespace !== object.namespace || name !== object.name);
      return withWorkloads(remembered, { budgets: [...others, budget] });
    }
    case 'Deployment':
    case 'DaemonSet': {
      const { node: _node, ...rest } = object;
      const controller: Controller = { ...rest, kind: object.kind };
      return withWorkloads(remembered, { controllers: [...workloads.controllers.filter((other) => key(other) !== id), controller] });
    }
  }
}

function barePod(object: Extract<WorkloadObject, { readonly replicas: number }>): SimulatedPod {
  const { namespace, name, labels, emptyDir, graceSeconds, node } = object;
  return { namespace, name, labels, owner: 'none', emptyDir, graceSeconds, ...defined({ node }) };
}
