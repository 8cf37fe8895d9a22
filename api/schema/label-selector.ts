import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { checkLabelKey, checkLabelValue } from '../validation/labels.ts';
import { addWrong, list, object, text } from './fields.ts';
import { labels } from './metadata.ts';

const OPERATORS = ['In', 'NotIn', 'Exists', 'DoesNotExist'] as const;

const requirement = object({
  key: text(checkLabelKey),
  operator: z.enum(OPERATORS),
  values: list(text(checkLabelValue), { max: LIMITS.labels }).optional(),
}).superRefine(({ operator, values = [] }, context) => {
  const takesValues = operator === 'In' || operator === 'NotIn';
  if (takesValues === values.length > 0) return;
  const wrong = takesValues
    ? { reason: 'Required value' as const, message: 'must not be empty', expected: 'write the values, or use Exists' }
    : { reason: 'Forbidden' as const, message: `${operator} takes no values`, expected: 'leave it out' };
  addWrong(context, ['values'], wrong);
});

/** Schema of Kubernetes' LabelSelector. If `whenEmpty` is given, an empty selector is refused with that message. */
export const labelSelector = (whenEmpty?: { readonly message: string; readonly expected: string }) =>
  object({
    matchLabels: labels.optional(),
    matchExpressions: list(requirement, { max: LIMITS.labels }).optional(),
  }).superRefine(({ matchLabels = {}, matchExpressions = [] }, context) => {
    if (whenEmpty === undefined || Object.keys(matchLabels).length + matchExpressions.length > 0) return;
    addWrong(context, [], { reason: 'Required value', ...whenEmpty });
  });
