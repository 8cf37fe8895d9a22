import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createHostAddresses } from '../../../activities/hosts/addresses.ts';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { admitMachine } from '../../../activities/hosts/admit-machine.ts';
import { untilCleanedUp } from '../../../activities/hosts/order-hosts.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import type { Provisioner } from '../../../api/host-pool.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { viewPool } from '../../../cli/views/pool-view.ts';
import { countUnordered, type PoolUse, preparationHash, removalOrder } from '../../../domain/hosts/order.ts';
import type { JournalEntry } from '../../../domain/journal/journal.ts';
import type { CloudProblem } from '../../../domain/state/notice.ts';
import { recordOf } from '../../../stored/cluster-record.ts';
import { wholeCluster } from '../../unit/domain/rollout/support/rolling.ts';
import { lendHost } from '../hosts/support/lent-host.ts';
import { noSoftware } from '../hosts/support/no-software.ts';
import { openInventory } from '../hosts/support/open-inventory.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { fileCloud } from './file-cloud.ts';
import { poolOf } from './pool-of.ts';
import { tendPool } from './tend-pool.ts';
import { PROVISIONER_API_VERSION } from '../../../api/provisioner-protocol.ts';
import { terminalDialog } from '../../../cli/hosts/terminal-dialog.ts';
import { planInventory } from '../../../client/hosts/plan-inventory.ts';
import { inventorySession } from '../cli/support/inventory-session.ts';

const state = wholeCluster(1, 1);
const { identity: cluster, desired } = state;
const patient = { timeout: 20_000, interval: 20 };

/** Opens a store and a fake cloud. Every machine answers SSH with a host key that Slipway has not made. */
async function openCloud(change: Partial<Provisioner> = {}, own: Pick<DesiredCluster, 'endpoint'> = {}) {
  const [open, cloud, { port }] = await Promise.all([openInventory(), temporaryDirectory(), lendHost()]);
  const { inventory, runner, box, folder, run } = open;
  await mkdir(`${cloud}/machines`);
  const env = Object.entries({ CLOUD: cloud, PORT: String(port) }).map(([name, value]) => ({ name, value }));
  const world = {
    isDeleted: false,
    deletedAt: 0,
    skippedMs: 0,
    isPaused: false,
    problems: [] as readonly CloudProblem[],
    journal: [] as JournalEntry[],
  };
  const records = {
    isDeleted: async (uid: string) => world.isDeleted && uid === cluster.uid,
    load: async () => ({
      ...(world.isDeleted && { deletedAt: world.deletedAt }),
      ...recordOf({
        ...state,
        desired: { ...desired, ...own },
        cloudProblems: world.problems,
        ...(world.isPaused && { paused: { actor: 'anna', at: 0 } }),
      }),
    }),
    appendJournal: async (_uid: string, ...entries: readonly JournalEntry[]) => (world.journal.push(...entries), entries),
  };
  const tellProblems = async (_name: string, problems: readonly CloudProblem[]) => void (world.problems = problems);
  const [store, stopped] = [await openFileStore(folder), new AbortController()];
  const { signal } = stopped;
  let tending: Promise<void> | undefined;
  onTestFinished(async () => {
    stopped.abort();
    await tending;
  });
  const addresses = createHostAddresses({ inventory, host: 'local', isDeleted: records.isDeleted });
  const now = (): number => Date.now() + world.skippedMs;
  return {
    world,
    inventory,
    run,
    open,
    pool: (other: Partial<Provisioner>) => poolOf(fileCloud, { env, ...other }),
    start: async () => {
      await inventory.pools.save(poolOf(fileCloud, { env, ...change }));
      tending = tendPool({ inventory, runner, store, records, tellProblems, now }, signal);
    },
    /** Asks for hosts as the cluster workflow does, and returns the error. */
    claim: (count: number) => {
      const names = Array.from({ length: count }, (_, index) => `w-${index}`);
      const hosts = Object.fromEntries(names.map((name) => [name, { requirements: { pool: 'cloud' } }]));
      return addresses.claimPlaces({ cluster, names, hosts, ...own }).catch(String);
    },
    write: (path: string, text = '') => writeFile(`${cloud}/${path}`, text),
    remove: (path: string) => rm(`${cloud}/${path}`),
    lastPrepareRequest: async (): Promise<unknown> => JSON.parse(await readFile(`${cloud}/prepared`, 'utf8')),
    machines: () => readdir(`${cloud}/machines`),
    calls: async () => (await readFile(`${cloud}/calls`, 'utf8')).trim().split('\n'),
    view: async () => (await inventory.pools.list()).map((pool) => viewPool(pool, []))[0],
    /** Stores the pool as `slipway host import` does. */
    import: (other: Partial<Provisioner>) => {
      const pools = [sealText(box.publicKey, JSON.stringify(poolOf(fileCloud, { env, ...other })), 'host-pool')];
      return run((activities) => activities.savePools({ pools, dryRun: false }));
    },
    /** Adds a machine that a Machine uses. */
    addMachine: async (id: string, of = cluster) => {
      const lent = await lendHost();
      const [address, spec] = ['127.0.0.1', { hash: '', role: 'worker', parameters: {} }] as const;
      const ordered = { spec: '', cluster: of.name, machineId: 'i-1', since: 0, nodeLabels: {} };
      const login = { address, port: lent.port, user: 'admin', hostKey: lent.hostKey.publicKey };
      await writeFile(`${cloud}/machines/${id}`, '');
      await inventory.save({ name: id, pool: 'cloud', labels: {}, ...login, ordered }, lent.clientKey.privateKey);
      await inventory.claim(id, { cluster: of, machine: id });
      await inventory.pools.ensureOrders('cloud', of, [
        { id, spec, phase: 'ready', machine: { id: 'i-1', address, port: lent.port, at: 0 } },
      ]);
      await inventory.pools.addUse('cloud', of);
      return lent;
    },
    delete: () => {
      world.isDeleted = true;
      world.deletedAt ||= Date.now();
      return createHostInfrastructure({ inventory, runner, host: 'local', software: noSoftware, ...records }).deleteCluster(
        cluster,
        signal,
      );
    },
    cleanedUp: () => untilCleanedUp(inventory, cluster, signal),
  };
}

