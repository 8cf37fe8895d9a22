import { z } from 'zod';
import { DEFAULT_REMEDIATION } from '../defaults.ts';
import { checkDuration } from '../validation/durations.ts';
import { integer, object, seconds, text } from './fields.ts';
import { amount } from './rollout.ts';

/** Schemas of the remediation settings of KubeadmControlPlanes and MachineDeployments. */

const INT32 = 2 ** 31 - 1;

const maxRetry = integer({ min: 0, max: INT32, expected: 'use a whole number, 0 or more' })
  .optional()
  .describe('How often Slipway replaces a replacement that fails too, before it waits for a person. Default: 3.');

const RETRY_PERIOD = {
  description: 'How long to wait before a failed replacement is replaced.',
  default: `${DEFAULT_REMEDIATION.retryPeriodSeconds}s`,
};
const HEALTHY_PERIOD = { description: 'A replacement that fails after this time counts as a new failure, not as a retry.', default: '1h' };

/** v1beta1: remediationStrategy of a KubeadmControlPlane. */
export const controlPlaneRemediation = object({
  maxRetry,
  retryPeriod: text(checkDuration).optional().meta(RETRY_PERIOD),
  minHealthyPeriod: text(checkDuration).optional().meta(HEALTHY_PERIOD),
}).optional();

/** v1beta2: schema of a KubeadmControlPlane's `remediation`, which v1beta1 calls remediationStrategy. */
export const controlPlaneRemediationV1Beta2 = object({
  maxRetry,
  retryPeriodSeconds: seconds(0)
    .optional()
    .meta({ ...RETRY_PERIOD, default: DEFAULT_REMEDIATION.retryPeriodSeconds }),
  minHealthyPeriodSeconds: seconds(0)
    .optional()
    .meta({ ...HEALTHY_PERIOD, default: DEFAULT_REMEDIATION.minHealthyPeriodSeconds }),
}).optional();

/** Converts the remediation settings of v1beta2 to those of v1beta1. */
export const remediationAsV1Beta1 = (
  remediation: z.output<typeof controlPlaneRemediationV1Beta2>,
): z.output<typeof controlPlaneRemediation> => {
  if (remediation === undefined) return undefined;
  const { retryPeriodSeconds: retry, minHealthyPeriodSeconds: healthy, ...rest } = remediation;
  return { ...rest, retryPeriod: asDuration(retry), minHealthyPeriod: asDuration(healthy) };
};

/** Converts seconds, as in v1beta2, to a duration, as in v1beta1. */
export const asDuration = (count: number | undefined): string | undefined => (count === undefined ? undefined : `${count}s`);

/** Schema of a MachineDeployment's strategy.remediation (v1beta1) and remediation (v1beta2). */
export const deploymentRemediation = object({
  maxInFlight: amount.describe(
    'How many Machines are remediated at the same time; 0 for none. A percentage is rounded up. Default: as many as the health checks allow.',
  ),
}).optional();
