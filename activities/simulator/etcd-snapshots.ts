import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { defined } from '../../api/defined.ts';
import type { EtcdSnapshots } from '../seams/etcd-snapshots.ts';
import { at, type SimulatorClient } from './client.ts';
import { succeeds } from './errors.ts';

const blockBytes = 512;
/** Length in bytes of the SHA-256 at the end of an etcd snapshot. */
const digestBytes = 32;
/** An empty tar archive, because simulated Machines have no files. */
const noFiles = Buffer.alloc(2 * blockBytes);

/** Placeholder for the etcd version in backups of simulated clusters, which a real etcd cannot restore. */
export const simulatedEtcdVersion = 'simulated';

/** Snapshots of the simulated etcd. They are JSON, padded and followed by a SHA-256 as etcd's own snapshots are. */
export function createSimulatedEtcdSnapshots({ send }: SimulatorClient): EtcdSnapshots {
  return {
    inspect: (via, { signal }) => send('inspectMember', at(via), signal),
    async take(via, { id, fromFiles }, { signal }) {
      const taken = await send('takeSnapshot', { ...at(via), id, ...defined({ fromFiles }) }, signal);
      const bytes = encode(taken);
      const sha256 = digest(bytes);
      const etcd = {
        version: simulatedEtcdVersion,
        machine: via.machine,
        revision: taken.revision,
        hash: sha256.slice(0, 8),
        totalKeys: Object.keys(taken.values).length,
        bytes: bytes.length,
        sha256,
      };
      return { etcd, files: { bytes: noFiles.length, sha256: digest(noFiles) } };
    },
    async read(via, { id, part }, { signal, onChunk }) {
      const taken = await send('readSnapshot', { ...at(via), id }, signal);
      await onChunk(part === 'etcd-snapshot.db' ? encode(taken) : noFiles);
    },
    async deliver(to, { id, content }, signal) {
      if (await succeeds(send('readSnapshot', { ...at(to), id }, signal), 'SnapshotFailedError')) return;
      const bytes = await buffer(content());
      const text = bytes.subarray(0, Math.max(0, bytes.length - digestBytes)).toString();
      await send('deliverSnapshot', { ...at(to), id, snapshot: text }, signal);
    },
    async discard(via, { id }, signal) {
      await send('discardSnapshot', { ...at(via), id }, signal);
    },
  };
}

function encode(value: object): Buffer {
  const json = Buffer.from(JSON.stringify(value));
  const padded = Buffer.concat([json, Buffer.alloc((blockBytes - (json.length % blockBytes)) % blockBytes, ' ')]);
  return Buffer.concat([padded, createHash('sha256').update(padded).digest()]);
}

function digest(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
