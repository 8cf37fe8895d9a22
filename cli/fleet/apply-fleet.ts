import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { currentCaller } from '../../client/actor.ts';
import { startSimulatorFor } from '../../client/change/start-simulator.ts';
import { NotFoundError, onlyFor, UsageError } from '../../client/errors.ts';
import { fetchFleet, sendToFleet } from '../../client/fleet/ask-fleet.ts';
import { hashWithPools } from '../../client/hosts/hash-with-pools.ts';
import { planInventory } from '../../client/hosts/plan-inventory.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { needsBackups } from '../../domain/backup/wanted-schedule.ts';
import type { AppliedMember } from '../../domain/fleet/merge-member.ts';
import { fleetWorkflowId } from '../../workflows/contracts/messages.ts';
import { awaitFirstBackup } from '../backup/first-backup.ts';
import { otherPlan } from '../change/apply-cluster.ts';
import { agreeToLose } from '../change/change-after-plan.ts';
import { planSettling } from '../change/settle-installation.ts';
import { confirmOrRefuse } from '../confirm.ts';
import type { ConfirmedApplyFlags } from '../flags.ts';
import { terminalDialog } from '../hosts/terminal-dialog.ts';
import { renderFleetPlan } from '../render/fleet.ts';
import { renderInventoryChanges } from '../render/plan.ts';
import { colorsFor, writeStory, writeSuccess, writeProblem, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { followFleet } from './follow-fleet.ts';
import {
  inParts,
  listReplanned,
  planFleet,
  requestTimeoutMs,
  requireNoRefusal,
  type FleetManifests,
  type FleetPlan,
} from './plan-fleet.ts';
import { DEFAULT_FLEET, type DesiredFleet } from '../../api/fleet.ts';
import type { FleetView } from '../../domain/fleet/view-fleet.ts';
import type { FleetOptions } from '../../domain/fleet/fleet-state.ts';
import { asTyped, renderNext } from '../render/next.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { listPlannedHosts } from '../../domain/commands/planned-hosts.ts';

/**
 * Prints the plan of a fleet, asks for confirmation, hands the manifests to the fleet's workflow and shows the progress.
 * @throws UsageError if confirmation is needed but there is no terminal and no --yes
 */
export async function applyFleet(read: FleetManifests, flags: ConfirmedApplyFlags, source: string): Promise<void> {
  if (flags.host !== undefined) throw new UsageError({ what: '--host applies to one cluster', next: ['choose it with --cluster NAME'] });
  await withTemporal(async (session) => {
    const { fleet } = read;
    const before = await fetchFleet(session, fleet.name).catch(onlyFor(NotFoundError, () => undefined));
    const plan = await agreeOnPlan(session, read, flags, source).catch((error: unknown) => {
      if (before !== undefined) warnOfEarlierManifests(before);
      throw error;
    });
    if (plan === undefined) return writeStory('nothing was changed');
    const isUnchanged = before?.isComplete !== false && plan.members.every(({ result }) => result === 'matches');
    if (!isUnchanged || hasOtherClusters(fleet, before)) {
      const request = { ...optionsOf(flags), fleet, members: await admit(session, fleet.name, plan, flags) };
      const { message, event } = await sendToFleet(session, fleet.name, 'apply', request);
      if (!isUnchanged) writeStory(message);
      if (!isUnchanged && flags.detach !== true) {
        await followFleet(session, { name: fleet.name, after: event, timeoutMs: flags.timeout });
        await Promise.all(
          newClusters(plan)
            .filter(needsBackups)
            .map(({ name }) => awaitFirstBackup(session, name)),
        );
      }
    }
    if (isUnchanged) concludeUnchanged(fleet, plan, flags);
  });
}

/** Shows the plan, and changes the inventory once the user has agreed. Undefined: the user has declined. */
async function agreeOnPlan(
  session: TemporalSession,
  read: FleetManifests,
  flags: ConfirmedApplyFlags,
  source: string,
): Promise<FleetPlan | undefined> {
  const { fleet, manifests } = read;
  const where = `fleet ${fleet.name}`;
  await startSimulatorFor(session, ...manifests.map(({ cluster }) => cluster));
  const plan = await planFleet(session, read, flags);
  const { members } = plan;
  requireNoRefusal(members);
  const inventory = await planInventory(session, manifests, source, terminalDialog(), listReplanned(members));
  const hash = await hashWithPools(session, manifests, { ...plan, ...inventory });
  if (flags.plan !== undefined && hash !== flags.plan) throw otherPlan(where, { wanted: flags.plan, now: hash });
  const settling = await planSettling(session, newClusters(plan));
  if (hash !== undefined || inventory.changes.length > 0) {
    const shown = { ...fleet, plans: members.map((member) => member.plan), hash: hash ?? null };
    writeStory(renderFleetPlan(shown, colorsFor(process.stderr), flags));
    const beside = [...inventory.changes, ...settling.changes];
    if (beside.length > 0) writeStory(renderInventoryChanges(beside, colorsFor(process.stderr), flags));
    const what = plan.hash === undefined ? 'the inventory would change' : `${where} would change`;
    if (!(await confirmOrRefuse({ yes: flags.yes, question: 'Apply these changes?', what }))) return undefined;
  }
  await settling.carryOut();
  await inventory.carryOut();
  return plan;
}

function newClusters({ members, sealed }: FleetPlan): readonly DesiredCluster[] {
  return sealed.filter((_desired, index) => members[index]?.plan.action === 'create');
}

/** A refused apply may have been the revert of what the fleet is rolling out, so this is printed even with --quiet. */
function warnOfEarlierManifests({ name, phase }: FleetView): void {
  if (phase !== 'Running' && phase !== 'WaitingForApproval') return;
  writeProblem(asTyped(`! fleet ${name} goes on with the manifests of the earlier apply. To hold it: slipway pause fleet ${name}`));
}

/** True if a Fleet has to learn which clusters it has, so that its pause covers them. */
function hasOtherClusters({ name, waves }: DesiredFleet, before: FleetView | undefined): boolean {
  const known = before?.clusters.map((cluster) => cluster.name);
  return name !== DEFAULT_FLEET && waves.flatMap(({ clusters }) => clusters).join() !== known?.join();
}

function optionsOf({ onFailure = 'block', force, outsideWindow }: ConfirmedApplyFlags): FleetOptions {
  return { ...currentCaller(), onFailure, ...defined({ force, outsideWindow }) };
}

function concludeUnchanged({ name }: DesiredFleet, { members }: FleetPlan, { detach }: ConfirmedApplyFlags): void {
  const behind = members.filter(({ unfinished }) => unfinished !== undefined);
  if (behind[0] === undefined) return writeSuccess(`fleet ${name} is unchanged: all clusters match their manifests`);
  for (const { plan, unfinished } of behind) writeWarning(`cluster ${plan.cluster} does not match its manifest yet: ${unfinished}`);
  writeStory(`fleet ${name} is unchanged\n${renderNext([`slipway describe cluster ${behind[0].plan.cluster}`])}`);
  if (detach !== true) process.exitCode = exitCodeOf('differs');
}

/** Has the worker store the manifests that are to be sent, with their secrets and charts. */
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
  const admitted = new Map(answers.map((answer) => [answer.name, answer]));
  return members.flatMap(({ plan, result, hash, identity, seenSpecification }): readonly AppliedMember[] => {
    const { stored: desired, placement } = admitted.get(plan.cluster) ?? {};
    const hashes = { manifest: hash, ...(result !== 'differs' && { specification: seenSpecification }) };
    if (desired === undefined || placement === undefined) return identity === undefined ? [] : [{ identity, ...hashes }];
    const change = {
      desired,
      hash,
      seenSpecification,
      ...agreeToLose(plan, flags),
      ...defined({ hosts: listPlannedHosts(plan.steps) }),
      ...(result === 'idle' && { isIdle: true as const }),
    };
    return [{ identity: identity ?? { name: plan.cluster, uid: placement.uid, installation: placement.installation }, change, ...hashes }];
  });
}
