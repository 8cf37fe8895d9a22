/** Evaluates the CEL rules (`x-kubernetes-validations`) in the schema of a class's variable. */
import { classifyRule, compileRule } from '../cel-expression.ts';
import { isMap, valueIn } from '../read/manifest-document.ts';
import type { Traced } from '../read/traced.ts';

export const RULES = 'x-kubernetes-validations';

/**
 * Returns the rules of one kind at the top of a schema. `isKept` returns undefined if it cannot evaluate the rule for these values.
 * `message` ignores a messageExpression, whose result may contain a secret.
 */
export const readRules = (schema: unknown, kind: 'value' | 'transition') => {
  const written = valueIn(schema, [RULES]);
  return (Array.isArray(written) ? written : []).flatMap((each: unknown, index) => {
    const [rule, message] = [valueIn(each, ['rule']), valueIn(each, ['message'])];
    if (typeof rule !== 'string' || classifyRule(rule) !== kind) return [];
    const evaluate = compileRule(rule);
    return {
      index,
      rule,
      message: typeof message === 'string' && message !== '' ? message : `must satisfy ${rule}`,
      isKept: (value: unknown, former?: unknown) => evaluate(withCelNames(value, schema), withCelNames(former, schema)),
    };
  });
};

type FoundRule = { readonly rule: Traced; readonly kind: ReturnType<typeof classifyRule> | 'unpaired' };

/** Returns all rules in a schema. A transition rule is `unpaired` where Cluster API has no former value for it, as in a list's items. */
export const findRules = (schema: Traced, isPaired = true): readonly FoundRule[] => {
  if (!schema.isSet) return [];
  const paired = [...Object.values(schema.at('properties').fields), schema.at('additionalProperties')];
  const unpaired = [schema.at('items'), schema.at('not'), ...['allOf', 'anyOf', 'oneOf'].flatMap((name) => schema.at(name).items)];
  return [
    ...schema.at(RULES).items.map((each): FoundRule => {
      const kind = classifyRule(each.at('rule').text);
      return { rule: each.at('rule'), kind: kind === 'transition' && !isPaired ? 'unpaired' : kind };
    }),
    ...paired.flatMap((inner) => findRules(inner, isPaired)),
    ...unpaired.flatMap((inner) => findRules(inner, false)),
  ];
};

const KEYWORD =
  /^(as|break|const|continue|else|false|for|function|if|import|in|let|loop|namespace|null|package|return|true|var|void|while)$/;
const ESCAPES: Readonly<Record<string, string>> = { __: 'underscores', '.': 'dot', '-': 'dash', '/': 'slash' };

const escapeName = (name: string): string =>
  KEYWORD.test(name) ? `__${name}__` : name.replaceAll(/__|[./-]/g, (part) => `__${ESCAPES[part]}__`);

/**
 * Adds the names that Kubernetes gives to properties in CEL, such as `a__dash__b`. A field that the schema does not declare is renamed so
 * that rules cannot read it. It is kept, because `self == oldSelf` must notice when it changes.
 */
const withCelNames = (value: unknown, schema: unknown): unknown => {
  if (Array.isArray(value)) return value.map((item) => withCelNames(item, valueIn(schema, ['items'])));
  const [properties, others] = [valueIn(schema, ['properties']), valueIn(schema, ['additionalProperties'])];
  if (!isMap(value) || !isMap(properties ?? others)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, field]) => {
      const own = valueIn(properties, [name]);
      const inner = withCelNames(field, own ?? others);
      const names = isMap(others) ? [name] : own === undefined ? [`?${name}`] : [name, escapeName(name)];
      return names.map((each) => [each, inner]);
    }),
  );
};
