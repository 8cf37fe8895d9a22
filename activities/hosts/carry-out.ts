import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { ProvisionerAnswer, ProvisionerRefusal, ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { writeSeconds } from '../../api/validation/durations.ts';
import { unlessEmpty } from '../../domain/health/confirm-health.ts';
import { describeLostEndpoint } from '../../domain/hosts/cloud-problems.ts';
import type { PoolTask } from '../../domain/hosts/decide-orders.ts';
import { renderUserData } from '../../domain/hosts/first-contact.ts';
import { removalOf } from '../../domain/hosts/host-state.ts';
import { judgeEmptyCleanUp, judgeListing, knownMachines } from '../../domain/hosts/judge-listing.ts';
import { preparationHash, removalOrder, unfitAttempts } from '../../domain/hosts/order.ts';
import type { Order, PoolState, PoolUse, FailedCall } from '../../domain/hosts/order.ts';
import { maskParameters } from '../../domain/secrets/given-secrets.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Inventory } from './inventory.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { admitMachine } from './admit-machine.ts';
import { callProvisioner } from './call-provisioner.ts';
import { powerOfOrder } from './cloud-power.ts';
import { BlindPoolError, ProvisionerError } from './pool-errors.ts';
import { about, findRunning, listKnown, listOfCluster, listOfPool } from './see-machines.ts';
import { admitting } from '../../domain/hosts/cloud-access.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { findLockOut } from './lock-out.ts';

/** Dependencies for creating and removing the machines of one provisioner's pool. */
export type PoolContext = {
  readonly inventory: Inventory;
  readonly runner: CommandRunner;
  readonly records: Pick<ClusterRecords, 'load' | 'isDeleted' | 'appendJournal'>;
  /** Value of the tag slipway-installation. */
  readonly installation: string;
  readonly pool: ProvisionedPool;
  readonly state: PoolState;
  readonly signal: AbortSignal;
  readonly now: () => number;
  /** Milliseconds between two attempts to reach a new machine. */
  readonly pauseMs: number;
};

/** What the provisioner has answered, or why a machine is given up. Nothing if there is no more to say than that the task is done. */
type Outcome = Promise<string | void>;
type Endpoint = ProvisionerAnswer<'PrepareRequest'>['endpoint'];

/** Runs one task of a pool, such as creating or deleting a machine. If the provisioner fails, records the error and rethrows it. */
export async function carryOut(task: PoolTask, ofPool: PoolContext): Outcome {
  const { pools } = ofPool.inventory;
  const { name } = ofPool.pool;
  const { uid } = ('order' in task ? task.order : task.use).cluster;
  const context = { ...ofPool, ...defined({ installation: (await pools.findUse(name, uid))?.installation }) };
  if ('order' in task) {
    const { order } = task;
    if (task.action === 'retire') return retire(order, context);
    if (task.action === 'admit') return admit(order, context);
    if (task.action === 'delete') return remove(order, context);
    const sent: Order = { ...order, phase: 'sent' };
    await pools.saveOrder(sent);
    return noteFailure(create(sent, context), context, order.setback, (setback) => pools.saveOrder({ ...sent, setback }));
  }
  const { use } = task;
  if (task.action === 'order') return void (await pools.addOrders(context.state, use.cluster, [{ spec: task.spec }]));
  if (task.action === 'keep') return keep(use, context);
  if (task.action === 'prepare') {
    return noteFailure(prepare(use, context), context, use.setback, (setback) => pools.saveUse(name, { ...use, setback }));
  }
  const before = use.phase === 'leaving' ? use.setback : undefined;
  return noteFailure(cleanUp(use, context), context, before, (setback) => pools.saveUse(name, { ...use, phase: 'leaving', setback }));
}

/** Lists the provisioner's machines, and stores how they differ from the machines that Slipway has ordered. @throws ProvisionerError */
export async function compareWithCloud(context: PoolContext): Promise<string> {
  const { inventory, pool, state, signal, now } = context;
  const at = now();
  try {
    const { machines, answersPower, keepsPrepared } = await listOfPool(inventory, context, signal);
    // Reads the pool's ordered machines again, because they may have changed during the provisioner's listing. A machine that appears in
    // either read counts as ordered.
    const after = (await inventory.pools.list({ pool: pool.name })).find(({ name }) => name === pool.name);
    if (after === undefined) return 'the pool is removed';
    // Only a machine that existed throughout the listing must be in it.
    const lasting = state.orders.filter(({ id }) => after.orders.some((order) => order.id === id && order.machine !== undefined));
    const [blindness] = judgeListing({ ...after, savedAt: state.savedAt, orders: lasting }, machines, now()).reasons;
    if (blindness !== undefined && !(await areGone(knownMachines({ ...after, orders: lasting }), context))) {
      throw new BlindPoolError(blindness);
    }
    const known = new Set([...state.orders, ...after.orders].map(({ id }) => id));
    const listed = new Set(machines.map(({ order }) => order));
    const places = machines.flatMap(({ order, place }) => (place === undefined ? [] : [[order, place] as const]));
    await inventory.pools.saveListing(pool.name, {
      at,
      ...(places.length > 0 && { places: Object.fromEntries(places) }),
      unknown: await inventory.pools.withoutReleased(machines.filter(({ order }) => !known.has(order))),
      missing: state.orders.filter(({ id, phase }) => phase === 'ready' && !listed.has(id)).map(({ id }) => id),
      ...(answersPower && { answersPower }),
      ...(keepsPrepared && { keepsPrepared }),
    });
    return `machines: ${machines.length}`;
  } catch (error) {
    if (!(error instanceof ProvisionerError)) throw error;
    const isBlind = error instanceof BlindPoolError || state.listing?.isBlind;
    await inventory.pools.saveListing(pool.name, {
      at,
      unknown: state.listing?.unknown ?? [],
      missing: [],
      failure: error.message,
      failingSince: state.listing?.failingSince ?? at,
      ...defined({ isBlind, answersPower: state.listing?.answersPower, places: state.listing?.places }),
    });
    throw error;
  }
}

/** True if the provisioner proves of each of these machines that it is deleted, which explains a listing without them. */
async function areGone(orders: readonly Order[], context: PoolContext): Promise<boolean> {
  for (const order of orders) {
    const state = await powerOfOrder(
      context.inventory,
      context,
      order,
    )?.('read', context.signal).catch((error: unknown) => {
      if (!(error instanceof ProvisionerError)) throw error;
    });
    if (state !== 'gone') return false;
  }
  return true;
}

/** Lists again if the last listing has found none of the pool's machines, or was made with an earlier credential. @throws BlindPoolError */
async function requireSight(context: PoolContext): Promise<void> {
  const { state } = context;
  const { isBlind, at = 0 } = state.listing ?? {};
  if (isBlind || (at < state.savedAt && knownMachines(state).length > 0)) await compareWithCloud(context);
}

/** Deletes an order's machine, and checks that it is gone, because a DeleteRequest also succeeds if it finds nothing. @throws ProvisionerError */
async function deleteMachine(order: Order, context: PoolContext): Promise<void> {
  const { inventory, pool, state, signal, now } = context;
  const request = about(context, { order });
  const isListed = async (): Promise<boolean> =>
    (await callProvisioner(pool, { kind: 'ListRequest', ...request, known: listKnown([order]) }, signal)).machines.some(
      (machine) => machine.order === order.id,
    );
  const what = `pool ${pool.name}: machine ${order.id}${order.machine === undefined ? '' : ` (ID ${order.machine.id})`}`;
  if (order.machine === undefined) await requireSight(context);
  else if (await isListed()) await inventory.pools.noteSeen(pool.name, { at: now(), savedAt: state.savedAt });
  else {
    await compareWithCloud(context);
    const [running] = await findRunning(inventory, [order]);
    if (running !== undefined) {
      throw new ProvisionerError(`${what} is not found by its tags, but still answers at ${running.address}. Delete it in the cloud`);
    }
  }
  await callProvisioner(pool, { kind: 'DeleteRequest', ...request, order: order.id, ...defined({ id: order.machine?.id }) }, signal);
  if (await isListed()) throw new ProvisionerError(`${what} is still listed after its DeleteRequest`);
}

/** Sends the PrepareRequest that new machines or changed parameters wait for. */
async function prepare(use: PoolUse, context: PoolContext): Outcome {
  const { inventory, pool, state, signal } = context;
  const { cluster, setback, prepared, preparedFor } = use;
  await requireSight(context);
  const { parameters } = pool.provisioner;
  const orders = state.orders.filter((order) => order.cluster.uid === cluster.uid);
  // After an upgrade or a recovery, no apply has checked that the parameters admit Slipway and the machines.
  const isUnchecked = prepared !== undefined && !preparedFor;
  const admitted = isUnchecked ? await findLockOut(context, { state, use, parameters }, signal) : [];
  const used = [parameters, ...orders.filter(({ phase }) => phase !== 'ordered').map(({ spec }) => spec.parameters)].map(maskParameters);
  const formerParameters =
    use.formerParameters ?? (isUnchecked ? [...new Map(used.map((one) => [canonicalHash(one), one])).values()] : undefined);
  const coming = orders
    .filter(({ phase }) => phase === 'ordered')
    .map(({ spec }) => ({ role: spec.role, parameters: spec.parameters, ...defined({ failureDomain: spec.failureDomain }) }));
  const next = { cluster, ...defined({ installation: use.installation, prepared, formerParameters, admitted: unlessEmpty(admitted) }) };
  const refusal = await askToPrepare(next, context, { coming });
  if (refusal === undefined) return undefined;
  await inventory.pools.saveUse(pool.name, { ...use, setback: refusedSetback(refusal, setback, context) });
  return describeRefusal(refusal);
}

/** Repeats a running cluster's PrepareRequest. Records a failure without throwing it, because `decidePool` spaces the attempts. */
async function keep(use: PoolUse, context: PoolContext): Outcome {
  const { pool, state, signal, now } = context;
  const [at, { problems = [], failure: before } = {}] = [now(), use.check];
  const mayBeOutdated = use.preparedFor === undefined || undefined;
  // A firewall that is made again from a backup's parameters must admit this installation.
  const needed = mayBeOutdated && (await findLockOut(context, { state, use, parameters: pool.provisioner.parameters }, signal));
  const failure = await askToPrepare({ ...use, ...defined({ admitted: needed && unlessEmpty(needed) }) }, context, { mayBeOutdated }).then(
    (refusal) => refusal && refusedSetback(refusal, before, context),
    (error: unknown) => {
      if (error instanceof ProvisionerError) return nextSetback(before, error.message, at, now());
      throw error;
    },
  );
  if (failure !== undefined) await saveUnlessReleased({ ...use, check: { at, problems, failure } }, context);
  return failure?.message;
}

/** Sends a PrepareRequest, and stores the answer unless it is a refusal. The endpoint that a cluster uses never changes. @throws ProvisionerError */
async function askToPrepare(
  { setback, ...use }: PoolUse,
  context: PoolContext,
  { coming, mayBeOutdated }: Pick<Extract<ProvisionerRequest, { kind: 'PrepareRequest' }>, 'coming' | 'mayBeOutdated'>,
): Promise<ProvisionerRefusal | undefined> {
  const { records, pool, state, signal, now } = context;
  const [at, { cluster, prepared: before, formerParameters, admitted = [] }] = [now(), use];
  const orders = state.orders.filter((order) => order.cluster.uid === cluster.uid && order.phase !== 'ordered');
  const request = {
    ...about(context, { cluster }),
    parameters: admitting(pool.provisioner.parameters, admitted),
    cluster: await describeCluster(cluster, context),
    machines: orders.map(({ id, spec: { role }, machine, isBehindBastion }) => ({
      order: id,
      role,
      ...defined({ id: machine?.id, isBehindBastion }),
    })),
    ...defined({ coming, mayBeOutdated, shared: before?.shared, formerParameters: formerParameters && [...formerParameters] }),
  };
  const { desired, allocation } = (await records.load(cluster.uid)) ?? {};
  // A cluster gets its allocation, and with it the endpoint's address, only after its first machines.
  const used = allocation !== undefined || orders.length > 0 ? before?.endpoint : undefined;
  const wanted = desired?.endpoint;
  const endpoint = wanted?.ordered?.pool === pool.name ? { port: wanted.port, ...defined({ host: used?.host }) } : undefined;
  const hasBastion = pool.provisioner.bastion && true;
  const answer = await callProvisioner(pool, { kind: 'PrepareRequest', ...request, ...defined({ endpoint, hasBastion }) }, signal);
  if (answer.kind === 'Refusal') return answer;
  const { mended = [], problems: said = [], ...offered } = answer;
  if (endpoint !== undefined && (offered.endpoint ?? used) === undefined) {
    throw new ProvisionerError(
      `pool ${pool.name}: PrepareRequest: ${pool.provisioner.command} answered without the endpoint that loadBalancer.pool of cluster ${cluster.name} needs${said.map((each) => `; ${each}`).join('')}`,
    );
  }
  const isLost = endpoint !== undefined && used !== undefined && !isSameEndpoint(offered.endpoint, used);
  // The `shared` values of an answer with another endpoint may name that endpoint too.
  const prepared = !isLost ? offered : { ...(offered.endpoint === undefined ? offered : (before ?? offered)), endpoint: used };
  const problems = [...said, ...(isLost ? [describeLostEndpoint(cluster, used.host, offered.endpoint?.host)] : [])];
  const entry = { kind: 'command', at, actor: 'provisioner', subject: `pool/${pool.name}`, action: 'mend', outcome: 'done' } as const;
  const operation = `${cluster.name}-mend-${at.toString(36)}`;
  if (mended.length > 0) {
    await records.appendJournal(
      cluster.uid,
      ...mended.map((reason, index) => ({ ...entry, operation, id: `${operation}/${index}`, reason })),
    );
  }
  const check = { at, problems: problems.map((problem) => `pool ${pool.name}: ${problem}`) };
  const standing = mayBeOutdated ? defined({ setback }) : { preparedFor: preparationHash(pool.provisioner) };
  await saveUnlessReleased({ ...use, prepared, ...standing, check }, context);
  return undefined;
}

function isSameEndpoint(offered: Endpoint, used: NonNullable<Endpoint>): boolean {
  return offered?.host.toLowerCase() === used.host.toLowerCase() && offered.virtualAddress === used.virtualAddress;
}

/** `slipway release` may have removed the use while the provisioner ran. */
async function saveUnlessReleased(use: PoolUse, { inventory: { pools }, pool }: PoolContext): Promise<void> {
  if ((await pools.findUse(pool.name, use.cluster.uid)) !== undefined) await pools.saveUse(pool.name, use);
}

async function cleanUp(use: PoolUse, context: PoolContext): Promise<void> {
  const [{ inventory, records, pool, signal }, { cluster, prepared, installation }] = [context, use];
  // First removes machines of a recovered cluster that have no order, because no later ListRequest has their tags.
  const left = installation === undefined ? [] : await listOfCluster(pool, { cluster, installation }, signal);
  const removals = [...new Set((await inventory.pools.withoutReleased(left)).map(({ order }) => order))].map(removalOrder);
  if (removals.length > 0) return inventory.pools.ensureOrders(pool.name, cluster, removals);
  // The deletion of the cluster names the machines that this listing finds without an order.
  await compareWithCloud(context);
  const request = { ...about(context, { cluster }), cluster: await describeCluster(cluster, context), shared: prepared?.shared ?? {} };
  if ((await callProvisioner(pool, { kind: 'CleanUpRequest', ...request }, signal)).foundNothing === true) {
    // Reads the pool again, because the request may have used a newer credential than `context.state` knows.
    const state = (await inventory.pools.list({ pool: pool.name })).find(({ name }) => name === pool.name) ?? context.state;
    const [doubt] = judgeEmptyCleanUp(state, use, (await records.load(cluster.uid))?.deletedAt ?? 0).reasons;
    if (doubt !== undefined) throw new BlindPoolError(doubt);
  }
  await inventory.pools.removeUse(pool.name, cluster.uid);
}

async function create(order: Order, context: PoolContext): Outcome {
  const { inventory, pool, signal, now } = context;
  const { cluster, spec, setback } = order;
  await requireSight(context);
  const { login, firstHostKey } = await inventory.pools.ensureKeys(order);
  const answer = await callProvisioner(
    pool,
    {
      kind: 'CreateRequest',
      ...about(context, { cluster, order }),
      parameters: spec.parameters,
      cluster: await describeCluster(cluster, context),
      shared: (await inventory.pools.findUse(pool.name, cluster.uid))?.prepared?.shared ?? {},
      order: order.id,
      role: spec.role,
      ...defined({ failureDomain: spec.failureDomain, crowding: spec.crowding, isBehindBastion: order.isBehindBastion || undefined }),
      userData: renderUserData({ user: pool.user, loginKey: login.publicKey, hostKey: firstHostKey }),
    },
    signal,
  );
  if (answer.kind === 'Refusal') {
    await inventory.pools.saveOrder({ ...order, phase: 'undoing', setback: refusedSetback(answer, setback, context) });
    return describeRefusal(answer);
  }
  const { id, address, port = pool.port, providerID, place } = answer;
  const machine = { id, address: address.toLowerCase(), port, at: now(), ...defined({ providerID, place }) };
  await inventory.pools.saveOrder({ ...order, phase: 'made', machine });
  return `machine ${id} has the address ${machine.address}`;
}

/** Waits until a new machine answers, and adds it to the inventory. Gives the machine up if it is unfit or takes too long. */
async function admit(order: Order, context: PoolContext): Outcome {
  const { inventory, records, pool, signal, now, pauseMs } = context;
  const { machine } = order;
  const { setback: before, ...rest } = order;
  if (machine === undefined) throw new TypeError(`order ${order.id} is marked as created, but records no machine`);
  // Skips adding the host if a Machine has already claimed it, which happens if a worker was killed right after adding it.
  const isClaimed = (await inventory.listOf(order.cluster)).some(({ host }) => host.name === order.id);
  const { timeoutMs } = pool.provisioner;
  const attempt = () => admitMachine(context, { pool, order, machine }, signal);
  let admission = isClaimed ? ({ outcome: 'added' } as const) : await attempt();
  while (admission.outcome === 'notYet' && now() - machine.at < timeoutMs) {
    if (await records.isDeleted(order.cluster.uid)) return 'its cluster is deleted';
    await delay(pauseMs, undefined, { signal });
    admission = await attempt();
  }
  if (admission.outcome === 'added') {
    await inventory.pools.saveOrder({ ...rest, phase: 'ready' });
    return inventory.pools.removeKeys(order);
  }
  const what = admission.outcome === 'unfit' ? 'cannot be a host' : `was not ready within ${writeSeconds(timeoutMs / 1000)} (timeout)`;
  const wasted = admission.outcome === 'unfit' ? 'unfit' : 'late';
  const setback = nextSetback(before?.wasted === wasted ? before : undefined, '', now(), now());
  const isLast = wasted === 'unfit' && setback.times >= unfitAttempts;
  const next = isLast ? '. The pool makes no further one until you change it, for example to another image' : '';
  const message = `pool ${pool.name}: its new machine ${what}, and is removed: ${admission.reason}${next}`;
  await inventory.pools.saveOrder({ ...order, phase: 'undoing', setback: { ...setback, message, isUndone: true, wasted } });
  return message;
}

async function retire({ setback: _setback, ...order }: Order, { inventory, records }: PoolContext): Promise<void> {
  if (order.phase === 'ordered') return inventory.pools.removeOrder(order);
  // Claims the host for its removal, so that no Machine can claim it at the same time.
  const mayGo = (await records.isDeleted(order.cluster.uid)) || (await inventory.claim(order.id, removalOf(order.cluster)));
  if (mayGo) await inventory.pools.saveOrder({ ...order, phase: 'leaving' });
}

async function remove(order: Order, context: PoolContext): Promise<void> {
  const { inventory, pool, now } = context;
  const { machine: _machine, ...rest } = order;
  const since = now();
  try {
    await deleteMachine(order, context);
  } catch (error) {
    // If the deletion fails, marks the machine as leaving, so that the cluster can order a replacement while Slipway retries.
    const before = order.phase === 'leaving' ? order.setback : undefined;
    if (error instanceof ProvisionerError) {
      await inventory.pools.saveOrder({ ...order, phase: 'leaving', setback: nextSetback(before, error.message, since, now()) });
    }
    throw error;
  }
  await inventory.forget(order.id, pool.name);
  await inventory.pools.removeKeys(order);
  if (order.phase === 'undoing') return inventory.pools.saveOrder({ ...rest, phase: 'ordered' });
  const { listing } = context.state;
  if (listing?.unknown.some((each) => each.order === order.id) === true) {
    await inventory.pools.saveListing(pool.name, { ...listing, at: 0, unknown: listing.unknown.filter((each) => each.order !== order.id) });
  }
  await inventory.pools.removeOrder(order);
}

async function noteFailure(
  work: Outcome,
  { now }: PoolContext,
  before: FailedCall | undefined,
  save: (setback: FailedCall) => Promise<void>,
): Outcome {
  const since = now();
  try {
    return await work;
  } catch (error) {
    if (error instanceof ProvisionerError) await save(nextSetback(before, error.message, since, now()));
    throw error;
  }
}

function nextSetback(before: FailedCall | undefined, message: string, since: number, at: number): FailedCall {
  return { at, since, times: (before?.times ?? 0) + 1, message };
}

function refusedSetback(refusal: ProvisionerRefusal, before: FailedCall | undefined, { pool, now }: PoolContext): FailedCall {
  return { ...nextSetback(before, `pool ${pool.name}: ${describeRefusal(refusal)}`, now(), now()), isUndone: true };
}

function describeRefusal({ reason, message }: ProvisionerRefusal): string {
  return `${reason === 'NoCapacity' ? 'no capacity' : 'quota exceeded'}: ${message}`;
}

async function describeCluster({ name, uid }: ClusterIdentity, { records }: PoolContext) {
  const record = await records.load(uid);
  if (record === undefined) throw new ProvisionerError(`the store has no record of cluster ${name} (UID ${uid})`);
  const { apiServerPort, podCIDR } = record.desired.network;
  return { name, uid, apiServerPort, podCIDR };
}
