import type { ClusterIdentity } from '../../state/identity.ts';

/** A part of a cluster's stream of changes. Its name at the destination has all of these facts. Times are epoch milliseconds. */
export type Piece = {
  readonly cluster: Pick<ClusterIdentity, 'name' | 'uid'>;
  /** Revision at which its chain begins. The pieces of a chain follow each other without a missing revision. */
  readonly chain: number;
  /** It has the changes after revision `from`, up to and including `to`. */
  readonly from: number;
  readonly to: number;
  /** etcd's state is known for each moment from `since` to `until`. */
  readonly since: number;
  readonly until: number;
};

/** A write to etcd. */
export type Change = {
  readonly revision: number;
  /** When the worker learned of it, because etcd records no times. */
  readonly at: number;
  /** Set if the worker was not listening: the write may be as old as this. */
  readonly earliest?: number;
  /** One character for each byte. */
  readonly key: string;
  /** Undefined: the key was deleted. */
  readonly value?: Uint8Array;
};

/** Cluster names have no dot, so this folder is no cluster's. */
export const piecesPrefix = ({ name, uid }: { readonly name: string; readonly uid?: string }): string =>
  `etcd.changes/${name}/${uid === undefined ? '' : `${uid}/`}`;

/** Returns the folder of the pieces that end in the same hour as `at`. With these, the newest pieces can be listed alone. */
export const hourPrefix = (cluster: Piece['cluster'], at: number): string =>
  `${piecesPrefix(cluster)}${new Date(at).toISOString().slice(0, 13)}/`;

export function pieceKey({ cluster, chain, from, to, since, until }: Piece): string {
  return `${hourPrefix(cluster, until)}${since}-${until}.${chain}.${from}-${to}`;
}

const PIECE_KEY = /^etcd\.changes\/([^/]+)\/([^/]+)\/[^/]+\/(\d{1,15})-(\d{1,15})\.(\d+)\.(\d+)-(\d+)$/;

/** Returns undefined for any other object. */
export function pieceOfKey(key: string): Piece | undefined {
  const [, name, uid, ...numbers] = PIECE_KEY.exec(key) ?? [];
  if (name === undefined || uid === undefined) return undefined;
  const [since = 0, until = 0, chain = 0, from = 0, to = 0] = numbers.map(Number);
  const piece = { cluster: { name, uid }, chain, from, to, since, until };
  return pieceKey(piece) === key ? piece : undefined;
}
