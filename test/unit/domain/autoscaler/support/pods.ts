import type { KubernetesPod } from '../../../../../domain/autoscaler/read/kubernetes-pod.ts';

type Parts = {
  readonly metadata?: Partial<KubernetesPod['metadata']>;
  readonly spec?: Partial<KubernetesPod['spec']>;
  readonly status?: KubernetesPod['status'];
};

let made = 0;

/** A Pod of a ReplicaSet as the API returns it, for which the scheduler found no Node. */
export function kubernetesPod({ metadata, spec, status }: Parts = {}): KubernetesPod {
  made += 1;
  return {
    metadata: {
      name: `web-${made}`,
      namespace: 'default',
      uid: `uid-${made}`,
      creationTimestamp: '2026-12-20T10:00:00Z',
      labels: { app: 'web' },
      ownerReferences: [{ kind: 'ReplicaSet', name: 'web', uid: 'web', controller: true }],
      ...metadata,
    },
    spec: { containers: [{ resources: { requests: { cpu: '100m', memory: '128Mi' } } }], ...spec },
    status: status ?? { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }] },
  };
}
