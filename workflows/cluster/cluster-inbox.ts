import { cancelAll } from '../../domain/commands/cancel.ts';
import type { Accepted, CommandAccepted } from '../../domain/commands/command.ts';
import { refusal } from '../contracts/refusal.ts';
import { decide, type CommandName, type Requests } from '../../domain/commands/commands.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterWorkflowInput } from '../contracts/contracts.ts';
import { ClusterSignals } from './signals.ts';

/**
 * Holds the cluster's state; all changes go through this class. It validates and records each command immediately and leaves the
 * work to the main loop, because Temporal allows only ten updates in progress per workflow.
 */
export class ClusterInbox {
  #state: ClusterState | undefined;
  readonly #name: string;
  /** Number of commands that have changed the state. */
  commands = 0;
  readonly signals = new ClusterSignals(this);

  constructor(input: ClusterWorkflowInput) {
    this.#name = input.name;
    this.#state = input.state;
  }

  hasState(): boolean {
    return this.#state !== undefined;
  }

  current(): ClusterState {
    if (this.#state === undefined) throw refusal('NotFound', [`cluster ${this.#name} does not exist`]);
    return this.#state;
  }

  /** Changes the state, so that the main loop plans again and saves it. `change` must return the same object if it has no news. */
  update(change: (state: ClusterState) => ClusterState): void {
    this.#replace(change(this.current()));
  }

  /** Changes the workflow's own bookkeeping. The version stays, because neither the planner nor the store needs to hear of it at once. */
  note(change: (state: ClusterState) => ClusterState): void {
    this.#state = change(this.current());
  }

  /** The only place that increases the state's version. An adoption may bring a higher one. */
  #replace(next: ClusterState): void {
    if (next !== this.#state) this.#state = { ...next, version: Math.max(next.version, this.#state?.version ?? 0) + 1 };
  }

  /**
   * Returns the result of a command without changing the state.
   * @throws ApplicationFailure with the type of the refusal
   */
  decide<Name extends CommandName>(name: Name, request: Requests[Name]): Accepted {
    const decision = decide(name, this.#state, request, Date.now());
    if (decision.action === 'refuse') throw refusal(decision.refusal, decision.reasons);
    return decision;
  }

  /**
   * Runs a command and stores the new state.
   * @throws ApplicationFailure with the type of the refusal
   */
  carryOut<Name extends CommandName>(name: Name, request: Requests[Name]): CommandAccepted {
    const { state, answer } = this.decide(name, request);
    if (state !== this.#state) this.commands += 1;
    this.#replace(state);
    return answer;
  }

  /** Handles a workflow cancellation from Temporal's Web UI by cancelling the cluster's open operations, if there are any. */
  cancelFromOutside(): void {
    this.commands += 1;
    if (this.#state !== undefined) this.update(cancelAll);
  }
}
