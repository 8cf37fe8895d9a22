import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decideFleet } from '../../../../domain/fleet/decide-fleet.ts';
import { fleetCommands, type FleetDecision } from '../../../../domain/fleet/fleet-commands.ts';
import type { FleetState, Member } from '../../../../domain/fleet/fleet-state.ts';
import { passWave, recordReport, recordSent } from '../../../../domain/fleet/record-progress.ts';
import { howMany } from '../../../how-many.ts';
import { desired, now } from '../support/clusters.ts';
import { actor } from '../support/commands.ts';

const name = 'staging';
const fleet = { name: 'shop', waves: [{ name, clusters: [name], maxConcurrency: 1, soakMs: 0, approval: false }] };
const about = { name, since: now, reasons: [] };
const specification = desired();

/** A fleet of one cluster. A letter stands for a manifest, and for the cluster's specification with it. */
class Model {
  state: FleetState | undefined;
  has = 'a';
  wanted = 'a';
  /** The member whose change is on its way to the cluster. */
  #sending: Member | undefined;

  take(decision: FleetDecision): void {
    if (decision.action === 'accept') this.state = decision.state;
  }

  apply(hash: string): void {
    const compared =
      hash === this.has ? { specification: hash } : { change: { desired: specification, hash, seenSpecification: this.has } };
    const members = [{ identity: { name, uid: name, installation: 'here' }, manifest: hash, ...compared }];
    this.take(fleetCommands.apply(this.state, { actor, onFailure: 'block', fleet, members }, now));
    this.wanted = hash;
  }

  /** Does what the fleet's workflow does next. `isStopped`: a look finds the cluster's operation stopped. */
  step(isStopped: boolean): void {
    if (this.state !== undefined) this.state = this.#arrive(this.state) ?? this.#perform(this.state, isStopped);
  }

  #arrive(state: FleetState): FleetState | undefined {
    const { hash, seenSpecification } = this.#sending?.change ?? {};
    this.#sending = undefined;
    if (hash === undefined) return undefined;
    if (![hash, seenSpecification].includes(this.has)) return recordSent(state, hash, { ...about, phase: 'Failed', needsApply: true });
    this.has = hash;
    return recordSent(state, hash, { ...about, phase: 'Changing', operation: hash, specification: hash });
  }

  #perform(state: FleetState, isStopped: boolean): FleetState {
    const step = decideFleet(state);
    if (step.action === 'pass') return passWave(state, now);
    if (step.action === 'cancel') return recordReport(state, { ...about, phase: 'Changing', hasStopped: true });
    if (step.action === 'begin') [this.#sending] = step.members;
    if (step.action !== 'watch') return state;
    if ((step.members[0]?.specification ?? this.has) !== this.has) {
      return recordReport(state, { ...about, phase: 'Failed', needsApply: true });
    }
    const seen = recordReport(state, isStopped ? { ...about, phase: 'Failed', hasStopped: true } : { ...about, phase: 'Healthy' });
    if (seen.waves[0]?.members[0]?.phase === 'Healthy' && this.has !== this.wanted) throw new Error(`healthy with ${this.has}`);
    return seen;
  }
}

const events = {
  'apply a': (model) => model.apply('a'),
  'apply b': (model) => model.apply('b'),
  'apply c': (model) => model.apply('c'),
  'undo by hand': (model) => void (model.has = 'a'),
  cancel: (model) => model.take(fleetCommands.cancel(model.state, { actor }, now)),
  resume: (model) => model.take(fleetCommands.resume(model.state, { actor }, now)),
  step: (model) => model.step(false),
  'step into a stop': (model) => model.step(true),
} satisfies Record<string, (model: Model) => void>;

test('a cluster counts as healthy for its wave only with the newest manifest, whatever overtakes or stops its change', async () => {
  const event = fc.constantFrom<keyof typeof events>(
    ...([
      'apply a',
      'apply b',
      'apply c',
      'undo by hand',
      'cancel',
      'resume',
      'resume',
      'step',
      'step',
      'step',
      'step into a stop',
    ] as const),
  );
  const holds = fc.property(fc.array(event, { maxLength: 60, size: 'max' }), (story) => {
    const model = new Model();
    for (const each of story) events[each](model);
  });
  await expect(fc.assert(holds, { numRuns: howMany(2000, 100_000) })).resolves.toBeUndefined();
});
