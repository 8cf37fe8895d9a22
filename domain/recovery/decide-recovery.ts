import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { isReachedAtMachine } from '../../api/own-endpoint.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { findLosses } from '../loss/find-losses.ts';
import { type Loss, namesOf } from '../loss/loss.ts';
import type { SshReach } from '../network/reach.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { FreeHosts } from '../rollout/upgrade-way.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { claimsOf, dataOn, describeClaims } from '../state/machine-data.ts';
import { type Machine, controlPlanesOf, isStaying, isUntouched, hasJoined } from '../state/machine.ts';
import type { HeldData } from '../state/observation.ts';
import { describeOwner, findDesired, findOwner, machinesOf, ownerOf, ownerOfControlPlane, ownersIn } from '../state/owner.ts';
import { type Recovery, isDropped, isReused } from '../state/recovery.ts';
import { isOlder } from '../version/oldest-version.ts';
import { type Restorable, restoredSpecification } from './restorable.ts';
import { type NewAddresses, findNewEndpoint, hasMoved, whyNoNewEndpoint, describeNewEndpoint } from './moved-hosts.ts';
import type { NamedEndpoint } from '../network/cluster-network.ts';

/** What Slipway finds of a cluster before it recovers it. */
export type RecoverySurvey = NewAddresses & {
  /** The Machines that run and answer. A host whose system is new has another key than its Machine's record. */
  readonly answering: readonly (SshReach & { readonly name: string })[];
  /** Names of the Machines whose hosts show another host key than the inventory has. */
  readonly withOtherKey: readonly string[];
  /** True if the Machines have other keys than the store, as after a rotation that a lost installation has made. */
  readonly hasOtherKeys?: true;
  readonly freeHosts: FreeHosts;
  /** The data on the Machines. Undefined: the API does not answer. */
  readonly data?: readonly HeldData[];
  /** Version of each kubelet, if the API answers. The records of a lost installation may be older than an upgrade. */
  readonly kubelets?: Readonly<Record<string, string>>;
  /** Why no Machine could get the backup's Kubernetes version. */
  readonly lacksSoftware?: string;
  /** Why the cluster's load balancer cannot be made to work. */
  readonly lacksEndpoint?: string;
  /** True if the load balancer has to be started or made again. */
  readonly isEndpointDown?: true;
};

/** A Machine that the restored cluster cannot use. `claims` are those whose data is known to be on it. */
type Dropped = { readonly machine: Machine; readonly why: string; readonly claims: readonly string[] };

/** What a recovery does with the Machines. All others stay as they are. */
export type RecoveryLayout = Pick<RecoverySurvey, 'isEndpointDown' | 'hasOtherKeys'> & {
  readonly newEndpoint?: NamedEndpoint;
  /** The data that is known to be on the Machines before the restore. */
  readonly data?: readonly HeldData[];
  readonly reused: readonly Machine[];
  readonly dropped: readonly Dropped[];
  readonly fewerReplicas: NonNullable<Recovery['fewerReplicas']>;
};

export type RecoveryDecision = { readonly reasons: readonly string[] } & (
  | { readonly action: 'refuse' }
  | ({ readonly action: 'recover'; readonly losses: readonly Loss[] } & RecoveryLayout)
);

type Situation = {
  readonly state: ClusterState;
  readonly backup: Restorable;
  readonly desired: DesiredCluster;
  readonly survey: RecoverySurvey;
  readonly newEndpoint: NamedEndpoint | undefined;
};

/** Decides which Machines a recovery reuses and which it drops, or that it could not finish. The reasons are for the user to confirm. */
export function decideRecovery(state: ClusterState, backup: Restorable, found: RecoverySurvey): RecoveryDecision {
  const survey: RecoverySurvey = { ...found, ...(backup.keys?.resetsMachines && { hasOtherKeys: true }) };
  const newEndpoint = findNewEndpoint(state, survey);
  const situation = { state, backup, survey, newEndpoint, desired: restoredSpecification(state.desired, backup) };
  const machines = state.machines.map((machine) => {
    const running = survey.kubelets?.[machine.name];
    return running !== undefined && isOlder(machine.version, running) ? { ...machine, version: running } : machine;
  });
  const byOwner = Map.groupBy(machines, (machine) => describeOwner(ownerOf(machine)));
  const sorted = [...byOwner.values()].map((own) => sortMachines(situation, own));
  const [reused, leaving] = [sorted.flatMap((each) => each.reused), sorted.flatMap((each) => each.dropped)];
  const removed = new Set(leaving.map(({ machine }) => machine.name));
  const dropped = leaving.map((each) => ({ ...each, claims: claimsAt(situation, each.machine, removed) }));
  const layout = { reused, dropped, fewerReplicas: countShortages(situation, { reused, dropped }) };
  const obstacles = findObstacles(situation, layout);
  if (obstacles.length > 0) return { action: 'refuse', reasons: obstacles };
  return {
    action: 'recover',
    ...layout,
    losses: findLosses({
      action: 'recover',
      survey,
      removed: dropped.flatMap(({ machine, claims }) => (claims.length === 0 ? machine.name : [])),
    }),
    data: survey.data ?? [],
    ...defined({ isEndpointDown: survey.isEndpointDown, hasOtherKeys: survey.hasOtherKeys, newEndpoint }),
    reasons: describeLayout(situation, layout),
  };
}

