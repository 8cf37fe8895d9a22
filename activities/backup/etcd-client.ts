import { join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import type { Scratch } from './scratch.ts';
import { etcdSocket } from './throwaway-etcd.ts';

/** The fields of etcd's API that Slipway uses. etcdctl would need a process for each transaction, and cannot read binary values. */
const { root } = protobuf.parse(
  `syntax = "proto3";
  message Key { bytes key = 1; }
  message Put { bytes key = 1; bytes value = 2; }
  message Operation { Put put = 2; Key remove = 3; }
  message Transaction { repeated Operation success = 2; }
  message Stored { bytes value = 5; }
  message Found { repeated Stored kvs = 2; }`,
);

const batch = { keys: 2_000, bytes: 8 * 1024 * 1024 };

/** Flags with which a temporary etcd accepts what `write` sends. */
export const flagsForWriting = [`--max-txn-ops=${batch.keys}`, `--max-request-bytes=${8 * batch.bytes}`];

export type EtcdClient = ReturnType<typeof connectEtcd>;

/** Connects to the temporary etcd. A key has one character for each byte. */
export function connectEtcd({ folder }: Pick<Scratch, 'folder'>, signal: AbortSignal) {
  const limits = { 'grpc.max_receive_message_length': -1 };
  const client = new Client(`unix:${join(folder, new URL(etcdSocket).host)}`, credentials.createInsecure(), limits);
  const call = (method: string, type: string, request: object): Promise<Buffer> => {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const body = Buffer.from(root.lookupType(type).encode(request).finish());
    client.makeUnaryRequest(`/etcdserverpb.KV/${method}`, same, same, body, (error, answer) => (answer ? resolve(answer) : reject(error)));
    return promise;
  };
  return {
    async read(key: string): Promise<Uint8Array | undefined> {
      const found = root.lookupType('Found');
      const { kvs = [] } = found.toObject(found.decode(await call('Range', 'Key', { key: Buffer.from(key, 'latin1') })));
      return kvs[0]?.value;
    },
    /** Writes each key's value, or deletes the key if that is undefined. */
    async write(values: ReadonlyMap<string, Uint8Array | undefined>): Promise<void> {
      let [success, bytes, last]: [object[], number, Promise<unknown>] = [[], 0, Promise.resolve()];
      // Encodes the next transaction while etcd applies the last.
      const send = async (): Promise<void> => {
        const before = last;
        last = call('Txn', 'Transaction', { success });
        last.catch(() => undefined);
        [success, bytes] = [[], 0];
        await before;
      };
      for (const [name, value] of values) {
        const key = Buffer.from(name, 'latin1');
        success.push(value === undefined ? { remove: { key } } : { put: { key, value } });
        bytes += key.length + (value?.length ?? 0);
        if (success.length === batch.keys || bytes >= batch.bytes) await send();
      }
      if (success.length > 0) await send();
      await last;
    },
    [Symbol.dispose]: () => client.close(),
  };
}

const same = (bytes: Buffer): Buffer => bytes;