test('a provisioner that is killed while it creates a machine gets the same request again, and deleting the cluster removes that machine', async () => {
  const cloud = await openCloud();
  await cloud.write('CreateRequest', 'kill -9 $$');
  await cloud.start();
  expect(await cloud.claim(1)).toBe('HostsOrderedError: pool cloud is making 1 machine');
  await expect.poll(() => cloud.claim(1), patient).toContain('CreateRequest: sh was killed by SIGKILL');
  await cloud.remove('CreateRequest');
  cloud.world.skippedMs = 10_000;
  await expect.poll(cloud.view, patient).toMatchObject({ machines: [{ state: 'starting', id: 'i-1' }], problems: [] });
  expect(await cloud.machines()).toHaveLength(1);

  cloud.world.isDeleted = true;
  await cloud.cleanedUp();
  expect(await cloud.machines()).toEqual([]);
  expect([...new Set(await cloud.calls())]).toEqual(['PrepareRequest', 'CreateRequest', 'DeleteRequest', 'CleanUpRequest']);
  expect(await cloud.inventory.pools.listKeys()).toEqual(['pools/cloud/listing.json', 'pools/cloud/pool', 'pools/cloud/seen.json']);
});

test("a new cluster's machines wait for its bastion and report its failure, and deleting the cluster removes it", async () => {
  const cloud = await openCloud({ bastion: {}, maxMachines: 1 });
  await cloud.write('CreateRequest', `answer '"Refusal", "reason": "NoCapacity", "message": "no host"'`);
  await cloud.start();
  await expect.poll(() => cloud.claim(1), patient).toContain("the cluster's bastion is not ready: pool cloud: no capacity");
  await cloud.remove('CreateRequest');
  cloud.world.skippedMs = 121_000;
  const phases = async () => (await cloud.inventory.pools.list())[0]?.orders.map(({ spec, phase }) => `${spec.role} ${phase}`);
  await expect.poll(phases, patient).toContain('bastion made');
  expect(await cloud.machines()).toHaveLength(1);
  cloud.world.isDeleted = true;
  await cloud.cleanedUp();
  expect(await cloud.machines()).toEqual([]);
});

