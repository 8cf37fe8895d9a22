import type { FormerMachine } from '../hosts/host.ts';
import type { Occupant } from '../hosts/occupant.ts';
import type { Loss } from './loss.ts';

/** Cleaning a host, installing it anew, or making a Machine on it. `was` is the Machine that Slipway expects there, if any. */
export type HostWipe = {
  readonly host: string;
  readonly found: Occupant;
  readonly was?: Pick<FormerMachine, 'machine' | 'authorities'> | undefined;
};

/** Returns the Node on the host, unless it is the expected Machine. */
export function lostWithHost({ host, found, was }: HostWipe): readonly Loss[] {
  if (!isOther(found, was)) return [];
  return [{ kind: 'data', name: `${found.node === undefined ? 'the Node' : `Node ${found.node}`} on host ${host}` }];
}

/** The name alone is not enough, because an adopted Node has its host's name, and keeps it in the next cluster. */
function isOther({ node, authorities, hasKubelet }: Occupant, was: HostWipe['was']): boolean {
  if (node !== undefined && node !== was?.machine) return true;
  if (authorities.length > 0 && was?.authorities !== undefined) return !authorities.some((name) => was.authorities?.includes(name));
  return node === undefined && (authorities.length > 0 || hasKubelet);
}
