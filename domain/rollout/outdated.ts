import { CERTIFICATE_DAYS } from '../../api/defaults.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredControlPlane, DesiredMachineDeployment, DesiredCluster } from '../../api/desired-cluster.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { type Machine, describeUpgrade } from '../state/machine.ts';
import { canonicalHash } from './canonical-hash.ts';
import type { MachineTemplate } from './machine-template.ts';

const dayMs = 24 * 60 * 60 * 1000;

export type OutdatedBy = {
  readonly template: MachineTemplate;
  readonly infrastructure: Machine['infrastructure'];
  /** The manifest's spec.rollout.after (epoch milliseconds) and spec.rollout.before.certificatesExpiryDays, if set. */
  readonly rollout?: { readonly after?: number; readonly certificatesExpiryDays?: number };
  /** Validity of the Machine's certificates in days. Undefined: a year. */
  readonly certificateDays?: number;
  /** Cut-off time in epoch milliseconds. A later rollout.after or certificate deadline does not make the Machine outdated yet. */
  readonly asOf: number;
};

/** Returns why a Machine has to be replaced or upgraded. Empty: it is up to date. */
export function outdatedReasons(machine: Machine, wanted: OutdatedBy): readonly string[] {
  return [...templateReasons(machine, wanted), ...ageReasons(machine, wanted)];
}

function templateReasons(machine: Machine, { template, infrastructure }: OutdatedBy): readonly string[] {
  if (machine.version !== template.version) return [`version ${machine.version} → ${template.version}`];
  if (machine.upgrading !== undefined) return [`${describeUpgrade(machine.upgrading)} has begun`];
  if (machine.template === undefined) {
    // `adopt` has found the Machine without learning its settings, so only its infrastructure can be compared.
    return canonicalHash(machine.infrastructure) === canonicalHash(infrastructure) ? [] : ['its infrastructure template has changed'];
  }
  return machine.template === template.hash ? [] : [`template ${machine.template} → ${template.hash}`];
}

/**
 * Returns the epoch milliseconds from which the Machine's certificates expire within `days` days. They are made when
 * the Machine joins, and renewed by an upgrade in place and by a RenewCertificates step.
 */
export function certificatesDueAt(
  { createdAt, upgradedAt = createdAt, renewedAt = createdAt }: Pick<Machine, 'createdAt' | 'upgradedAt' | 'renewedAt'>,
  days: number,
  validDays = CERTIFICATE_DAYS,
): number {
  return Math.max(upgradedAt, renewedAt) + (validDays - days) * dayMs;
}

/** Returns the dates that make an owner's Machines outdated. certificatesExpiryDays does not, if the Machine cannot be replaced. */
export function rolloutDatesOf(
  desired: DesiredCluster,
  owner: DesiredControlPlane | DesiredMachineDeployment,
): NonNullable<OutdatedBy['rollout']> {
  const { after, certificatesExpiryDays }: OutdatedBy['rollout'] = owner.rollout ?? {};
  const isReplaceable = whyIrreplaceable(desired, { role: 'control-plane' }) === undefined;
  return defined({ after, certificatesExpiryDays: isReplaceable ? certificatesExpiryDays : undefined });
}

/** Returns the validity of certificates for an owner's Machines in days. Undefined: kubeadm's default. */
export function certificateDaysOf(owner: DesiredControlPlane | DesiredMachineDeployment): number | undefined {
  return 'clusterConfiguration' in owner ? owner.clusterConfiguration.certificateValidityPeriodDays : undefined;
}

function ageReasons(machine: Machine, { rollout = {}, asOf, certificateDays }: OutdatedBy): readonly string[] {
  const { after, certificatesExpiryDays: days } = rollout;
  const reasons: string[] = [];
  if (after !== undefined && after <= asOf && machine.createdAt < after) {
    reasons.push(`created before ${describeDateTime(after)}, the time after which all older Machines are replaced`);
  }
  if (days !== undefined && certificatesDueAt(machine, days, certificateDays) <= asOf) {
    reasons.push(`its certificates expire within ${days} days`);
  }
  return reasons;
}
