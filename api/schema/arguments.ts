import { z } from 'zod';
import type { ExtraArgs } from '../desired-cluster.ts';
import { checkArgumentName } from '../validation/arguments.ts';
import { isSecretName } from '../validation/hidden.ts';
import type { Check } from '../validation/wrong.ts';
import { addWrong, object, text } from './fields.ts';
import { textMap } from './metadata.ts';

/**
 * Makes the schema for the extra arguments of a component. `checkValue` returns the check for the value of a named
 * argument.
 */
export type ArgumentsSchema = (checkValue: (name: string) => Check<string>) => z.ZodType<ExtraArgs>;

/** v1beta1: schema of extra arguments as a map of names to values. */
export const argumentMap: ArgumentsSchema = (checkValue) => textMap({ key: checkArgumentName, value: checkValue });

/** v1beta2: a list of names and values. A name may appear several times, for flags that can be repeated. */
export const argumentList: ArgumentsSchema = (checkValue) =>
  z
    .array(object({ name: text(checkArgumentName), value: z.string() }))
    .superRefine((entries, context) => {
      const seen = new Set<string>();
      for (const [index, { name, value }] of entries.entries()) {
        const wrong = checkValue(name)(value);
        const field = wrong?.reason === 'Forbidden' ? ['name'] : isSecretName(name) ? [] : ['value'];
        addWrong(context, [index, ...field], wrong);
        const entry = JSON.stringify([name, value]);
        if (seen.has(entry)) {
          const repeated = { message: 'is repeated with the same value', expected: 'keep one of them' };
          addWrong(context, [index], { reason: 'Duplicate value', ...repeated });
        }
        seen.add(entry);
      }
    })
    .transform(toMap);

const toMap = (entries: readonly { readonly name: string; readonly value: string }[]): ExtraArgs =>
  Object.fromEntries(
    [...Map.groupBy(entries, ({ name }) => name)].map(([name, named]) => {
      const [first = '', ...more] = named.map(({ value }) => value);
      return [name, more.length === 0 ? first : [first, ...more]];
    }),
  );
