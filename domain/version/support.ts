import { kubernetesMinors } from '../../api/kubernetes-releases.mjs';
import { condition, type Condition } from '../state/conditions.ts';
import { describeMinor, readVersion } from './minors.ts';

const dayMs = 24 * 60 * 60 * 1000;

/** Number of days before the end of support from which `describe` warns. */
const warningDays = 60;

/**
 * Returns a warning if Kubernetes' support for a version has ended at `now` or ends within `days` days. Undefined:
 * neither.
 */
export function supportWarning(version: string, { now, days = 0 }: { readonly now: number; readonly days?: number }): string | undefined {
  const minor = describeMinor(readVersion(version));
  const end = kubernetesMinors[minor]?.endOfSupport;
  if (end === undefined || now === 0) return undefined;
  // Adds a day, because a version is still supported on its end date.
  const endsAt = Date.parse(end) + dayMs;
  if (endsAt - now > days * dayMs) return undefined;
  const verb = endsAt <= now ? 'ended' : 'ends';
  return `support for Kubernetes ${minor} ${verb} on ${end}: no security fixes after that`;
}

/** Returns the condition VersionSupported=False if support for this Kubernetes version has ended or ends soon. Otherwise returns none. */
export function supportConditions(version: string, now: number): readonly Condition[] {
  const message = supportWarning(version, { now, days: warningDays });
  return message === undefined ? [] : [condition('VersionSupported', 'False', { reason: 'SupportEnds', message })];
}
