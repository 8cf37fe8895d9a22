import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { PoolProbes } from '../../api/probe.ts';
import { sealText } from '../../api/secrets/sealed-text.ts';
import { isQuarantined } from '../../domain/hosts/host-state.ts';
import type { Host } from '../../domain/hosts/host.ts';
import type { HostRefusal } from '../../domain/hosts/match-host.ts';
import { fetchSealingKey } from '../local/worker.ts';
import { describeHostAddress, renderFindings } from '../render/hosts.ts';
import { renderNext } from '../render/next.ts';
import { counted } from '../render/text.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { colorsFor, writeProblem, writeStory, writeSuccess } from '../terminal.ts';
import { askInventory } from './ask-inventory.ts';
import type { HostWithKey } from './read-hosts.ts';
import { unlockKey } from './unlock-key.ts';

/** Number of hosts that are added in one request. Results are printed after each request. */
const sideBySide = 25;

/**
 * Adds hosts to the inventory and prints one line for each.
 * @returns the refused hosts, which have been printed already
 */
export async function sendHosts(
  session: TemporalSession,
  hosts: readonly HostWithKey[],
  { trustOnFirstUse }: { readonly trustOnFirstUse: boolean },
): Promise<{ readonly refusals: readonly HostRefusal[]; /** Whether all added hosts can become Machines. */ readonly areFit: boolean }> {
  const colors = colorsFor(process.stderr);
  const keys = [...new Set(hosts.flatMap(({ key, jumpKey = key }) => [key, jumpKey]))];
  const sealed = await sealForInventory(session, keys);
  const sealedOf = (key: string): string => sealed[keys.indexOf(key)] ?? '';
  const refusals: HostRefusal[] = [];
  let areFit = true;
  for (let start = 0; start < hosts.length; start += sideBySide) {
    const some = hosts.slice(start, start + sideBySide);
    const answers = await askInventory(session, 'addHosts', {
      hosts: some.map(({ described, key, jumpKey }) => ({
        ...described,
        key: sealedOf(key),
        ...(jumpKey !== undefined && { jumpKey: sealedOf(jumpKey) }),
        trustOnFirstUse,
      })),
    });
    for (const [index, answer] of answers.entries()) {
      if ('host' in answer) {
        areFit = tellAdded(answer, { whole: false }) && areFit;
        continue;
      }
      const { kind, what, next } = answer.refused;
      refusals.push(answer.refused);
      // Omits the advice for an unknown SSH host key, because the caller prints it once for all hosts.
      writeProblem(`${colors.red('✗')} ${some[index]?.place}: ${what}`);
      if (kind !== 'unknown') for (const advice of next) writeProblem(`    ${colors.dim(advice)}`);
    }
  }
  return { refusals, areFit };
}

/** Saves the host pools that have a provisioner in the inventory. Returns the names of the pools that are new or changed. */
export async function savePools(
  session: TemporalSession,
  pools: readonly ProvisionedPool[],
  { dryRun }: { readonly dryRun: boolean },
): Promise<readonly string[]> {
  if (pools.length === 0) return [];
  const texts: string[] = [];
  for (const pool of pools) {
    const { name, jumpHost: jump } = pool;
    const jumpHost = jump && { ...jump, privateKey: await unlockKey(jump.privateKey, `the key of the jump host of pool ${name}`) };
    texts.push(JSON.stringify({ ...pool, jumpHost }));
  }
  return askInventory(session, 'savePools', { pools: await sealForInventory(session, texts, 'host-pool'), dryRun });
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

/**
 * Prints a line about a host that was added or changed. With `whole`, also prints all findings of the host's check.
 * @returns whether the host can become a Machine
 */
export function tellAdded(
  { host, updated }: { readonly host: Host; readonly updated: boolean },
  { whole }: { readonly whole: boolean },
): boolean {
  const colors = colorsFor(process.stderr);
  const { name, findings = [] } = host;
  const done = `host ${name} (${describeHostAddress(host)}) is ${updated ? 'changed' : 'added'}`;
  if (!isQuarantined(host)) {
    writeSuccess(
      `${done}${whole || findings.length === 0 ? '' : `; ${counted(findings.length, 'warning')}: slipway host describe ${name}`}`,
    );
    if (whole && findings.length > 0) writeStory(renderFindings(findings, colors));
    return true;
  }
  writeProblem(`${colors.yellow('!')} ${done}, but in quarantine: it gets no Machine until its check passes`);
  writeProblem(renderFindings(whole ? findings : findings.filter(({ severity }) => severity === 'failure'), colors));
  if (whole) writeStory(renderNext([`slipway host check ${name}   (after you have fixed these problems)`]));
  return false;
}
