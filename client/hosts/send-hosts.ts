import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { PoolProbes } from '../../api/probe.ts';
import { sealText } from '../../api/secrets/sealed-text.ts';
import { isQuarantined } from '../../domain/hosts/host-state.ts';
import type { HostRefusal } from '../../domain/hosts/match-host.ts';
import { fetchSealingKey } from '../temporal/installation.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askInventory } from './ask-inventory.ts';
import type { HostDialog } from './host-dialog.ts';
import type { HostWithKey } from './host-with-key.ts';
import { unlockKey } from './unlock-key.ts';
import { awaitAccess, planAccess } from './cloud-access.ts';

/** Number of hosts that are added in one request. Results are reported after each request. */
const sideBySide = 25;

/**
 * Adds hosts to the inventory and reports each answer to `dialog`.
 * @returns the refused hosts, which have been reported already
 */
export async function sendHosts(
  session: TemporalSession,
  hosts: readonly HostWithKey[],
  { trustOnFirstUse, dialog }: { readonly trustOnFirstUse: boolean; readonly dialog: HostDialog },
): Promise<{ readonly refusals: readonly HostRefusal[]; /** Whether all added hosts can become Machines. */ readonly areFit: boolean }> {
  const keys = [...new Set(hosts.flatMap(({ key, jumpKey = key }) => [key, jumpKey]))];
  const sealed = await sealForInventory(session, keys);
  const sealedOf = (key: string): string => sealed[keys.indexOf(key)] ?? '';
  const refusals: HostRefusal[] = [];
  let areFit = true;
  for (let start = 0; start < hosts.length; start += sideBySide) {
    const some = hosts.slice(start, start + sideBySide);
    // Commands are sealed too, because their arguments may hold a password.
    const commands = some.map(({ described: { power, reinstall } }) => JSON.stringify({ power, reinstall }));
    const sealedCommands = commands.every((text) => text === '{}') ? [] : await sealForInventory(session, commands, 'host-pool');
    const answers = await askInventory(session, 'addHosts', {
      hosts: some.map(({ described: { power: _power, reinstall: _reinstall, ...described }, key, jumpKey }, index) => ({
        ...described,
        ...defined({ commands: sealedCommands[index] }),
        key: sealedOf(key),
        ...(jumpKey !== undefined && { jumpKey: sealedOf(jumpKey) }),
        trustOnFirstUse,
      })),
    });
    for (const [index, answer] of answers.entries()) {
      if ('host' in answer) {
        dialog.added(answer);
        areFit &&= !isQuarantined(answer.host);
      } else {
        refusals.push(answer.refused);
        dialog.refused(answer.refused, some[index]?.place ?? '');
      }
    }
  }
  return { refusals, areFit };
}

/** Saves the host pools that have a provisioner in the inventory. Waits for changed rules of their clouds. Returns the names of the new and changed pools. */
export async function savePools(
  session: TemporalSession,
  pools: readonly ProvisionedPool[],
  { dryRun, dialog }: { readonly dryRun: boolean; readonly dialog: HostDialog },
): Promise<readonly string[]> {
  if (pools.length === 0) return [];
  const texts: string[] = [];
  for (const pool of pools) {
    const { name, jumpHost: jump } = pool;
    const jumpHost = jump && {
      ...jump,
      privateKey: await unlockKey(jump.privateKey, `the key of the jump host of pool ${name}`, dialog.askPassphrase),
    };
    texts.push(JSON.stringify({ ...pool, jumpHost }));
  }
  const access = dryRun ? [] : await planAccess(session, pools);
  const changed = await askInventory(session, 'savePools', { pools: await sealForInventory(session, texts, 'host-pool'), dryRun });
  await awaitAccess(session, access);
  return changed;
}

/** Replaces the liveness probes of host pools in the inventory. Returns one sentence for each pool whose probes change. */
export async function saveProbes(
  session: TemporalSession,
  wanted: readonly PoolProbes[],
  { dryRun }: { readonly dryRun: boolean },
): Promise<readonly string[]> {
  if (wanted.length === 0) return [];
  // As with hosts, the last of several files that describe a pool counts.
  const byPool = new Map(wanted.map(({ pool, probes }) => [pool, probes]));
  const sealing = [...byPool].map(async ([pool, probes]) => {
    const [sealed] = probes.length === 0 ? [] : await sealForInventory(session, [JSON.stringify(probes)], 'host-pool');
    return sealed === undefined ? { pool } : { pool, sealed };
  });
  const changed = await askInventory(session, 'saveProbes', { pools: await Promise.all(sealing), dryRun });
  return changed.map((pool) => `liveness probes of pool ${pool} are ${byPool.get(pool)?.length === 0 ? 'removed' : 'stored'}`);
}

/** Encrypts private SSH keys or host pool settings so that only this installation's worker can read them. */
export async function sealForInventory(
  session: TemporalSession,
  texts: readonly string[],
  purpose: 'host-key' | 'host-pool' = 'host-key',
): Promise<readonly string[]> {
  const sealingKey = await fetchSealingKey(session);
  return texts.map((text) => sealText(sealingKey, text, purpose));
}
