import { loadLibrary } from '../cel-expression.ts';
import { LIMITS } from '../limits.ts';
import { isMap } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Traced } from '../read/traced.ts';
import { loadRe2 } from '../validation/go-patterns.ts';
import { choose } from '../validation/suggestions.ts';
import { notUsed } from '../validation/warning.ts';
import { missing } from '../validation/wrong.ts';
import { createSizeLimit, unlessStuck } from './budget.ts';
import { createValueCheck, type CheckValue, type Finding } from './check-value.ts';
import { findRules } from './rules.ts';
import type { Member } from './settings.ts';
import { writeTransitionVariables } from './transitions.ts';

type Variables = Readonly<Record<string, Traced>>;

/** Returns the variables of a topology, and each member's overrides; undefined if they pass a limit on size or checks. */
export const readAllVariables = (definitions: Traced, topology: Traced, members: readonly Member[]) => {
  // Loads the libraries first, because a timeout of unlessStuck would leave them half loaded.
  const text = JSON.stringify(definitions) ?? '';
  if (text.includes('"x-kubernetes-validations"')) loadLibrary();
  if (/"pattern"|matches/.test(text)) loadRe2();
  const skipped = new Set<Traced>();
  const check = createValueCheck(skipped);
  try {
    return unlessStuck(() => {
      const read = readLists(definitions.items, topology, members, check);
      return read && { ...read, warnings: warnOfRules(definitions.items, skipped) };
    });
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
};

const warnOfRules = (definitions: readonly Traced[], skipped: ReadonlySet<Traced>): readonly ManifestProblem[] => {
  const found = definitions.flatMap((each) => findRules(each.at('schema', 'openAPIV3Schema')));
  const rulesOf = (wanted: 'unknown' | 'unpaired') => found.filter(({ kind }) => kind === wanted).map(({ rule }) => rule);
  const unknown = notUsed('Slipway cannot evaluate this rule', 'check the values yourself, or write it in standard CEL');
  const unpaired = notUsed('there is no oldSelf below items, allOf, anyOf, oneOf or not', 'move the rule to the schema above');
  return [
    ...[...rulesOf('unknown'), ...skipped].map((rule) => rule.hiddenProblem(unknown)),
    ...rulesOf('unpaired').map((rule) => rule.hiddenProblem(unpaired)),
  ];
};

const ownerOf = ({ role, own }: Member): string => (role === 'controlPlane' ? role : `${role}/${own.at('name').text}`);

const readLists = (definitions: readonly Traced[], topology: Traced, members: readonly Member[], check: CheckValue) => {
  const ofCluster = readVariables(topology.at('variables'), definitions, true, check);
  const overriding = members.filter(({ own }) => own.at('variables', 'overrides').isSet);
  const overrides = overriding.map(({ own }) => readVariables(own.at('variables', 'overrides'), definitions, false, check));
  if (ofCluster === undefined || overrides.includes(undefined)) return undefined;
  const problems = [
    ...definitions.flatMap((each) => toProblems(each.at('name').text, checkOwnValues(each.at('schema', 'openAPIV3Schema'), check))),
    ...[ofCluster, ...overrides].flatMap((each) => each?.problems ?? []),
  ];
  return {
    ofCluster: ofCluster.variables,
    overrides: new Map(overriding.map((member, index) => [member, overrides[index]?.variables])),
    transitionVariables: writeTransitionVariables(definitions, [
      ['cluster', ofCluster.variables],
      ...overriding.map((member, index) => [ownerOf(member), overrides[index]?.variables ?? {}] as const),
    ]),
    // A wrong default is found in the class, and again wherever it is used.
    problems: [...new Map(problems.map((problem) => [JSON.stringify(problem), problem])).values()],
  };
};

/** Checks the defaults, examples and enums in a schema. Cluster API allows unknown fields in the last two. */
const checkOwnValues = (schema: Traced, check: CheckValue): readonly Finding[] => [
  ...check(schema.at('default'), schema),
  ...[schema.at('example'), ...schema.at('enum').items]
    .flatMap((value) => check(value, schema))
    .filter(([, { reason }]) => reason !== 'Unknown field'),
  ...[...Object.values(schema.at('properties').fields), schema.at('additionalProperties'), schema.at('items')]
    .filter(({ isSet }) => isSet)
    .flatMap((inner) => checkOwnValues(inner, check)),
];

/** Shows no value, because a variable may hold a secret. */
const toProblems = (name: string, findings: readonly Finding[]): readonly ManifestProblem[] =>
  findings.map(([at, wrong]) => at.hiddenProblem({ ...wrong, message: `variable ${name}: ${wrong.message}` }));

/**
 * Returns the variables of a list with their defaults, and checks them against the class's definitions. With `isComplete`, variables that
 * the list leaves out get their defaults too; a list of overrides is not complete.
 */
const readVariables = (list: Traced, definitions: readonly Traced[], isComplete: boolean, check: CheckValue) => {
  const schemas = new Map(definitions.map((each) => [each.at('name').text, each.at('schema', 'openAPIV3Schema')]));
  const given = new Map(list.items.map((each) => [each.at('name').text, each.at('value')]));
  const budget = { values: LIMITS.yamlNodes };
  const variables: Variables = Object.fromEntries(
    [...schemas]
      .filter(([name]) => isComplete || given.has(name))
      .map(([name, schema]) => [name, withDefaults(given.get(name) ?? list.with(undefined), schema, budget)] as const)
      .filter(([, value]) => value.isSet),
  );
  if (budget.values < 0 || !createSizeLimit()(variables)) return undefined;
  const unknown = list.items.map((each) => each.at('name')).filter(({ text }) => !schemas.has(text));
  const lacking = definitions.filter(
    (each) => isComplete && each.at('required').content === true && !Object.hasOwn(variables, each.at('name').text),
  );
  const problems: readonly ManifestProblem[] = [
    ...unknown.map((name) =>
      name.problem({ reason: 'Not found', message: 'the class has no such variable', expected: choose(name.text, [...schemas.keys()]) }),
    ),
    ...lacking.map((each) =>
      list.problem({ ...missing('add it, with its name and value'), message: `lacks the variable ${each.at('name').text}` }),
    ),
    ...Object.entries(variables).flatMap(([name, value]) => toProblems(name, check(value, schemas.get(name) ?? value.with({})))),
  ];
  return { variables, problems };
};

const schemaOfField = (schema: Traced, name: string): Traced =>
  schema.at('properties', name).isSet ? schema.at('properties', name) : schema.at('additionalProperties');

/** As in a CustomResourceDefinition, a field gets its default only if the map around it exists. Stops when `budget` is used up. */
const withDefaults = (given: Traced, schema: Traced, budget: { values: number }): Traced => {
  const value = given.isSet ? given : schema.at('default');
  if (!schema.isSet || (budget.values -= 1) < 0) return given;
  if (!value.isSet) return given.with(undefined);
  if (Array.isArray(value.content)) return value.with(value.items.map((item) => withDefaults(item, schema.at('items'), budget)));
  if (!isMap(value.content)) return value;
  const names = Object.keys({ ...value.fields, ...schema.at('properties').fields });
  return value.with(Object.fromEntries(names.map((name) => [name, withDefaults(value.at(name), schemaOfField(schema, name), budget)])));
};