test("a new machine is contacted through its pool's jump host", async () => {
  const [{ inventory }, { port }, { target, hostKey, clientKey }] = await Promise.all([
    openInventory(),
    lendHost(),
    serverOfTest({ forwards: 'inner.invalid' }),
  ]);
  const jumpHost = {
    address: target.host,
    port: target.port,
    user: target.user,
    hostKey: hostKey.publicKey,
    privateKey: clientKey.privateKey,
  };
  const order = { ...removalOrder('cloud-1'), id: 'cloud-1', phase: 'ordered' as const, pool: 'cloud', slot: 1, cluster, orderedAt: 0 };
  const request = { pool: { ...poolOf(fileCloud), jumpHost }, order, machine: { id: 'i-1', address: 'inner.invalid', port, at: 0 } };
  expect(await admitMachine({ inventory, now: Date.now }, request, new AbortController().signal)).toMatchObject({
    reason: expect.stringContaining('not the one that Slipway put into its user data'),
  });
});

test('if the cloud refuses a machine, its message is reported, the partly created machine is removed, and retries end when no cluster needs the machine', async () => {
  const cloud = await openCloud();
  await cloud.write('CreateRequest', `answer '"Refusal", "reason": "QuotaExceeded", "message": "20 of 20 cores"'`);
  await cloud.start();
  await expect.poll(() => cloud.claim(2), patient).toMatch(/^NotProvisionedError: pool cloud: quota exceeded: 20 of 20 cores\./);
  await expect.poll(cloud.machines, patient).toEqual([]);
  cloud.world.skippedMs = 61_000;
  await expect.poll(cloud.view, patient).toMatchObject({ machines: [] });
  expect((await cloud.calls()).filter((kind) => kind === 'CreateRequest')).toHaveLength(2);
});

test('a provisioned machine whose SSH host key differs from the one in its user data never becomes a host, and is removed', async () => {
  const cloud = await openCloud({ timeoutMs: 20_000 });
  await cloud.start();
  await cloud.claim(1);
  await expect.poll(cloud.view, patient).toMatchObject({ machines: [{ state: 'starting' }] });
  cloud.world.skippedMs = 20_000;
  await expect
    .poll(() => cloud.claim(1), patient)
    .toMatch(/^NotProvisionedError: .*not ready within 20s.*not the one that Slipway put into its user data/);
  await expect.poll(cloud.machines, patient).toEqual([]);
  expect(await cloud.inventory.list()).toEqual([]);
});

test("a request that would exceed a pool's maxMachines creates no machine, and minMachines creates spare machines", async () => {
  const cloud = await openCloud({ minMachines: 2, maxMachines: 2 });
  await cloud.start();
  expect(await cloud.claim(3)).toMatch(/^NoHostError: .*has 0 of at most 2 machines \(maxMachines\), and 3 more are needed/);
  expect(await cloud.view()).toMatchObject({ machines: [] });
  await cloud.claim(1);
  await expect.poll(cloud.machines, patient).toHaveLength(2);
  await expect(cloud.run((activities) => activities.removePool({ name: 'cloud' }))).rejects.toThrow(
    'still has machines or networks of demo',
  );
});

test("a provisioner's machine that belongs to no cluster is listed with its age, and is kept until a user removes it", async () => {
  const cloud = await openCloud();
  await cloud.write('machines/stray');
  await cloud.start();
  await expect.poll(cloud.view, patient).toMatchObject({ machines: [{ name: 'stray', state: 'unknown', since: '2026-01-02T03:04:05Z' }] });
  await expect(cloud.run((activities) => activities.removeHost({ name: 'stray' }))).rejects.toThrow('stray --allow-data-loss');
  expect(await cloud.run((activities) => activities.removeHost({ name: 'stray', allowDataLoss: true }))).toEqual({ pool: 'cloud' });
  await expect.poll(cloud.view, patient).toMatchObject({ machines: [] });
  expect(await cloud.machines()).toEqual([]);
});

test("a provisioner creates a cluster's machines, including those for its load balancer, only after it has prepared the API endpoint", async () => {
  const cloud = await openCloud({}, { endpoint: { port: 443, ordered: { pool: 'cloud', replicas: 2 } } });
  await cloud.start();
  expect(await cloud.claim(1)).toBe('HostsOrderedError: pool cloud is making 1 machine');
  await expect.poll(() => cloud.claim(1), patient).toContain('answered without the endpoint that loadBalancer.pool');
  expect(await cloud.machines()).toEqual([]);

  await cloud.write('PrepareRequest', `answer '"PrepareAnswer", "endpoint": {"host": "127.0.0.2", "virtualAddress": "127.0.0.3"}'`);
  cloud.world.skippedMs = 10_000;
  await expect.poll(() => cloud.claim(1), patient).toContain('is making 3 machines');
  await expect.poll(cloud.machines, patient).toHaveLength(3);
  const [pool] = await cloud.inventory.pools.list();
  expect(pool?.orders.map(({ spec }) => spec.role).toSorted()).toEqual(['load-balancer', 'load-balancer', 'worker']);
});

