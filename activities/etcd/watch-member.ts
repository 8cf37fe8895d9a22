import { setTimeout as delay } from 'node:timers/promises';
import protobuf from 'protobufjs';
import type { WatchAnswer } from '../../domain/backup/changes/tape.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { type MemberRunner, openMemberSession } from './member-session.ts';

/** kubeadm's etcd reports progress every five seconds, and Kubernetes renews Leases more often. */
const silenceMs = 7_000;

/**
 * A watch sends each write by itself, which costs ten times as much as catching up with a batch. So after `events` within `withinMs`, it
 * is closed for `pauseMs`.
 */
const busy = { events: 20, withinMs: 500, pauseMs: 400 };

/** The fields of etcd's API that Slipway uses. */
const { root } = protobuf.parse(
  `syntax = "proto3";
  message Range { bytes key = 1; }
  message Create { bytes key = 1; bytes end = 2; int64 start = 3; bool progress = 4; }
  message Watch { Create create = 1; }
  message Header { int64 revision = 3; }
  message Stored { bytes key = 1; int64 revision = 3; int64 version = 4; bytes value = 5; int64 lease = 6; }
  message Event { Stored kv = 2; }
  message Ranged { Header header = 1; }
  message Watched { Header header = 1; bool created = 3; bool canceled = 4; int64 compacted = 5; repeated Event events = 11; }`,
);

type Stored = {
  readonly key: Buffer;
  readonly revision: number;
  readonly version?: number;
  readonly value?: Buffer;
  readonly lease?: number;
};
type Answer = {
  readonly header?: { readonly revision?: number };
  readonly created?: boolean;
  readonly canceled?: boolean;
  readonly compacted?: number;
  readonly events?: readonly { readonly kv: Stored }[];
};

const encode = (type: string, message: object): Uint8Array => root.lookupType(type).encode(message).finish();
const decode = (name: string, bytes: Buffer, type = root.lookupType(name)): Answer => type.toObject(type.decode(bytes), { longs: Number });

type Listener = {
  /** Gets etcd's newest revision, as its majority confirms it. Returns the revision with which the watch begins. */
  readonly onHead: (head: number) => number;
  readonly onAnswer: (answer: WatchAnswer) => void;
};

/** Follows the writes of a Machine's etcd member, until that falls silent or has compacted what comes next. */
export async function watchMember(
  runner: MemberRunner,
  via: SshTarget,
  listener: Listener,
  signal: AbortSignal,
): Promise<'silent' | 'compacted'> {
  const [silent, ended] = [new AbortController(), new AbortController()];
  const watchdog = setTimeout(() => silent.abort(), silenceMs);
  let heardAt = Date.now();
  const onBytes = (): void => {
    // After the worker has stood still, what has piled up would pass for new.
    if (Date.now() - heardAt > silenceMs) silent.abort();
    heardAt = Date.now();
    watchdog.refresh();
  };
  const limited = AbortSignal.any([signal, silent.signal, ended.signal]);
  try {
    await follow(await openMemberSession(runner, via, limited, onBytes), listener, limited);
    return 'compacted';
  } catch (error) {
    if (silent.signal.aborted) return 'silent';
    throw error;
  } finally {
    clearTimeout(watchdog);
    ended.abort();
  }
}

async function follow(
  call: Awaited<ReturnType<typeof openMemberSession>>,
  { onHead, onAnswer }: Listener,
  signal: AbortSignal,
): Promise<void> {
  let [revision, recent] = [0, { since: 0, events: 0 }];
  for await (const bytes of call('/etcdserverpb.KV/Range', encode('Range', { key: Buffer.from('health') }))) {
    revision = onHead(decode('Ranged', bytes).header?.revision ?? 0);
    break;
  }
  for (const all = Buffer.of(0); ; await delay(busy.pauseMs, undefined, { signal })) {
    // It repeats the last revision, because etcd reports no progress to a watch that begins after its newest.
    const request = encode('Watch', { create: { key: all, end: all, start: Math.max(1, revision), progress: true } });
    for await (const bytes of call('/etcdserverpb.Watch/Watch', request, { staysOpen: true })) {
      signal.throwIfAborted();
      const { header, created, canceled, compacted, events = [] } = decode('Watched', bytes);
      if (compacted !== undefined) return;
      if (canceled === true) throw new Error('etcd has cancelled the watch');
      if (created === true) continue;
      const head = header?.revision ?? 0;
      onAnswer({ head, events: events.map(({ kv }) => toEvent(kv)) });
      revision = Math.max(revision, events.at(-1)?.kv.revision ?? head);
      if (performance.now() - recent.since > busy.withinMs) recent = { since: performance.now(), events: 0 };
      if ((recent.events += events.length) >= busy.events && revision >= head) break;
    }
  }
}

function toEvent({ key, revision, version = 0, value = Buffer.alloc(0), lease }: Stored): WatchAnswer['events'][number] {
  return { revision, key: key.toString('latin1'), version, hasLease: lease !== undefined, ...(version > 0 && { value }) };
}
