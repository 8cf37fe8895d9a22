import { describeDateTime } from '../../api/validation/dates.ts';
import { currentCaller } from '../../client/actor.ts';
import { PartialError, UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { KUBECONFIG_ID, type KubeconfigRecord } from '../../domain/access/issued-kubeconfig.ts';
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
        typeof grant === 'string' ? { admin: 'admin', none: 'by RBAC' }[grant] : `tenant ${grant.tenant}`,
      USER: ({ issued }) => (issued.user === subjectName(issued.id) ? undefined : issued.user),
      'ISSUED BY': ({ issued }) => oneLine(issued.actor),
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
  if (others.length > 0) writeStory(`It keeps the rights that your own bindings give to ${others.join(', ')}.`);
}

const oneLine = (text: string): string => text.replaceAll(/\p{Cc}+/gu, ' ');

function stateOf({ revoked, isWithdrawn }: KubeconfigRecord): string {
  if (revoked === undefined) return 'Active';
  return isWithdrawn === true ? 'Revoked' : 'Revoking';
}

function viewOf(record: KubeconfigRecord) {
  const { issued, revoked } = record;
  const { id, grant, user, groups, actor, reason = null } = issued;
  return {
    id,
    state: stateOf(record),
    ...(typeof grant === 'string' ? { grant, tenant: null } : { grant: 'tenant', ...grant }),
    user,
    groups,
    actor,
    reason,
    issuedAt: formatTime(issued.issuedAt),
    expiresAt: formatTime(issued.expiresAt),
    revoked: revoked === undefined ? null : { actor: revoked.actor, reason: revoked.reason ?? null, at: formatTime(revoked.at) },
  };
}
