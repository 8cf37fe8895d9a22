import { randomUUID } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { DesiredFleet } from '../../api/fleet.ts';
import { LIMITS } from '../../api/limits.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { explainRefusedPlan } from '../../client/temporal/cluster-failures.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { hashOfPlans, type MemberPlan, listNamedHosts } from '../../domain/fleet/fleet-plan.ts';
import { fleetWorkflowId } from '../../workflows/contracts/messages.ts';
import { inventoryFields, type PlanFlags, previewWithHosts, showInventory } from '../change/show-plan.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue, type PlanOutputFlags } from '../output.ts';
import { renderFleetPlan } from '../render/fleet.ts';
import { renderPlanNotes } from '../render/plan.ts';
import { colorsFor, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { heedOtherFleets } from './other-fleets.ts';
import { hashWithPools } from '../../client/hosts/hash-with-pools.ts';
import { describeComing } from '../../client/hosts/plan-inventory.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import type { FileFlags } from '../flags.ts';
import { askLeftClusters, showLeftClusters } from './left-clusters.ts';

export type FleetManifests = { readonly fleet: DesiredFleet; readonly manifests: readonly ParsedManifest[] };

/** `sealed` has the clusters' specifications in the order of `members`. `hash` is undefined if no cluster would change. */
export type FleetPlan = {
  readonly members: readonly MemberPlan[];
  readonly sealed: readonly DesiredCluster[];
  readonly hash: string | undefined;
};

/** Largest number of clusters in one request. Their plans must fit into one payload too. */
const clustersAtOnce = 25;

/** Longest time for one request. It may have to download charts. */
export const requestTimeoutMs = 10 * 60_000;

/**
 * Asks the worker what the apply of each cluster would do. With a refusal among the plans, there is no hash.
 */
export async function planFleet(
  session: TemporalSession,
  { fleet, manifests }: FleetManifests,
  { force, ...flags }: Pick<PlanFlags, 'force'> & PlanOutputFlags,
): Promise<FleetPlan> {
  const sealed = await Promise.all(manifests.map(({ cluster }) => sealSecrets(session, cluster)));
  const fetchId = randomUUID();
  const members = await inParts<MemberPlan>(sealed, (part, before) =>
    runWorkflow(session, {
      type: 'planClusters',
      idPrefix: `${fleetWorkflowId(fleet.name)}/plan`,
      input: {
        manifests: part,
        fetchId,
        ...describeComing(manifests),
        takenHosts: listNamedHosts(before),
        ...defined({ force }),
      },
      timeoutMs: requestTimeoutMs,
      where: `fleet ${fleet.name}`,
      unchanged: 'no cluster was changed',
    }),
  );
  const plans = members.map(({ plan }) => plan);
  const warnings = plans.flatMap(({ cluster, warnings: own = [] }) => own.map((warning) => ({ cluster, warning })));
  for (const [warning, same] of Map.groupBy(warnings, (each) => each.warning)) {
    const text = `${same[0]?.cluster}${same.length === 1 ? '' : ` and ${same.length - 1} more`}: ${warning}`;
    writeStory(renderPlanNotes([{ lead: '! ', text, style: 'yellow' }], colorsFor(process.stderr), flags));
  }
  if (plans.some(({ action }) => action === 'refuse')) return { members, sealed, hash: undefined };
  const changed = plans.filter(({ action }) => action === 'change').map(({ cluster }) => cluster);
  await heedOtherFleets(session, changed, { fleet: fleet.name, force });
  return { members, sealed, hash: hashOfPlans(fleet, members) };
}

/** @throws CliError with the reasons of all clusters that would refuse the apply */
export function requireNoRefusal(members: readonly MemberPlan[]): void {
  const refused = members.map(({ plan }) => plan).filter(({ action }) => action === 'refuse');
  const reasons = refused.flatMap(({ cluster, reasons: own }) => own.map((reason) => `cluster ${cluster}: ${reason}`));
  if (refused[0] !== undefined) throw explainRefusedPlan({ ...refused[0], reasons });
}

/** Returns the clusters that have got a plan of their own. One that matches its manifest gets none. */
export function listReplanned(members: readonly MemberPlan[]): readonly string[] {
  return members.filter(({ result }) => result === 'differs').map(({ plan }) => plan.cluster);
}

/** Sends specifications in parts that each fit into a payload, one part after the other. */
export async function inParts<Answer>(
  clusters: readonly DesiredCluster[],
  send: (part: readonly DesiredCluster[], before: readonly Answer[]) => Promise<readonly Answer[]>,
): Promise<readonly Answer[]> {
  const answers: Answer[] = [];
  let [part, bytes]: [DesiredCluster[], number] = [[], 0];
  for (const cluster of clusters) {
    const { length } = JSON.stringify(cluster);
    if (part.length === clustersAtOnce || (part.length > 0 && bytes + length > LIMITS.clusterBytes)) {
      answers.push(...(await send(part, answers)));
      [part, bytes] = [[], 0];
    }
    part.push(cluster);
    bytes += length;
  }
  return part.length === 0 ? answers : [...answers, ...(await send(part, answers))];
}

/** Prints what the apply of a fleet would do. The exit code says whether there are changes. */
export async function showFleetPlan(read: FleetManifests, flags: PlanFlags & FileFlags): Promise<void> {
  const {
    left,
    members,
    hash = null,
    inventory,
  } = await withTemporal(async (session) => {
    const plan = await planFleet(session, read, flags);
    const preview = await previewWithHosts(session, read.manifests, listReplanned(plan.members));
    const names = read.manifests.map(({ cluster }) => cluster.name);
    return {
      ...plan,
      left: await askLeftClusters(session, flags, { names, fleet: read.fleet.name }),
      inventory: preview,
      hash: await hashWithPools(session, read.manifests, { ...plan, ...preview }),
    };
  });
  const { output } = flags;
  const plans = members.map(({ plan }) => plan);
  if (output === 'json' || output === 'yaml') {
    await writeValue(
      { kind: 'FleetPlan', ...read.fleet, hash, clusters: plans, ...inventoryFields(inventory), ...withoutEmpty(left) },
      output,
    );
  } else writeData(renderFleetPlan({ ...read.fleet, plans, hash }, colorsFor(process.stdout), { output }));
  showInventory(inventory, output);
  showLeftClusters(left, output);
  requireNoRefusal(members);
  if (hash !== null) process.exitCode = exitCodeOf('differs');
}
