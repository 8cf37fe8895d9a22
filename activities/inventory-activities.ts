import { readSealedText } from '../api/secrets/sealed-text.ts';
import type { Host, HostEntry, HostNote } from '../domain/hosts/host.ts';
import type { DescribedHost } from '../domain/hosts/match-host.ts';
import { addHost, type AddedHost } from './hosts/add-host.ts';
import { checkHosts } from './hosts/check-hosts.ts';
import { cleanFreeHost } from './hosts/clean-free-host.ts';
import type { Inventory } from './hosts/inventory.ts';
import type { ForgetNode } from './hosts/quarantine.ts';
import { testReachBetween } from './hosts/reach-between.ts';
import { cancellationSignal } from './progress.ts';
import type { CommandRunner } from './seams/command-runner.ts';
import type { SecretBox } from './store/secret-box.ts';

/** Lists, adds, checks, cleans, cordons and removes hosts of the inventory. */
export function createInventoryActivities({
  inventory,
  runner,
  forgetNode,
  box,
  now,
  testReach = testReachBetween,
}: {
  readonly inventory: Inventory;
  /** Runs commands on hosts. Logs in with the inventory's SSH keys. */
  readonly runner: CommandRunner;
  readonly forgetNode: ForgetNode;
  readonly box: Pick<SecretBox, 'unseal'>;
  readonly now: () => number;
  readonly testReach?: typeof testReachBetween;
}) {
  return {
    /** Lists the named hosts, or all if `names` is undefined. @throws HostNotFoundError */
    async listHosts({ names }: { readonly names?: readonly string[] }): Promise<readonly HostEntry[]> {
      const entries = await (names === undefined ? inventory.list() : Promise.all(names.map((name) => inventory.find(name))));
      return entries.map(withoutPower);
    },

    /** `key` is the SSH private key for logging in to the host, sealed to the installation's key. */
    async addHost({
      key,
      trustOnFirstUse,
      ...described
    }: DescribedHost & { readonly key: string; readonly trustOnFirstUse: boolean }): Promise<AddedHost> {
      const privateKey = readSealedText(box.unseal(key, 'host-key'));
      const added = await addHost({ inventory, described, privateKey, trustOnFirstUse, signal: cancellationSignal(), now });
      return 'host' in added ? withoutPower(added) : added;
    },

    /** @throws HostNotFoundError */
    async checkHosts({ names }: { readonly names: readonly string[] }): Promise<readonly HostEntry[]> {
      return (await checkHosts({ inventory, runner, testReach, names, signal: cancellationSignal(), now })).map(withoutPower);
    },

    /** Removes what Kubernetes left on the host. @throws HostNotFoundError, HostInUseError */
    async cleanHost({ name }: { readonly name: string }): Promise<void> {
      await cleanFreeHost({ inventory, runner, forgetNode, name, signal: cancellationSignal(), now });
    },

    /** Keeps new Machines off the host. `cordoned` undefined allows them again. @throws HostNotFoundError */
    async cordonHost({ name, cordoned }: { readonly name: string; readonly cordoned?: Omit<HostNote, 'at'> }): Promise<void> {
      await inventory.update(name, ({ cordoned: before, ...rest }) =>
        cordoned === undefined ? rest : { ...rest, cordoned: { at: before?.at ?? now(), ...cordoned } },
      );
    },

    /** @throws HostNotFoundError, HostInUseError */
    async removeHost({ name }: { readonly name: string }): Promise<void> {
      await inventory.remove(name);
    },
  };
}

/**
 * Removes the host's power commands from an answer. They may contain a password, and Temporal's histories show the
 * answer to everyone with access.
 */
function withoutPower<Entry extends { readonly host: Host }>(entry: Entry): Entry {
  const { power: _commands, ...host } = entry.host;
  return { ...entry, host };
}
