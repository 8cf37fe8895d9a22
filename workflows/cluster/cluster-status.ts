import { setCurrentDetails, upsertSearchAttributes, workflowInfo, upsertMemo } from '@temporalio/workflow';
import type { SearchAttributePair } from '@temporalio/common';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { planSteps } from '../../domain/plan/plan-steps.ts';
import { renderClusterDetails } from '../details/cluster-details.ts';
import {
  clusterBlockedKey,
  clusterHealthyKey,
  clusterNameKey,
  clusterPhaseKey,
  kubernetesVersionKey,
} from '../contracts/search-attributes.ts';
import { isAtRest, summarizeCluster } from '../../domain/status/summarize-cluster.ts';
import { clusterSummaryKey, operationsAtWorkKey, readClusterView, restsAtKey } from '../contracts/cluster-summary.ts';
import { runningVersions } from '../../domain/status/cluster-view.ts';
import { isAtWork } from '../../domain/state/operation.ts';

/**
 * Updates the search attributes for lists and the Web UI. Writes only changes, because each write adds an event to the
 * history.
 */
export function publishStatus(state: ClusterState): void {
  const healthy =
    state.phase === 'Provisioned' &&
    state.machines.every((machine) => machine.phase === 'Running') &&
    state.failures === undefined &&
    state.movedOn === undefined &&
    state.health === undefined;
  const wanted: readonly SearchAttributePair[] = [
    { key: clusterNameKey, value: state.identity.name },
    { key: clusterPhaseKey, value: state.phase },
    { key: kubernetesVersionKey, value: runningVersions(state.machines)[0] ?? state.desired.controlPlane.version },
    { key: clusterHealthyKey, value: healthy },
    { key: clusterBlockedKey, value: state.operations.some(({ phase }) => phase === 'Blocked') },
  ];
  const { typedSearchAttributes: present } = workflowInfo();
  const changes = wanted.filter(({ key, value }) => present.get(key) !== value);
  if (changes.length > 0) upsertSearchAttributes(changes);
}

export function publishOperations({ operations }: ClusterState): void {
  const ids = operations.filter(isAtWork).map(({ id }) => id);
  if (JSON.stringify(ids) !== JSON.stringify(workflowInfo().memo?.[operationsAtWorkKey])) upsertMemo({ [operationsAtWorkKey]: ids });
}

/**
 * Updates the cluster workflow's details in Temporal's Web UI. This adds no event to the history, but costs more time than planning steps.
 */
export function showDetails(state: ClusterState): void {
  setCurrentDetails(renderClusterDetails({ state, waiting: planSteps(state).waiting, namespace: workflowInfo().namespace }));
}

/**
 * Maximum size of the summary in characters of JSON. Temporal returns the memo with each row of a list, and MySQL
 * allows 64 KiB. The Machines of larger clusters are queried instead.
 */
const largest = 16 * 1024;

/**
 * Publishes the cluster's summary in the workflow memo for `slipway get`. The summary is removed as soon as the cluster's state changes and
 * rewritten when the cluster is idle, so each operation updates it only twice, however many steps it has.
 */
export class PublishedSummary {
  /** Version of the state that the published summary describes. */
  #version: number | undefined;

  withdrawOld({ version }: ClusterState): void {
    if (version !== this.#version && readClusterView(workflowInfo().memo) !== undefined) {
      upsertMemo({ [clusterSummaryKey]: undefined, [restsAtKey]: undefined });
    }
  }

  publish(state: ClusterState): void {
    if (state.version === this.#version) return;
    const whole = isAtRest(state) ? summarizeCluster(state) : undefined;
    const summary = whole && [whole, { cluster: whole.cluster }].find((each) => JSON.stringify(each).length <= largest);
    if (summary === undefined) return this.withdrawOld(state);
    upsertMemo({ [clusterSummaryKey]: summary, [restsAtKey]: `${state.identity.uid}/${state.version}` });
    this.#version = state.version;
  }
}
