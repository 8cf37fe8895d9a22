import { z } from 'zod';
import type { MemberState } from '../../domain/backup/survivor.ts';
import type { TakenSnapshot } from '../seams/etcd-snapshots.ts';
import { parseJson } from '../store/store-json.ts';
import { parseAlarms, parseLeader, parseStatuses } from './etcdctl-output.ts';

/** Output of `etcdutl snapshot status` of etcd 3.5 and 3.6. `hash` is a 32-bit number. */
const statusSchema = z.object({ hash: z.number(), revision: z.number(), totalKey: z.number() });
const endpointSchema = z.array(z.object({ Status: z.object({ version: z.string() }) })).min(1);
const measured = z.string().regex(/^\d+ [0-9a-f]{64}$/);

/** Parses the output of takeSnapshotScript. Returns undefined if a line is missing or invalid. */
export function parseSnapshotFacts(output: string, machine: string): TakenSnapshot | undefined {
  const facts = new Map(output.split('\n').map((line) => [line.slice(0, line.indexOf(' ')), line.slice(line.indexOf(' ') + 1)]));
  const status = statusSchema.safeParse(parseJson(facts.get('status') ?? ''));
  const endpoint = endpointSchema.safeParse(parseJson(facts.get('endpoint') ?? ''));
  const [snapshot, files] = ['etcd-snapshot.db', 'control-plane-files.tar'].map((part) =>
    measured.safeParse(facts.get(part)).data?.split(' '),
  );
  const version = endpoint.data?.[0]?.Status.version;
  if (!status.success || version === undefined || snapshot === undefined || files === undefined) return undefined;
  const { hash, revision, totalKey } = status.data;
  return {
    etcd: {
      version,
      machine,
      revision,
      hash: hash.toString(16).padStart(8, '0'),
      totalKeys: totalKey,
      bytes: Number(snapshot[0]),
      sha256: snapshot[1] ?? '',
    },
    ...(facts.get('log') === 'missing' && { withoutLog: true }),
    files: { bytes: Number(files[0]), sha256: files[1] ?? '' },
  };
}

/** Parses the output of inspectMemberScript. */
export function parseMemberState(output: string): MemberState {
  const text = output.trim();
  if (text === 'empty' || text === 'silent') return text;
  if (parseLeader(text) !== undefined) return 'majority';
  const own = parseStatuses(text);
  return parseAlarms(text).some(({ memberId, alarm }) => alarm === 'CORRUPT' && own.has(memberId)) ? 'corrupt' : 'alone';
}
