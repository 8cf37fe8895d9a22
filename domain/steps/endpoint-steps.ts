import type { ClusterAllocation } from '../network/cluster-network.ts';
import { type ClusterState, isInitialized } from '../state/cluster-state.ts';
import { atEndpoint, endpointOf, isSameEndpoint, wantedEndpoint } from '../rollout/endpoint-move.ts';
import { defineStep, noInput } from './define-step.ts';
import { describeAddress } from '../network/reach.ts';
import { forgetReleaseHashes } from '../helm/record-releases.ts';

/** Steps that give a running cluster another endpoint. */

const common = { onMachine: 'nothing', disturbs: 'API', destroys: 'nothing', inPlan: 'listed', isObsolete: () => false } as const;

export const openEndpointStep = defineStep({
  ...common,
  id: 'endpoint/open',
  workflow: 'openEndpoint',
  shown: {
    mark: '+',
    plan: 'add the new endpoint to the certificates, start it, and try it from every Machine',
    progress: 'open the endpoint',
    history: 'open endpoint',
  },
  skippable: ['endpoint on *'],
  takes: { minutes: 5 },
  sees: 'all Machines',
  input: (state) => {
    const endpoint = wantedEndpoint(state);
    return endpoint && { endpoint };
  },
  record: { started: recordOpening, done: recordOpened },
});

export const moveClientsStep = defineStep({
  ...common,
  id: 'endpoint/move',
  workflow: 'moveClients',
  shown: {
    mark: '~',
    plan: "move kubeadm's ConfigMaps, cluster-info, kubelets, kube-proxy and the Pod network to the endpoint",
    progress: 'move to the endpoint',
    history: 'move clients',
  },
  skippable: ['endpoint on *', 'add-ons rolled out'],
  takes: { minutes: 10 },
  sees: 'all Machines',
  input: noInput,
  // Each chart's values are rendered again. helm runs only if they differ.
  record: { done: (state) => changeMove(forgetReleaseHashes(state), (allocation, { others }) => ({ ...allocation, move: { others } })) },
});

export const closeEndpointsStep = defineStep({
  ...common,
  id: 'endpoint/close',
  workflow: 'closeEndpoints',
  shown: {
    mark: '-',
    plan: 'stop the former endpoint, if Slipway runs it',
    progress: 'close the former endpoint',
    history: 'close endpoint',
    isRoutine: true,
  },
  skippable: [],
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: recordClosed },
});

function changeMove(
  state: ClusterState,
  change: (allocation: ClusterAllocation, move: NonNullable<ClusterAllocation['move']>) => ClusterAllocation,
): ClusterState {
  const { allocation } = state;
  return allocation?.move === undefined ? state : { ...state, allocation: change(allocation, allocation.move) };
}

/** Records the endpoint before any of it exists, so that an abort closes it. */
function recordOpening(state: ClusterState): ClusterState {
  const wanted = wantedEndpoint(state);
  if (wanted === undefined) return state;
  return changeMove(state, (allocation, move) => ({
    ...allocation,
    move: { ...move, others: [...move.others.filter((other) => !isSameEndpoint(other, wanted)), wanted] },
  }));
}

/** From here on Slipway, new Machines and new kubeconfigs use the opened endpoint. */
function recordOpened(state: ClusterState): ClusterState {
  return changeMove(state, (allocation, { others }) => {
    const old = endpointOf(allocation);
    const earlier = (allocation.formerEndpoints ?? []).filter((each) => describeAddress(each) !== describeAddress(old));
    return {
      ...atEndpoint(allocation, others.at(-1) ?? old),
      formerEndpoints: [...earlier, { host: old.host, port: old.port }],
      move: { others: [...others.slice(0, -1), old], ...(isInitialized(state) && { hasOldClients: true }) },
    };
  });
}

function recordClosed(state: ClusterState): ClusterState {
  return changeMove(state, ({ move: _ended, ...allocation }) =>
    isSameEndpoint(wantedEndpoint(state), endpointOf(allocation)) ? allocation : { ...allocation, move: { others: [] } },
  );
}
