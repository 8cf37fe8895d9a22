import type { FleetView } from '../../../domain/fleet/view-fleet.ts';
import type { ClusterView } from '../../../domain/status/cluster-view.ts';

/** `doubt`: why staging is no proof for the newest commit. */
type Seen = { readonly doubt: string | undefined; readonly commitId: string; readonly isAtRest: boolean };

/** Judges when production gets a change, by what `slipway status fleet` and `slipway get cluster` show. */
export class FleetJudge {
  readonly faults: string[] = [];
  readonly #seen = new Set<string>();
  /** The phase that the fleet had at its last rest, if only a person or a changed manifest may end it. */
  #stop: FleetView['phase'] | undefined;
  /** Why staging was no proof for the waiting change at the last rest. */
  #doubt: string | undefined;
  /** True if production's change may have been sent before that rest. */
  #mayBeOnItsWay = false;
  /** True if staging has fallen sick in its soak. */
  #isSoakSpoilt = false;

  look(fleet: FleetView, production: ClusterView, { doubt, commitId, isAtRest }: Seen): void {
    const { id = '', reason } = production.operation ?? {};
    if (reason === commitId && !this.#seen.has(id) && !this.#mayBeOnItsWay) {
      if (this.#stop !== undefined) this.faults.push(`rule 4: ${id} began although the fleet was ${this.#stop}`);
      if (this.#doubt !== undefined && doubt !== undefined) this.faults.push(`rule 4: ${id} began although staging has ${doubt}`);
    }
    if (reason === commitId && !this.#seen.has(id) && this.#isSoakSpoilt) {
      this.faults.push(`rule 7: ${id} began although staging fell sick in a soak that Slipway slept through`);
    }
    for (const operation of [{ id }, ...production.operations]) this.#seen.add(operation.id);
    const isStopped = ['Stopped', 'Paused', 'Cancelled'].includes(fleet.phase);
    if (this.#stop !== undefined && !isStopped) this.faults.push(`rule 4: the fleet was ${this.#stop}, and went on without a person`);
    if (doubt === undefined) this.#doubt = undefined;
    if (!isAtRest) return;
    const wasInDoubt = this.#doubt !== undefined;
    this.#stop = isStopped ? fleet.phase : undefined;
    this.#doubt = doubt;
    this.#mayBeOnItsWay =
      fleet.wave === 'production' && fleet.phase !== 'WaitingForApproval' && (this.#mayBeOnItsWay || isStopped || !wasInDoubt);
  }

  spoilSoak(): void {
    this.#isSoakSpoilt = true;
  }

  /** An older store lacks the stops that came after it. */
  forget(): void {
    this.resume();
    this.changeManifest();
  }

  resume(): void {
    this.#stop = undefined;
    this.#isSoakSpoilt = false;
  }

  changeManifest(): void {
    if (this.#stop === 'Stopped') this.#stop = undefined;
    this.#doubt = undefined;
    this.#isSoakSpoilt = false;
  }
}
