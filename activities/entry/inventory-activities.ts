import { isDeepStrictEqual } from 'node:util';
import { readSealedText } from '../../api/secrets/sealed-text.ts';
import type { Host, HostEntry, HostNote } from '../../domain/hosts/host.ts';
import type { DescribedHost } from '../../domain/hosts/match-host.ts';
import { addHost, type AddedHost } from '../hosts/add-host.ts';
import { checkHosts } from '../hosts/check-hosts.ts';
import type { Inventory } from '../hosts/inventory.ts';
import { cleanFreeHost, type ForgetNode } from '../hosts/quarantine.ts';
import { testReachBetween } from '../hosts/reach-between.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import type { SecretBox } from '../store/secret-box.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { Probe } from '../../api/probe.ts';
import { stateOfHost } from '../../domain/hosts/host-state.ts';
import { isBastion, type PoolState } from '../../domain/hosts/order.ts';
import { HostInUseError } from '../hosts/errors.ts';
import { PoolInUseError } from '../hosts/pool-errors.ts';
import { discardHost, removeUnknown } from '../hosts/order-hosts.ts';
import { forgetMachines, refuseBlindPool } from '../hosts/see-machines.ts';
import { admitReinstalled, giveUpReinstall, runReinstall } from '../hosts/reinstall-host.ts';
import {
  projectHosts,
  withComingHosts,
  type ComingHost,
  type HostTurn,
  type ProjectedHosts,
  type ProjectOptions,
} from '../../domain/plan/project-hosts.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { defined } from '../../api/defined.ts';
import { hostTarget } from '../hosts/host-target.ts';
import { removeLoginScript } from '../../domain/hosts/own-login.ts';
import { SshError } from '../ssh/errors.ts';
import { admitHosts } from '../hosts/admit-hosts.ts';
import { previewPodTraffic, type PodPreview, type PodsToPreview } from '../hosts/pod-encryption.ts';
import { findStored, type PoolsRequest, previewPools, previewRoom, requireChangeable, type RoomRequest } from '../hosts/preview-pools.ts';
import { comparePool } from '../../domain/plan/pool-changes.ts';
import type { PoolPlan } from '../../domain/plan/pool-plan.ts';
import { freeHost, type FreeRequest } from '../hosts/volume-files.ts';
import { isSecretName } from '../../api/validation/hidden.ts';

