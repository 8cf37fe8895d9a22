import { defined } from '../../../api/defined.ts';
import type { GroupChange } from '../../commands/autoscale.ts';
import type { AutoscalerDecision, ScaleUpOption } from '../decision.ts';
import type { AutoscalerInput } from '../input.ts';
import { requestChanges } from '../decide/request-changes.ts';

/** Summary of one decision of the autoscaler. */
export type LedgerEntry = {
  /** ID of the decision, which `simulate --replay` accepts. */
  readonly id: string;
  /** Time of the decision, in epoch milliseconds. */
  readonly at: number;
  readonly changes: readonly GroupChange[];
  /** For a scale-up: all options with the scores of the expanders. */
  readonly options: readonly ScaleUpOption[];
  readonly chosen?: string;
  /** Why the autoscaler dropped this decision instead of requesting its changes. */
  readonly calledOff?: string;
};

export function toLedgerEntry(id: string, input: Pick<AutoscalerInput, 'now' | 'nodeGroups'>, decision: AutoscalerDecision): LedgerEntry {
  const { options = [], chosen } = decision.scaleUp ?? {};
  return { id, at: input.now, changes: requestChanges(decision, input.nodeGroups), options, ...defined({ chosen }) };
}
