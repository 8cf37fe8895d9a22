import { expect, test } from 'vitest';
import { machineDownError } from '../../../../domain/progress/outlast-failure.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { Operation } from '../../../../domain/state/operation.ts';
import { waysOutOf } from '../../../../domain/status/ways-out.ts';
import { upgraded, wanted, withPools } from '../rollout/support/desired-changes.ts';
import { happen, runningSteps, settle, type Happening } from '../rollout/support/happenings.ts';
import { worldOf, type World } from '../rollout/support/world.ts';
import { tryCommand } from '../support/try-command.ts';

const asked: Readonly<Record<string, readonly Happening[]>> = {
  'an upgrade': [{ kind: 'want', what: 'upgrade', desired: upgraded }],
  'a larger pool': [{ kind: 'want', what: '5', desired: withPools({ replicas: 5 }) }],
  'a smaller pool': [{ kind: 'want', what: '1', desired: withPools({ replicas: 1 }) }],
  'a replaced control plane': [{ kind: 'replace', pick: 0 }],
  'a replaced worker beside an upgrade': [
    { kind: 'want', what: 'upgrade', desired: upgraded },
    { kind: 'replace', pick: 4 },
  ],
};

/** Returns one cluster state for each step of the operation, in which that step has failed and the operation is Blocked. */
function blockedStates(happenings: readonly Happening[]): readonly { readonly world: World; readonly what: string }[] {
  const states: { readonly world: World; readonly what: string }[] = [];
  let world = happenings.reduce((before, happening) => settle(happen(before, happening)), worldOf(wanted(3, [{ replicas: 3 }])));
  for (let count = 0; count < 25; count += 1) {
    const [step] = runningSteps(world);
    if (step === undefined) break;
    states.push({ world: settle(happen(world, { kind: 'blocked', pick: 0 })), what: `${step.kind} ${step.machine ?? ''}` });
    world = settle(happen({ ...world, now: world.now + 20_000 }, { kind: 'step', pick: 0 }));
  }
  return states;
}

/** Changes a Blocked operation's error as if the step's machine were down. */
function withMachineDown({ evidence, ...operation }: Operation): Operation {
  return evidence === undefined ? operation : { ...operation, evidence: { ...evidence, error: machineDownError } };
}

test.each(Object.entries(asked))('each suggested command works when any step of %s is Blocked', async (_name, happenings) => {
  const states = blockedStates(happenings);
  expect(states.length).toBeGreaterThan(0);
  const refused: string[] = [];
  for (const { world, what } of states) {
    const down: ClusterState = { ...world.state, operations: world.state.operations.map(withMachineDown) };
    for (const state of [world.state, down]) {
      for (const operation of state.operations.filter(({ phase }) => phase === 'Blocked')) {
        const commands = waysOutOf(state, operation);
        expect(commands).not.toEqual([]);
        for (const command of commands) {
          const answer = await tryCommand(state, command, world.now);
          if (/^(refused|unchanged)/.test(answer)) refused.push(`${what}: ${command}: ${answer}`);
        }
      }
    }
  }
  expect(refused).toEqual([]);
});
