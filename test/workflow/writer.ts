import { z } from 'zod';
import type { SimulatorClient } from '../../activities/simulator/client.ts';
import type { WorkloadObject } from '../../simulator/protocol.ts';
import type { Controller, SimulatedCluster, SimulatedPod } from '../../simulator/rules/state.ts';
import { until } from '../e2e/harness/until.ts';
import { anyAnswer, unlessItHangs } from './simulator-calls.ts';

/** The writer: a StatefulSet whose one Pod must never run twice. */
export const writer = {
  kind: 'StatefulSet',
  namespace: 'shop',
  name: 'writer',
  replicas: 1,
  labels: {},
  emptyDir: false,
  graceSeconds: 5,
} as const satisfies WorkloadObject;

export function writerPod({ workloads }: SimulatedCluster): SimulatedPod | undefined {
  return workloads.pods.find(({ owner }) => owner === 'StatefulSet');
}

/** Returns the Machines on which the writer runs, whatever the API says. */
export function writingMachines({ copies = [] }: SimulatedCluster): readonly string[] {
  return copies.map(({ machine }) => machine);
}

/** Adds the writer to a simulated cluster, and returns functions that watch it and harm its Machines. */
export async function startWriter(
  client: SimulatorClient,
  cluster: string,
  settings: Partial<Pick<Controller, 'labels' | 'onControlPlane'>> = {},
) {
  const read = () => client.call('control/read', { cluster }, { signal: unlessItHangs(), answer: z.custom<SimulatedCluster>() });
  await client.call('apply', { cluster, objects: [{ ...writer, ...settings }] }, anyAnswer());
  return {
    read,
    nodeOf: async (machine: string) => (await read()).nodes.find(({ name }) => name === machine),
    /** Waits until the writer runs on a Machine other than `left`, and returns that Machine. */
    untilRuns: (left?: string) => until('the writer to run', async () => writingMachines(await read()).find((each) => each !== left)),
    /** Cuts a Machine off from its peers and from Slipway, or connects it again. */
    async setCutOff(machine: string, isCutOff: boolean): Promise<void> {
      await client.call('control/setUnreachable', { cluster, machine, unreachable: isCutOff }, anyAnswer());
      await client.call('control/setPartitioned', { cluster, machine, partitioned: isCutOff }, anyAnswer());
    },
    setPower: (machine: string, on: boolean) => client.call('control/setPower', { cluster, machine, on }, anyAnswer()),
    removePowerCommand: (machine: string) => client.call('control/setPowerCommand', { cluster, machine, has: false }, anyAnswer()),
  };
}
