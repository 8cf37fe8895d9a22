import { namesOf } from './cluster-fixture.ts';
import { simulatedDesired, type SimulatedWorld } from './simulated-world.ts';

/** Creates a cluster with two workers. */
export async function createTwoWorkers(world: SimulatedWorld, name: string, controlPlanes: number) {
  const state = await world.create(simulatedDesired(name, controlPlanes, 2));
  const { uid } = state.identity;
  const [first = '', second = ''] = namesOf(state, 'worker');
  return {
    uid,
    first,
    second,
    cordoned: async () => (await world.read(uid)).nodes.filter((node) => node['unschedulable'] === true).map((node) => node.name),
    updates: async () =>
      (await world.read(uid)).machines.map((machine) => (typeof machine['update'] === 'string' ? machine['update'] : 'pending')),
  };
}
