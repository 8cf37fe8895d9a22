import { WithStartWorkflowOperation } from '@temporalio/client';
import type { FleetCommand, FleetRequests } from '../../domain/fleet/fleet-commands.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { fleetQuery, fleetUpdate, fleetWorkflowId, type FleetAnswer } from '../../workflows/contracts/messages.ts';
import { currentActor } from '../actor.ts';
import { NotFoundError, onlyFor } from '../errors.ts';
import { deliverUpdate, UPDATE_TIMEOUT_MS } from '../temporal/deliver-update.ts';
import { translateFailure } from '../temporal/failures.ts';
import { repeatQuery } from '../temporal/repeat-query.ts';
import { hasWorker, runWorkflow } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

/**
 * Sends a command to a fleet, and starts its workflow if that has ended.
 * @throws CliError if the command is refused
 */
export async function sendToFleet<Name extends FleetCommand>(
  session: TemporalSession,
  name: string,
  command: Name,
  request: FleetRequests[Name],
): Promise<FleetAnswer> {
  const send = (updateId: string) => {
    const startWorkflowOperation = new WithStartWorkflowOperation(workflowTypes.fleet, {
      workflowId: fleetWorkflowId(name),
      taskQueue: controlTaskQueue,
      args: [{ name }],
      workflowIdConflictPolicy: 'USE_EXISTING',
      staticSummary: `fleet ${name}: ${command}, asked for by ${currentActor()}`,
    });
    return session.client.executeUpdateWithStart(fleetUpdate(command), { args: [request], updateId, startWorkflowOperation });
  };
  try {
    return await deliverUpdate({
      send: (updateId) => withDeadline(session, () => send(updateId), UPDATE_TIMEOUT_MS),
      isOpen: async () => true,
      hasWorker: () => hasWorker(session),
    });
  } catch (error) {
    throw translateFailure(error, {
      session,
      where: `fleet ${name}`,
      unchanged: 'the fleet is unchanged',
      unanswered: 'it is unknown whether the fleet has accepted the command',
      next: [`slipway status fleet ${name}`],
    });
  }
}

/**
 * Fetches a fleet with the events after the given number: from its workflow while that runs, else from the store.
 * @throws NotFoundError
 */
export async function fetchFleet(session: TemporalSession, name: string, after = 0): Promise<FleetView> {
  const workflowId = fleetWorkflowId(name);
  const running = await repeatQuery(session, {
    workflowId,
    send: () => session.openClient.getHandle(workflowId).query(fleetQuery, after),
    explain: (error) => translateFailure(error, { session, where: `fleet ${name}` }),
  }).catch(onlyFor(NotFoundError, () => undefined));
  if (running) return running;
  const { fleet, names = [] } = await runWorkflow(session, {
    type: 'readFleet',
    idPrefix: `${fleetWorkflowId(name)}/read`,
    input: { name, after },
  });
  if (fleet === undefined) {
    throw new NotFoundError({ what: `there is no fleet "${name}"`, next: names.map((other) => `slipway status fleet ${other}`) });
  }
  if (running === null || fleet.phase !== 'Running') return fleet;
  // The workflow was terminated, or lost with Temporal's database.
  return { ...fleet, phase: 'Stopped', reasons: ['its workflow is gone'], next: [`slipway resume fleet ${name}`] };
}
