import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { checkDuration } from '../validation/durations.ts';
import { checkGoPattern } from '../validation/go-patterns.ts';
import { checkAbsolutePath } from '../validation/paths.ts';
import { checkConditionType } from '../validation/signals.ts';
import { addWrong, integer, list, object, text } from './fields.ts';
import { checkThat, missing } from '../validation/wrong.ts';

const REASON = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/;
/** Matches a valid source name of a node-problem-detector monitor. It is restricted, because it becomes part of a file name. */
const SOURCE = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const LONGEST = 1024;

const reason = text(checkThat(REASON, { message: 'is not the reason of a condition', expected: 'write one word, such as "DiskIsFull"' }));
const line = text((value) =>
  value.length > LONGEST ? { reason: 'Too long', message: `has more than ${LONGEST} characters`, expected: 'shorten it' } : undefined,
);
const count = integer({ min: 1, max: 10_000, expected: 'use a number from 1 to 10000' });

const pluginConfig = object({
  timestamp: text(checkGoPattern).optional().describe('filelog: pattern for the timestamp of a line.'),
  message: text(checkGoPattern).optional().describe('filelog: pattern for the message of a line.'),
  timestampFormat: line.optional().describe('filelog: format of the timestamp, as a Go time layout.'),
  invoke_interval: text(checkDuration).optional().describe("custom: how often the monitor's programs run."),
  timeout: text(checkDuration).optional().describe('custom: timeout for each program.'),
  max_output_length: count.optional().describe("custom: how many characters of a program's output become the message."),
  concurrency: count.optional().describe('custom: how many programs run at the same time.'),
  enable_message_change_based_condition_update: z
    .boolean()
    .optional()
    .describe('custom: update the condition even if only its message has changed.'),
  skip_initial_status: z.boolean().optional().describe('custom: report no condition until the programs have run.'),
});

const rule = object({
  type: z.enum(['permanent', 'temporary']).describe('permanent: a condition of the Node; temporary: an Event.'),
  condition: text(checkConditionType).optional().describe('For a permanent rule: the entry of `conditions` that it sets.'),
  reason,
  pattern: text(checkGoPattern).optional().describe('For a log: pattern that must match up to the end of a line.'),
  patternGeneratedMessageSuffix: line.optional(),
  path: text(checkAbsolutePath).optional().describe('Program to run. Exit code 0 means healthy, 1 unhealthy, and any other unknown.'),
  args: list(line, { max: LIMITS.conditions }).optional(),
  timeout: text(checkDuration).optional(),
});

const FILELOG = ['timestamp', 'message', 'timestampFormat'] as const;

const monitor = object({
  plugin: z.enum(['kmsg', 'filelog', 'custom']).describe('Reads a log (kmsg, filelog), or runs programs (custom).'),
  pluginConfig: pluginConfig.optional(),
  source: text(
    checkThat(SOURCE, {
      message: 'is not the name of a monitor',
      expected: 'write lowercase letters, digits, "-" and ".", such as "disk-monitor"',
    }),
  ).describe('Name of the monitor. `kernel-monitor` and `service-monitor` replace the built-in ones.'),
  logPath: text(checkAbsolutePath).optional().describe('Path of the log that the monitor reads.'),
  lookback: text(checkDuration).optional().describe('How far back the monitor reads the log when it starts.'),
  delay: text(checkDuration).optional(),
  bufferSize: count.optional().describe('Lines that one pattern may span.'),
  skipList: list(line, { max: LIMITS.conditions }).optional(),
  metricsReporting: z.boolean().optional(),
  conditions: list(object({ type: text(checkConditionType), reason, message: line }), {
    max: LIMITS.conditions,
    key: ({ type }) => type,
  }).describe("The monitor's conditions, with reason and message for a healthy Node."),
  rules: list(rule, { max: LIMITS.conditions }),
}).superRefine(({ plugin, pluginConfig: config = {}, logPath, conditions, rules }, context) => {
  const isLog = plugin !== 'custom';
  const demand = (path: (string | number)[], expected: string): void => addWrong(context, path, missing(expected));
  if (isLog && logPath === undefined) demand(['logPath'], `add it: ${plugin === 'kmsg' ? '"/dev/kmsg"' : 'the path of the log'}`);
  if (plugin === 'filelog') {
    for (const field of FILELOG) {
      if (config[field] === undefined) demand(['pluginConfig', field], 'add it: the monitor needs it to parse log lines');
    }
  }
  for (const [index, { type, condition, pattern, path }] of rules.entries()) {
    if (isLog && pattern === undefined) demand(['rules', index, 'pattern'], 'add it: a regular expression');
    if (!isLog && path === undefined) demand(['rules', index, 'path'], 'add it: the path of a program on the Machine');
    if (type === 'temporary' || conditions.some((one) => one.type === condition)) continue;
    if (condition === undefined) demand(['rules', index, 'condition'], 'add it: the type of a condition');
    else {
      addWrong(context, ['rules', index, 'condition'], {
        reason: 'Not found',
        message: 'is not among the conditions of this monitor',
        expected: 'add it there, with reason and message for a healthy Node',
      });
    }
  }
});

/** Schema of nodeProblemDetector in a RemediationPolicy. If set, node-problem-detector runs on each Machine. */
export const problemDetector = object({
  monitors: list(monitor, { max: 20, key: ({ source }) => source })
    .optional()
    .describe("Additional monitors, in the format of node-problem-detector's configuration files."),
});

export type ProblemDetectorManifest = z.output<typeof problemDetector>;
