import { condition, proxyActivities, setHandler } from '@temporalio/workflow';
import type { createFleetActivities } from '../../activities/entry/fleet-activities.ts';
import { fleetCommands, type FleetCommand, type FleetRequests } from '../../domain/fleet/fleet-commands.ts';
import type { FleetState } from '../../domain/fleet/fleet-state.ts';
import { viewFleet } from '../../domain/fleet/view-fleet.ts';
import { refusal } from '../contracts/refusal.ts';
import { persistent } from '../contracts/activity-options.ts';
import { fleetQuery, fleetUpdate, type FleetAnswer } from '../contracts/messages.ts';

type Activities = ReturnType<typeof createFleetActivities>;
const { loadFleet } = proxyActivities<Activities>({ ...persistent, summary: 'read the fleet from the store' });
const { recordFleet } = proxyActivities<Activities>({ ...persistent, summary: 'save the fleet' });

/** Holds a fleet's state, carries out its commands, and keeps the store up to date. */
export class FleetInbox {
  /** Undefined: there is no such fleet, or the store has not been read yet. */
  state: FleetState | undefined;
  /** Number of commands that have changed the state. */
  commands = 0;
  readonly #name: string;
  #savedVersion: number | undefined;

  constructor(name: string) {
    this.#name = name;
    for (const command of ['apply', 'pause', 'resume', 'cancel', 'approve'] as const) {
      setHandler(fleetUpdate(command), (request) => this.#carryOut(command, request));
    }
    setHandler(fleetQuery, (after) => (this.state === undefined ? null : viewFleet(this.state, after)));
  }

  async open(): Promise<void> {
    const { state } = await loadFleet({ name: this.#name });
    this.state = state;
    this.#savedVersion = state?.version ?? 0;
    void this.#keepSaving();
  }

  current(): FleetState {
    if (this.state === undefined) throw refusal('NotFound', [`there is no fleet ${this.#name}`]);
    return this.state;
  }

  update(change: (state: FleetState) => FleetState): void {
    this.state = change(this.current());
  }

  isSaved(): boolean {
    return (this.state?.version ?? 0) === this.#savedVersion;
  }

  cancelFromOutside(): void {
    if (this.state === undefined) return;
    const decision = fleetCommands.cancel(this.state, { actor: "Temporal's Web UI" }, Date.now());
    if (decision.action === 'accept') this.#accept(decision.state);
  }

  /** Answers only when the store has the result, so that a pause outlasts even the loss of Temporal's database. */
  async #carryOut<Name extends FleetCommand>(name: Name, request: FleetRequests[Name]): Promise<FleetAnswer> {
    await condition(() => this.#savedVersion !== undefined);
    const decision = fleetCommands[name](this.state, request, Date.now());
    if (decision.action === 'refuse') throw refusal(decision.refusal, decision.reasons);
    const { state, reasons } = decision;
    this.#accept(state);
    await condition(() => (this.#savedVersion ?? 0) >= state.version);
    return { message: reasons.join('; '), event: state.history.at(-1)?.number ?? 0 };
  }

  #accept(state: FleetState): void {
    if (state !== this.state) this.commands += 1;
    this.state = state;
  }

  async #keepSaving(): Promise<never> {
    for (;;) {
      await condition(() => !this.isSaved());
      const state = this.current();
      await recordFleet(state);
      this.#savedVersion = state.version;
    }
  }
}
