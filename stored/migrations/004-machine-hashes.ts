import { canonicalHash } from './canonical-hash.ts';
import { convertHash, firstHash, secondHash, type Owner, type Owners } from './first-hash.ts';
import type { Json, Migration, Specification } from './migration.ts';
import { mapMembers, mapOwners, specificationHash, type Fleet, type Member } from './specification-hashes.ts';

type Desired = Owners & { readonly rotateKeys?: { readonly [name: string]: number } };
type Upgrade = { readonly version: string; readonly template: string };
type Machine = { readonly version: string; readonly template?: string; readonly upgrading?: Upgrade };
type AgreedStep = { readonly change: string };
type Plan = { readonly lanes: Readonly<Record<string, readonly AgreedStep[]>>; readonly begun?: Readonly<Record<string, AgreedStep>> };
type OfRollout = { readonly rollout: string };
type Rollouts = { readonly approvals?: readonly OfRollout[]; readonly ways?: OfRollout };

type State = {
  readonly machines: readonly Machine[];
  readonly breakfix?: readonly { readonly machine: Machine }[];
  readonly operations?: readonly { readonly plan?: Plan }[];
  readonly rollouts?: Rollouts;
};

/**
 * Gives the hashes of Machines' templates their second version, moves `ntp` into `bootstrap`, and calls a rule's `rung` its `action`.
 * The hashes in a Machine's `parts`, in `published` and in a step's `brings` keep their values.
 */
export const machineHashes: Migration = {
  version: 4,
  generation: 29,

  specification: (desired) => withActions(mapOwners(desired, withNtpInBootstrap)),

  cluster(state: State, specifications) {
    const known: readonly Desired[] = specifications.map(({ before }) => before);
    const { machines, breakfix, operations, rollouts } = state;
    return {
      ...state,
      machines: machines.map((machine) => convertMachine(machine, known)),
      ...(breakfix && { breakfix: breakfix.map((ticket) => ({ ...ticket, machine: convertMachine(ticket.machine, known) })) }),
      ...(operations && { operations: operations.map((each) => (each.plan ? { ...each, plan: convertPlan(each.plan, known) } : each)) }),
      ...(rollouts && { rollouts: convertRollouts(rollouts, known) }),
    };
  },

  fleet: (fleet: Fleet, specificationsOf) => mapMembers(fleet, (member) => withAllHashes(member, specificationsOf(member.identity.uid))),
};

function withNtpInBootstrap({ ntp, ...owner }: Owner & { readonly ntp?: Json }): Json {
  return ntp === undefined ? owner : { ...owner, bootstrap: { ...owner.bootstrap, ntp } };
}

function withActions(desired: { readonly remediation?: { readonly rules?: readonly Json[] } }): Json {
  const { remediation } = desired;
  if (remediation?.rules === undefined) return desired;
  const rules = remediation.rules.map(({ rung: action, ...rule }) => ({ ...rule, action }));
  return { ...desired, remediation: { ...remediation, rules } };
}

function convertMachine(machine: Machine, known: readonly Desired[]): Machine {
  const { version, template, upgrading } = machine;
  return {
    ...machine,
    ...(template !== undefined && { template: convertHash(template, [version], known) }),
    ...(upgrading && { upgrading: { ...upgrading, template: convertHash(upgrading.template, [upgrading.version], known) } }),
  };
}

/** A step names its templates in a text such as "v1.34.4/4f0c9a1b22 → none, voters 4 → 3". */
function convertPlan(plan: Plan, known: readonly Desired[]): Plan {
  const convertStep = (step: AgreedStep): AgreedStep => ({
    ...step,
    change: step.change.replaceAll(
      /(v[^\s/]+)\/([0-9a-f]{10})/g,
      (_text, version: string, hash: string) => `${version}/${convertHash(hash, [version], known)}`,
    ),
  });
  const lanes = mapValues(plan.lanes, (steps) => steps.map(convertStep));
  return { ...plan, lanes, ...(plan.begun && { begun: mapValues(plan.begun, convertStep) }) };
}

function mapValues<Value>(values: Readonly<Record<string, Value>>, change: (value: Value) => Value): Record<string, Value> {
  return Object.fromEntries(Object.entries(values).map(([key, value]) => [key, change(value)]));
}

/** An ID without a matching specification stays, and so belongs to no rollout. */
function convertRollouts(rollouts: Rollouts, known: readonly Desired[]): Rollouts {
  const convert = (value: OfRollout): OfRollout => {
    const same = known.find((desired) => rolloutId(desired, firstHash) === value.rollout);
    return same === undefined ? value : { ...value, rollout: rolloutId(same, secondHash) };
  };
  const { approvals, ways } = rollouts;
  return { ...rollouts, ...(approvals && { approvals: approvals.map(convert) }), ...(ways && { ways: convert(ways) }) };
}

function rolloutId({ controlPlane = {}, machineDeployments = [], rotateKeys }: Desired, hashOf: typeof firstHash): string {
  const workers = machineDeployments.map((owner) => [owner.name, { hash: hashOf(owner, owner.version), after: owner.rollout?.after }]);
  const keys = rotateKeys === undefined ? [] : ['ca', 'etcdCa', 'frontProxyCa', 'serviceAccount', 'ssh'];
  const rotations = keys.map((name) => (rotateKeys?.['all'] ?? 0) + (rotateKeys?.[name] ?? 0));
  return canonicalHash([
    hashOf(controlPlane, controlPlane.version),
    controlPlane.rollout?.after,
    Object.fromEntries(workers),
    ...rotations,
  ]);
}

/**
 * 0.2.0 stored neither `manifest` nor `specification` for a fleet's member, and its `seenSpecification` covered `rollout.after`.
 * The hashes are those of the specifications before this migration, because `renewMemberHashes` follows.
 */
function withAllHashes(member: Member, specifications: readonly Specification[]): Member {
  const { manifest, change, operation, phase } = member;
  const known = specifications.map(({ before }) => before);
  const seen = known.find(
    (desired) => canonicalHash(mapOwners(desired, (owner) => ({ ...owner, replicas: 0 }))) === change?.seenSpecification,
  );
  // The first specification is the member's change, and the second one the cluster's newest.
  const sent = manifest === undefined && change !== undefined && operation !== undefined && phase !== 'Pending' ? known[1] : undefined;
  return {
    ...member,
    manifest: manifest ?? change?.hash ?? 'unknown',
    ...(sent && { specification: specificationHash(sent) }),
    ...(change && seen && { change: { ...change, seenSpecification: specificationHash(seen) } }),
  };
}