const [first, second] = [`${cluster.name}-a`, `${cluster.name}-b`];

test("a changed pool that finds none of the pool's machines is not stored", async () => {
  const [cloud, otherProject] = await Promise.all([openCloud(), temporaryDirectory()]);
  await mkdir(`${otherProject}/machines`);
  await cloud.import({});
  await cloud.addMachine(first);
  const stored = await cloud.inventory.pools.load('cloud');
  await expect(cloud.import({ env: [{ name: 'CLOUD', value: otherProject }] })).rejects.toThrow(`finds none of its machines (${first})`);
  expect(await cloud.inventory.pools.load('cloud')).toEqual(stored);
  expect(await cloud.import({ maxMachines: 3 })).toEqual(['cloud']);
});

test('a pool that finds none of its machines makes and forgets none, until they are silent and their owner says that they are gone', async () => {
  const cloud = await openCloud();
  const lent = await cloud.addMachine(first);
  await Promise.all([cloud.remove(`machines/${first}`), cloud.write('calls')]);
  await cloud.start();
  await expect.poll(cloud.view, patient).toMatchObject({ problems: [expect.stringContaining('slipway host forget pool/cloud')] });
  await expect.poll(() => cloud.claim(1), patient).toMatch(/^NotProvisionedError: pool cloud finds none/);
  await expect(cloud.delete()).rejects.toThrow('finds none of its machines');
  expect([await cloud.calls(), await cloud.inventory.list()]).toMatchObject([[''], [{ host: { name: first } }]]);

  const forget = () => cloud.run((activities) => activities.forgetPoolMachines({ name: 'cloud' }));
  await expect(forget()).rejects.toThrow(`machine ${first} of pool cloud still answers`);
  await lent.leave();
  await forget();
  cloud.world.skippedMs = 60_000;
  expect((await cloud.delete()).left).toEqual([expect.stringContaining(`pool cloud has not found ${first}`)]);
});

test('a deletion names a machine that has lost its tags and still answers, and one without an order', async () => {
  const cloud = await openCloud();
  const [lent] = [await cloud.addMachine(first), await cloud.addMachine(second)];
  await Promise.all([cloud.remove(`machines/${first}`), cloud.write(`machines/${cluster.name}-stray`)]);
  await cloud.start();
  await expect(cloud.delete()).rejects.toThrow(`machine ${first} (ID i-1) is not found by its tags, but still answers`);
  await lent.leave();
  cloud.world.skippedMs = 60_000;
  expect((await cloud.delete()).left).toEqual([expect.stringContaining(`slipway host remove ${cluster.name}-stray`)]);
});

test('a machine that is still listed after its DeleteRequest is not forgotten', async () => {
  const cloud = await openCloud();
  await cloud.addMachine(first);
  await cloud.write('DeleteRequest', `answer '"DeleteAnswer"'`);
  await cloud.start();
  await expect(cloud.delete()).rejects.toThrow('is still listed after its DeleteRequest');
});

