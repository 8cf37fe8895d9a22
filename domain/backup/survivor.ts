import type { BackupHeader } from './backup-manifest.ts';

/**
 * State of a control plane's etcd member.
 * - majority: it has a leader
 * - alone: it answers, but has no leader
 * - silent: it has data but serves no client, because it is stopped or was started without a majority
 */
export type MemberState = 'majority' | 'alone' | 'silent' | 'corrupt' | 'empty';

export type InspectedMember = { readonly machine: string; readonly state: MemberState | 'unknown'; readonly problem?: string };

/** A Machine that takes a snapshot. `fromFiles`: its member serves no client. */
export type SnapshotCandidate = { readonly machine: string; readonly fromFiles?: true };

type SurvivorChoice = { readonly reasons: readonly string[] } & (
  | { readonly action: 'ask-majority'; readonly via: string }
  | { readonly action: 'snapshot'; readonly survivors: readonly SnapshotCandidate[] }
  | { readonly action: 'refuse' }
);

/** Decides whether etcd has lost its majority, and which members then still have data. The reasons say why the others are left out. */
export function chooseSurvivors(members: readonly InspectedMember[]): SurvivorChoice {
  const via = members.find(({ state }) => state === 'majority')?.machine;
  if (via !== undefined) return { action: 'ask-majority', via, reasons: [`the member on ${via} has a leader`] };
  const survivors = members
    .filter(({ state }) => state === 'alone' || state === 'silent')
    .map(({ machine, state }): SnapshotCandidate => (state === 'silent' ? { machine, fromFiles: true } : { machine }));
  const reasons = members.flatMap(({ machine, state, problem }) => {
    if (state === 'corrupt') return [`${machine} has data that etcd reports as corrupt`];
    return state === 'empty' ? [`${machine} has no etcd data`] : (problem?.replace(/\.$/, '') ?? []);
  });
  if (members.length === 0) return { action: 'refuse', reasons: ['Slipway knows no control plane of it that has joined'] };
  return survivors.length === 0 ? { action: 'refuse', reasons } : { action: 'snapshot', survivors, reasons };
}

/** Returns warnings about what a backup may lack because etcd had no majority. */
export function survivorWarnings({ id, etcd, survivor }: Pick<BackupHeader, 'id' | 'etcd' | 'survivor'>): readonly string[] {
  if (survivor === undefined) return [];
  const { withoutLog, behind } = survivor;
  return [
    `etcd had no majority, so backup ${id} is from the survivor with the newest data, Machine ${etcd.machine}: it lacks writes that this member had not yet recorded as committed`,
    ...(withoutLog === true ? ["the survivor's log could not be applied, so the last writes before it stopped may be missing too"] : []),
    ...(behind === undefined ? [] : [`backup ${behind} has newer data than the survivor, so a recovery prefers it`]),
  ];
}
