import { defined } from '../../api/defined.ts';
import { checkImageReference } from '../../api/validation/images.ts';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { isQuarantined } from '../../domain/hosts/host-state.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { parseHost } from '../arguments/resources.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { exitCodeOf } from '../exit-codes.ts';
import type { DataLossFlags } from '../flags.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderFindings } from '../render/hosts.ts';
import { renderNext } from '../render/next.ts';
import { counted } from '../render/text.ts';
import { colorsFor, writeData, writeStory, type Colors } from '../terminal.ts';
import { viewHost } from '../views/host-view.ts';
import { withTemporal } from '../with-temporal.ts';

export type CheckFlags = OutputFlags &
  DataLossFlags & { readonly all?: true; readonly clean?: true; readonly yes?: true; readonly pull?: string };

/** Checks hosts and prints the results. The exit code is 1 if a host cannot become a Machine. */
export async function checkHosts(args: readonly string[], flags: CheckFlags): Promise<void> {
  if (args.length > 0 === (flags.all === true)) {
    throw new UsageError({ what: 'give either the names of hosts or --all', next: ['slipway host check --all'] });
  }
  const { pull } = flags;
  if (pull !== undefined && checkImageReference(pull) !== undefined) {
    throw new UsageError({
      what: '--pull needs the name of an image',
      next: ['slipway host check --all --pull registry.example.com/name:tag'],
    });
  }
  const entries = await withTemporal(async (session) => {
    const names =
      flags.all === true ? (await askInventory(session, 'listHosts', {})).map(({ host }) => host.name) : [...new Set(args.map(parseHost))];
    const found = await askInventory(session, 'checkHosts', { names, ...defined({ pull }) });
    return flags.clean === true ? cleanUnclean(session, found, flags) : found;
  });
  if (entries.some(hasFailed)) process.exitCode = exitCodeOf('differs');
  if (flags.output !== 'table') return writeValue({ kind: 'HostList', items: entries.map(viewHost) }, flags.output);
  if (entries.length === 0) return writeStory('the inventory has no host');
  writeData(renderChecks(entries, colorsFor(process.stdout), Date.now()));
  const unclean = entries.filter(isUnclean).map(({ host }) => host.name);
  if (flags.clean !== true && unclean.length > 0) writeStory(renderNext([`slipway host check ${unclean.join(' ')} --clean`]));
}

function hasFailed({ host }: HostEntry): boolean {
  return isQuarantined(host) || host.findings?.some(({ check }) => check === 'pull') === true;
}

/** Returns whether an unclaimed host needs cleaning: it is in quarantine, or its check found leftovers of a Kubernetes cluster. */
function isUnclean({ host, claim }: HostEntry): boolean {
  return claim === undefined && (host.quarantined !== undefined || host.findings?.some(({ check }) => check === 'cluster') === true);
}

/**
 * Cleans unused hosts. Removes traces of Slipway's own Machines without asking, but asks before removing those of
 * another cluster. Wipes a Node that is not the host's former Machine only with --allow-data-loss.
 */
async function cleanUnclean(
  session: TemporalSession,
  entries: readonly HostEntry[],
  { yes, allowDataLoss }: CheckFlags,
): Promise<readonly HostEntry[]> {
  const unclean = entries.filter(isUnclean);
  const others = unclean.filter(({ host }) => host.quarantined === undefined).map(({ host }) => host.name);
  const isAgreed =
    others.length === 0 ||
    (await confirmOrRefuse({
      yes,
      question: `Remove all Kubernetes files from ${others.join(', ')}? A cluster that Slipway does not manage may still use them.`,
      what: `cleaning ${others.join(', ')} removes the files of a cluster that Slipway does not manage`,
    }));
  const names = unclean.map(({ host }) => host.name).filter((name) => isAgreed || !others.includes(name));
  if (names.length === 0) return entries;
  writeStory(`cleaning ${names.join(', ')}`);
  let losses = await askInventory(session, 'cleanHosts', { names });
  if (losses.length > 0 && allowDataLoss === true) {
    writeStory(`wiping ${losses.join(', ')}`);
    losses = await askInventory(session, 'cleanHosts', { names, mayLose: losses });
  }
  if (losses.length > 0) {
    throw new ConflictError({
      what: `cleaning would wipe ${losses.join(', ')}, which a cluster may still use, with the data of its Pods`,
      unchanged: losses.length === 1 ? 'that host was not changed' : 'those hosts were not changed',
      next: ['run the same command with --allow-data-loss', 'slipway host remove NAME   (leaves a host to its cluster)'],
    });
  }
  const again = new Map((await askInventory(session, 'checkHosts', { names })).map((entry) => [entry.host.name, entry]));
  return entries.map((entry) => again.get(entry.host.name) ?? entry);
}

/** Returns one line for each host, with its problems below. */
export function renderChecks(entries: readonly HostEntry[], colors: Colors, now: number): string {
  return entries
    .map(({ host, claim }) => {
      const { name, findings = [], quarantined } = host;
      const failures = findings.filter(({ severity }) => severity === 'failure').length;
      const counts = Object.entries({ failure: failures, warning: findings.length - failures }).flatMap(([noun, count]) =>
        count === 0 ? [] : [counted(count, noun)],
      );
      const use = claim === undefined ? '' : ` (in use by cluster ${claim.cluster.name})`;
      const kept = quarantined === undefined ? '' : `; in quarantine for ${formatAge(now - quarantined.at)}: ${quarantined.reason}`;
      const mark = isQuarantined(host) ? colors.red('✗') : colors.green('✓');
      return `${mark} ${name}${use}: ${counts.join(', ') || 'no problems found'}${kept}\n${renderFindings(findings, colors)}`;
    })
    .join('');
}
