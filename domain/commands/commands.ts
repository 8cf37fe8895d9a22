import { hasRetiredKeys } from '../adopt/moved-on.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { findClusterRelease } from '../state/operations-of.ts';
import { allowDataLoss } from './allow-data-loss.ts';
import { annotate } from './annotate.ts';
import { apply } from './apply.ts';
import { approve } from './approve.ts';
import { deleteCluster } from './delete.ts';
import { maintain } from './maintain.ts';
import { remediate } from './remediate.ts';
import { breakfix } from './breakfix.ts';
import { cancel } from './cancel.ts';
import { ofExisting, refuse, type Command, type Decision } from './command.ts';
import { allowOutsideWindow, resumeOutsideWindow } from './outside-window.ts';
import { patch, schedulePatches } from './patch.ts';
import { pauseRollout } from './pause-rollout.ts';
import { pause } from './pause.ts';
import { recover } from './recover.ts';
import { releaseCluster } from './release.ts';
import { replace } from './replace.ts';
import { restart } from './restart.ts';
import { resume } from './resume.ts';
import { scale } from './scale.ts';
import { schedule } from './schedule.ts';
import { undo } from './undo.ts';
import { adopt, refuseMovedOn } from './adopt.ts';
import { keepToHosts } from './planned-hosts.ts';
import { vouch } from './vouch.ts';

/** All commands that change a cluster. The keys are the names of the cluster workflow's updates. */
const table = {
  apply,
  scale: ofExisting(scale),
  replace: ofExisting(replace),
  restart: ofExisting(restart),
  patch: ofExisting(patch),
  schedulePatches: ofExisting(schedulePatches),
  renewCertificates: ofExisting(maintain('renew')),
  defragmentEtcd: ofExisting(maintain('defrag')),
  undo: ofExisting(undo),
  pauseRollout: ofExisting(pauseRollout),
  approve: ofExisting(approve),
  annotate: ofExisting(annotate),
  remediate: ofExisting(remediate),
  vouch: ofExisting(vouch),
  breakfix: ofExisting(breakfix),
  pause: ofExisting(pause),
  resume: ofExisting(resume),
  resumeOutsideWindow: ofExisting(resumeOutsideWindow),
  cancel: ofExisting(cancel),
  recover: ofExisting(recover),
  schedule: ofExisting(schedule),
  delete: ofExisting(deleteCluster),
  release: ofExisting(releaseCluster),
  adopt: ofExisting(adopt),
};

export type CommandName = keyof typeof table;
export type Requests = { readonly [Name in CommandName]: Parameters<(typeof table)[Name]>[1] };

const commands: { readonly [Name in CommandName]: Command<Requests[Name]> } = table;

export function isCommand(name: string): name is CommandName {
  return Object.hasOwn(table, name);
}

/** Runs a command on a cluster's state. `state` is undefined if the cluster does not exist. */
export function decide<Name extends CommandName>(
  name: Name,
  state: ClusterState | undefined,
  request: Requests[Name],
  now: number,
): Decision {
  // A delete would otherwise supersede the release, and clean hosts that the user wants to keep.
  if (state !== undefined && findClusterRelease(state) !== undefined && name !== 'release' && name !== 'resume') {
    const cluster = state.identity.name;
    return refuse('Conflict', `cluster ${cluster} is being released. To finish that: slipway release cluster ${cluster}`);
  }
  if (state?.movedOn !== undefined && name !== 'adopt') {
    // A cluster whose keys the store lacks cannot be adopted, so these must work without that. A recovery needs to know all Machines.
    const { movedOn, ...trusted } = state;
    return name === 'delete' || name === 'release' || (name === 'recover' && movedOn.reasons.every((why) => why === hasRetiredKeys))
      ? commands[name](trusted, request, now)
      : refuseMovedOn(state.identity.name, state.movedOn);
  }
  const decision = commands[name](state, request, now);
  return decision.action === 'accept'
    ? allowOutsideWindow(allowDataLoss(keepToHosts(decision, request), request, now), request, now)
    : decision;
}

export const commandNames: readonly CommandName[] = Object.keys(table).filter(isCommand);
