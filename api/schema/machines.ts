import { z } from 'zod';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import { addWrong, integer, list, notSupported, object, text, YEAR_SECONDS } from './fields.ts';
import { taintFields } from './node-registration.ts';

/** Schema of a duration that accepts only the value that Slipway uses anyway, because it cannot be changed yet. */
const onlyDuration = (milliseconds: number, shown: string, what: string) =>
  z
    .string()
    .superRefine((value, context) => {
      const wrong = checkDuration(value);
      if (wrong !== undefined) addWrong(context, wrong);
      else if (parseDuration(value) !== milliseconds) {
        addWrong(context, {
          reason: 'Unsupported value',
          message: `${what} cannot be set yet`,
          expected: `leave it out, or use "${shown}"`,
        });
      }
    })
    .optional();

/** Taints that Cluster API's controllers set and remove themselves. */
const OWN_TAINT = /^node\.cluster\.x-k8s\.io\/(uninitialized|outdated-revision)$/;

const machineTaint = object({
  ...taintFields,
  propagation: z.enum(['Always', 'OnInitialization']),
}).superRefine(({ key }, context) => {
  if (!OWN_TAINT.test(key)) return;
  addWrong(context, { reason: 'Forbidden', message: "Cluster API's controllers set this taint themselves", expected: 'leave it out' }, [
    'key',
  ]);
});

/** Fields of a Machine template that are the same in all versions of Cluster API. */
const commonFields = {
  readinessGates: notSupported('readiness gates are not supported', 'leave it out'),
  taints: list(machineTaint, { max: 64, key: ({ key, effect }) => `${key}:${effect}` })
    .optional()
    .describe('Taints that the Node has before any Pod can be scheduled on it.'),
};

const DRAIN_TIMEOUT = 'Timeout for the drain of a Machine that is removed. 0 or not set: no timeout.';
const DETACH_TIMEOUT = 'Timeout for detaching the volumes of a Machine that is removed.';

/** v1beta1: fields that the Machine templates of control planes and workers share. */
export const machineFields = {
  nodeDrainTimeout: text(checkDuration).optional().describe(DRAIN_TIMEOUT),
  nodeVolumeDetachTimeout: text(checkDuration).optional().describe(DETACH_TIMEOUT),
  nodeDeletionTimeout: onlyDuration(10_000, '10s', 'a time limit for deleting Nodes'),
  ...commonFields,
};

export const onlyNumber = (accepted: number, message: string) =>
  z
    .number()
    .superRefine((value, context) => {
      if (value === accepted) return;
      const isWhole = Number.isInteger(value) && value >= 0;
      const wrong = isWhole
        ? { reason: 'Unsupported value' as const, message }
        : { message: 'must be a whole number that is not negative' };
      addWrong(context, { ...wrong, expected: `leave it out, or use ${accepted}` });
    })
    .meta({ enum: [accepted], description: `Nothing else is taken: ${message}` })
    .optional();

const seconds = (accepted: number, what: string) => onlyNumber(accepted, `${what} cannot be set yet`);

const patience = integer({ min: 0, max: YEAR_SECONDS, expected: 'write a number of seconds, at most a year; 0 means no limit' });

/** v1beta2: fields that the Machine templates of control planes and workers share. Timeouts are whole seconds below `deletion`. */
export const machineFieldsV1Beta2 = {
  deletion: object({
    nodeDrainTimeoutSeconds: patience.optional().describe(DRAIN_TIMEOUT),
    nodeVolumeDetachTimeoutSeconds: patience.optional().describe(DETACH_TIMEOUT),
    nodeDeletionTimeoutSeconds: seconds(10, 'a time limit for deleting Nodes'),
  }).optional(),
  ...commonFields,
};

/** Converts the timeouts of v1beta2 to those of v1beta1. */
export const deletionAsV1Beta1 = (
  deletion:
    | { readonly nodeDrainTimeoutSeconds?: number | undefined; readonly nodeVolumeDetachTimeoutSeconds?: number | undefined }
    | undefined,
): { readonly nodeDrainTimeout?: string; readonly nodeVolumeDetachTimeout?: string } => {
  const { nodeDrainTimeoutSeconds: drain, nodeVolumeDetachTimeoutSeconds: detach } = deletion ?? {};
  return {
    ...(drain === undefined ? {} : { nodeDrainTimeout: `${drain}s` }),
    ...(detach === undefined ? {} : { nodeVolumeDetachTimeout: `${detach}s` }),
  };
};
