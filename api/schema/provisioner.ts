import { z } from 'zod';
import { DEFAULT_PROVISIONER } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import { parseQuantity } from '../quantity.ts';
import { checkBetween, checkDuration } from '../validation/durations.ts';
import { checkFailureDomain } from '../validation/labels.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkThat, type Check } from '../validation/wrong.ts';
import { addWrong, checked, integer, list, object, text } from './fields.ts';
import { labels } from './metadata.ts';

export const checkArgument: Check<string> = (value) =>
  value === '' || value.includes('\0') ? { message: 'must be a word', expected: 'write an argument of the program' } : undefined;

const checkCommand = checkThat(/^(?:\/[^\0]+|\w[\w.+-]*)$/, {
  message: 'is not a program',
  expected: "write an absolute path, or a name from the worker's PATH; arguments go into args",
});

const checkVariable = checkThat(/^[A-Za-z_]\w*$/, { message: 'is not the name of a variable', expected: 'use letters, digits and "_"' });

export const checkVariableValue: Check<string> = (value) =>
  value.includes('\0') || value.length > LIMITS.variableLength
    ? { message: 'cannot be the value of a variable', expected: `use text of at most ${LIMITS.variableLength} characters` }
    : undefined;

const quantity = checked(z.union([z.string(), z.number()]), (value) =>
  (parseQuantity(value) ?? 0) > 0 ? undefined : { message: 'is not a quantity', expected: 'write one such as 4 or 16Gi' },
);

/** Schema of a provisioner's parameters: any map. Slipway itself reads cpu, memory, zone and labels. */
export const parameters = checked(
  z.looseObject({
    cpu: quantity.optional().describe('CPUs of a machine. With `memory`, it lets the autoscaler grow a group that has no Node.'),
    memory: quantity.optional().describe('Memory of a machine, such as `16Gi`.'),
    zone: text(checkFailureDomain).optional().describe('Failure domain for Machines that have none, and zone label of their Nodes.'),
    labels: labels.optional().describe('Labels of the host and of its Node.'),
  }),
  (value) =>
    JSON.stringify(value).length > LIMITS.parametersLength
      ? { reason: 'Too long', message: 'is too large', expected: `use at most ${LIMITS.parametersLength} characters as JSON` }
      : undefined,
);

/** Schema of a name with a value, which is either written out or taken from a Secret. */
export const namedValue = (fields: { readonly name: z.ZodString; readonly value: z.ZodOptional<z.ZodString> }) =>
  object({
    ...fields,
    valueFrom: object({
      secretKeyRef: object({
        name: text(checkObjectName).describe('Name of a Secret of the manifest.'),
        key: text().describe("Key in the Secret's data."),
      }),
    }).optional(),
  }).superRefine(({ value, valueFrom }, context) => {
    if ((value === undefined) !== (valueFrom === undefined)) return;
    addWrong(context, [], { message: 'needs exactly one of value and valueFrom', expected: 'write one of them' });
  });

const variable = namedValue({
  name: text(checkVariable).describe('Name of the variable.'),
  value: text(checkVariableValue).optional().describe('Value of the variable. Put passwords into a Secret instead.'),
});

const machines = (min: number) => integer({ min, max: LIMITS.hosts, expected: `use a number from ${min} to ${LIMITS.hosts}` });

export const provisioner = object({
  command: text(checkCommand).describe("The program: an absolute path on the worker's host, or a name from its PATH."),
  args: list(text(checkArgument), { max: LIMITS.powerArguments })
    .optional()
    .describe('Arguments of the program. They are passed directly, without a shell.'),
  env: list(variable, { max: LIMITS.variables, key: ({ name }) => name })
    .optional()
    .describe("Added to the worker's environment. Stored encrypted."),
  parameters: parameters
    .optional()
    .describe(
      'Free-form settings that the program gets with each request. They are recorded in clear text, except those that look like a secret.',
    ),
  minMachines: machines(0).optional().meta({
    description: 'Minimum number of machines for each cluster of the pool, including idle ones.',
    default: DEFAULT_PROVISIONER.minMachines,
  }),
  maxMachines: machines(1)
    .optional()
    .meta({ description: 'Maximum number of machines in the pool, for all clusters together.', default: DEFAULT_PROVISIONER.maxMachines }),
  idleTimeout: text(checkDuration)
    .optional()
    .meta({ description: 'How long an unused machine is kept before the program deletes it.', default: DEFAULT_PROVISIONER.idleTimeout }),
  timeout: text(checkDuration, checkBetween('1s', '24h')).optional().meta({
    description: 'Timeout for one call of the program, and for a new machine to answer SSH.',
    default: DEFAULT_PROVISIONER.timeout,
  }),
}).superRefine(({ minMachines = 0, maxMachines = DEFAULT_PROVISIONER.maxMachines }, context) => {
  if (minMachines <= maxMachines) return;
  addWrong(context, ['minMachines'], { message: `is above maxMachines, ${maxMachines}`, expected: 'lower it, or raise maxMachines' });
});
