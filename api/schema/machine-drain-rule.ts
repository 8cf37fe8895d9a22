import { z } from 'zod';
import type { Version } from '../kinds.ts';
import { LIMITS } from '../limits.ts';
import { addWrong, checked, integer, list, notEmpty, object } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';

const selectors = <Schema extends z.ZodType>(entry: Schema, what: string) =>
  checked(list(entry, { max: LIMITS.drainSelectors, key: (item) => JSON.stringify(item) }), notEmpty(`leave it out to select all ${what}`))
    .optional()
    .describe(`The rule applies to the ${what} that one of the entries selects. Default: all.`);

const drain = object({
  behavior: z
    .enum(['Drain', 'Skip', 'WaitCompleted'])
    .describe('Whether a drain evicts the Pods, leaves them, or waits until they end by themselves.'),
  order: integer({ min: -(2 ** 31), max: 2 ** 31 - 1, expected: 'use a number such as 100 or -100' })
    .optional()
    .meta({ description: 'The Pods are evicted once all Pods of a lower order are gone. Only with `Drain`.', default: 0 }),
}).superRefine(({ behavior, order }, context) => {
  if (behavior === 'Drain' || order === undefined) return;
  addWrong(context, ['order'], { reason: 'Forbidden', message: `the behavior ${behavior} has no order`, expected: 'leave it out' });
});

/** Schema of a MachineDrainRule, which has the same fields in both versions. */
export const machineDrainRuleSchema = (version: Version<'MachineDrainRule'>) =>
  object({
    ...headOf('MachineDrainRule', version),
    spec: object({
      drain,
      machines: selectors(object({ selector: labelSelector().optional(), clusterSelector: labelSelector().optional() }), 'Machines'),
      pods: selectors(object({ selector: labelSelector().optional(), namespaceSelector: labelSelector().optional() }), 'Pods'),
    }),
    status,
  });
