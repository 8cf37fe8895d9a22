import { z } from 'zod';
import { DEFAULT_REMEDIATION } from '../defaults.ts';
import { apiVersionOf } from '../kinds.ts';
import { LIMITS } from '../limits.ts';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkConditionStatus, checkConditionType } from '../validation/signals.ts';
import type { Wrong } from '../validation/wrong.ts';
import { addWrong, list, notSupported, object, text, type Body } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { objectMeta, status } from './metadata.ts';
import { amount } from './rollout.ts';

export const healthCheckMeta = objectMeta(checkObjectName);

/** Fields of a MachineHealthCheck that are the same in all versions of Cluster API. */
export const healthCheckFields = {
  clusterName: text(checkObjectName).describe('Name of the Cluster.'),
  selector: labelSelector({
    message: 'must not be empty: an empty selector selects no Machine',
    expected: 'write matchLabels, such as cluster.x-k8s.io/deployment-name and the name of a MachineDeployment',
  }).describe('Selects Machines by their labels: those of their template and those that Cluster API adds.'),
};

/** Fields of a Node condition, except its timeout. */
export const conditionFields = { type: text(checkConditionType), status: z.enum(['True', 'False', 'Unknown']) };

export const checkBadStatus = (condition: { readonly type: string; readonly status: string }, context: z.RefinementCtx): void => {
  const wrong = checkConditionStatus(condition);
  if (wrong !== undefined) addWrong(context, wrong, ['status']);
};

const CONDITIONS = 'A Machine is unhealthy if its Node has one of these conditions for the given time.';

/** Schema of unhealthyConditions (v1beta1) and checks.unhealthyNodeConditions (v1beta2). */
export const conditions = <Condition extends z.ZodType>(condition: Condition) =>
  list(condition, { max: LIMITS.conditions }).optional().describe(CONDITIONS);

export const machineConditions = notSupported('Slipway cannot check conditions of Machines, only of Nodes', 'write conditions of the Node');

export const remediationTemplate = notSupported(
  'Slipway remediates Machines itself, and does not support external remediation',
  'leave it out: a RemediationPolicy says how',
);

const SHORTEST_START_S = 30;

export const STARTUP = {
  description: 'A Machine is replaced if it has no Node this long after its join began; 0: never.',
};

/** Refuses startup timeouts below Cluster API's minimum, because they would replace Machines that are still starting. */
export const checkStartup = (seconds: number): Wrong | undefined =>
  seconds === 0 || seconds >= SHORTEST_START_S
    ? undefined
    : { message: `must be at least ${SHORTEST_START_S} seconds`, expected: 'use more, or 0 for no limit' };

const startupTimeout = text(checkDuration, (duration) => checkStartup((parseDuration(duration) ?? 0) / 1000));

export const maxUnhealthy = amount.describe(
  'Remediation stops while more of the selected Machines than this are unhealthy, leaving or not Ready yet. A percentage is rounded down.',
);

const RANGE = /^\[(\d{1,4})-(\d{1,4})\]$/;

/** Schema of a range of unhealthy Machines, for example "[3-5]". */
export const unhealthyRange = z
  .string()
  .transform((value, context) => {
    const [, from, to] = RANGE.exec(value) ?? [];
    const [min, max] = [Number(from), Number(to)];
    if (min <= max) return { min, max };
    const message = min > max ? 'has a minimum that is larger than its maximum' : 'is not a range of numbers of Machines';
    addWrong(context, { message, expected: `write ${min > max ? `"[${max}-${min}]"` : 'a range such as "[3-5]"'}` });
    return z.NEVER;
  })
  .optional()
  .describe('"[3-5]": remediates only while 3 to 5 of the selected Machines are unhealthy. Overrides the limit above.');

export const machineHealthCheckSchema = object({
  apiVersion: z.literal(apiVersionOf('MachineHealthCheck')),
  kind: z.literal('MachineHealthCheck'),
  metadata: healthCheckMeta,
  spec: object({
    ...healthCheckFields,
    unhealthyConditions: conditions(object({ ...conditionFields, timeout: text(checkDuration) }).superRefine(checkBadStatus)),
    unhealthyMachineConditions: machineConditions,
    nodeStartupTimeout: startupTimeout.optional().meta({ ...STARTUP, default: `${DEFAULT_REMEDIATION.nodeStartupTimeoutSeconds / 60}m` }),
    maxUnhealthy,
    unhealthyRange,
    remediationTemplate,
  }),
  status,
});

export type MachineHealthCheckManifest = Body<typeof machineHealthCheckSchema>;
