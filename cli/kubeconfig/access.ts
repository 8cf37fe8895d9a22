import { describeDateTime } from '../../api/validation/dates.ts';
import { currentCaller } from '../../client/actor.ts';
import { messageOf, PartialError, UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { KUBECONFIG_ID, type KubeconfigRecord, type UserRemoval } from '../../domain/access/issued-kubeconfig.ts';
import { subjectName } from '../../domain/state/client-identity.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { formatAge, formatTime } from '../render/age.ts';
import { renderColumns } from '../render/table.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { accessTo } from './get-kubeconfig.ts';

/** Returns the records of a cluster's kubeconfigs that have not expired. */
async function fetchIssued(session: TemporalSession, name: string): Promise<readonly KubeconfigRecord[]> {
  const { uid } = (await fetchCluster(session, name)).identity;
  const idPrefix = `${clusterWorkflowId(name)}/access/list`;
  return runWorkflow(session, { type: 'listKubeconfigs', idPrefix, input: { uid }, unchanged: 'nothing was changed' });
}

export async function listAccess(name: string, output: OutputFlags['output']): Promise<void> {
  const records = await withTemporal((session) => fetchIssued(session, name));
  if (output !== 'table') return writeValue({ items: records.map(viewOf) }, output);
  if (records.length === 0) return writeStory(`Slipway has no record of a valid kubeconfig for cluster ${name}.`);
  return writeData(
    renderColumns(records, {
      ID: ({ issued }) => issued.id,
      RIGHTS: ({ issued: { grant } }) =>
        typeof grant === 'string' ? { admin: 'admin', none: 'by RBAC', backup: 'open backup' }[grant] : `tenant ${grant.tenant}`,
      USER: ({ issued }) => (issued.user === subjectName(issued.id) ? undefined : issued.user),
      'ISSUED BY': ({ issued: { actor, fetchedBy } }) => oneLine(fetchedBy === undefined ? actor : `${fetchedBy} (${actor})`),
      AGE: ({ issued }) => formatAge(Date.now() - issued.issuedAt),
      EXPIRES: ({ issued }) => describeDateTime(issued.expiresAt),
      STATE: stateOf,
      REASON: ({ issued }) => issued.reason && oneLine(issued.reason),
    }),
  );
}

/** @throws PartialError if the API server has not confirmed the revocation */
export async function revokeAccess(name: string, id: string): Promise<void> {
  const list = `slipway access list ${name}`;
  if (!KUBECONFIG_ID.test(id)) throw new UsageError({ what: `"${id}" is not the ID of a kubeconfig`, next: [list] });
  const { issued, pending } = await withTemporal(async (session) => {
    const input = { cluster: accessTo(await fetchCluster(session, name)), id, ...currentCaller() };
    return runWorkflow(session, { type: 'revokeKubeconfig', idPrefix: `${clusterWorkflowId(name)}/access/revoke`, input });
  });
  if (pending !== undefined) {
    throw new PartialError({
      what: `kubeconfig ${id} may still work, because the cluster has not confirmed its revocation`,
      evidence: pending,
      next: [`${list}   (Slipway completes it when the API server answers; the state then changes from Revoking to Revoked)`],
    });
  }
  writeStory(`kubeconfig ${id} of cluster ${name} is revoked`);
  const others = [issued.user, ...issued.groups].filter((subject) => subject !== subjectName(id));
  if (others.length > 0 && issued.impersonates !== true) {
    writeStory(`It keeps the rights that your own bindings give to ${others.join(', ')}.`);
  }
}

/** @throws PartialError if a kubeconfig may still work. The worker completes the revocations by itself. */
export async function revokeAccessOf(removal: UserRemoval): Promise<void> {
  const { user } = removal;
  const unconfirmed = (evidence: string) =>
    new PartialError({
      what: `kubeconfigs that user ${user} has fetched may still work`,
      evidence,
      next: [`slipway user remove ${user}   (Slipway completes it when its worker runs and the API servers answer; this checks it)`],
    });
  const results = await withTemporal((session) =>
    runWorkflow(session, { type: 'revokeKubeconfigsOf', idPrefix: `user/${user}/revoke`, input: removal, timeoutMs: 300_000 }),
  ).catch((error: unknown) => Promise.reject(unconfirmed(messageOf(error))));
  for (const { cluster, ids, left, pending } of results) {
    if (ids.length > 0 && pending === undefined) writeStory(`cluster ${cluster}: revoked kubeconfigs ${ids.join(', ')}`);
    if (left.length === 0) continue;
    writeStory(`cluster ${cluster}: an earlier release or an open installation has issued ${left.join(', ')}, which stay valid.`);
    writeStory(`  To see whether ${user} has one: slipway access list ${cluster}`);
  }
  const pending = results.flatMap(({ cluster, pending: why }) => (why === undefined ? [] : `cluster ${cluster}: ${why}`));
  if (pending.length > 0) throw unconfirmed(pending.join('\n'));
}

const oneLine = (text: string): string => text.replaceAll(/\p{Cc}+/gu, ' ');

function stateOf({ revoked, isWithdrawn }: KubeconfigRecord): string {
  if (revoked === undefined) return 'Active';
  return isWithdrawn === true ? 'Revoked' : 'Revoking';
}

function viewOf(record: KubeconfigRecord) {
  const { issued, revoked } = record;
  const { id, grant, user, groups, actor, fetchedBy = null, reason = null } = issued;
  return {
    id,
    state: stateOf(record),
    ...(typeof grant === 'string' ? { grant, tenant: null } : { grant: 'tenant', ...grant }),
    user,
    groups,
    actor,
    fetchedBy,
    reason,
    issuedAt: formatTime(issued.issuedAt),
    expiresAt: formatTime(issued.expiresAt),
    revoked: revoked === undefined ? null : { actor: revoked.actor, reason: revoked.reason ?? null, at: formatTime(revoked.at) },
  };
}
