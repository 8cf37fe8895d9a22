import { defined } from '../../api/defined.ts';
import { currentCaller } from '../../client/actor.ts';
import { startSimulatorFor } from '../../client/change/start-simulator.ts';
import { NotFoundError, onlyFor, UsageError } from '../../client/errors.ts';
import { fetchFleet, sendToFleet } from '../../client/fleet/ask-fleet.ts';
import { planInventory } from '../../client/hosts/plan-inventory.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { AppliedMember } from '../../domain/fleet/fleet-commands.ts';
import { fleetWorkflowId } from '../../workflows/contracts/messages.ts';
import { otherPlan } from '../change/apply-cluster.ts';
import { agreeToLose } from '../change/change-after-plan.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { ConfirmedApplyFlags } from '../flags.ts';
import { terminalDialog } from '../hosts/terminal-dialog.ts';
import { renderFleetPlan } from '../render/fleet.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { colorsFor, writeStory, writeSuccess } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { followFleet } from './follow-fleet.ts';
import { inParts, planFleet, requestTimeoutMs, type FleetManifests, type FleetPlan } from './plan-fleet.ts';

/**
 * Prints the plan of a fleet, asks for confirmation, hands the manifests to the fleet's workflow and shows the progress.
 * @throws UsageError if confirmation is needed but there is no terminal and no --yes
 */
export async function applyFleet(read: FleetManifests, flags: ConfirmedApplyFlags, source: string): Promise<void> {
  const { fleet, manifests } = read;
  const where = `fleet ${fleet.name}`;
  if (flags.host !== undefined) throw new UsageError({ what: '--host applies to one cluster', next: ['choose it with --cluster NAME'] });
  await withTemporal(async (session) => {
    const inventory = await planInventory(session, manifests, source, terminalDialog());
    await startSimulatorFor(session, ...manifests.map(({ cluster }) => cluster));
    const [plan, before] = await Promise.all([
      planFleet(session, read, flags),
      fetchFleet(session, fleet.name).catch(onlyFor(NotFoundError, () => undefined)),
    ]);
    const { members, hash } = plan;
    if (flags.plan !== undefined && hash !== flags.plan) throw otherPlan(where, { wanted: flags.plan, now: hash });
    if (hash !== undefined || inventory.changes.length > 0) {
      const shown = { ...fleet, plans: members.map((member) => member.plan), hash: hash ?? null };
      writeStory(renderFleetPlan(shown, colorsFor(process.stderr), flags));
      for (const text of inventory.changes) writeStory(renderPlanNotes([{ lead: '', text }], colorsFor(process.stderr), flags));
      const what = hash === undefined ? 'the inventory would change' : `${where} would change`;
      if (!(await confirmOrRefuse({ yes: flags.yes, question: 'Apply these changes?', what }))) return writeStory('nothing was changed');
    }
    await inventory.carryOut();
    if (before?.isComplete !== false && members.every(({ result }) => result === 'matches')) {
      return writeSuccess(`${where} is unchanged: all clusters match their manifests`);
    }
    // Without --on-failure, a failed create is kept even without a terminal, because a fleet never deletes a cluster.
    const failure =
      flags.onFailure === undefined ? ({ onFailure: 'block', onFailureByDefault: true } as const) : { onFailure: flags.onFailure };
    const options = { ...currentCaller(), ...failure, ...defined({ force: flags.force, outsideWindow: flags.outsideWindow }) };
    const { message, event } = await sendToFleet(session, fleet.name, 'apply', {
      ...options,
      fleet,
      members: await admit(session, fleet.name, plan, flags),
    });
    writeStory(message);
    if (flags.detach !== true) await followFleet(session, { name: fleet.name, after: event, timeoutMs: flags.timeout });
  });
}

/** Has the worker store the secrets and charts of the manifests that are to be sent. */
async function admit(
  session: TemporalSession,
  fleet: string,
  { members, sealed }: FleetPlan,
  flags: ConfirmedApplyFlags,
): Promise<readonly AppliedMember[]> {
  const answers = await inParts(
    sealed.filter((_desired, index) => members[index]?.result !== 'matches'),
    (manifests) =>
      runWorkflow(session, {
        type: 'admitClusters',
        idPrefix: `${fleetWorkflowId(fleet)}/admission`,
        input: { manifests },
        timeoutMs: requestTimeoutMs,
        where: `fleet ${fleet}`,
        unchanged: 'no cluster was changed',
      }),
  );
  const admitted = new Map(answers.map((answer) => [answer.desired.name, answer]));
  return members.flatMap(({ plan, result, hash, identity, seenSpecification }): readonly AppliedMember[] => {
    const { desired, placement } = admitted.get(plan.cluster) ?? {};
    if (desired === undefined || placement === undefined) return identity === undefined ? [] : [{ identity }];
    const change = {
      desired,
      hash,
      seenSpecification,
      ...agreeToLose(plan, flags),
      ...(result === 'idle' && { isIdle: true as const }),
    };
    return [{ identity: identity ?? { name: plan.cluster, uid: placement.uid, installation: placement.installation }, change }];
  });
}
