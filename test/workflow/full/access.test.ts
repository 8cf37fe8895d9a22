import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { generateTenant } from '../../../api/generate/tenant.ts';
import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { createSealingKeyPair, seal, unseal } from '../../../api/secrets/sealed-box.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { accessTo } from '../../../cli/kubeconfig/get-kubeconfig.ts';
import { hostUsersOf } from '../../../domain/access/host-users.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { operationOf } from '../cluster-fixture.ts';
import { applyObjects, createSimulatedWorld, simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { env, ask, startSimulation, send, until, untilEnded, handleOf } = useClusters();
const recipient = createSealingKeyPair().publicKey;
const issue = (state: ClusterState, more: { tenant?: string; actor?: string } = {}) =>
  ask('issueKubeconfig', { cluster: accessTo(state), recipient, ...more });
const revoke = (state: ClusterState, id: string) => ask('revokeKubeconfig', { cluster: accessTo(state), id });

/** Returns the IDs of the kubeconfigs that have rights in a simulated cluster. */
async function granted(world: SimulatedWorld, { identity }: ClusterState): Promise<readonly string[]> {
  const found = await world.call('listObjects', {
    cluster: identity.uid,
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
  });
  const bindings = z.array(z.object({ subjects: z.array(z.object({ name: z.string() })).default([]) })).parse(found);
  return bindings.flatMap(({ subjects }) => subjects.flatMap(({ name }) => /^slipway:kubeconfig:(.*)/.exec(name)?.[1] ?? []));
}

/** Returns the subjects of the RoleBindings in the tenant's Namespace. */
async function admins(world: SimulatedWorld, { identity }: ClusterState): Promise<readonly string[]> {
  const found = await world.call('listObjects', { cluster: identity.uid, apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding' });
  const bindings = z.array(z.object({ subjects: z.array(z.object({ name: z.string() })) })).parse(found);
  return bindings.flatMap(({ subjects }) => subjects.map(({ name }) => name.replace('slipway:kubeconfig:', '')));
}

const red = 'slipway:tenant:red';
const sealingKey = async () => (await ask('describeInstallation')).sealingKey;
const backUp = async (cluster: string) => (await ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' })).backup.id;
const countBackups = async (cluster: string) => (await ask('listBackups', { cluster })).backups.length;
const look = (world: SimulatedWorld) => world.watch.look(AbortSignal.timeout(60_000));

async function withTenant(desired: DesiredCluster, adminGroups: readonly string[] = []): Promise<DesiredCluster> {
  const quota = { cpu: '1', memory: '1Gi', storage: '1Gi', pods: '1' };
  const documents = generateTenant({ name: 'red', cluster: desired.name, namespaces: ['red'], adminGroups, quota, hasPool: false });
  const text = String(parseAllDocuments(documents).at(-1)?.getIn(['data', 'tenant.yaml']));
  const resources = [
    { kind: 'ConfigMap', name: 'tenant-red', content: { sealed: sealText(await sealingKey(), text, 'manifest') } },
  ] as const;
  return { ...desired, resourceSets: [{ name: 'tenant-red', strategy: 'Reconcile', resources }] };
}

test('the health watch completes a grant and a revocation that the API server has missed', async () => {
  await using world = await startSimulation();
  const state = await world.create(simulatedDesired('missed', 1, 0));
  const { uid } = state.identity;
  const leaver = await issue(state);
  expect([leaver.pending, await granted(world, state)]).toEqual([undefined, [leaver.id]]);
  await world.fail(uid, 'listObjects', 'no answer');
  const newcomer = await issue(state);
  const answers = [newcomer, await revoke(state, leaver.id), await revoke(state, leaver.id)];
  expect(answers).toMatchObject(answers.map(() => ({ pending: expect.stringContaining('no answer') })));
  expect((await ask('listKubeconfigs', { uid }))[0]).not.toHaveProperty('isWithdrawn');
  await world.heal(uid);
  await expect.poll(() => look(world).then(() => granted(world, state))).toEqual([newcomer.id]);
  await expect.poll(() => countBackups('missed')).toBe(1);
  expect((await ask('listKubeconfigs', { uid }))[0]).toMatchObject({ isWithdrawn: true });
  await expect(revoke(state, '000000000000')).rejects.toMatchObject({ cause: { cause: { type: 'KubeconfigNotFoundError' } } });
});

test("a cluster that takes a deleted one's place from its backup has that one's later kubeconfigs and revocations", async () => {
  await using world = await startSimulation();
  const old = await world.create(simulatedDesired('old', 1, 0));
  const leaver = await issue(old);
  const { backup } = await ask(workflowTypes.backup, { cluster: 'old', origin: 'manual', actor: 'tester' });
  const newcomer = await issue(old);
  await revoke(old, leaver.id);
  await expect.poll(() => countBackups('old')).toBe(2);
  await untilEnded('old', (await send('old', 'delete', { prepared: [] })).operationId);
  const { checked } = await ask('checkSource', { name: 'new', from: 'old', id: backup.id });
  const { operationId } = await ask(workflowTypes.recoverOnto, { name: 'new', checked, allowClone: false, changes: [], actor: 'tester' });
  expect(await granted(world, await untilEnded('new', operationId))).toEqual([newcomer.id]);
});

test('a tenant that leaves loses its rights, as the plan says, and its kubeconfigs stay revoked when it comes back', async () => {
  await using world = await startSimulation();
  const bare = simulatedDesired('leaves', 1, 0);
  const state = await world.create(await withTenant(bare, ['team']));
  const { id } = await issue(state, { tenant: 'red' });
  await world.create(await withTenant(bare));
  expect((await admins(world, state)).toSorted()).toEqual([id, red]);
  const { warnings } = await ask('planCluster', { cluster: 'leaves', command: 'apply', request: { desired: bare } });
  expect(warnings).toEqual([expect.stringContaining('tenant red leaves'), expect.stringContaining(`access ends for Group ${red}:`)]);
  await world.create(bare);
  expect([await admins(world, state), await granted(world, state)]).toEqual([[], []]);
  expect(
    await world.call('listObjects', { cluster: state.identity.uid, apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' }),
  ).toHaveLength(1);
  await expect(issue(state, { tenant: 'red' })).rejects.toMatchObject({ cause: { cause: { type: 'IdentityRefusedError' } } });
  await world.create(await withTenant(bare));
  expect(await admins(world, state)).toEqual([red]);
  const newer = await issue(state, { tenant: 'red' });
  expect(await admins(world, state)).toEqual([red, newer.id]);
});

test('the health watch takes the rights of a tenant that an earlier release has left in the cluster', async () => {
  await using world = await startSimulation();
  const bare = simulatedDesired('left', 1, 0);
  const state = await world.create(await withTenant(bare, ['team']));
  const query = { cluster: state.identity.uid, apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'RoleBinding' };
  const object = z.looseObject({ apiVersion: z.string(), kind: z.string(), metadata: z.looseObject({ name: z.string() }) });
  const bindings = z.array(object).parse(await world.call('listObjects', query));
  await world.create(bare);
  await applyObjects(world, state.identity.uid, ...bindings);
  expect(await admins(world, state)).toEqual([red, 'team']);
  await expect.poll(() => look(world).then(() => admins(world, state))).toEqual([]);
  await expect.poll(() => countBackups('left')).toBe(2);
});

test('a tenant gets its rights only when every Machine has the safeguards that it needs', async () => {
  await using world = await startSimulation();
  const bare = simulatedDesired('open', 1, 1);
  const guarded = (networkPolicies: boolean) => ({ ...bare, controlPlane: { ...bare.controlPlane, safeguards: { networkPolicies } } });
  const { identity } = await world.create(guarded(false));
  await world.fail(identity.uid, 'deleteMachine', 'not yet');
  const { operationId } = await world.apply(await withTenant(guarded(true)));
  const state = await until('open', ({ steps }) => steps.some((step) => step.operation === operationId && step.kind === 'RemoveMachine'));
  expect(state.steps).toContainEqual(expect.objectContaining({ operation: operationId, kind: 'InstallAddons', state: 'Done' }));
  expect(await admins(world, state)).toEqual([]);
  await world.heal(identity.uid);
  await until('open', ({ addonsReady }) => addonsReady);
  expect(await admins(world, state)).toEqual([red]);
});

const expectClosed = async (world: SimulatedWorld, name: string, operationId: string, valid: readonly string[]) => {
  const state = await untilEnded(name, operationId);
  expect(operationOf(state).phase).toBe('Succeeded');
  expect([await admins(world, state), await granted(world, state), state.desired.oidc]).toEqual([[], valid, undefined]);
  expect(hostUsersOf(state.desired)).toEqual([]);
};

test('no recovery from an older backup lets a tenant, a login, a user or a kubeconfig back in, even without the store', async () => {
  const oidc = { ...OIDC_DEFAULTS, issuerURL: 'https://login.example.com', clientID: 'a' };
  const before = await createSimulatedWorld(env());
  const bare = simulatedDesired('back', 1, 0);
  const { id, keys, stays } = await before.withWorkers(async () => {
    const bootstrap = { ...bare.controlPlane.bootstrap, users: [{ name: 'anna', sshAuthorizedKeys: ['ssh-ed25519 AAAA'] }] };
    const state = await before.create({ ...(await withTenant(bare, ['team'])), oidc, controlPlane: { ...bare.controlPlane, bootstrap } });
    const [staying, leaver] = [await issue(state), await issue(state), await issue(state, { tenant: 'red' })];
    const older = await backUp('back');
    await before.create(bare);
    await revoke(state, leaver.id);
    await expect.poll(() => countBackups('back')).toBeGreaterThanOrEqual(3);
    const backup = await ask('checkBackup', { cluster: 'back', id: older });
    expect(backup.endedAccess).toHaveLength(4);
    const request = { survey: await ask('surveyRecovery', { ...state, backup, members: 1 }), actor: 'tester' };
    const { operationId } = await ask(workflowTypes.recoverManaged, { cluster: state.identity, backup, request });
    await expectClosed(before, 'back', operationId, [staying.id]);
    const { publicKey, privateKey } = createSealingKeyPair();
    const { sealed } = await ask('exportBackupKeys', { recipient: publicKey });
    await handleOf('back').terminate('its database is lost');
    return { id: older, keys: Buffer.from(unseal(privateKey, sealed, 'backup-keys')).toString('utf8'), stays: [staying.id] };
  });
  const after = await createSimulatedWorld(env(), 100, before);
  await after.withWorkers(async () => {
    const backup = await ask('checkBackup', { cluster: 'back', id, key: seal(await sealingKey(), keys, 'backup-key') });
    const lost = await ask(workflowTypes.recoverLost, { ...backup.cluster, backup, changes: [], skipBackup: true, actor: 'tester' });
    await expectClosed(after, 'back', lost.operationId, stays);
    await untilEnded('back', (await send('back', 'delete', { prepared: [] })).operationId);
    const { checked } = await ask('checkSource', { name: 'heir', from: 'back', id });
    const heir = await ask(workflowTypes.recoverOnto, { name: 'heir', checked, allowClone: false, changes: [], actor: 'tester' });
    await expectClosed(after, 'heir', heir.operationId, stays);
    expect(await admins(after, await after.create(await withTenant({ ...(await untilEnded('heir')).desired })))).toEqual([red]);
  });
});

/** Returns the clusters that have not confirmed it. */
const removeAnna = async () =>
  (await ask('revokeKubeconfigsOf', { user: 'anna', at: Date.now(), actor: 'owner' })).flatMap(({ cluster, pending }) =>
    pending === undefined ? [] : cluster,
  );

test("a user's kubeconfigs are revoked in all clusters, also in one whose API is away", async () => {
  await using world = await startSimulation();
  const [up, down] = await Promise.all([world.create(simulatedDesired('up', 1, 0)), world.create(simulatedDesired('down', 1, 0))]);
  const [other] = [await issue(up, { actor: 'bob@a' }), await issue(up, { actor: 'anna@a' }), await issue(down, { actor: 'anna@b' })];
  await world.fail(down.identity.uid, 'listObjects', 'no answer');
  expect([await removeAnna(), await granted(world, up)]).toEqual([['down'], [other.id]]);
  await world.heal(down.identity.uid);
  expect([await removeAnna(), await granted(world, down)]).toEqual([[], []]);
  await expect.poll(() => Promise.all(['up', 'down'].map(countBackups))).toEqual([1, 1]);
});

test('an abort takes the rights of the tenant that the aborted change has added', async () => {
  await using world = await startSimulation();
  const { identity } = await world.create(simulatedDesired('aborted', 1, 0));
  await world.hang(identity.uid, 'ensureMachine');
  const { operationId } = await world.apply(await withTenant(simulatedDesired('aborted', 1, 1)));
  const state = await until('aborted', ({ addonsReady }) => addonsReady);
  expect(await admins(world, state)).toEqual([red]);
  await send('aborted', 'cancel', { operationId });
  await world.heal(identity.uid);
  await untilEnded('aborted', operationId);
  await untilEnded('aborted', (await send('aborted', 'resume', { how: 'abort' })).operationId);
  expect(await admins(world, state)).toEqual([]);
  await expect.poll(() => countBackups('aborted')).toBe(1);
});
