import type { WorkloadManifest } from '../../../api/schema/workloads.ts';
import type { ExtraPods } from './add-pods.ts';
import { classifyPod } from './classify-pod.ts';

/** Returns the Pods that a workload would create, as the scheduler would see them. */
export function podsOf(workload: WorkloadManifest): ExtraPods {
  const { kind, metadata } = workload;
  const { name, namespace = 'default' } = metadata;
  const template = templateOf(workload);
  const { labels = {}, annotations = {} } = template.metadata ?? {};
  // The simulated Pod's controller gets the workload's name. A real ReplicaSet would have a suffix, which the autoscaler does not need.
  const ownerReferences = kind === 'Pod' ? [] : [{ kind: makers[kind] ?? kind, name, uid: '', controller: true }];
  const { spec } = template;
  return {
    name,
    podClass: classifyPod({ metadata: { name, namespace, uid: '', creationTimestamp: '', labels, annotations, ownerReferences }, spec }),
    count: countOf(workload),
  };
}

/** Kinds of the objects that create the Pods of Deployments and CronJobs. */
const makers: Readonly<Partial<Record<WorkloadManifest['kind'], string>>> = { Deployment: 'ReplicaSet', CronJob: 'Job' };

function templateOf(workload: WorkloadManifest) {
  if (workload.kind === 'Pod') return workload;
  return workload.kind === 'CronJob' ? workload.spec.jobTemplate.spec.template : workload.spec.template;
}

/** Returns the number of Pods of a workload; for a CronJob, those of one run. */
function countOf(workload: WorkloadManifest): number {
  if (workload.kind === 'Pod') return 1;
  if (workload.kind !== 'Job' && workload.kind !== 'CronJob') return workload.spec.replicas ?? 1;
  const { parallelism = 1, completions = parallelism } = workload.kind === 'Job' ? workload.spec : workload.spec.jobTemplate.spec;
  return Math.min(parallelism, completions);
}
