import { defined } from '../../api/defined.ts';
import type { DesiredEndpoint } from '../../api/desired-cluster.ts';
import type { CheckedSource } from './checked-backup.ts';
import { lostWrites } from './accept-recovery.ts';
import type { RecoveryKeys } from '../state/recovery.ts';
import { type EndpointChoice, type EndpointDecision, decideEndpoint } from './decide-endpoint.ts';
import { nameProblems } from './rename-cluster.ts';
import { webhooksNote } from './webhooks/put-back.ts';

export type RecoverOntoRequest = {
  /** Name of the new cluster. */
  readonly name: string;
  readonly checked: CheckedSource;
  /** True if an API server with the backed-up cluster's certificate still answers at its address. */
  readonly answers: boolean;
  /** True if the user wants a clone, so that the backed-up cluster continues to run beside the new one. */
  readonly allowClone: boolean;
  readonly endpoint?: EndpointChoice;
};

/**
 * Decides whether a cluster created by `recover --from` keeps the backup's certificate authorities. A clone (--allow-clone) gets new ones,
 * because the original cluster keeps running and must not accept the clone's credentials.
 */
export function keysFor({ allowClone }: Pick<RecoverOntoRequest, 'allowClone'>): RecoveryKeys {
  return allowClone ? 'own' : 'kept';
}

type RecoverOntoDecision =
  | { readonly action: 'recover'; readonly reasons: readonly string[]; readonly endpoint?: DesiredEndpoint }
  | { readonly action: 'refuse'; readonly refusal: 'Conflict' | 'Invalid'; readonly reasons: readonly string[] };

/**
 * Decides whether a new cluster may be created from another cluster's backup. The reasons tell users what they must
 * know before they confirm.
 */
export function decideRecoverOnto(changeRequest: RecoverOntoRequest): RecoverOntoDecision {
  const { name, checked, answers, allowClone } = changeRequest;
  const { backup, source, taken, lackingHosts = [] } = checked;
  const other = backup.cluster.name;
  if (name === other) {
    return refuse(
      'Invalid',
      `backup ${backup.id} belongs to cluster ${name} itself: give another name, as in slipway recover cluster/NEW --from ${backup.id}. Only a cluster that was never deleted can be recovered in place, with --backup instead of --from`,
    );
  }
  const problems = nameProblems(backup.desired, name);
  if (problems.length > 0) return { action: 'refuse', refusal: 'Invalid', reasons: problems };
  if (taken !== undefined) return refuse('Conflict', taken);
  const clone = `${name} would have the same keys, and all workloads would run twice. Delete it first, or give --allow-clone for a cluster with keys of its own`;
  if (!allowClone && answers) return refuse('Conflict', `cluster ${other} (UID ${backup.cluster.uid}) still answers: ${clone}`);
  if (!allowClone && source.standing === 'recovering') {
    return refuse('Conflict', `cluster ${other} is being recovered in place, and will answer again: ${clone}`);
  }
  const endpoint = decideEndpoint(changeRequest);
  if (endpoint.action === 'refuse') return { action: 'refuse', refusal: 'Invalid', reasons: endpoint.reasons };
  if (lackingHosts.length > 0) {
    const orDelete =
      allowClone || source.standing === 'unknown'
        ? ''
        : `, or free those of ${other} with slipway delete cluster ${other}, which keeps the backups`;
    return refuse('Conflict', `${lackingHosts.join('; ')}. Add hosts with slipway host add${orDelete}`);
  }
  return { action: 'recover', reasons: lossesOnto(changeRequest, endpoint), ...defined({ endpoint: endpoint.endpoint }) };
}

function lossesOnto({ name, checked, answers, allowClone }: RecoverOntoRequest, endpoint: EndpointDecision): readonly string[] {
  const { backup, source } = checked;
  const { controlPlane, machineDeployments } = backup.desired;
  const workers = machineDeployments.reduce((sum, { replicas }) => sum + replicas, 0);
  const other = `cluster ${backup.cluster.name}`;
  const onHosts = endpoint.action === 'keep' ? 'on free hosts' : 'on free hosts, with an endpoint of its own';
  const where = controlPlane.infrastructure.ssh === undefined ? 'with a network, an endpoint and SSH keys of its own' : onHosts;
  return [
    `cluster ${name} is made from backup ${backup.id} of ${other} (UID ${backup.cluster.uid}): ${controlPlane.replicas} control-plane Machines and ${workers} workers, all new, ${where}`,
    ...endpoint.reasons,
    lostWrites(backup),
    allowClone
      ? `certificate authorities and service-account keys are new: kubeconfigs, certificates and tokens of ${other} do not work for ${name}, nor the other way round`
      : `certificate authorities and service-account keys are those of ${other}, which must never run again: its credentials also work for ${name}`,
    ...(allowClone ? [] : (backup.keys?.reasons ?? [])),
    answers
      ? `${other} answers at ${source.endpoint}, and is not touched`
      : `${other} does not answer at ${source.endpoint} nor on ${source.hostAddress}; Slipway cannot see whether it runs elsewhere`,
    allowClone
      ? `${name} is detached from the load balancers and volumes of ${other}: its Services get no balancer, and its claims no data (docs/recovery.md)`
      : `a backup contains no volumes; ${name} takes over the load balancers and cloud volumes of ${other}`,
    ...(allowClone && !answers ? [`if ${other} is gone for good and you want its volumes, leave out --allow-clone`] : []),
    webhooksNote,
    ...(backup.pools ?? []).map(
      (pool) => `pool ${pool} makes new machines; those of ${other} stay, and your provider still charges for them`,
    ),
    ...(allowClone ? [`the workloads of ${name} use the same external systems (DNS, databases, mail)`] : []),
    ...(source.standing === 'unknown' || allowClone
      ? []
      : [`${other} is still managed here, unchanged: slipway delete cluster ${backup.cluster.name} removes its remains`]),
  ];
}

function refuse(refusal: 'Conflict' | 'Invalid', reason: string): RecoverOntoDecision {
  return { action: 'refuse', refusal, reasons: [reason] };
}
