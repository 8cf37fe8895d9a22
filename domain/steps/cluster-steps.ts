import { defineStep, noInput } from './define-step.ts';
import { recordDefragmentation, recordRenewal } from './record-maintenance.ts';

/** Steps that begin, maintain and end a cluster. */

export const ensureInfrastructureStep = defineStep({
  id: 'infrastructure',
  workflow: 'ensureInfrastructure',
  shown: { mark: '+', plan: 'prepare network, endpoint and keys', progress: 'infrastructure', history: 'create', isRoutine: true },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: (state) => ({ ...state, infrastructureReady: true }) },
  isObsolete: () => false,
});

export const renewCertificatesStep = defineStep({
  id: 'renew-certificates',
  workflow: 'renewCertificates',
  shown: { mark: '~', plan: "renew the control plane's certificates", progress: 'renew certificates', history: 'renew certificates' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 15 },
  sees: 'all Machines',
  input: noInput,
  record: { done: recordRenewal },
  isObsolete: () => false,
});

export const defragmentEtcdStep = defineStep({
  id: 'defragment-etcd',
  workflow: 'defragmentEtcd',
  shown: { mark: '~', plan: 'compact and defragment etcd', progress: 'defragment etcd', history: 'defragment etcd' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: noInput,
  record: { done: recordDefragmentation },
  isObsolete: () => false,
});

export const deleteClusterStep = defineStep({
  id: 'delete',
  workflow: 'deleteCluster',
  shown: { mark: '-', plan: 'delete everything', progress: 'delete', history: 'delete' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'cluster',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: ({ recovery }) => ({ isRecovery: recovery !== undefined }),
  record: {},
  isObsolete: () => false,
});

export const releaseClusterStep = defineStep({
  id: 'release',
  workflow: 'releaseCluster',
  shown: { mark: '-', plan: "forget the cluster's keys and hosts", progress: 'release', history: 'release' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  // The cluster keeps running, but Slipway loses it for good.
  destroys: 'cluster',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: {},
  isObsolete: () => false,
});
