import { abilitiesOf } from '../../api/provider-abilities.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import { askSealed } from '../../client/temporal/sealed-answers.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { printableLine } from '../../domain/printable.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { ClusterObservation } from '../../domain/state/observation.ts';
import { machinesDown } from '../../domain/status/machines-down.ts';
import { machineReference } from '../machine/machine-reference.ts';

/** A static Pod of a control plane that does not run, or has just crashed. The keys appear in JSON output. */
export type Crash = { readonly machine: string; readonly pod: string; readonly lastLines: readonly string[] };

/** Reads the last lines of crashed static Pods from the control planes that look unhealthy. Leaves out those that do not answer. */
export async function observeCrashes(session: TemporalSession, state: ClusterState, seen: ClusterObservation): Promise<readonly Crash[]> {
  const { identity, allocation } = state;
  if (allocation === undefined) return [];
  const down = machinesDown(state, seen.machines);
  const suspects = joinedControlPlanes(state.machines).filter(
    ({ name, infrastructure }) => abilitiesOf(infrastructure).hasShell && !down.has(name) && looksUnhealthy(name, seen),
  );
  const crashes = suspects.map(async ({ name: machine }) => {
    const text = await askSealed(session, {
      type: 'readMachineLogs',
      idPrefix: `cluster/${identity.name}/machine/${machine}/crashes`,
      context: 'logs',
      input: (recipient) => ({ cluster: { identity, allocation }, machine: machineReference(state, machine), lines: 5, recipient }),
      timeoutMs: 5_000,
    }).catch(onlyFor(CliError, () => ''));
    const byPod = Map.groupBy(text.matchAll(/^([\w-]+): (.*)$/gm), ([, pod = '']) => pod);
    return [...byPod].map(([pod, lines]) => ({ machine, pod, lastLines: lines.map(([, , line = '']) => printableLine(line, 500)) }));
  });
  return (await Promise.all(crashes)).flat();
}

function looksUnhealthy(machine: string, { apiServer, backends, components }: ClusterObservation): boolean {
  if (!apiServer.known || (backends.known && backends.value.some(({ name, state }) => name === machine && state === 'down'))) return true;
  return components?.known === true && components.value.some((pod) => pod.machine === machine && !pod.healthy);
}
