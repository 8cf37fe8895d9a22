/** Checks transition rules: the CEL rules of a class that compare a variable with its former value, `oldSelf`. */
import { z } from 'zod';
import { loadLibrary } from '../cel-expression.ts';
import { isMap, valueIn } from '../read/manifest-document.ts';
import type { Traced } from '../read/traced.ts';
import type { SecretValue } from '../secrets/secret-value.ts';
import { loadRe2 } from '../validation/go-patterns.ts';
import { unlessStuck } from './budget.ts';
import { findRules, readRules } from './rules.ts';
import { canonical } from './variable-schema.ts';

const byName = z.custom<Readonly<Record<string, unknown>>>(isMap);

/** Stored format of `DesiredCluster.transitionVariables`. `values` has keys such as "cluster", "controlPlane" and "machinePool/a". */
const storedSchema = z.object({ schemaVersion: z.literal(1), schemas: byName, values: z.record(z.string(), byName) });

/** Returns the schemas and values of the variables that have a transition rule; undefined if there are none. */
export const writeTransitionVariables = (
  definitions: readonly Traced[],
  lists: readonly (readonly [owner: string, variables: Readonly<Record<string, Traced>>])[],
): SecretValue | undefined => {
  const schemas = Object.fromEntries(
    definitions
      .map((each) => [each.at('name').text, each.at('schema', 'openAPIV3Schema')] as const)
      .filter(([, schema]) => findRules(schema).some(({ kind }) => kind === 'transition')),
  );
  const values = lists.flatMap(([owner, variables]) => {
    const ruled = Object.entries(variables).filter(([name]) => Object.hasOwn(schemas, name));
    return ruled.length === 0 ? [] : [[owner, Object.fromEntries(ruled)] as const];
  });
  return values.length === 0 ? undefined : { plain: canonical({ schemaVersion: 1, schemas, values: Object.fromEntries(values) }) };
};

/** Messages about broken rules, and about rules that cannot be evaluated. They contain no value and no key of a map. */
export type TransitionResult = { readonly reasons: readonly string[]; readonly warnings: readonly string[] };

/** Shorter than the timeout of an expansion, because the evaluation blocks a worker. */
const TIMEOUT_SECONDS = 5;

/**
 * Checks the `oldSelf` rules of `after` against the values of `before`; both come from `writeTransitionVariables`. As in Cluster API, an
 * override is compared only with that of the same control plane or MachineDeployment. Added and removed values are not checked.
 */
export const checkTransitions = (before: string, after: string): TransitionResult => {
  const [former, { schemas, values }] = [storedSchema.parse(JSON.parse(before)), storedSchema.parse(JSON.parse(after))];
  // Loads the libraries first, because a timeout of unlessStuck would leave them half loaded.
  loadLibrary();
  if (after.includes('matches')) loadRe2();
  const [reasons, warnings] = [new Set<string>(), new Set<string>()];
  const compiled = new Map<unknown, ReturnType<typeof readRules>>();

  const compare = (subject: string, schema: unknown, value: unknown, old: unknown): void => {
    if (schema === undefined || old === undefined) return;
    const rules = compiled.get(schema) ?? readRules(schema, 'transition');
    compiled.set(schema, rules);
    for (const { rule, message, isKept } of rules) {
      const result = isKept(value, old);
      if (result === false) reasons.add(`${subject}: ${message}`);
      if (result === undefined) warnings.add(`${subject}: Slipway cannot evaluate the rule ${rule}; check the change yourself`);
    }
    for (const [name, field] of Object.entries(isMap(value) ? value : {})) {
      const own = valueIn(schema, ['properties', name]);
      compare(
        `${subject}.${own === undefined ? '*' : name}`,
        own ?? valueIn(schema, ['additionalProperties']),
        field,
        valueIn(old, [name]),
      );
    }
  };

  unlessStuck(() => {
    for (const [owner, variables] of Object.entries(values)) {
      for (const [name, value] of Object.entries(variables)) {
        compare(`${owner} variable ${name}`, schemas[name], value, valueIn(former.values, [owner, name]));
      }
    }
  }, TIMEOUT_SECONDS);
  return { reasons: [...reasons], warnings: [...warnings] };
};
