import { z } from 'zod';
import { conditionName } from '../../domain/recovery/webhooks/condition.ts';

const named = z.looseObject({ name: z.string() });
const configurationSchema = z.looseObject({ webhooks: z.array(named.extend({ matchConditions: z.array(named).optional() })) });

/** Returns a webhook configuration as an API server stores it after `conditionPatch`. */
export function withCondition(configuration: unknown, name: string, expression: string | undefined): object {
  const parsed = configurationSchema.parse(configuration);
  const webhooks = parsed.webhooks.map((webhook) => {
    if (webhook.name !== name) return webhook;
    const { matchConditions: before = [], ...rest } = webhook;
    const others = before.filter((condition) => condition.name !== conditionName);
    const matchConditions = expression === undefined ? others : [{ name: conditionName, expression }, ...others];
    return matchConditions.length === 0 ? rest : { ...rest, matchConditions };
  });
  return { ...parsed, webhooks };
}