export function isNewNode({ nodes }: Restorable, { name }: Machine): boolean {
  return nodes !== undefined && !Object.hasOwn(nodes, name);
}

function claimsAt({ state, survey: { data = [] } }: Situation, machine: Machine, removed?: ReadonlySet<string>): readonly string[] {
  return namesOf(findLosses({ action: 'remove Machine', state, machine, data: { known: true, value: data, at: 0 }, removed }));
}

/** Sorts the Machines of one owner. If it has more than the backup's replicas, those with data stay. */
function sortMachines(situation: Situation, own: readonly Machine[]) {
  const { backup, desired, survey } = situation;
  const rank = (machine: Machine): number =>
    (isStaying(machine) ? 0 : 4) + (claimsAt(situation, machine).length > 0 ? 0 : 2) + Number(isNewNode(backup, machine));
  const untouched = own.filter((machine) => isStaying(machine) && !needsReset(situation, machine)).length;
  const [reused, dropped]: [Machine[], Omit<Dropped, 'claims'>[]] = [[], []];
  for (const machine of own.filter((each) => needsReset(situation, each)).toSorted((a, b) => rank(a) - rank(b))) {
    const hasRoom = untouched + reused.length < (findOwner(desired, machine)?.replicas ?? 0);
    const why = whyUnusable(situation, machine) ?? (hasRoom ? undefined : 'the backup has fewer replicas');
    if (why === undefined) {
      reused.push({
        ...machine,
        ...survey.answering.find(({ name }) => name === machine.name),
        address: survey.addresses?.[machine.name] ?? machine.address,
      });
    } else dropped.push({ machine, why });
  }
  return { reused, dropped };
}

/** True for control planes, and for workers that the restored API server would not know or is too old for, or whose address, endpoint or keys change. */
function needsReset({ state, backup, desired, survey, newEndpoint }: Situation, machine: Machine): boolean {
  if (machine.role === 'control-plane') return true;
  // A recovery that was cancelled has left its reused Machines in an early phase.
  if (isReused(state, machine.name) && machine.phase !== 'Running') return true;
  if (isUntouched(machine) && isStaying(machine)) return false;
  if (
    newEndpoint !== undefined ||
    survey.hasOtherKeys === true ||
    (hasMoved(survey, machine) && survey.answering.some(({ name }) => name === machine.name))
  ) {
    return true;
  }
  const { version } = findOwner(desired, machine) ?? desired.controlPlane;
  return isNewNode(backup, machine) || isOlder(version, (machine.upgrading ?? machine).version) || isBehindBackup(backup, machine);
}

/** True if the worker has an older version than it had in the backup, as when a recovery across an upgrade is taken back. */
function isBehindBackup({ nodes }: Restorable, { name, version }: Machine): boolean {
  return isOlder(version, nodes?.[name] ?? version);
}

function whyUnusable({ state, desired, survey }: Situation, machine: Machine): string | undefined {
  if (survey.withOtherKey.includes(machine.name)) return 'its host shows another host key';
  if (!survey.answering.some(({ name }) => name === machine.name)) return 'it does not answer';
  // A control plane that was being removed may be the last one, and a cancelled recovery's verdict is made anew.
  const mayReturn = machine.role === 'control-plane' ? !isUntouched(machine) : isDropped(state, machine) && hasJoined(machine);
  if (!isStaying(machine) && !mayReturn) return machine.deletion?.reason ?? 'its removal had begun';
  const wanted = findOwner(desired, machine);
  if (wanted === undefined || abilitiesOf(machine.infrastructure).upgradesInPlace === true) return undefined;
  const isSame = machine.version === wanted.version && !hasOtherInfrastructure(desired, machine);
  return isSame ? undefined : 'it has another image than the backup asks for';
}

function hasOtherInfrastructure(desired: DesiredCluster, machine: Machine): boolean {
  return canonicalHash(machine.infrastructure) !== canonicalHash((findOwner(desired, machine) ?? machine).infrastructure);
}

/** Returns how many Machines each owner can have that has too few hosts. Owners that ask for the same hosts share the free ones. */
function countShortages(
  { state, desired, survey }: Situation,
  { reused, dropped }: Pick<RecoveryLayout, 'reused' | 'dropped'>,
): RecoveryLayout['fewerReplicas'] {
  const changed = new Set([...reused, ...dropped.map(({ machine }) => machine)].map(({ name }) => name));
  const staying = [...reused, ...state.machines.filter((machine) => isStaying(machine) && !changed.has(machine.name))];
  const taken = new Map<string, number>();
  const short = ownersIn(desired).flatMap((owner) => {
    const { replicas = 0, infrastructure } = findDesired(desired, owner) ?? {};
    const [hosts, { length: present }] = [canonicalHash({ ssh: infrastructure?.ssh }), machinesOf(staying, owner)];
    const free = (survey.freeHosts[describeOwner(owner)] ?? Infinity) - (taken.get(hosts) ?? 0);
    const added = Math.max(0, Math.min(replicas - present, free));
    taken.set(hosts, (taken.get(hosts) ?? 0) + added);
    return present + added < replicas ? [[describeOwner(owner), present + added] as const] : [];
  });
  return Object.fromEntries(short);
}

