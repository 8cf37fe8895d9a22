import { existsSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { findBuiltIn, type BuiltIn } from '../../api/built-in-provisioners.ts';
import { defined } from '../../api/defined.ts';
import type { KnownParameters } from '../../api/desired-cluster.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import { RUNTIME_PARTS } from '../../api/runtime.ts';
import { admitting, findLockedOut, limitsNetworks, notAdmitting } from '../../domain/hosts/cloud-access.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { asJumpLogin } from '../../domain/hosts/jump-host.ts';
import type { HostLogin, Move, MoveTool, Need } from '../../domain/move/move.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { admitHosts } from '../hosts/admit-hosts.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { createInventoryRunner } from '../hosts/inventory-runner.ts';
import { createOwnServer } from '../hosts/own-server.ts';
import { showsItsKey } from '../hosts/see-machines.ts';
import { createSshKey } from '../pki/ssh-keys.ts';
import { isOverSsh } from '../runtime/placement.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { Store } from '../seams/store.ts';
import { createJumpHosts } from '../ssh/jump-hosts.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { readDocument } from '../store/documents.ts';
import type { Fence } from './fence.ts';

type Deps = {
  readonly inventory: Inventory;
  readonly records: ClusterRecords;
  readonly fence: Fence;
  readonly store: Store;
};

/** The programs that Slipway's own provisioners run. */
const toolsOf: Readonly<Record<BuiltIn, readonly string[]>> = {
  hetzner: [],
  libvirt: ['virsh', 'xorriso'],
  openstack: ['openstack'],
  proxmox: ['xorriso'],
};

/** Time for the pools' workflows to change their clouds' firewalls. */
const admitMs = 3 * 60_000;
const signal = new AbortController().signal;

/** Does the parts of `slipway move` that need the store. They are no activities, because Temporal itself moves. */
export function createMoveTool({ inventory, records, fence, store }: Deps): MoveTool {
  const listClusters = () => records.list();
  const listHosts = async () => (await inventory.list()).map(({ host }) => host);
  const listPools = async (): Promise<readonly ProvisionedPool[]> =>
    (await Promise.all((await inventory.pools.list()).map(async ({ name }) => (await inventory.pools.load(name)) ?? []))).flat();
  const loginTo = async (host: Host): Promise<HostLogin> => ({
    ...asJumpLogin(host, await inventory.loadKey(host.name)),
    ...defined({ jumpHost: await inventory.loadJumpLogin(host) }),
  });
  const requirePool = async (name: string): Promise<ProvisionedPool> => {
    const pool = await inventory.pools.load(name);
    if (pool === undefined) throw new AdmissionRefusedError(`there is no pool ${name} with a provisioner`);
    return pool;
  };
  const serverOf = async (move: Move) => {
    if (move.server === undefined) throw new TypeError(`host ${move.host} is no ordered server`);
    return createOwnServer(await requirePool(move.server.pool), move, move.server, signal);
  };
  const changePools = async (change: (parameters: KnownParameters) => KnownParameters): Promise<void> => {
    for (const { provisioner, ...pool } of await listPools()) {
      await inventory.pools.save({ ...pool, provisioner: { ...provisioner, parameters: change(provisioner.parameters) } });
    }
  };

  /** Lists the versions of a cluster that do not come from upstream's releases. */
  const listFileVersions = async (record: ClusterRecord): Promise<readonly string[]> => {
    const found = await inBatches([...new Set(versionsOf(record))], 4, async (version) => {
      const keys = await store.list(`software/${version}/${record.identity.uid}/`);
      const choices = await Promise.all(keys.map((key) => readDocument(store, 'software', key)));
      return choices.length > 0 && choices.every((choice) => choice?.pinned !== undefined) ? [] : [version];
    });
    return found.flat();
  };

  /** Keeps the connections to jump hosts through the move's host apart from the direct ones. */
  const farJumpHosts = createJumpHosts();
  /** Returns the inventory as a worker on the login's host would reach it. */
  const seenFrom = ({ jumpHost, ...login }: HostLogin): Inventory => {
    const there = inventory.jumpHosts.through(login, jumpHost && inventory.jumpHosts.through(jumpHost));
    return {
      ...inventory,
      async findJump(host) {
        const own = await inventory.loadJumpLogin(host);
        return own === undefined ? there : farJumpHosts.through(own, there);
      },
    };
  };

  const findSilent: MoveTool['findSilent'] = async (login) => {
    const far = seenFrom(login);
    const isSilent = async (host: Host) => !(await answers(host, far)) && (await answers(host, inventory));
    return (await inBatches(await listHosts(), 20, async (host) => ((await isSilent(host)) ? [host.name] : []))).flat();
  };

  return {
    findSilent,

    async survey(target) {
      const [clusters, hosts, pools] = await Promise.all([listClusters(), listHosts(), listPools()]);
      const entry = target.host === undefined ? undefined : await inventory.find(target.host);
      if (entry?.host.ordered !== undefined) {
        throw new AdmissionRefusedError(
          `host ${entry.host.name} is a machine that its pool deletes when it is replaced. To order a server for Slipway alone: slipway move pool/${entry.host.pool}`,
        );
      }
      if (target.pool !== undefined) await requirePool(target.pool);
      const host =
        entry?.host ?? hosts.find(({ pool, ordered, outage }) => pool === target.pool && ordered && !ordered.isBastion && !outage);
      const { machine: name, made } = entry?.claim ?? {};
      const versions = [...new Set(clusters.flatMap(versionsOf))];
      return {
        clusters: clusters.map(({ desired }) => ({
          name: desired.name,
          isOverSsh: isOverSsh(desired),
          limitsApi: desired.firewall?.apiNetworks !== undefined,
        })),
        versions,
        software: [...(await Promise.all(clusters.map(listFileVersions))).flat(), ...Object.values(RUNTIME_PARTS)].map(
          (each) => `slipway-${each}-`,
        ),
        needs: [...new Map([...hosts.flatMap(needsOfHost), ...pools.flatMap(needsOfPool)].map((need) => [need.name, need])).values()],
        limitingPools: pools.flatMap((pool) => (limitsNetworks(pool.provisioner.parameters) ? pool.name : [])),
        ...defined({
          login: host && (await loginTo(host)),
          machine: name === undefined ? undefined : { name, role: made?.role ?? 'Machine' },
        }),
        keys: { key: createSshKey('slipway-move'), firstHostKey: createSshKey('slipway'), hostKey: createSshKey('slipway') },
      };
    },

    async findLogin(move) {
      const host = (await listHosts()).find(({ name, hostKey }) => name === move.host && hostKey === (move.login?.hostKey ?? hostKey));
      return host && loginTo(host);
    },

    async admit({ login, server }) {
      if (login === undefined) throw new TypeError('the move has no login');
      const needed = server !== undefined && isIP(login.address) ? [{ address: login.address, port: 22, whose: 'Slipway' }] : [];
      await changePools((parameters) => admitting(parameters, findLockedOut(parameters, needed)));
      const deadline = Date.now() + (server === undefined ? 0 : admitMs);
      for (let silent = await findSilent(login); silent.length > 0; silent = await findSilent(login)) {
        if (Date.now() >= deadline) return silent;
        await delay(2000);
      }
      // A host's firewall admits the address from which Slipway logs in.
      const far = seenFrom(login);
      const deps = { inventory: far, runner: createInventoryRunner(far) };
      for (const { identity: cluster } of await listClusters()) await admitHosts(deps, { cluster }, signal);
      return [];
    },

    prepareServer: async (move) => (await serverOf(move)).prepare(),
    orderServer: async (move) => (await serverOf(move)).order(inventory),

    async deleteServer(move) {
      // The cloud gives the address to a stranger next.
      const { address } = move.login ?? {};
      if (address !== undefined) await changePools((parameters) => notAdmitting(parameters, address));
      await (await serverOf(move)).delete();
    },

    async outrankCopy() {
      const marked = await inBatches(await listClusters(), 10, async ({ identity }) =>
        (await fence.isTaken(identity.uid)) ? [] : fence.takeOver(identity, signal, 'from a copy of this store'),
      );
      return marked.flat();
    },
  };
}

const answers = async (host: Host, way: Inventory): Promise<boolean> => showsItsKey(host, await way.findJump(host));
const versionsOf = ({ desired, machines }: ClusterRecord) =>
  [desired.controlPlane, ...desired.machineDeployments, ...machines].map(({ version }) => version);

/** Returns a command's program, and the files on this computer that its other words name. */
function needsOf([program, ...words]: readonly string[], whose: string): readonly Need[] {
  const paths = words
    .map((word) => word.replace(/^--?[\w-]+=/, ''))
    .filter((word) => word.startsWith('/') && existsSync(word) && statSync(word).isFile());
  return [...(program ? [program] : []), ...paths].map((name) => ({ name, whose }));
}

function needsOfHost({ name, power, reinstall }: Host): readonly Need[] {
  return [power?.on, power?.off, power?.status, reinstall?.command].flatMap((words = []) => needsOf(words, `the commands of host ${name}`));
}

function needsOfPool({ name, provisioner: { command, args, env } }: ProvisionedPool): readonly Need[] {
  const [builtIn, whose] = [findBuiltIn(command), `the provisioner of pool ${name}`];
  const words = [builtIn === undefined ? command : '', ...args, ...env.flatMap(({ value, isSecret }) => (isSecret ? [] : value))];
  return [...needsOf(words, whose), ...(builtIn === undefined ? [] : toolsOf[builtIn]).map((tool) => ({ name: tool, whose }))];
}
