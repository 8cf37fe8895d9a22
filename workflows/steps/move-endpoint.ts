import { ApplicationFailure } from '@temporalio/workflow';
import { type Machine, controlPlanesOf, hasJoined, isMade, isStaying } from '../../domain/state/machine.ts';
import type { StepContext, StepInput } from '../../domain/steps/step-input.ts';
import type { StepReport } from '../../domain/state/step.ts';
import { atEndpoint, endpointOf, endpointsToClose } from '../../domain/rollout/endpoint-move.ts';
import { clusterScope } from './step-context.ts';
import { infrastructureOf } from './api-server-backends.ts';
import { runStep } from './step-run.ts';

/** Timeout for a restarted kubelet to report through the new endpoint. */
const readyMs = 150_000;

/** Makes a new endpoint work beside the present one, and checks it from every Machine and from the worker. No client uses it yet. */
export async function openEndpoint(input: StepInput<'OpenEndpoint'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, endpoint } = input;
    const { cluster, allocation: present } = clusterScope(input);
    const scope = { cluster, allocation: atEndpoint(present, endpoint) };
    const machines = machinesToMove(input);
    for (const machine of controlPlanesOf(machines)) {
      await run.skippable(`endpoint on ${machine.name}`, ({ brief }) => brief.certifyEndpoint({ ...scope, machine, desired }));
    }
    await run.phase('new endpoint', ({ making }) => making.ensureInfrastructure({ ...infrastructureOf(input), ...scope }));
    if (!machines.some(hasJoined)) return;
    const closing = endpointsToClose([endpointOf(present), ...(present.move?.others ?? [])], endpoint).map(({ host }) => host);
    for (const machine of machines) {
      await run.skippable(`endpoint on ${machine.name}`, ({ brief }) => brief.tryEndpoint({ ...scope, machine, closing }));
    }
    await run.phase('API server', ({ brief }) => brief.reachEndpoint(scope));
  });
}

/** Moves the cluster's own clients to its endpoint. Each kubelet must report before the next one restarts. */
export async function moveClients(input: StepInput<'MoveClients'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, machines } = input;
    const scope = clusterScope(input);
    for (const machine of machinesToMove(input)) {
      await run.skippable(`endpoint on ${machine.name}`, async ({ remote, wait }) => {
        if (desired.egress?.proxy !== undefined) await remote.configureEgress({ ...scope, desired, machines, only: [machine.name] });
        await remote.moveKubeconfigs({ ...scope, machine, apiServerPort: desired.network.apiServerPort });
        if (machine.phase !== 'Running') return;
        const { missing } = await wait.waitForKubelet({ ...scope, machine, since: Date.now(), patienceMs: readyMs });
        if (missing === undefined) return;
        const message = `Machine ${machine.name} has the new endpoint, but Slipway timed out waiting for ${missing}. The former endpoint is unchanged. Read the kubelet's log: slipway logs ${machine.name}`;
        throw ApplicationFailure.nonRetryable(message, 'NodeNotReadyError');
      });
    }
    await run.phase("API server's new address", ({ remote }) => remote.moveWorkloads(scope));
    await run.skippable('add-ons rolled out', ({ draining }) => draining.waitForAddons(scope));
  });
}

/** Stops the endpoints that Slipway runs for the cluster beside its present one. */
export async function closeEndpoints(input: StepInput<'CloseEndpoints'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { cluster, allocation } = clusterScope(input);
    for (const other of endpointsToClose(allocation.move?.others ?? [], endpointOf(allocation))) {
      await run.phase('former endpoint', ({ remote }) => remote.removeEndpoint({ cluster, allocation: atEndpoint(allocation, other) }));
    }
  });
}

/** Includes Machines that have yet to join, because kubeadm may have written their certificates and kubeconfigs already. */
function machinesToMove({ machines }: StepContext): readonly Machine[] {
  return machines.filter((machine) => isMade(machine) && (isStaying(machine) || (machine.role === 'control-plane' && hasJoined(machine))));
}