/** Opens a cloud with a running cluster that was prepared by these parameters, and whose machine sees Slipway come from 192.0.2.7. */
async function openPrepared(parameters: Provisioner['parameters'], { isUpgraded = false } = {}) {
  const cloud = await openCloud({ parameters });
  await (await cloud.addMachine('m-1')).become({ from: '192.0.2.7 50000 10.0.0.2 22' });
  await cloud.inventory.pools.saveUse('cloud', {
    cluster,
    prepared: { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer' },
    preparedFor: isUpgraded ? '' : preparationHash({ parameters }),
  });
  await cloud.write('PrepareRequest', 'printf %s "$request" >"$CLOUD/prepared"');
  await cloud.start();
  const dialog = terminalDialog();
  const plan = (other: Provisioner['parameters']) =>
    planInventory(inventorySession(cloud.open), [{ cluster: desired, pools: [cloud.pool({ parameters: other })] }], 'a file', dialog);
  return { ...cloud, plan };
}

test("an apply shows narrower networks, waits for the cloud's rules, and takes them up again after a failure", async () => {
  const cloud = await openPrepared({});
  const narrow = { sshNetworks: ['192.0.2.0/24'] };
  await cloud.write('PrepareRequest', 'echo the cloud is down >&2; exit 1');
  const failing = await cloud.plan(narrow);
  expect(failing.changes).toContain(`Pool cloud changes the access to cluster ${cluster.name}: sshNetworks - all + 192.0.2.0/24`);
  await expect(failing.carryOut()).rejects.toThrow(/does not have the new rules .*the cloud is down/);
  const repeated = await cloud.plan(narrow);
  expect(repeated.changes).toEqual([expect.stringContaining('has yet to give')]);
  await cloud.remove('PrepareRequest');
  cloud.world.skippedMs = 60_000;
  await repeated.carryOut();
  expect((await cloud.plan(narrow)).changes).toEqual([]);
});

test('networks that would lock Slipway out are refused before anything is stored', async () => {
  const cloud = await openPrepared({});
  await expect(cloud.plan({ sshNetworks: ['198.51.100.0/24'] })).rejects.toThrow('would lock out 192.0.2.7/32 (Slipway)');
  expect(await cloud.inventory.pools.list()).toMatchObject([{ parameters: {} }]);
});

test('after an upgrade, a cluster is prepared again with its former parameters, and Slipway stays admitted', async () => {
  const parameters = { sshNetworks: ['198.51.100.0/24'] };
  const cloud = await openPrepared(parameters, { isUpgraded: true });
  await expect.poll(() => cloud.inventory.pools.findUse('cloud', cluster.uid), patient).toHaveProperty('admitted.0.address', '192.0.2.7');
  expect(await cloud.lastPrepareRequest()).toMatchObject({
    parameters: { sshNetworks: ['198.51.100.0/24', '192.0.2.7/32'] },
    formerParameters: [parameters, {}],
    machines: [{ order: 'm-1', role: 'worker' }],
  });
});

const balanced = { endpoint: { port: 443, ordered: { pool: 'cloud', replicas: 2 } } };
const answering = (fields: object) => `printf %s "$request" >"$CLOUD/prepared"; more=', ${JSON.stringify(fields).slice(1, -1)}'`;
const asPrepared = { shared: { firewall: 1 }, endpoint: { host: '192.0.2.1' } };

test("a cloud's own load balancer takes none of maxMachines, and is not counted as a machine", async () => {
  const cloud = await openCloud({ maxMachines: 2 }, balanced);
  await cloud.write('PrepareRequest', answering(asPrepared));
  await cloud.start();
  expect(await cloud.claim(2)).toBe('HostsOrderedError: pool cloud is making 2 machines');
  await expect.poll(cloud.machines, patient).toHaveLength(2);
  expect(await cloud.claim(2)).toBe('HostsOrderedError: pool cloud is making 2 machines');
});

/** Opens a cloud with a running cluster of two machines, whose provisioner keeps what it has prepared. */
async function openKept(change: Partial<Provisioner> = {}, use: Partial<PoolUse> = {}) {
  const cloud = await openCloud(change, balanced);
  await cloud.write('ListRequest', `more=', "keepsPrepared": true'`);
  await cloud.write('PrepareRequest', answering(asPrepared));
  await cloud.addMachine(first);
  await cloud.addMachine(second);
  const prepared = { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer', ...asPrepared } as const;
  await cloud.inventory.pools.saveUse('cloud', { cluster, prepared, preparedFor: preparationHash({ parameters: {}, ...change }), ...use });
  await cloud.start();
  const stored = () => cloud.inventory.pools.findUse('cloud', cluster.uid);
  const listedAt = async () => (await cloud.inventory.pools.list())[0]?.listing?.at;
  const checkedAt = async () => (await stored())?.check?.at ?? 0;
  await expect.poll(checkedAt, patient).toBeGreaterThan(0);
  /** Lets five minutes pass, and waits for what is due then. */
  const pass = async (read: () => Promise<number | undefined> = checkedAt) => {
    cloud.world.skippedMs += 5 * 60_000;
    const since = Date.now() + cloud.world.skippedMs;
    await expect.poll(read, patient).toBeGreaterThanOrEqual(since);
  };
  const told = () => cloud.world.problems.flatMap(({ reasons }) => reasons).join('\n');
  return { ...cloud, stored, listedAt, pass, told };
}

test('a repeated PrepareRequest puts its repairs into the history, and its problems are told until they end, without secrets', async () => {
  const cloud = await openKept({ parameters: { password: 'canary-1234' } });
  const said = { mended: ['made the firewall again'], problems: ['canary-1234 may not change the network'] };
  await cloud.write('PrepareRequest', answering({ ...asPrepared, shared: { firewall: 2 }, ...said }));
  await cloud.pass();
  expect(await cloud.lastPrepareRequest()).toMatchObject({ shared: { firewall: 1 }, endpoint: { host: '192.0.2.1' } });
  expect(await cloud.lastPrepareRequest()).not.toHaveProperty('coming');
  expect((await cloud.stored())?.prepared?.shared).toEqual({ firewall: 2 });
  expect(cloud.world.journal).toMatchObject([{ action: 'mend', reason: 'made the firewall again' }]);
  await expect.poll(cloud.told, patient).toMatch(/^pool cloud: (?!canary).* may not change the network$/);
  expect((await cloud.view())?.problems).toEqual([cloud.told()]);
  await cloud.write('PrepareRequest', answering(asPrepared));
  await cloud.pass();
  await expect.poll(cloud.told, patient).toBe('');
});

test('a create that fails for a stale ID is repeated once the provisioner has answered a new one', async () => {
  const cloud = await openKept();
  await cloud.write('PrepareRequest', answering({ ...asPrepared, shared: { firewall: 2 } }));
  await cloud.write('CreateRequest', `case $request in *'"firewall":1'*) exit 1 ;; esac`);
  await cloud.claim(1);
  await expect
    .poll(cloud.view, patient)
    .toMatchObject({ machines: expect.arrayContaining([expect.objectContaining({ state: 'starting' })]) });
  expect(await cloud.calls()).toEqual(['PrepareRequest', 'CreateRequest', 'PrepareRequest', 'CreateRequest']);
});

test.for([
  ['fails', 'echo no rights >&2; exit 1', 3],
  ['is refused', `answer '"Refusal", "reason": "QuotaExceeded", "message": "no rights"'`, 1],
] as const)('a repetition that %s is told once that lasts, and delays no machine', async ([, script, times]) => {
  const cloud = await openKept();
  await cloud.write('PrepareRequest', script);
  for (let count = 0; count < times; count++) {
    expect(cloud.told()).toBe('');
    await cloud.pass();
  }
  await expect.poll(cloud.told, patient).toContain('no rights');
  await cloud.import({ minMachines: 3 });
  await expect.poll(cloud.machines, patient).toHaveLength(3);
});

test.for([
  ['another endpoint', { shared: { firewall: 2 }, endpoint: { host: '192.0.2.2' } }, { firewall: 1 }],
  ['no endpoint', { shared: { firewall: 2 } }, { firewall: 2 }],
] as const)("an answer with %s leaves the cluster's endpoint, and names the remedy", async ([, answer, shared]) => {
  const cloud = await openKept();
  await cloud.write('PrepareRequest', answering(answer));
  await cloud.import({ parameters: { size: 'large' } });
  await expect.poll(cloud.told, patient).toMatch(/endpoint 192.0.2.1 .* is gone.*slipway recover cluster\/NEW --from/);
  expect((await cloud.stored())?.prepared).toMatchObject({ shared, endpoint: asPrepared.endpoint });
  await cloud.claim(1);
  await expect.poll(cloud.machines, patient).toHaveLength(3);
});

test('nothing is put back for a paused cluster, or with a credential that finds no machine, and a missing machine is told', async () => {
  const cloud = await openKept();
  cloud.world.isPaused = true;
  await cloud.remove(`machines/${first}`);
  await cloud.pass(cloud.listedAt);
  await expect.poll(cloud.told, patient).toContain(`does not list machine ${first} (ID i-1)`);
  await cloud.remove(`machines/${second}`);
  await cloud.pass(cloud.listedAt);
  await expect.poll(cloud.told, patient).toContain('finds none of its machines');
  cloud.world.isPaused = false;
  await cloud.pass(cloud.listedAt);
  expect(await cloud.calls()).toEqual(['PrepareRequest']);
  await Promise.all([first, second].map((id) => cloud.write(`machines/${id}`)));
  await cloud.pass();
  await expect.poll(cloud.told, patient).toBe('');
});

test('a repetition keeps admitting the addresses that were added after an upgrade', async () => {
  const admitted = [{ address: '192.0.2.7', port: 22, whose: 'Slipway' }];
  const cloud = await openKept({ parameters: { sshNetworks: ['198.51.100.0/24'] } }, { admitted });
  await cloud.pass();
  expect(await cloud.lastPrepareRequest()).toMatchObject({ parameters: { sshNetworks: ['198.51.100.0/24', '192.0.2.7/32'] } });
});

test('a machine that cannot be deleted makes room for another at maxMachines, but not without end', async () => {
  const cloud = await openCloud({ maxMachines: 1 });
  await cloud.write('DeleteRequest', 'echo its node is offline >&2; exit 1');
  await cloud.start();
  await cloud.inventory.pools.ensureOrders('cloud', cluster, [removalOrder(first)]);
  await expect.poll(async () => (await cloud.claim(1), cloud.machines()), patient).toHaveLength(1);
  const [pool] = await cloud.inventory.pools.list();
  const stuck = pool?.orders.find(({ id }) => id === first);
  expect(pool && stuck && countUnordered({ ...pool, orders: [stuck, stuck] })).toBe(0);
});

/** Opens a cloud whose clean-up finds nothing, with a cluster whose last machine was deleted by the stored credential. */
async function openEmptied() {
  const cloud = await openCloud();
  await cloud.addMachine(first);
  const prepared = { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer' } as const;
  await cloud.inventory.pools.saveUse('cloud', { cluster, prepared, preparedFor: preparationHash({ parameters: {} }) });
  await cloud.write('CleanUpRequest', 'echo the answer is lost >&2; exit 1');
  await cloud.start();
  await expect(cloud.delete()).rejects.toThrow('the answer is lost');
  const findsNothing = () => cloud.write('CleanUpRequest', `more=', "foundNothing": true'`);
  return { ...cloud, findsNothing };
}

test('a repeated clean-up that finds nothing ends the deletion', async () => {
  const cloud = await openEmptied();
  await cloud.findsNothing();
  cloud.world.skippedMs = 60_000;
  expect((await cloud.delete()).left).toEqual([]);
});

test.for(['a better credential', "the owner's word", "the owner's word beside a running machine"])(
  'a credential that is stored after the last machine and finds nothing holds the deletion until %s',
  async (remedy) => {
    const cloud = await openEmptied();
    await cloud.import({ maxMachines: 3 });
    await cloud.findsNothing();
    const deleteAgain = () => ((cloud.world.skippedMs += 60_000), cloud.delete().catch(String));
    await expect.poll(deleteAgain, patient).toMatch(/finds nothing of what it has prepared.*slipway host forget pool\/cloud/);
    if (remedy.endsWith('machine')) await cloud.addMachine('other-a', { ...cluster, name: 'other', uid: 'other' });
    if (remedy.endsWith('credential')) await cloud.remove('CleanUpRequest');
    else await cloud.run((activities) => activities.forgetPoolMachines({ name: 'cloud' }));
    await expect.poll(deleteAgain, patient).toMatchObject({ left: [] });
  },
);

test("a recovered cluster is kept with its backup's parameters, which admit Slipway and count as outdated until the pool changes", async () => {
  const cloud = await openCloud({ parameters: { sshNetworks: ['198.51.100.0/24'] } });
  await cloud.write('ListRequest', `more=', "keepsPrepared": true'`);
  await cloud.write('PrepareRequest', answering({ shared: { firewall: 2 }, mended: ['made the firewall again'] }));
  await cloud.start();
  await (await cloud.addMachine(first)).become({ from: '192.0.2.7 50000 10.0.0.2 22' });
  await cloud.inventory.pools.saveUse('cloud', { cluster, prepared: { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer' } });
  const stored = () => cloud.inventory.pools.findUse('cloud', cluster.uid);
  await expect.poll(stored, patient).toHaveProperty('prepared.shared.firewall', 2);
  expect(await stored()).not.toHaveProperty('preparedFor');
  expect([cloud.world.journal, await cloud.lastPrepareRequest()]).toMatchObject([
    [{ reason: 'made the firewall again' }],
    { mayBeOutdated: true, parameters: { sshNetworks: ['198.51.100.0/24', '192.0.2.7/32'] } },
  ]);
  await cloud.import({ parameters: { sshNetworks: ['192.0.2.0/24'] } });
  await expect.poll(stored, patient).toHaveProperty('preparedFor');
  expect(await cloud.lastPrepareRequest()).not.toHaveProperty('mayBeOutdated');
});
