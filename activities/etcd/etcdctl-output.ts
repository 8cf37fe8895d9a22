import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { EtcdAlarm, EtcdMember } from '../../domain/quorum/etcd-member.ts';
import type { MemberHash } from '../../domain/backup/drill.ts';

/** Parsers for the output of etcdctl 3.5 and later. */

/** etcdctl omits empty fields. A member that never started has neither a name nor client URLs. */
const memberList = z.object({
  members: z.array(
    z.object({
      ID: z.string(),
      name: z.string().default(''),
      peerURLs: z.array(z.string()).default([]),
      clientURLs: z.array(z.string()).default([]),
      isLearner: z.boolean().default(false),
    }),
  ),
});
const endpointHealth = z.array(z.object({ endpoint: z.string(), health: z.boolean(), error: z.string().default('') }));

export type ListedMember = EtcdMember & { readonly clientUrls: readonly string[] };

/** Turns member IDs into strings before parsing. They are unsigned 64-bit numbers, which JSON.parse would round. */
function withExactIds(json: string): string {
  return json.replaceAll(/"(ID|member_id|cluster_id|leader)":(\d+)/g, '"$1":"$2"');
}

export function parseMembers(json: string): readonly Omit<ListedMember, 'healthy'>[] {
  return memberList.parse(JSON.parse(withExactIds(json))).members.map((member) => ({
    id: BigInt(member.ID).toString(16),
    name: member.name,
    peerUrls: member.peerURLs,
    clientUrls: member.clientURLs,
    learner: member.isLearner,
  }));
}

/**
 * Returns the etcd endpoints that serve a linearizable read. Includes endpoints that are unhealthy only because of an alarm, since etcdctl
 * checks alarms only after a successful read (ep_command.go, epHealthCommandFunc).
 */
export function parseAnswering(json: string): ReadonlySet<string> {
  if (json.trim() === '') return new Set();
  const endpoints = endpointHealth.parse(JSON.parse(json));
  return new Set(endpoints.filter(({ health, error }) => health || error.startsWith('Active Alarm(s):')).map(({ endpoint }) => endpoint));
}

const endpointStatus = z.array(
  z.object({
    Status: z.object({
      leader: z.string().default('0'),
      version: z.string().default(''),
      dbSize: z.number().optional(),
      dbSizeQuota: z.number().optional(),
      errors: z.array(z.string()).default([]),
      header: z.object({ member_id: z.string().optional() }).optional(),
    }),
  }),
);

function parseEndpointStatus(json: string) {
  return json.trim() === '' ? [] : endpointStatus.parse(JSON.parse(withExactIds(json))).map(({ Status }) => Status);
}

/** True if no member answered `endpoint status`, or one reported an error. A member lists all alarms of the cluster among its errors. */
export function mayHaveAlarms(json: string): boolean {
  const statuses = parseEndpointStatus(json);
  return statuses.length === 0 || statuses.some(({ errors }) => errors.length > 0);
}

type MemberStatus = Pick<EtcdMember, 'version' | 'dbBytes' | 'quotaBytes'>;

/** Returns version, size and quota of the members that answer, by hexadecimal member ID. */
export function parseStatuses(json: string): ReadonlyMap<string, MemberStatus> {
  return new Map(
    parseEndpointStatus(json).flatMap(({ header, version, dbSize: dbBytes, dbSizeQuota = 0 }) => {
      if (header?.member_id === undefined || version === '') return [];
      return [
        [BigInt(header.member_id).toString(16), { version, ...defined({ dbBytes }), ...(dbSizeQuota > 0 && { quotaBytes: dbSizeQuota }) }],
      ];
    }),
  );
}

/**
 * Returns the leader's hexadecimal member ID, or undefined if there is none. Members can disagree for a moment; the
 * first answer counts.
 */
export function parseLeader(json: string): string | undefined {
  const leader = parseEndpointStatus(json).find((status) => status.leader !== '0')?.leader;
  return leader === undefined ? undefined : BigInt(leader).toString(16);
}

/** Parses lines like "memberID:10276657743932975437 alarm:NOSPACE". Newer versions of etcdctl vary the spaces from build to build. */
export function parseAlarms(text: string): readonly { readonly memberId: string; readonly alarm: EtcdAlarm }[] {
  return [...text.matchAll(/memberID:\s*(\d+)\s+alarm:\s*(NOSPACE|CORRUPT)/g)].map(([, id = '0', alarm]) => ({
    memberId: BigInt(id).toString(16),
    alarm: alarm === 'CORRUPT' ? 'CORRUPT' : 'NOSPACE',
  }));
}

const revisionSchema = z.tuple([z.object({ Status: z.object({ header: z.object({ revision: z.int() }) }) })]);

/** Reads `endpoint status` of one member. */
export function parseRevision(output: string): number {
  return revisionSchema.parse(JSON.parse(output))[0].Status.header.revision;
}

const hashesSchema = z.array(
  z.object({ Endpoint: z.string(), HashKV: z.object({ hash: z.number(), compact_revision: z.number().default(0) }) }),
);

/** Reads `endpoint hashkv`. */
export function parseHashes(output: string, members: ReturnType<typeof parseMembers>): readonly MemberHash[] {
  return hashesSchema
    .parse(JSON.parse(output))
    .flatMap(({ Endpoint, HashKV: { hash, compact_revision: compactRevision } }) =>
      members.filter(({ clientUrls }) => clientUrls.includes(Endpoint)).map(({ name }) => ({ member: name, hash, compactRevision })),
    );
}
