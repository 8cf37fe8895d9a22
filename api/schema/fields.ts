import { z } from 'zod';
import { isMap } from '../read/manifest-document.ts';
import { quoteAll, type Check, type Wrong } from '../validation/wrong.ts';

/** Removes known fields that are null, such as `matchLabels:` without a value, because Kubernetes reads null as "not set". */
const dropNulls = (fields: z.ZodRawShape) => (value: unknown) =>
  isMap(value) && Object.values(value).includes(null)
    ? Object.fromEntries(Object.entries(value).filter(([key, field]) => field !== null || !Object.hasOwn(fields, key)))
    : value;

/** Schemas of unsupported fields, which "did you mean" hints must not suggest. */
const notSuggested = new WeakSet<object>();

/**
 * Schema of a map that allows only the given fields. The error for an unknown key lists the known fields, for "did you mean" hints. Fields
 * that must not be suggested are prefixed with "!".
 */
export const object = <Fields extends z.ZodRawShape>(fields: Fields) =>
  z.preprocess(
    dropNulls(fields),
    z.strictObject(fields, {
      error: (issue) =>
        issue.code === 'unrecognized_keys'
          ? Object.entries(fields)
              .map(([name, schema]) => (notSuggested.has(schema) ? `!${name}` : name))
              .join(' ')
          : undefined,
    }),
  );

/** Adds validation checks to a zod schema. Only the first failed check is reported, because later ones mostly repeat its problem. */
export const checked = <Schema extends z.ZodType>(schema: Schema, ...checks: readonly Check<z.output<Schema>>[]) =>
  schema.superRefine((value, context) => addWrong(context, [], findWrong(checks, value)));

/** Adds a zod issue if a validation check has failed (`wrong` is set). `path` is relative to the value that is being parsed. */
export const addWrong = (context: z.RefinementCtx, path: (string | number)[], wrong: Wrong | undefined): void => {
  if (wrong !== undefined) context.addIssue({ code: 'custom', message: wrong.message, path, params: { wrong } });
};

/** Schema of a string field. If the user wrote a number or boolean that quotes would not fix, the error says what to write instead. */
export const text = (...checks: readonly Check<string>[]) =>
  checked(
    z.string({
      error: ({ input }) =>
        typeof input === 'number' || typeof input === 'boolean' ? findWrong(checks, String(input))?.expected : undefined,
    }),
    ...checks,
  );

const findWrong = <T>(checks: readonly Check<T>[], value: T): Wrong | undefined =>
  checks.map((check) => check(value)).find((found) => found !== undefined);

export const integer = ({ min, max, expected }: { readonly min: number; readonly max: number; readonly expected: string }) =>
  checked(z.number(), (value) => {
    if (!Number.isInteger(value)) return { message: 'must be a whole number', expected };
    if (value < min) return { message: `must be at least ${min}`, expected };
    return value > max ? { message: `must be at most ${max}`, expected } : undefined;
  }).meta({ type: 'integer', minimum: min, maximum: max });

export const YEAR_SECONDS = 365 * 24 * 3600;

/** Schema of a time in whole seconds, as in v1beta2. */
export const seconds = (min: number) => integer({ min, max: YEAR_SECONDS, expected: `write seconds, from ${min} to a year` });

/** Converts seconds, as in v1beta2, to a duration, as in v1beta1. */
export const asDuration = (count: number | undefined): string | undefined => (count === undefined ? undefined : `${count}s`);

/** Schema of a list. No two entries may have the same `key`, unless it is undefined. */
export const list = <Schema extends z.ZodType>(
  schema: Schema,
  { max, key }: { readonly max: number; readonly key?: (item: z.output<Schema>) => string | undefined },
) =>
  z
    .array(schema)
    .superRefine((items, context) => {
      if (items.length > max) {
        addWrong(context, [], { reason: 'Too long', message: `has ${items.length} entries`, expected: `use at most ${max}` });
      }
      if (key === undefined) return;
      const seen = new Set<string>();
      for (const [index, item] of items.entries()) {
        const id = key(item);
        if (id === undefined) continue;
        if (seen.has(id)) {
          addWrong(context, [index], { reason: 'Duplicate value', message: 'is already in the list', expected: 'keep one of them' });
        }
        seen.add(id);
      }
    })
    .meta({ maxItems: max });

export const notEmpty =
  (expected: string): Check<readonly unknown[]> =>
  ({ length }) =>
    length === 0 ? { reason: 'Required value', message: 'must not be empty', expected } : undefined;

/** Returns whether a value counts as "not set". As in Cluster API, that includes Go's zero values, such as "", 0 and false. */
export const isUnset = (value: unknown): boolean => {
  if (value === undefined || value === null || value === '' || value === 0 || value === false) return true;
  if (Array.isArray(value)) return value.length === 0;
  return isMap(value) && Object.values(value).every(isUnset);
};

/** Makes a field optional, and reads the values of {@link isUnset} as left out. */
export const orUnset = <Schema extends z.ZodType>(schema: Schema) =>
  z.preprocess((value) => (isUnset(value) ? undefined : value), schema.optional());

/** Schema of a field that Cluster API has and Slipway does not support. Accepts only values that mean "not set". */
export const notSupported = (message: string, expected: string) => {
  const schema = checked(z.unknown(), (value) => (isUnset(value) ? undefined : { reason: 'Forbidden', message, expected }))
    .optional()
    // doNotSuggest keeps editors from offering the field in their completions.
    .meta({ description: `Refused: ${message}; ${expected}`, doNotSuggest: true });
  notSuggested.add(schema);
  return schema;
};

/** Schema of a field that only an API server writes. saved-objects.ts removes such fields before a document is checked. */
export const writtenByServer = z
  .unknown()
  .optional()
  .meta({ description: 'Written by the API server; Slipway ignores it', readOnly: true, doNotSuggest: true });
notSuggested.add(writtenByServer);

/** Schema of a Cluster API field that is not configurable in Slipway. It accepts only the values that match what Slipway does anyway. */
export const only = (
  accepted: readonly (string | number | boolean)[],
  { message, expected }: { readonly message: string; readonly expected?: string },
) =>
  checked(z.unknown(), (value) => {
    if (value === undefined || value === null || accepted.some((one) => one === value)) return undefined;
    return {
      reason: 'Unsupported value',
      message,
      expected: expected ?? `leave it out, or use ${quoteAll(accepted.filter((one) => one !== ''))}`,
    };
  })
    .optional()
    .meta({ enum: [...accepted, null], description: `Other values are refused: ${message}` });
