import { hash, randomUUID } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { BootstrapUser } from '../../api/desired-cluster.ts';
import type { JumpHost, JumpLogin } from '../../api/host-pool.ts';
import { providerOf } from '../../api/provider-name.ts';
import { afterUse, type Host, type HostClaim, type HostEntry, type MadeMachine } from '../../domain/hosts/host.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import { describeAddress, type HostAndPort } from '../../domain/network/reach.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import type { Store } from '../seams/store.ts';
import type { Jump } from '../ssh/connection.ts';
import { createJumpHosts, type JumpHosts } from '../ssh/jump-hosts.ts';
import { createClusterRecords } from '../store/cluster-records.ts';
import { ifDamaged, StoreVersionError } from '../store/errors.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import { readEach, type Damaged } from '../store/store-json.ts';
import { HostInUseError, HostNotClaimedError, HostNotFoundError } from './errors.ts';
import { createStoredProbes, type StoredProbes } from './stored-probes.ts';
import { createPools, type Pools } from './pools.ts';
import { createSshKey, type SshKey } from '../pki/ssh-keys.ts';
import { podTrafficOf, type PodTraffic } from '../../domain/hosts/pod-encryption.ts';
import { shareReads } from '../runtime/share-reads.ts';

/** The user of a host: a cluster's Machine, or the cluster's load balancer if `machine` is undefined. Only it can release the host. */
export type Claimant = { readonly cluster: ClusterIdentity; readonly machine?: string };

export type NewHostKeys = { readonly firstHostKey: SshKey; readonly hostKey: SshKey };

type Located = Pick<Host, 'hostKey' | 'address' | 'port'>;

/** The hosts that users added, kept in the store. Every call is idempotent. */
export type Inventory = {
  readonly pools: Pools;
  readonly probes: StoredProbes;
  /** The worker's connections to the hosts' jump hosts. */
  readonly jumpHosts: JumpHosts;
  /** Leaves out damaged hosts, so no cluster gets one and nothing cleans one. */
  list(): Promise<readonly HostEntry[]>;
  listDamaged(): Promise<readonly Damaged[]>;
  /**
   * Lists the hosts that the cluster has claimed, for Machines or its load balancer.
   * @throws StoreVersionError if a damaged host may be one of them, because its Machine would otherwise seem to be gone
   */
  listOf(cluster: Pick<ClusterIdentity, 'uid'>): Promise<readonly HostEntry[]>;
  /** @throws HostNotFoundError */
  find(name: string): Promise<HostEntry>;
  /** Returns how a stored cluster protects the Pod traffic between its hosts. */
  findPodTraffic(cluster: Pick<ClusterIdentity, 'uid'>): Promise<PodTraffic | undefined>;
  /** Returns the host that an SSH target leads to. Prefers the address to the host key alone, because a clone has the same key. */
  findAt(target: Pick<SshTarget, 'host' | 'port' | 'hostKey'>): Promise<Host | undefined>;
  /**
   * Saves the host without changing its claim. `privateKey` is the SSH key with which Slipway logs in; the store keeps
   * it encrypted. `jump` replaces the host's jump host and that one's key; "none" removes them.
   */
  save(host: Host, privateKey?: string, jump?: JumpLogin | 'none'): Promise<void>;
  /** Changes an existing host and returns the result. @throws HostNotFoundError */
  update(name: string, change: (host: Host) => Host): Promise<Host>;
  /** Records the host's new address, so that clusters which still know the old one find the host. */
  noteAddress(host: Located, before?: Located): Promise<void>;
  /** Returns the new address of the host that had this key and address, or undefined if no move is recorded. */
  findMoved(hostKey: string, before: HostAndPort): Promise<HostAndPort | undefined>;
  /** Removes the host and its SSH key. @throws HostInUseError */
  remove(name: string): Promise<void>;
  /** Removes a host even if it is claimed. The claim goes last, so that the host is never free. */
  drop(name: string): Promise<void>;
  /** Deletes a host, its SSH key and its claim after a provisioner removed the machine. Ignores hosts that `pool` did not create. */
  forget(name: string, pool: string): Promise<void>;
  /** Lists the users that any manifest of the host's present and former clusters has named for a Machine of its role. */
  listEverUsers(name: string): Promise<readonly BootstrapUser[]>;
  /** Returns the text of an OpenSSH private key file. @throws HostNotFoundError */
  loadKey(name: string): Promise<string>;
  /** Returns the SSH host keys for the reinstall that began at `at`: the one for the user data, and the one that replaces it. */
  ensureHostKeys(name: string, at: number): Promise<NewHostKeys>;
  /** Returns the host's jump host with its private key, or undefined if it has none. @throws HostNotFoundError */
  loadJumpLogin(host: Host): Promise<JumpLogin | undefined>;
  /** Returns the way through the host's jump host, or undefined if it has none. @throws HostNotFoundError */
  findJump(host: Host): Promise<Jump | undefined>;
  /** Returns the way through the host's own sshd into its Node's network. @throws HostNotFoundError */
  findTunnel(host: Host): Promise<Jump>;
  /** Claims a host. Returns true on success or if the claimant already has it. Of several concurrent claimants, only one succeeds. */
  claim(name: string, claimant: Claimant): Promise<boolean>;
  /** Records the Machine that runs on the host. @throws HostNotClaimedError */
  noteMade(name: string, claimant: Claimant, made: MadeMachine): Promise<void>;
  /** Releases the claim. Does nothing if another claimant has the host. */
  release(name: string, claimant: Claimant): Promise<void>;
};

