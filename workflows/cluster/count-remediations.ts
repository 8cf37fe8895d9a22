import { metricMeter } from '@temporalio/workflow';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isUnderWay, lastAction, type Remediation } from '../../domain/state/remediation.ts';

/** Metric `slipway_remediations`: counts ended remediations by the last action that was tried and by their result. */
export class RemediationCounter {
  readonly #counter = metricMeter.createCounter(
    'slipway_remediations',
    'repairs',
    'repairs of Machines that have ended, by rung and outcome',
  );
  /** Names of the ended remediations that are counted already. As many as the state keeps. */
  #counted: ReadonlySet<string>;

  /** @param state state from the previous run of the workflow, which has counted its ended remediations */
  constructor(state: ClusterState | undefined) {
    this.#counted = new Set(endedOf(state).map(nameOf));
  }

  count(state: ClusterState): void {
    const ended = endedOf(state);
    for (const remediation of ended.filter((each) => !this.#counted.has(nameOf(each)))) {
      this.#counter.add(1, { rung: lastAction(remediation), outcome: remediation.phase });
    }
    this.#counted = new Set(ended.map(nameOf));
  }
}

function endedOf(state: ClusterState | undefined): readonly Remediation[] {
  return (state?.remediations ?? []).filter((remediation) => !isUnderWay(remediation));
}

function nameOf({ machine, operation }: Remediation): string {
  return `${machine} ${operation}`;
}