function findObstacles(situation: Situation, layout: RecoveryLayout): readonly string[] {
  const { state, desired, survey, newEndpoint } = situation;
  const hasControlPlane = controlPlanesOf(layout.reused).length > 0;
  const needsSoftware =
    !hasControlPlane ||
    layout.dropped.length > 0 ||
    layout.reused.some((machine) => machine.version !== findOwner(desired, machine)?.version);
  return [
    hasControlPlane ? undefined : whyNoNewControlPlane(situation, layout),
    needsSoftware ? survey.lacksSoftware : undefined,
    (newEndpoint && survey.endpoint && whyNoNewEndpoint(state, survey.endpoint)) ?? survey.lacksEndpoint,
  ].filter((reason) => reason !== undefined);
}

function whyNoNewControlPlane({ state, desired, backup }: Situation, { dropped, fewerReplicas }: RecoveryLayout): string | undefined {
  const lost = dropped.filter(({ machine }) => machine.role === 'control-plane');
  const which = lost.map(({ machine, why }) => `${machine.name} at ${machine.address}: ${why}`).join('; ');
  const { host = 'ADDRESS', user = 'USER' } = lost[0]?.machine.ssh ?? {};
  const advice = `Start the host. If it has another address, give that to slipway host add. If its system is new, confirm its key: slipway host add ${host} --user ${user} --key-file FILE --fingerprint SHA256`;
  if (isReachedAtMachine(state.desired) || lost.some(({ machine }) => machine.address === state.allocation?.loadBalancerAddress)) {
    const anew = `run slipway delete cluster ${desired.name}, which keeps the backups, and slipway recover cluster/NEW --from ${backup.id}`;
    return `the cluster's endpoint is the address of its only control plane (${which || 'it is gone'}). ${advice}. If the host is gone for good, ${anew}`;
  }
  if (fewerReplicas[describeOwner(ownerOfControlPlane(desired))] !== 0) return undefined;
  return `no control plane can be reused (${which || 'all are gone'}), and no host is free. ${advice}. The same command adds another host`;
}

function describeLayout(
  { state, backup, desired, survey, newEndpoint }: Situation,
  { reused, dropped, fewerReplicas }: RecoveryLayout,
): readonly string[] {
  const controlPlanes = controlPlanesOf(reused).map(({ name }) => name);
  const changes = reused.flatMap((machine) => {
    const { name, version } = machine;
    const wanted = findOwner(desired, machine)?.version;
    const claims = claimsOf(dataOn(survey.data ?? [], name));
    const files =
      claims.length === 0 ? '' : `; the files of ${describeClaims(claims)} stay on it, but no volume in the backup refers to them`;
    if (isNewNode(backup, machine)) return `${name} is newer than the backup: its Pods end, and it joins again with ${wanted}${files}`;
    return version === wanted ? [] : `${name} goes from ${version} to ${wanted}: its Pods restart, and its volumes stay`;
  });
  const unseen = survey.data === undefined ? 'with its disk, unless the backup has a volume on it' : 'with its disk';
  return [
    ...(controlPlanes.length === 0
      ? []
      : [`etcd is restored in place on ${controlPlanes.join(', ')}; changes by hand to kubeadm's files there are lost`]),
    ...changes,
    ...(survey.hasOtherKeys ? ['all Machines get other keys than they have now, so all Pods restart'] : []),
    ...state.machines
      .filter((machine) => hasMoved(survey, machine) && reused.some(({ name }) => name === machine.name))
      .map(({ name, address }) => `${name} moves from ${address} to ${survey.addresses?.[name]}, with its Node and volumes`),
    ...(newEndpoint === undefined ? [] : [describeNewEndpoint(state, newEndpoint)]),
    ...reused
      .filter((machine) => hasOtherInfrastructure(desired, machine))
      .map(
        ({ name }) => `${name} stays on its host, which another machine template has chosen: slipway delete machine ${name} replaces it`,
      ),
    ...dropped.map(({ machine: { name }, why, claims }) =>
      claims.length === 0
        ? `${name} is removed ${unseen}: ${why}`
        : `${name} is kept in breakfix with the data of ${describeClaims(claims)}: ${why}`,
    ),
    ...Object.entries(fewerReplicas).map(
      ([owner, count]) => `${owner} has hosts for ${count} of its replicas; the others follow once hosts are free`,
    ),
  ];
}
