import type { ListedHost, WrittenHost } from '../../domain/hosts/import/listed-host.ts';
import { readHost } from '../../domain/hosts/import/read-host.ts';
import { ConflictError, HostUnfitError, UsageError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { withTemporal } from '../temporal/session.ts';
import { writeStory } from '../terminal.ts';
import { askInventory } from './ask-inventory.ts';
import { readPrivateKey } from './private-key.ts';
import { sealForInventory } from './seal-key.ts';
import { tellAdded } from './tell-added.ts';

export type AddFlags = {
  readonly user: string;
  readonly port?: string;
  readonly keyFile: string;
  readonly name?: string;
  readonly pool?: string;
  readonly label?: readonly string[];
  readonly failureDomain?: string;
  readonly fingerprint?: string;
  readonly trustOnFirstUse?: true;
};

/**
 * Adds a host to the inventory.
 * @throws UsageError before anything is sent; ConflictError or HostUnfitError if the host is refused
 */
export async function addHost(address: string, flags: AddFlags): Promise<void> {
  const { keyFile: _path, ...described } = readFlags(address, flags);
  const read = await readPrivateKey(flags.keyFile);
  if ('problem' in read) throw new UsageError({ what: read.problem, unchanged: 'nothing was sent', next: [read.next] });
  if (read.warning !== undefined) writeStory(read.warning);
  const answers = await withTemporal(async (session) => {
    const [key = ''] = await sealForInventory(session, [read.key]);
    return askInventory(session, 'addHosts', {
      hosts: [{ ...described, user: flags.user, key, trustOnFirstUse: flags.trustOnFirstUse === true }],
    });
  });
  for (const answer of answers) {
    if (!('refused' in answer)) {
      if (!tellAdded(answer, { whole: true })) process.exitCode = exitCodeOf('differs');
    } else {
      throw new (answer.refused.kind === 'conflict' ? ConflictError : HostUnfitError)({
        what: answer.refused.what,
        unchanged: 'the inventory is unchanged',
        next: answer.refused.next,
      });
    }
  }
}

/**
 * Converts the flags of `slipway host add` to a host, by the same rules as for a line of a host list.
 * @throws UsageError
 */
function readFlags(address: string, { user, port, keyFile, name, pool, label, failureDomain, fingerprint }: AddFlags): ListedHost {
  const texts = { address, user, port, keyFile, name, pool, labels: label?.join(';'), failureDomain, hostKey: fingerprint };
  const written: WrittenHost = Object.fromEntries(
    Object.entries(texts).flatMap(([field, text]) => (text === undefined ? [] : [[field, { text, line: 1 }]])),
  );
  const { host, problems } = readHost(written, 1);
  const [first] = problems;
  if (first !== undefined) throw new UsageError({ what: first.message, unchanged: 'nothing was sent', next: [first.expected] });
  return host;
}
