import { expect, test } from 'vitest';
import type { BootstrapUser, DesiredCluster } from '../../../api/desired-cluster.ts';
import { describeChangedUsers, hostUsersOf, withUsersOf } from '../../../domain/access/host-users.ts';
import { desired } from './support/clusters.ts';

const user = (name: string, ...sshAuthorizedKeys: string[]): BootstrapUser => ({ name, sshAuthorizedKeys });

function cluster(ofControlPlane: readonly BootstrapUser[], pools: Record<string, readonly BootstrapUser[]> = {}): DesiredCluster {
  const { controlPlane, machineDeployments, ...rest } = desired();
  const { bootstrap } = controlPlane;
  return {
    ...rest,
    controlPlane: { ...controlPlane, bootstrap: { ...bootstrap, users: ofControlPlane } },
    machineDeployments: Object.entries(pools).flatMap(([name, users]) =>
      machineDeployments.slice(0, 1).map((pool) => ({ ...pool, name, bootstrap: { ...bootstrap, users } })),
    ),
  };
}

const [anna, bob] = [user('anna', 'first', 'leaked'), user('bob', 'his')];

test.for([
  ['a user who has left', cluster([anna, bob]), cluster([bob]), [bob]],
  ['a key that has left', cluster([anna]), cluster([user('anna', 'first')]), [user('anna', 'first')]],
  ['a user who has left one pool', cluster([anna], { a: [anna] }), cluster([anna], { a: [] }), [anna]],
  ['a user of a pool that has left too', cluster([], { a: [anna, bob] }), cluster([bob]), [bob]],
] as const)('an earlier specification does not bring back %s', ([, earlier, newer, users]) => {
  expect(hostUsersOf(withUsersOf(earlier, newer))).toEqual(users);
});

test('a user who has come since changes nothing, so that no Machine is replaced', () => {
  const earlier = cluster([anna]);
  expect(withUsersOf(earlier, cluster([bob, anna]))).toBe(earlier);
});

test('the plan names only the users who change', () => {
  expect(describeChangedUsers(cluster([anna, bob]), cluster([bob]))).toEqual(['user anna of the Machines stays as in the newest manifest']);
});
