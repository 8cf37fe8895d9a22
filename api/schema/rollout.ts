import { z } from 'zod';
import { DEFAULT_ROLLOUT } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import type { Amount } from '../rollout-settings.ts';
import { checkDateTime } from '../validation/dates.ts';
import { addWrong, integer, object, only, seconds, text } from './fields.ts';

/** Schema of rolloutAfter (v1beta1) and rollout.after (v1beta2). */
export const rolloutAfter = text(checkDateTime)
  .optional()
  .describe('After this time, Slipway replaces all Machines that were created before it.');

/**
 * Schema of certificatesExpiryDays. It is at most 364, because kubeadm's certificates are valid for a year, so a larger value
 * would replace a new Machine at once.
 */
const certificatesExpiryDays = integer({ min: 7, max: 364, expected: 'use a number of days from 7 to 364' });

/** Schema of rolloutBefore (v1beta1) and rollout.before (v1beta2). */
export const rolloutBefore = object({
  certificatesExpiryDays: certificatesExpiryDays
    .optional()
    .describe('Machines whose certificates expire in fewer days are replaced, or get new ones in place if they cannot be.'),
}).optional();

/** Converts "1" to 1, as Kubernetes' IntOrString does. */
const readWhole = (value: unknown): unknown => (typeof value === 'string' && /^\d{1,4}$/.test(value) ? Number(value) : value);

/** Schema of a KubeadmControlPlane's rollout strategy. checkRolloutRules checks that maxSurge 0 has three or more replicas. */
export const controlPlaneStrategy = object({
  type: only(['', 'RollingUpdate'], { message: 'only RollingUpdate is supported' }),
  rollingUpdate: object({
    maxSurge: z.preprocess(readWhole, z.literal([0, 1]).optional()).meta({
      description:
        '1: a new Machine joins before an old one is removed. 0: the old one is removed first, which needs at least three replicas.',
      default: DEFAULT_ROLLOUT.maxSurge,
    }),
  }).optional(),
}).optional();

const PERCENTAGE = /^(\d{1,3})%$/;

const readAmount = (written: unknown): Amount | undefined => {
  const value = readWhole(written);
  if (typeof value === 'number') return Number.isInteger(value) && value >= 0 && value <= LIMITS.machines ? value : undefined;
  const [, percentage] = typeof value === 'string' ? (PERCENTAGE.exec(value) ?? []) : [];
  return percentage === undefined || Number(percentage) > 100 ? undefined : `${Number(percentage)}%`;
};

/** Schema of Kubernetes' IntOrString: a number of machines or a percentage. */
export const amount = z
  .unknown()
  .transform((value, context): Amount => {
    const read = readAmount(value);
    if (read !== undefined) return read;
    addWrong(context, [], {
      message: 'must be a number of machines or a percentage',
      expected: `use a number from 0 to ${LIMITS.machines}, or a percentage from "0%" to "100%"`,
    });
    return z.NEVER;
  })
  .meta({
    anyOf: [
      { type: 'integer', minimum: 0, maximum: LIMITS.machines },
      { type: 'string', pattern: '^\\d{1,3}%?$' },
    ],
  })
  .optional();

/** Limits how many Machines of a MachineDeployment are replaced at the same time. */
export const rollingUpdateFields = {
  maxSurge: amount.meta({
    description: 'How many Machines may exist beyond the replicas during a rollout. A percentage is rounded up.',
    default: DEFAULT_ROLLOUT.maxSurge,
  }),
  maxUnavailable: amount.meta({
    description: 'How many replicas may be unavailable during a rollout. A percentage is rounded down. Must not be 0 if maxSurge is 0.',
    default: DEFAULT_ROLLOUT.maxUnavailable,
  }),
};

type DeploymentStrategy = {
  readonly type?: '' | 'RollingUpdate' | 'OnDelete' | undefined;
  readonly rollingUpdate?: { readonly maxSurge?: Amount | undefined; readonly maxUnavailable?: Amount | undefined } | undefined;
};

export const rolloutType = z
  .enum(['', 'RollingUpdate', 'OnDelete'])
  .optional()
  .meta({ description: 'OnDelete: a Machine is replaced only when you delete it.', default: DEFAULT_ROLLOUT.strategy });

const isNone = (value: Amount): boolean => value === 0 || value === '0%';

/**
 * Refuses a rolling update in which maxSurge and maxUnavailable are both 0 or "0%", because it could never replace a Machine. Cluster API
 * refuses 0 too, but accepts "0%".
 */
export const checkAmounts = ({ type, rollingUpdate }: DeploymentStrategy, context: z.RefinementCtx): void => {
  const { maxSurge = 1, maxUnavailable = 0 } = rollingUpdate ?? {};
  if (type === 'OnDelete' || !isNone(maxSurge) || !isNone(maxUnavailable)) return;
  const wrong = {
    message: 'no machine could be replaced: maxUnavailable is 0 as well, which is its default',
    expected: 'use 1 for maxSurge or for maxUnavailable',
  };
  addWrong(context, ['rollingUpdate', 'maxSurge'], wrong);
};

export const minReadySeconds = seconds(0)
  .optional()
  .meta({ description: 'How long a new Machine must be ready before the next one is replaced.', default: DEFAULT_ROLLOUT.minReadySeconds });
export const progressDeadlineSeconds = seconds(1).optional().meta({
  description: 'A rollout stops after this long without progress. Must be longer than minReadySeconds.',
  default: DEFAULT_ROLLOUT.progressDeadlineSeconds,
});