/** The inventory, and a runner for commands on its hosts that logs in with the inventory's SSH keys. */
export type HostDeps = { readonly inventory: Inventory; readonly runner: CommandRunner };

/** Store key to which `save` and `claim` write a random value. A changed value shows every worker that its cached list of hosts is stale. */
const markKey = 'hosts-changed';

export function createInventory({
  store,
  box,
  now = Date.now,
  onPoolSaved,
}: {
  readonly onPoolSaved?: ((pool: string) => Promise<void>) | undefined;
  readonly store: Store;
  readonly box: SecretBox;
  readonly now?: () => number;
}): Inventory {
  const findClaim = (name: string): Promise<HostClaim | undefined> => readDocument(store, 'hostClaim', claimKey(name));
  const findEntry = async (name: string): Promise<HostEntry | undefined> => {
    const host = await readDocument(store, 'host', hostKey(name));
    const commands = (host?.power ?? host?.reinstall) && (await readDocument(store, 'hostCommands', commandsKey(name), box));
    return host && { host: { ...host, ...commands }, ...defined({ claim: await findClaim(name) }) };
  };
  const find = async (name: string): Promise<HostEntry> => {
    const entry = await findEntry(name);
    if (entry === undefined) throw new HostNotFoundError(name);
    return entry;
  };
  const readMark = async (): Promise<string> => Buffer.from((await store.get(markKey)) ?? []).toString();
  const markChanged = (): Promise<void> => store.put(markKey, Buffer.from(randomUUID()));
  const save: Inventory['save'] = async ({ jumpHost: before, ...host }, privateKey, jump) => {
    const jumpKey = typeof jump === 'object' ? jump.privateKey : undefined;
    // Saves the SSH keys before the host, so that Slipway can log in to every host that the inventory lists.
    if (privateKey !== undefined) await store.put(secretKey(host.name), box.encrypt(privateKey, secretKey(host.name)));
    if (jumpKey !== undefined) await store.put(jumpSecretKey(host.name), box.encrypt(jumpKey, jumpSecretKey(host.name)));
    const wanted = jump === undefined ? before : jump === 'none' ? undefined : withoutKey(jump);
    const { power, reinstall } = host;
    if ((power ?? reinstall) !== undefined) {
      const commands = encodeDocument('hostCommands', defined({ power, reinstall }));
      await store.put(commandsKey(host.name), box.encrypt(commands, commandsKey(host.name)));
    }
    await store.put(hostKey(host.name), encodeDocument('host', { ...withEmptyCommands(host), ...defined({ jumpHost: wanted }) }));
    await markChanged();
    if (jump === 'none') await store.delete(jumpSecretKey(host.name));
  };
  const loadSecret = async (name: string, key: string): Promise<string> => {
    const encrypted = await store.get(key);
    if (encrypted === undefined) throw new HostNotFoundError(name);
    return box.decrypt(encrypted, key).toString('utf8');
  };
  const loadJumpLogin: Inventory['loadJumpLogin'] = async ({ name, jumpHost }) =>
    jumpHost && { ...jumpHost, privateKey: await loadSecret(name, jumpSecretKey(name)) };
  const jumpHosts = createJumpHosts();
  const findJump: Inventory['findJump'] = async (host) => {
    const login = await loadJumpLogin(host);
    return login && jumpHosts.through(login);
  };
  /**
   * Cached result of `readAll`, with the value that `markKey` had before the read. `findAt` and `listOf` look up hosts' names in it, and then
   * read only those hosts from the store.
   */
  let listed: (Awaited<ReturnType<typeof readEach<HostEntry>>> & { readonly mark: string }) | undefined;
  const readAll = shareReads(async () => {
    const mark = await readMark();
    const names = (await store.list('hosts/')).flatMap((key) => /^hosts\/([^/]+)\/host\.json$/.exec(key)?.[1] ?? []);
    return (listed = { ...(await readEach(names, findEntry)), mark });
  });
  /** Reads the cluster's hosts and the damaged hosts. Reads all hosts instead if `listed` is stale. */
  const readOf = async (uid: string) => {
    const before = listed;
    if (before?.mark !== (await readMark())) return readAll();
    const own = before.intact.flatMap(({ host, claim }) => (claim?.cluster.uid === uid ? host.name : []));
    return readEach([...own, ...before.damaged.map(({ name }) => name)], findEntry);
  };
  const list: Inventory['list'] = async () => (await readAll()).intact;
  /** If the claim itself is damaged, it may be that of any cluster that names the host's address, or has a Machine without a host. */
  const mayBeOf = async (uid: string, name: string, own: readonly HostEntry[]): Promise<boolean> => {
    const claim = await findClaim(name).catch(ifDamaged('damaged' as const));
    if (claim !== 'damaged') return claim?.cluster.uid === uid;
    const { machines = [], allocation = {} } = (await createClusterRecords(store).load(uid)) ?? {};
    const host = await readDocument(store, 'host', hostKey(name)).catch(ifDamaged(undefined));
    const claimed = new Set(own.map((entry) => entry.claim?.machine));
    const lacksHost = machines.some(
      (machine) => providerOf(machine.infrastructure) === 'ssh' && machine.address !== undefined && !claimed.has(machine.name),
    );
    return lacksHost || (host !== undefined && JSON.stringify(allocation).includes(JSON.stringify(host.address)));
  };
  return {
    async findPodTraffic({ uid }) {
      const record = await createClusterRecords(store).load(uid);
      return record && podTrafficOf(record);
    },
    pools: createPools({ store, box, now, onSaved: onPoolSaved }),
    probes: createStoredProbes({ store, box }),
    jumpHosts,
    list,
    listDamaged: async () => (await readAll()).damaged,
    async listOf({ uid }) {
      const { intact, damaged } = await readOf(uid);
      const own = intact.filter(({ claim }) => claim?.cluster.uid === uid);
      for (const { name, problem } of damaged) if (await mayBeOf(uid, name, own)) throw new StoreVersionError(problem);
      return own;
    },
    find,
    async findAt({ host: address, port, hostKey: key }) {
      const isThere = ({ host }: HostEntry): boolean => host.hostKey === key && host.address === address && host.port === port;
      const name = listed?.intact.find(isThere)?.host.name;
      const known = name === undefined ? undefined : await findEntry(name);
      if (known !== undefined && isThere(known)) return known.host;
      const entries = await list();
      return (entries.find(isThere) ?? entries.find(({ host }) => host.hostKey === key))?.host;
    },
    save,
    async update(name, change) {
      const changed = change((await find(name)).host);
      await save(changed);
      return changed;
    },
    async noteAddress({ hostKey: key, address: host, port }, before) {
      // Deletes any forwarding entry for the host's current address, so that a host can return to an address that it had before.
      await store.delete(movedKey(key, { host, port }));
      if (before === undefined || (before.address === host && before.port === port)) return;
      await store.put(movedKey(key, { host: before.address, port: before.port }), encodeDocument('hostMove', { host, port }));
    },
    async findMoved(key, before) {
      let found: HostAndPort | undefined;
      for (;;) {
        const next: HostAndPort | undefined = await readDocument(store, 'hostMove', movedKey(key, found ?? before));
        if (next === undefined) return found;
        found = next;
      }
    },
    async remove(name) {
      const { claim } = await find(name);
      if (claim !== undefined) throw new HostInUseError(name, claim);
      for (const key of [hostKey(name), secretKey(name), jumpSecretKey(name), hostKeysKey(name), commandsKey(name)]) {
        await store.delete(key);
      }
    },
    async drop(name) {
      for (const key of [secretKey, jumpSecretKey, hostKeysKey, hostKey, commandsKey, claimKey]) await store.delete(key(name));
    },
    async forget(name, pool) {
      const host = (await findEntry(name))?.host;
      if (host !== undefined && (host.ordered === undefined || host.pool !== pool)) return;
      for (const key of [hostKey(name), secretKey(name), jumpSecretKey(name), claimKey(name)]) await store.delete(key);
    },
    async listEverUsers(name) {
      const { host, claim } = await find(name);
      const { formerUses = [] } = claim === undefined ? host : afterUse(host, claim);
      const users = [...(host.formerUses ?? []), ...formerUses.slice(-1)].map(async ({ cluster, role }) => {
        const revisions = role === 'load-balancer' ? [] : await createClusterRecords(store).listRevisions(cluster.uid).catch(ifDamaged([]));
        return revisions
          .flatMap(({ desired }) =>
            role === 'control-plane' ? [desired.controlPlane.bootstrap] : desired.machineDeployments.map(({ bootstrap }) => bootstrap),
          )
          .flatMap((bootstrap) => bootstrap.users);
      });
      return (await Promise.all(users)).flat();
    },
    loadKey: (name) => loadSecret(name, secretKey(name)),
    async ensureHostKeys(name, at) {
      const key = hostKeysKey(name);
      const known = await readDocument(store, 'hostKeys', key, box);
      if (known?.at === at) return known;
      const keys = { at, firstHostKey: createSshKey(name), hostKey: createSshKey(name) };
      await store.put(key, box.encrypt(encodeDocument('hostKeys', keys), key));
      return keys;
    },
    loadJumpLogin,
    findJump,
    findTunnel: async (host) =>
      jumpHosts.through(asJumpLogin(host, await loadSecret(host.name, secretKey(host.name))), await findJump(host)),
    async claim(name, { cluster, machine }) {
      const claim: HostClaim = { cluster, ...defined({ machine }), at: now() };
      const isNew = await store.createIfAbsent(claimKey(name), encodeDocument('hostClaim', claim));
      await markChanged();
      return isNew || isHeldBy(await findClaim(name), claim);
    },
    async noteMade(name, claimant, made) {
      const claim = await findClaim(name);
      if (claim === undefined || !isHeldBy(claim, claimant)) throw new HostNotClaimedError(name, claimant);
      await store.put(claimKey(name), encodeDocument('hostClaim', { ...claim, made }));
    },
    async release(name, claimant) {
      if (isHeldBy(await findClaim(name), claimant)) await store.delete(claimKey(name));
    },
  };
}

