import type { BootstrapSpec, BootstrapUser, DesiredCluster } from '../../api/desired-cluster.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';

type Owner = { readonly name: string; readonly bootstrap: BootstrapSpec };

const ownersOf = ({ controlPlane, machineDeployments }: DesiredCluster): readonly Owner[] => [controlPlane, ...machineDeployments];

/** Returns the users of all templates. */
export const hostUsersOf = (desired: DesiredCluster): readonly BootstrapUser[] =>
  ownersOf(desired).flatMap(({ bootstrap }) => bootstrap.users);

/**
 * Returns an earlier specification in which each user is as in `newer`, or gone. Users that are only in `newer` are not added.
 * @returns `earlier` itself if that changes nobody
 */
export function withUsersOf(earlier: DesiredCluster, newer: DesiredCluster): DesiredCluster {
  const renew = <Each extends Owner>(owner: Each, successor: Owner | undefined): Each => {
    const present = successor?.bootstrap.users ?? hostUsersOf(newer);
    const users = owner.bootstrap.users.flatMap(({ name }) => present.find((user) => user.name === name) ?? []);
    return { ...owner, bootstrap: { ...owner.bootstrap, users } };
  };
  const renewed = {
    ...earlier,
    controlPlane: renew(earlier.controlPlane, newer.controlPlane),
    machineDeployments: earlier.machineDeployments.map((pool) =>
      renew(
        pool,
        newer.machineDeployments.find(({ name }) => name === pool.name),
      ),
    ),
  };
  return canonicalHash(hostUsersOf(renewed)) === canonicalHash(hostUsersOf(earlier)) ? earlier : renewed;
}

/** Leaves out the password's reference, which differs from store to store. */
const keyOf = ({ passwd, ...user }: BootstrapUser): string => canonicalHash([user, passwd !== undefined]);

/** Returns the lines of a recovery's plan for the users whom `withUsersOf` has changed. */
export function describeChangedUsers(earlier: DesiredCluster, renewed: DesiredCluster): readonly string[] {
  const kept = new Set(hostUsersOf(renewed).map(keyOf));
  const names = new Set(hostUsersOf(earlier).flatMap((user) => (kept.has(keyOf(user)) ? [] : user.name)));
  return [...names].map((name) => `user ${name} of the Machines stays as in the newest manifest`);
}