/** Lists, adds, checks, cleans, cordons and removes hosts of the inventory. */
export function createInventoryActivities(deps: {
  readonly inventory: Inventory;
  /** Runs commands on hosts. Logs in with the inventory's SSH keys. */
  readonly runner: CommandRunner;
  readonly forgetNode: ForgetNode;
  readonly box: Pick<SecretBox, 'unseal'>;
  readonly now: () => number;
  readonly testReach?: typeof testReachBetween;
}) {
  const { inventory, runner, forgetNode, box, now, testReach = testReachBetween } = deps;
  const unsealPool = (sealed: string): ProvisionedPool => JSON.parse(readSealedText(box.unseal(sealed, 'host-pool')));
  return {
    /** Lists the named hosts, or all if `names` is undefined. @throws HostNotFoundError */
    async listHosts({ names }: { readonly names?: readonly string[] }): Promise<readonly HostEntry[]> {
      const entries = await (names === undefined ? inventory.list() : Promise.all(names.map((name) => inventory.find(name))));
      return entries.map(withoutCommands);
    },

    /** Predicts the hosts of a plan's new Machines. `reserved` names the hosts of the cluster's load balancer. */
    async previewHosts(
      request: {
        readonly cluster: ClusterIdentity;
        readonly turns: readonly HostTurn[];
        readonly comingHosts: readonly ComingHost[];
        readonly reserved: readonly string[];
        readonly pods?: PodsToPreview;
      } & ProjectOptions,
    ): Promise<ProjectedHosts & PodPreview> {
      const { cluster, turns, comingHosts, reserved, pods } = request;
      const entries = withComingHosts(await inventory.list(), comingHosts).filter(({ host }) => !reserved.includes(host.name));
      const orderingPools = [...(request.orderingPools ?? []), ...(await inventory.pools.list(cluster)).map(({ name }) => name)];
      const projected = projectHosts(cluster, turns, entries, pods?.traffic, { ...request, orderingPools });
      const hosts = turns.flatMap(({ taking }) =>
        taking.map(({ machine }) => entries.find(({ host }) => host.name === projected.hosts[machine])?.host),
      );
      const ofPods = pods && (await previewPodTraffic(deps, { ...pods, hosts, entries }, cancellationSignal()));
      return { ...projected, ...ofPods, refusals: [...projected.refusals, ...(ofPods?.refusals ?? [])] };
    },

    /** Judges whether a cluster fits the pools that an apply leaves. */
    previewPools: (request: PoolsRequest) => previewPools(inventory, request),

    /** Says how many Machines of each owner could get a host, and where, once an apply has stored its pools. */
    previewRoom: (request: RoomRequest) => previewRoom(inventory, request),

    /** Returns what storing these sealed pools would change. Runs no provisioner. @throws PoolRefusedError */
    async comparePools({
      pools,
      isOfReader,
    }: {
      readonly pools: readonly string[];
      readonly isOfReader?: true;
    }): Promise<readonly PoolPlan[]> {
      const plans = pools.map(unsealPool).map(async (given) => {
        // That check logs in through the manifest's jump host.
        if (!isOfReader) await requireChangeable(deps, given, cancellationSignal());
        const stored = await findStored(inventory, given.name);
        const storedVariable = (name: string) => stored?.pool.provisioner.env.find((each) => each.name === name);
        const env = given.provisioner.env.map((each) => (isOfReader ? storedVariable(each.name) : undefined) ?? each);
        const hidden = Object.entries(stored?.pool.provisioner.parameters ?? {}).filter(([name]) => isOfReader && isSecretName(name));
        const parameters = { ...given.provisioner.parameters, ...Object.fromEntries(hidden) };
        const pool = { ...given, provisioner: { ...given.provisioner, env, parameters } };
        // `slipway plan` asks for no passphrase, so it leaves a locked key out.
        const jumpHost = pool.jumpHost && {
          ...pool.jumpHost,
          privateKey: (!isOfReader && pool.jumpHost.privateKey) || (stored?.pool.jumpHost?.privateKey ?? ''),
        };
        return comparePool(stored, { ...pool, ...defined({ jumpHost }) }) ?? [];
      });
      return (await Promise.all(plans)).flat();
    },

    /**
     * `key` is the SSH private key for logging in to the host, and `jumpKey` that for its jump host. `commands` is JSON with
     * its `power` and `reinstall`. All are sealed to the installation's key.
     */
    async addHost({
      key,
      jumpKey: sealedJumpKey,
      commands,
      trustOnFirstUse,
      ...open
    }: DescribedHost & {
      readonly key: string;
      readonly jumpKey?: string;
      readonly commands?: string;
      readonly trustOnFirstUse: boolean;
    }): Promise<AddedHost> {
      const described: DescribedHost = { ...open, ...(commands && JSON.parse(readSealedText(box.unseal(commands, 'host-pool')))) };
      const privateKey = readSealedText(box.unseal(key, 'host-key'));
      const jumpKey = sealedJumpKey && readSealedText(box.unseal(sealedJumpKey, 'host-key'));
      const added = await addHost({ inventory, described, privateKey, jumpKey, trustOnFirstUse, signal: cancellationSignal(), now });
      if ('refused' in added) return added;
      if (added.movedIn !== undefined) await admitHosts(deps, { cluster: added.movedIn.cluster }, cancellationSignal());
      return withoutCommands(added);
    },

    /** @throws HostNotFoundError */
    async checkHosts({ names, pull }: { readonly names: readonly string[]; readonly pull?: string }): Promise<readonly HostEntry[]> {
      return (await checkHosts({ inventory, runner, testReach, now }, names, cancellationSignal(), pull)).map(withoutCommands);
    },

    /** @throws ReinstallError */
    async runReinstall({ name }: { readonly name: string }): Promise<void> {
      await runReinstall({ inventory, now }, name, cancellationSignal());
    },

    /** @throws ReinstallError */
    async admitReinstalled({ name }: { readonly name: string }): Promise<void> {
      await admitReinstalled({ inventory, runner, forgetNode, testReach, now }, name, cancellationSignal());
    },

    async giveUpReinstall({ name, reason }: { readonly name: string; readonly reason: string }): Promise<void> {
      await giveUpReinstall({ inventory, now }, name, reason);
    },

    /** Removes what Kubernetes left on the host, unless it returns losses. @throws HostNotFoundError, HostInUseError */
    async cleanHost(request: { readonly name: string; readonly mayLose?: readonly string[] }): Promise<readonly string[]> {
      return cleanFreeHost({ inventory, runner, forgetNode, now }, request, cancellationSignal());
    },

    /** Frees a host that has files of a former cluster's volumes. Returns the folders that still have some. @throws HostInUseError */
    freeHost: (request: FreeRequest): Promise<readonly string[]> => freeHost(deps, request, cancellationSignal()),

    /** Cordons a host, so that it gets no new Machine, or uncordons it if `cordoned` is undefined. @throws HostNotFoundError */
    async cordonHost({ name, cordoned }: { readonly name: string; readonly cordoned?: Omit<HostNote, 'at'> }): Promise<void> {
      await inventory.update(name, ({ cordoned: before, ...rest }) =>
        cordoned === undefined ? rest : { ...rest, cordoned: { at: before?.at ?? now(), ...cordoned } },
      );
    },

    /**
     * Removes a host from the inventory. If a provisioner created the machine, asks it to delete the machine, even one that is not in the
     * inventory.
     * @returns the name of the provisioner's pool, if there is one, and what has become of a login that Slipway has installed
     * @throws HostNotFoundError, HostInUseError, PoolRefusedError
     */
    async removeHost({
      name,
      allowDataLoss,
    }: {
      readonly name: string;
      readonly allowDataLoss?: true;
    }): Promise<{ readonly pool?: string; readonly login?: 'removed' | 'left' }> {
      const entry = (await inventory.list()).find(({ host }) => host.name === name);
      if (entry?.host.ordered !== undefined) {
        if (stateOfHost(entry).state === 'being removed') return { pool: entry.host.pool };
        if (entry.claim !== undefined) throw new HostInUseError(name, entry.claim);
        await discardHost(inventory, name, 'a user has removed it');
        return { pool: entry.host.pool };
      }
      const pool = entry === undefined ? await removeUnknown(inventory, name, allowDataLoss === true) : undefined;
      if (pool !== undefined) return { pool };
      const login = entry?.claim === undefined ? entry && (await removeLogin(runner, entry.host)) : undefined;
      await inventory.remove(name);
      return defined({ login });
    },

    listPools: (_request: Record<string, never>): Promise<readonly PoolState[]> => inventory.pools.list(),

    /** Saves host pools that the CLI has sent as encrypted JSON. Returns the names of the new and changed pools. @throws PoolRefusedError */
    async savePools({ pools, dryRun }: { readonly pools: readonly string[]; readonly dryRun: boolean }): Promise<readonly string[]> {
      const read = pools.map(unsealPool);
      await Promise.all(read.map((pool) => requireChangeable(deps, pool, cancellationSignal())));
      if (!dryRun) await Promise.all(read.map((pool) => refuseBlindPool(inventory, pool, cancellationSignal())));
      // The user cannot add ordered hosts again, so they get their pool's new jump host here.
      const orders = (await inventory.pools.list()).flatMap((pool) => pool.orders);
      const ofBastions = new Set(orders.filter((order) => isBastion(order) || order.isBehindBastion).map(({ id }) => id));
      for (const { host } of dryRun ? [] : await inventory.list()) {
        const pool = host.ordered && read.find(({ name }) => name === host.pool);
        if (pool === undefined || ofBastions.has(host.name)) continue;
        if (isDeepStrictEqual(pool.jumpHost, await inventory.loadJumpLogin(host))) continue;
        await inventory.save(host, undefined, pool.jumpHost ?? 'none');
      }
      return (await Promise.all(read.map(async (pool) => ((await inventory.pools.save(pool, { dryRun })) ? [pool.name] : [])))).flat();
    },

    /** Replaces the liveness probes of pools. `sealed` is their encrypted JSON; undefined: none. Returns the names of the changed pools. */
    async saveProbes(request: {
      readonly pools: readonly { readonly pool: string; readonly sealed?: string }[];
      readonly dryRun: boolean;
    }): Promise<readonly string[]> {
      const saved = request.pools.map(async ({ pool, sealed }) => {
        const probes: readonly Probe[] = sealed === undefined ? [] : JSON.parse(readSealedText(box.unseal(sealed, 'host-pool')));
        return (await inventory.probes.save({ pool, probes }, request)) ? [pool] : [];
      });
      return (await Promise.all(saved)).flat();
    },

    forgetPoolMachines: ({ name }: { readonly name: string }): Promise<boolean> => forgetMachines(inventory, name),

    /** Forgets a pool's provisioner and its secrets. Returns false if the store has no such pool. @throws PoolInUseError */
    async removePool({ name }: { readonly name: string }): Promise<boolean> {
      const pool = (await inventory.pools.list({ pool: name })).find((each) => each.name === name);
      if (pool === undefined) return false;
      const users = [...pool.uses, ...pool.orders].map(({ cluster }) => cluster.name || 'no cluster');
      if (users.length > 0) throw new PoolInUseError(name, [...new Set(users)]);
      await inventory.probes.save({ pool: name, probes: [] });
      await inventory.pools.remove(name);
      return true;
    },
  };
}

async function removeLogin(runner: CommandRunner, host: Host): Promise<'removed' | 'left' | undefined> {
  if (host.ownKey === undefined) return undefined;
  try {
    const { exitCode } = await runner.run(hostTarget(host), removeLoginScript(host.ownKey), {
      signal: cancellationSignal(),
      timeoutMs: 10_000,
    });
    return exitCode === 0 ? 'removed' : 'left';
  } catch (error) {
    if (error instanceof SshError) return 'left';
    throw error;
  }
}

/** Removes a host's commands from an activity's result, because they may contain a password and Temporal's history shows results. */
function withoutCommands<Entry extends { readonly host: Host }>(entry: Entry): Entry {
  const { power: _power, reinstall: _reinstall, ...host } = entry.host;
  return { ...entry, host };
}