function withoutKey({ privateKey: _privateKey, ...jumpHost }: JumpLogin): JumpHost {
  return jumpHost;
}

/** Keeps only the fact that a host has commands. They may hold a password, so the store has them encrypted under a key of their own. */
function withEmptyCommands({ power, reinstall, ...host }: Host): Host {
  return {
    ...host,
    ...(power && { power: { on: [] } }),
    ...(reinstall && { reinstall: { ...reinstall, command: [] } }),
  };
}

function isHeldBy(claim: HostClaim | undefined, { cluster, machine }: Claimant): boolean {
  return claim?.cluster.uid === cluster.uid && claim.machine === machine;
}

function hostKey(name: string): string {
  return `hosts/${name}/host.json`;
}

/** Returns the store key under which a moved host's new address is kept. It is derived from the SSH host key and the old address. */
function movedKey(key: string, before: HostAndPort): string {
  return `moved-hosts/${hash('sha256', `${key} ${describeAddress(before)}`)}.json`;
}

function claimKey(name: string): string {
  return `hosts/${name}/claim.json`;
}

function commandsKey(name: string): string {
  return `hosts/${name}/commands`;
}

function jumpSecretKey(name: string): string {
  return `hosts/${name}/jump-key`;
}

function hostKeysKey(name: string): string {
  return `hosts/${name}/host-keys`;
}

function secretKey(name: string): string {
  return `hosts/${name}/key`;
}
