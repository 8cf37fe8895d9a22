import { z } from 'zod';
import { DEFAULT_REMEDIATION } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkConditionStatus, checkConditionType } from '../validation/signals.ts';
import { type Wrong, checkThat } from '../validation/wrong.ts';
import { addWrong, asDuration, checked, list, notSupported, object, seconds, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';
import { amount } from './rollout.ts';

/** Fields of a MachineHealthCheck that are the same in all versions of Cluster API. */
const healthCheckFields = {
  clusterName: text(checkObjectName).describe('Name of the Cluster.'),
  selector: labelSelector({
    message: 'must not be empty: an empty selector selects no Machine',
    expected: 'write matchLabels, such as cluster.x-k8s.io/deployment-name and the name of a MachineDeployment',
  }).describe('Selects Machines by their labels: those of their template and those that Cluster API adds.'),
};

/** Fields of a Node condition in a MachineHealthCheck, except the timeout. */
const conditionFields = { type: text(checkConditionType), status: z.enum(['True', 'False', 'Unknown']) };

const checkBadStatus = (condition: { readonly type: string; readonly status: string }, context: z.RefinementCtx): void =>
  addWrong(context, ['status'], checkConditionStatus(condition));

const CONDITIONS = 'A Machine is unhealthy if its Node has one of these conditions for the given time.';

/** Schema of unhealthyConditions (v1beta1) and checks.unhealthyNodeConditions (v1beta2). */
const conditions = <Condition extends z.ZodType>(condition: Condition) =>
  list(condition, { max: LIMITS.conditions }).optional().describe(CONDITIONS);

/** A Machine's condition NodeReady repeats its Node's condition Ready. */
const machineConditionFields = {
  type: text(
    checkThat(/^NodeReady$/, {
      reason: 'Unsupported value',
      message: 'Slipway checks only the condition NodeReady of Machines',
      expected: 'write conditions of the Node',
    }),
  ),
  status: z.enum(['False', 'Unknown']),
};

const machineConditions = <Condition extends z.ZodType>(condition: Condition) =>
  list(condition, { max: LIMITS.conditions }).optional().describe("Only `NodeReady`, which is the Node's condition `Ready`.");

const remediationTemplate = notSupported(
  'Slipway remediates Machines itself, and does not support external remediation',
  'leave it out: a RemediationPolicy says how',
);

const SHORTEST_START_S = 30;

const STARTUP = {
  description: 'A Machine is replaced if it has no Node this long after its join began; 0: never.',
};

/** Refuses startup timeouts below Cluster API's minimum, because they would replace Machines that are still starting. */
const checkStartup = (timeoutSeconds: number): Wrong | undefined =>
  timeoutSeconds === 0 || timeoutSeconds >= SHORTEST_START_S
    ? undefined
    : { message: `must be at least ${SHORTEST_START_S} seconds`, expected: 'use more, or 0 for no limit' };

const startupTimeout = text(checkDuration, (duration) => checkStartup((parseDuration(duration) ?? 0) / 1000));

const maxUnhealthy = amount.describe(
  'Remediation stops while more of the selected Machines than this are unhealthy, leaving or not Ready yet. A percentage is rounded down.',
);

const RANGE = /^\[(\d{1,4})-(\d{1,4})\]$/;

/** Schema of a range of unhealthy Machines, for example "[3-5]". */
const unhealthyRange = z
  .string()
  .transform((value, context) => {
    const [, from, to] = RANGE.exec(value) ?? [];
    const [min, max] = [Number(from), Number(to)];
    if (min <= max) return { min, max };
    const message = min > max ? 'has a minimum that is larger than its maximum' : 'is not a range of numbers of Machines';
    addWrong(context, [], { message, expected: `write ${min > max ? `"[${max}-${min}]"` : 'a range such as "[3-5]"'}` });
    return z.NEVER;
  })
  .optional()
  .describe('"[3-5]": remediates only while 3 to 5 of the selected Machines are unhealthy. Overrides the limit above.');

export const machineHealthCheckSchema = object({
  ...headOf('MachineHealthCheck'),
  spec: object({
    ...healthCheckFields,
    unhealthyConditions: conditions(object({ ...conditionFields, timeout: text(checkDuration) }).superRefine(checkBadStatus)),
    unhealthyMachineConditions: machineConditions(object({ ...machineConditionFields, timeout: text(checkDuration) })),
    nodeStartupTimeout: startupTimeout.optional().meta({ ...STARTUP, default: `${DEFAULT_REMEDIATION.nodeStartupTimeoutSeconds / 60}m` }),
    maxUnhealthy,
    unhealthyRange,
    remediationTemplate,
  }),
  status,
});

const withTimeout = <Condition extends { readonly timeoutSeconds: number }>({ timeoutSeconds, ...rest }: Condition) => ({
  ...rest,
  timeout: `${timeoutSeconds}s`,
});

const condition = object({ ...conditionFields, timeoutSeconds: seconds(0) })
  .superRefine(checkBadStatus)
  .transform(withTimeout);

export const machineHealthCheckV1Beta2 = object({
  ...headOf('MachineHealthCheck', 'v1beta2'),
  spec: object({
    ...healthCheckFields,
    checks: object({
      unhealthyNodeConditions: conditions(condition),
      unhealthyMachineConditions: machineConditions(
        object({ ...machineConditionFields, timeoutSeconds: seconds(0) }).transform(withTimeout),
      ),
      nodeStartupTimeoutSeconds: checked(seconds(0), checkStartup)
        .optional()
        .meta({ ...STARTUP, default: DEFAULT_REMEDIATION.nodeStartupTimeoutSeconds }),
    }).optional(),
    remediation: object({
      triggerIf: object({ unhealthyLessThanOrEqualTo: maxUnhealthy, unhealthyInRange: unhealthyRange }).optional(),
      templateRef: remediationTemplate,
    }).optional(),
  }),
  status,
}).transform(({ metadata, spec: { checks, remediation, ...spec } }) => ({
  metadata,
  spec: {
    ...spec,
    unhealthyConditions: checks?.unhealthyNodeConditions,
    unhealthyMachineConditions: checks?.unhealthyMachineConditions,
    nodeStartupTimeout: asDuration(checks?.nodeStartupTimeoutSeconds),
    maxUnhealthy: remediation?.triggerIf?.unhealthyLessThanOrEqualTo,
    unhealthyRange: remediation?.triggerIf?.unhealthyInRange,
  },
}));
