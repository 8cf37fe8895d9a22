import { type HoldRule, explainMachines, isBlank, waitOfMachine } from './hold.ts';
import { hooksOf, nextHook } from '../state/machine-annotations.ts';
import { isMade } from '../state/machine.ts';
import { patienceMs } from './explained-wait.ts';

export const hook: HoldRule = {
  wait(state, { disruption: { machine } = {} }) {
    const keys = machine === undefined || (isBlank(state, machine) && !isMade(machine)) ? [] : hooksOf(state, machine, nextHook(machine));
    return machine && keys.length > 0 ? waitOfMachine('hook', machine, [`${machine.name} has the hook ${keys.join(', ')}`]) : undefined;
  },
  explain: (state) =>
    explainMachines(state, 'hook', ({ machines, since }) => {
      const next = machines.flatMap((machine) => {
        const keys = hooksOf(state, machine, nextHook(machine)).map((key) => `${key}-`);
        return keys.length === 0 ? [] : `slipway annotate machine/${machine.name} ${keys.join(' ')}   (lets its removal continue)`;
      });
      return { waitsFor: 'the hook to be removed', next, tellAt: since + patienceMs };
    }),
  predict(state, { leaving }) {
    const hooked = leaving.flatMap((machine) =>
      [...hooksOf(state, machine, 'pre-drain'), ...hooksOf(state, machine, 'pre-terminate')].map((key) => ({ key, machine })),
    );
    const holds = [...Map.groupBy(hooked, ({ key }) => key)].map(([key, [first, ...others]]) => {
      const which = others.length === 0 ? first?.machine.name : `each of ${others.length + 1} Machines`;
      return `the removal of ${which} waits until its hook is removed: slipway annotate machine/${others.length === 0 ? which : 'NAME'} ${key}-`;
    });
    return { holds };
  },
};
