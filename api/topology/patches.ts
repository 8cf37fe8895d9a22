import { defined } from '../defined.ts';
import { asInClusterApi, asParsedJson, listWords, type Rendered, type RenderTemplates, type TemplateJob } from '../go-template.ts';
import { LIMITS } from '../limits.ts';
import { readEmbeddedYaml } from '../read/embedded-yaml.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Traced } from '../read/traced.ts';
import type { Wrong } from '../validation/wrong.ts';
import { createSizeLimit, unlessStuck } from './budget.ts';
import { applyOperation, readPointer } from './json-patch.ts';

/** A place at which a class refers to a template. */
export type TemplateSlot = {
  readonly reference: Traced;
  /** The field of a selector's matchResources that selects this place. */
  readonly role: 'infrastructureCluster' | 'controlPlane' | 'machineDeploymentClass' | 'machinePoolClass';
  readonly workerClass?: string;
};

/** One use of a template of the class, such as the machine template of one MachineDeployment. */
export type TemplateUse = TemplateSlot & {
  readonly template: Traced;
  /** A map of the variables, with `builtin`. */
  readonly variables: Traced;
};

/** Returns the entries of a selector's matchResources: each `true`, and each name of a class of workers. */
const listMatches = (selector: Traced) =>
  Object.entries(selector.at('matchResources').fields).flatMap(([role, match]) =>
    (match.content === true ? [match] : match.at('names').items).map((entry) => ({ role, entry })),
  );

const matches = ({ role, entry: { text } }: ReturnType<typeof listMatches>[number], slot: TemplateSlot): boolean => {
  const { workerClass } = slot;
  if (role !== slot.role || workerClass === undefined) return role === slot.role;
  if (text.startsWith('*')) return workerClass.endsWith(text.slice(1));
  return text.endsWith('*') ? workerClass.startsWith(text.slice(0, -1)) : text === workerClass;
};

const selects = (selector: Traced, slot: TemplateSlot): boolean =>
  namesKindOf(selector, slot.reference) && listMatches(selector).some((match) => matches(match, slot));

const namesKindOf = (selector: Traced, reference: Traced): boolean =>
  ['apiVersion', 'kind'].every((field) => selector.at(field).text === reference.at(field).text);

/** Functions that helm has and Cluster API lacks: helm's own, and those of Sprig whose result changes from call to call. */
const NOT_HERMETIC =
  /^((must)?(to|from)(yaml|toml)\w*|fromjsonarray|include|tpl|required|lookup|now|date(_?in_?zone|_?modify)?|htmldate\w*|rand(alpha\w*|ascii|numeric|bytes)|uuidv4|gethostbyname)$/i;

const refuse = (template: Traced, message: string, expected: string) =>
  template.hiddenProblem({ reason: 'Unsupported value', message, expected });

export const checkTemplate = (template: Traced): readonly ManifestProblem[] =>
  [...listWords(template.text)].flatMap((word) => {
    const [name = ''] = word.split('.');
    if (word.endsWith('.builtin.cluster.uid')) {
      return refuse(template, 'a manifest is expanded before its cluster has a UID', 'use .builtin.cluster.name');
    }
    return NOT_HERMETIC.test(name)
      ? refuse(template, `a class has no function ${name}`, "use Sprig's repeatable functions, such as toJson")
      : [];
  });

/** Refuses a selector with a part that selects nothing, because its patch would be left out without a sign. */
const checkSelector = (selector: Traced, slots: readonly TemplateSlot[]): readonly ManifestProblem[] => {
  const message = 'selects no template of the class';
  const ofKind = slots.filter(({ reference }) => namesKindOf(selector, reference));
  if (ofKind.length === 0) {
    const sameKind = slots.find(({ reference }) => reference.at('kind').text === selector.at('kind').text)?.reference;
    const expected = sameKind === undefined ? 'name the kind of one, or remove the definition' : `use "${sameKind.at('apiVersion').text}"`;
    return [selector.at(sameKind === undefined ? 'kind' : 'apiVersion').problem({ message, expected })];
  }
  const all = listMatches(selector);
  const idle = all.filter((match) => !ofKind.some((slot) => matches(match, slot))).map(({ entry }) => entry);
  const choices = new Set(ofKind.map(({ role, workerClass }) => (workerClass === undefined ? role : `${role} ${workerClass}`)));
  return (all.length === 0 ? [selector.at('matchResources')] : idle).map((each) =>
    each.problem({ message, expected: `select ${[...choices].join(' or ')}` }),
  );
};

/** Checks what holds for a class's patches whatever cluster uses them. */
export const checkPatches = (patches: readonly Traced[], slots: readonly TemplateSlot[]): readonly ManifestProblem[] =>
  patches.flatMap((patch) => [
    ...checkTemplate(patch.at('enabledIf')),
    ...patch
      .at('definitions')
      .items.flatMap((definition) => [
        ...checkSelector(definition.at('selector'), slots),
        ...definition.at('jsonPatches').items.flatMap((operation) => [...checkSource(operation), ...checkTemplate(templateOf(operation))]),
      ]),
  ]);

const templateOf = (operation: Traced): Traced => operation.at('valueFrom', 'template');

const checkSource = (operation: Traced): readonly ManifestProblem[] => {
  const sources = [
    operation.at('value').content !== undefined,
    templateOf(operation).text !== '',
    operation.at('valueFrom', 'variable').text !== '',
  ];
  if (operation.at('op').text === 'remove' || sources.filter(Boolean).length === 1) return [];
  return [
    operation.problem({ message: 'needs exactly one value', expected: 'set one of value, valueFrom.variable and valueFrom.template' }),
  ];
};

