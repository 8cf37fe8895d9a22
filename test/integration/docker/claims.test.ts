import { expect, test } from 'vitest';
import { claimValue, listClaimedHosts, listClaims, releaseClaims, type ClaimScope } from '../../../activities/docker/claims.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';

const cluster = { installation: 'installation-1', name: 'demo', uid: 'cluster-1' };
const other = { ...cluster, name: 'other', uid: 'cluster-2' };

async function ports(): Promise<ClaimScope> {
  return { store: await openFileStore(await temporaryDirectory()), kind: 'ports', host: 'local' };
}

test('of many simultaneous claims for one subnet or port, exactly one succeeds', async () => {
  const scope = await ports();
  const claimants = Array.from({ length: 20 }, (_, index) => ({
    cluster: { ...cluster, uid: `cluster-${index}` },
    name: 'apiServer',
    value: '22000',
  }));
  const won = await Promise.all(claimants.map((claimant) => claimValue(scope, claimant)));
  expect(won.filter(Boolean)).toHaveLength(1);
  const winner = claimants[won.indexOf(true)];
  if (winner === undefined) throw new Error('nobody won');
  expect(await claimValue(scope, winner)).toBe(true);
  expect(await claimValue(scope, { ...winner, name: 'another-name' })).toBe(false);
  expect(await listClaims(scope)).toEqual([{ value: '22000', clusterUid: winner.cluster.uid, cluster: 'demo', name: 'apiServer' }]);
});

test('only the cluster that has claimed a subnet or port can release it', async () => {
  const scope = await ports();
  await claimValue(scope, { cluster, name: 'a', value: '22000' });
  await claimValue(scope, { cluster, name: 'b', value: '22001' });
  await claimValue(scope, { cluster: other, name: 'a', value: '22002' });
  expect(await releaseClaims(scope, cluster.uid, ({ name }) => name === 'a')).toEqual(['claim port 22000']);
  expect(await releaseClaims(scope, cluster.uid)).toEqual(['claim port 22001']);
  expect((await listClaims(scope)).map(({ value }) => value)).toEqual(['22002']);
});

test('subnets and ports are reserved separately and per host, and a reserved subnet is listed in CIDR notation', async () => {
  const scope = await ports();
  const subnets = { ...scope, kind: 'subnets' as const };
  await claimValue(subnets, { cluster, name: 'network', value: '172.30.4.0/24' });
  expect(await listClaims(scope)).toEqual([]);
  expect(await listClaims({ ...subnets, host: 'elsewhere' })).toEqual([]);
  expect((await listClaims(subnets)).map(({ value }) => value)).toEqual(['172.30.4.0/24']);
});

test('a Docker host is listed once as long as any cluster has claimed a subnet on it', async () => {
  const subnets = { ...(await ports()), kind: 'subnets' as const };
  expect(await listClaimedHosts(subnets.store)).toEqual([]);
  await claimValue(subnets, { cluster, name: 'network', value: '172.30.4.0/24' });
  await claimValue(subnets, { cluster: other, name: 'network', value: '172.30.5.0/24' });
  expect(await listClaimedHosts(subnets.store)).toEqual(['local']);
  for (const { uid } of [cluster, other]) await releaseClaims(subnets, uid);
  expect(await listClaimedHosts(subnets.store)).toEqual([]);
});

test('an invalid stored claim of a subnet or port hides no other, and stays taken', async () => {
  const scope = await ports();
  await scope.store.put('claims/ports/local/22000', Buffer.from('not JSON'));
  expect(await claimValue(scope, { cluster, name: 'apiServer', value: '22000' })).toBe(false);
  expect(await listClaims(scope)).toEqual([]);
});
