/** Validates and evaluates the CEL expression of a ClusterCheck. */
import type * as Cel from '@marcbachmann/cel-js';
import { LIMITS } from './limits.ts';
import { isMap } from './read/manifest-document.ts';
import { loadRe2, matchesGoPattern } from './validation/go-patterns.ts';
import type { Check } from './validation/wrong.ts';

/** Loads the library on first use, so that neither the workflows' bundle nor a command without a ClusterCheck pays for it. */
export const loadLibrary = (): typeof Cel => process.getBuiltinModule('node:module').createRequire(import.meta.url)('@marcbachmann/cel-js');

const environments: { object?: Cel.Environment; self?: Cel.Environment; oldSelf?: Cel.Environment } = {};

/** Returns the environment of a ClusterCheck, which sees `object`, or of a schema's rule, which sees `self`. */
const getEnvironment = (variable: 'object' | 'self'): Cel.Environment =>
  (environments[variable] ??= new (loadLibrary().Environment)({ enableOptionalTypes: true })
    .registerVariable(variable, variable === 'object' ? 'map<string, dyn>' : 'dyn')
    .registerFunction('string.goMatch(string): bool', goMatch)
    // Kubernetes' CEL has this string function, and the library lacks it.
    .registerFunction('string.replace(string, string): string', (text: string, from: string, to: string) =>
      text.replaceAll(from, () => to),
    ));

const goMatch = (text: string, pattern: string): boolean => {
  const isMatch = matchesGoPattern(pattern, text);
  if (isMatch !== undefined) return isMatch;
  throw new (loadLibrary().EvaluationError)({ code: 'invalid_regular_expression', message: 'invalid regular expression' });
};

/** Matches a raw string, another string, a comment, or the name in a call of `matches`. */
const TEXT_OR_MATCHES = /\b[bB]?[rR]("""|'''|"|')[^]*?\1|("""|'''|"|')(?:\\[^]|[^\\])*?\2|\/\/.*|\bmatches(?=\s*\()/g;

/**
 * Turns calls of `matches` into calls of `goMatch`, because the library runs patterns as JavaScript and lets no function be replaced. The
 * names are equally long, so the positions in errors stay right.
 */
const withGoPatterns = (expression: string): string => {
  // Loads the library now, because a timeout of the evaluation would leave it half loaded.
  if (expression.includes('matches')) loadRe2();
  return expression.replaceAll(TEXT_OR_MATCHES, (token) => (token === 'matches' ? 'goMatch' : token));
};

const EXAMPLE = 'write CEL that is true or false for the variable "object", such as: object.status.phase == "Bound"';

/** Checks the syntax, variables, functions and result type of an expression. The fields of `object` are unknown until it is evaluated. */
export const checkExpression: Check<string> = (expression) => {
  if (expression.length > LIMITS.expressionLength) {
    const expected = `use at most ${LIMITS.expressionLength}, or split it into several ClusterChecks`;
    return { reason: 'Too long', message: `has ${expression.length} characters`, expected };
  }
  const { error, type } = getEnvironment('object').check(expression);
  if (error !== undefined) {
    const place = error.range === undefined ? '' : ` at character ${error.range.start + 1}`;
    return { message: `is not valid CEL${place}: ${error.summary}`, expected: EXAMPLE };
  }
  return type === 'bool' || type === 'dyn' ? undefined : { message: `gives ${type}, not a bool`, expected: EXAMPLE };
};

/**
 * Returns a function that evaluates an expression for one object. That function returns undefined if the expression is true, else why it is
 * not. The reason never contains a value of the object, which may be a Secret.
 */
export const compileExpression = (expression: string): ((object: unknown) => string | undefined) => {
  const evaluate = getEnvironment('object').parse(withGoPatterns(expression));
  return (object) => {
    try {
      const result: unknown = evaluate({ object: toCel(object) });
      if (result === true) return undefined;
      return result === false ? 'the expression is false' : 'the expression gives no bool';
    } catch (error) {
      return describeFailure(expression, error);
    }
  };
};

const getTransitionEnvironment = (): Cel.Environment =>
  (environments.oldSelf ??= getEnvironment('self').clone().registerVariable('oldSelf', 'dyn'));

/** A schema's rule is a `transition` if it reads `oldSelf`, and `unknown` if it does not compile, as with Kubernetes' own functions. */
export const classifyRule = (rule: string): 'value' | 'transition' | 'unknown' => {
  if (getEnvironment('self').check(rule).valid) return 'value';
  return getTransitionEnvironment().check(rule).valid ? 'transition' : 'unknown';
};

/** Evaluation errors that break a rule in Kubernetes too. Other errors may come from a difference between the CEL libraries. */
const BREAKS_RULE = new Set(['no_such_key', 'index_out_of_bounds']);

/** Returns a function that is true if a value keeps a schema's rule, and undefined if it cannot tell. The rule must not be `unknown`. */
export const compileRule = (rule: string): ((self: unknown, oldSelf: unknown) => boolean | undefined) => {
  const evaluate = getTransitionEnvironment().parse(withGoPatterns(rule));
  return (self, oldSelf) => {
    try {
      const result: unknown = evaluate({ self: toCel(self), oldSelf: toCel(oldSelf) });
      return typeof result === 'boolean' ? result : undefined;
    } catch (error) {
      return error instanceof loadLibrary().EvaluationError && BREAKS_RULE.has(error.code) ? false : undefined;
    }
  };
};

/**
 * Converts JSON to CEL's values. Whole numbers become ints, as in Kubernetes, because CEL has no arithmetic between a double and an int.
 * Objects become Maps, because the library does not recognize a plain object that has the key "constructor".
 */
const toCel = (value: unknown): unknown => {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return BigInt(value);
  if (Array.isArray(value)) return value.map(toCel);
  return isMap(value) ? new Map(Object.entries(value).map(([key, inner]) => [key, toCel(inner)])) : value;
};

/** Describes an evaluation error by its code and the part of the expression that failed. The library's message may quote values. */
const describeFailure = (expression: string, error: unknown): string => {
  if (!(error instanceof loadLibrary().EvaluationError)) return 'the expression cannot be evaluated';
  const { code, range } = error;
  const part = expression.slice(range?.start, range?.end).replaceAll(/\s+/g, ' ').slice(0, 60);
  return code === 'no_such_key' ? `it has no field ${part}` : `${part} cannot be evaluated (${code.replaceAll('_', ' ')})`;
};