export const doesNotRender = (error: string): Wrong => ({ message: `does not render: ${error}`, expected: 'correct the template' });

/** An operation of a patch for one use of a template. `enabled` and `value` are the positions of its jobs. */
type Step = {
  readonly use: TemplateUse;
  readonly patch: Traced;
  readonly operation: Traced;
  readonly enabled?: number;
  readonly value?: number;
};

/** Largest number of operations for all uses together. Real classes have some hundreds. */
const MOST_STEPS = 10_000;

/** Matches the usual condition of a patch, which needs no helm. So the built-in classes need none. */
const TESTS_VARIABLE = /^\{\{ if \.([A-Za-z]\w*) \}\}true\{\{ end \}\}$/;

const isEmptyInGo = (value: unknown): boolean => !value || (typeof value === 'object' && Object.keys(value).length === 0);

/** Returns undefined if there are too many steps, or if their variables are too large. */
const planSteps = (patches: readonly Traced[], uses: readonly TemplateUse[]) => {
  const [steps, jobs]: [Step[], TemplateJob[]] = [[], []];
  const fits = createSizeLimit();
  for (const use of uses) {
    const data = asParsedJson(use.variables.fields);
    if (!fits(data)) return undefined;
    const addJob = ({ text }: Traced, more = {}) =>
      text === '' ? undefined : jobs.push({ template: asInClusterApi(text), data, ...more }) - 1;
    for (const patch of patches) {
      const definitions = patch.at('definitions').items.filter((definition) => selects(definition.at('selector'), use));
      if (definitions.length === 0) continue;
      const [, tested] = TESTS_VARIABLE.exec(patch.at('enabledIf').text) ?? [];
      if (tested !== undefined && isEmptyInGo(use.variables.at(tested).value)) continue;
      const enabled = tested === undefined ? addJob(patch.at('enabledIf')) : undefined;
      for (const operation of definitions.flatMap((definition) => definition.at('jsonPatches').items)) {
        const value = addJob(templateOf(operation), defined({ onlyIf: enabled }));
        steps.push({ use, patch, operation, ...defined({ enabled, value }) });
      }
      if (steps.length > MOST_STEPS || jobs.length > 2 * MOST_STEPS) return undefined;
    }
  }
  return { steps, jobs };
};

/** Returns an operation's value, or why it has none. Returns neither if the operation is off, or if another template has failed. */
const evaluate = (
  { use, patch, operation, enabled, value }: Step,
  rendered: readonly Rendered[],
): { value?: Traced; problem?: ManifestProblem } => {
  const read = (job: number, template: Traced): ReturnType<typeof evaluate> => {
    const { text, error } = rendered[job] ?? {};
    if (text === undefined) return error === undefined ? {} : { problem: template.hiddenProblem(doesNotRender(error)) };
    const { values, error: wrong } = readEmbeddedYaml(text);
    if (wrong === undefined) return { value: template.with(values[0] ?? null) };
    return { problem: template.hiddenProblem({ ...wrong, message: `renders to no YAML: ${wrong.message}` }) };
  };
  // A template's error counts even if its patch seems to be off, because helm may have stopped before the condition.
  if (value !== undefined && rendered[value]?.error !== undefined) return read(value, templateOf(operation));
  const condition = enabled === undefined ? undefined : read(enabled, patch.at('enabledIf'));
  if (condition !== undefined && condition.value?.content !== true) return defined({ problem: condition.problem });
  if (value !== undefined) return read(value, templateOf(operation));
  const name = operation.at('valueFrom', 'variable');
  if (name.text === '') return { value: operation.at('value') };
  const found = use.variables.at(
    ...(name.text.match(/\[\d+\]|[^.[]+/g) ?? []).map((key) => (key.startsWith('[') ? Number(key.slice(1, -1)) : key)),
  );
  const expected = "set it in the Cluster's topology, give it a default, or add an enabledIf to the patch";
  return found.isSet
    ? { value: found }
    : { problem: name.problem({ reason: 'Not found', message: 'this variable has no value', expected }) };
};

const applySteps = (steps: readonly Step[], uses: readonly TemplateUse[], rendered: readonly Rendered[]) => {
  const templates = new Map(uses.map((use) => [use, use.template]));
  const fits = createSizeLimit();
  if (!fits([...templates.values()])) return undefined;
  const problems: ManifestProblem[] = [];
  for (const step of steps) {
    const { value, problem } = evaluate(step, rendered);
    if (problem !== undefined) problems.push(problem);
    // Each further use of the template would take as long to be refused.
    if (problem?.reason === 'Too long') break;
    if (value === undefined) continue;
    const [before = step.use.template, path] = [templates.get(step.use), step.operation.at('path')];
    const keys = readPointer(path.text);
    if (!fits(value)) return undefined;
    const after = keys.length > LIMITS.yamlDepth ? undefined : applyOperation(before, keys, step.operation.at('op').text, value);
    if (after === undefined) {
      const message = `the ${step.use.reference.at('kind').text} ${step.use.reference.at('name').text} has no such place`;
      problems.push(path.problem({ reason: 'Not found', message, expected: 'correct the path; "-" appends to a list' }));
    }
    templates.set(step.use, after ?? before);
  }
  return { templates, problems };
};

/** Applies a class's patches, in their order, to each use of its templates. Returns undefined if they pass the limits of budget.ts. */
export const applyPatches = async (patches: Traced, uses: readonly TemplateUse[], render: RenderTemplates) => {
  const plan = unlessStuck(() => planSteps(patches.items, uses));
  if (plan === undefined) return undefined;
  const rendered = plan.jobs.length === 0 ? [] : await render(plan.jobs);
  return unlessStuck(() => applySteps(plan.steps, uses, rendered));
};
