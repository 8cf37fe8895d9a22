import { defined } from '../../api/defined.ts';
/** A status condition in Kubernetes' form. */
export type Condition = {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  /** Short reason in CamelCase, for example "NotReady". */
  readonly reason: string;
  readonly message: string;
  /** Epoch milliseconds since when the status holds. Undefined: not known. */
  readonly since?: number;
};

export function condition(
  type: string,
  status: Condition['status'],
  facts: { readonly reason: string; readonly message?: string; readonly since?: number | undefined },
): Condition {
  const { reason, message = '', since } = facts;
  return { type, status, reason, message, ...defined({ since }) };
}

/**
 * Combines conditions into one with the worst of their statuses, as Cluster API does. `since` is the newest date among the conditions that
 * have this status. The message lists those conditions without repeating a text.
 */
export function summarize(type: string, parts: readonly Condition[]): Condition {
  const status = worstStatus(parts);
  const deciding = parts.filter((part) => part.status === status);
  const dates = deciding.map(({ since }) => since).filter((since) => since !== undefined);
  const since = dates.length === 0 ? undefined : Math.max(...dates);
  if (status === 'True') return condition(type, status, { reason: type, since });
  const [first] = deciding;
  return condition(type, status, {
    reason: deciding.length === 1 && first !== undefined ? first.reason : status === 'False' ? `Not${type}` : `${type}Unknown`,
    message: joinMessages(deciding),
    since,
  });
}

/** Returns False if any of the conditions is False, else Unknown if any is Unknown, else True. */
export function worstStatus(parts: readonly Pick<Condition, 'status'>[]): Condition['status'] {
  return (['False', 'Unknown'] as const).find((status) => parts.some((part) => part.status === status)) ?? 'True';
}

function joinMessages(parts: readonly Condition[]): string {
  const types = Map.groupBy(parts, (part) => (part.message === '' ? part.reason : part.message));
  return [...types].map(([message, same]) => `${same.map(({ type }) => type).join(', ')}: ${message}`).join('; ');
}

/**
 * Returns one line for each check that has not passed, for example "EtcdMemberHealthy: demo-cp-x2f9k: its member does
 * not answer".
 */
export function failingReasons(checks: readonly Condition[]): readonly string[] {
  return checks.filter(({ status }) => status !== 'True').map(({ type, message }) => `${type}: ${message}`);
}

/** Returns how many objects have a condition of this type with status True. */
export function countTrue(objects: readonly { readonly conditions: readonly Condition[] }[], type: string): number {
  return objects.filter(({ conditions }) => conditions.some((part) => part.type === type && part.status === 'True')).length;
}
