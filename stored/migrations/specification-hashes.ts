import { canonicalHash } from './canonical-hash.ts';
import type { Owner, Owners } from './first-hash.ts';
import type { Json, Specification } from './migration.ts';

/** Renews the hashes that cover a whole specification. They change with any change of its shape. */

type Plan = { readonly checked?: true; readonly lanes: Json; readonly hosts?: Json };
type State = { readonly desired?: Json; readonly operations?: readonly { readonly plan?: Plan }[] };

/** Only a plan that has not been checked yet needs its hash. The check then still compares its steps. */
export function renewPlanHashes(state: State): Json {
  const { desired, operations } = state;
  if (operations === undefined) return state;
  const renewed = operations.map((operation) => {
    const { plan } = operation;
    if (plan === undefined || plan.checked === true) return operation;
    return { ...operation, plan: { ...plan, hash: canonicalHash({ desired, lanes: plan.lanes, hosts: plan.hosts }) } };
  });
  return { ...state, operations: renewed };
}

export type Member = {
  readonly identity: { readonly uid: string };
  readonly manifest?: string;
  readonly specification?: string;
  readonly operation?: string;
  readonly phase: string;
  readonly change?: { readonly hash: string; readonly seenSpecification?: string };
};
export type Fleet = { readonly waves?: readonly { readonly members: readonly Member[] }[] };

export function mapMembers(fleet: Fleet, change: (member: Member) => Member): Fleet {
  const waves = fleet.waves?.map((wave) => ({ ...wave, members: wave.members.map(change) }));
  return waves === undefined ? fleet : { ...fleet, waves };
}

/**
 * A hash without a matching specification stays.
 * For a `manifest` that was sent already, the next apply of the fleet then counts as a new one.
 */
export function renewMemberHashes(fleet: Fleet, specificationsOf: (uid: string) => readonly Specification[]): Json {
  return mapMembers(fleet, (member) => {
    const { identity, manifest, specification, change } = member;
    const renew = (hash: string, hashOf: (desired: Json) => string): string => {
      const same = specificationsOf(identity.uid).find(({ before }) => hashOf(before) === hash);
      return same === undefined ? hash : hashOf(same.after);
    };
    const seen = change?.seenSpecification;
    return {
      ...member,
      ...(manifest !== undefined && { manifest: renew(manifest, canonicalHash) }),
      ...(specification !== undefined && { specification: renew(specification, specificationHash) }),
      ...(change !== undefined && {
        change: {
          ...change,
          hash: renew(change.hash, canonicalHash),
          ...(seen !== undefined && { seenSpecification: renew(seen, specificationHash) }),
        },
      }),
    };
  });
}

export function specificationHash(desired: Owners): string {
  return canonicalHash(mapOwners(desired, (owner) => ({ ...owner, replicas: 0, rollout: { ...owner.rollout, after: 0 } })));
}

export function mapOwners(desired: Owners, change: (owner: Owner) => Json): Json {
  const { controlPlane = {}, machineDeployments = [] } = desired;
  return { ...desired, controlPlane: change(controlPlane), machineDeployments: machineDeployments.map(change) };
}
