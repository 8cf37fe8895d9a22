import { defined } from '../defined.ts';
import { allowMissingFields, asParsedJson, listWords, type Rendered, type RenderTemplates, type TemplateJob } from '../go-template.ts';
import { LIMITS } from '../limits.ts';
import { readEmbeddedYaml } from '../read/embedded-yaml.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Traced } from '../read/traced.ts';
import type { Wrong } from '../validation/wrong.ts';
import { applyOperation, readPointer } from './json-patch.ts';

/** One use of a template of the class, such as the machine template of one MachineDeployment. */
export type TemplateUse = {
  /** The class's reference to the template. */
  readonly reference: Traced;
  readonly template: Traced;
  /** The field of a selector's matchResources that selects this use. */
  readonly role: 'infrastructureCluster' | 'controlPlane' | 'machineDeploymentClass' | 'machinePoolClass';
  readonly workerClass?: string;
  /** A map of the variables, with `builtin`. */
  readonly variables: Traced;
};

const selects = (selector: Traced, { reference, role, workerClass }: Omit<TemplateUse, 'template' | 'variables'>): boolean => {
  if (!namesKindOf(selector, reference)) return false;
  const match = selector.at('matchResources', role);
  if (workerClass === undefined) return match.content === true;
  return match.at('names').items.some(({ text }) => {
    if (text.startsWith('*')) return workerClass.endsWith(text.slice(1));
    return text.endsWith('*') ? workerClass.startsWith(text.slice(0, -1)) : text === workerClass;
  });
};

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

/** Checks what holds for a class's patches whatever cluster uses them. `references` are those to all of its templates. */
export const checkPatches = (patches: readonly Traced[], references: readonly Traced[]): readonly ManifestProblem[] =>
  patches.flatMap((patch) => [
    ...checkTemplate(patch.at('enabledIf')),
    ...patch.at('definitions').items.flatMap((definition) => {
      const selector = definition.at('selector');
      const sameKind = references.find((reference) => reference.at('kind').text === selector.at('kind').text);
      const unmatched = selector.at(sameKind === undefined ? 'kind' : 'apiVersion').problem({
        message: 'selects no template of the class',
        expected: sameKind === undefined ? 'name the kind of one, or remove the definition' : `use "${sameKind.at('apiVersion').text}"`,
      });
      return [
        ...(references.some((reference) => namesKindOf(selector, reference)) ? [] : [unmatched]),
        ...definition.at('jsonPatches').items.flatMap((operation) => [...checkSource(operation), ...checkTemplate(templateOf(operation))]),
      ];
    }),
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

const planSteps = (patches: readonly Traced[], uses: readonly TemplateUse[]) => {
  const [steps, jobs]: [Step[], TemplateJob[]] = [[], []];
  for (const use of uses) {
    const data = asParsedJson(use.variables.fields);
    const addJob = ({ text }: Traced, more = {}) =>
      text === '' ? undefined : jobs.push({ template: allowMissingFields(text), data, ...more }) - 1;
    for (const patch of patches) {
      const definitions = patch.at('definitions').items.filter((definition) => selects(definition.at('selector'), use));
      if (definitions.length === 0 || steps.length > MOST_STEPS) continue;
      const enabled = addJob(patch.at('enabledIf'));
      for (const operation of definitions.flatMap((definition) => definition.at('jsonPatches').items)) {
        const value = addJob(templateOf(operation), defined({ onlyIf: enabled }));
        steps.push({ use, patch, operation, ...defined({ enabled, value }) });
      }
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

/** Applies a class's patches, in their order, to each use of its templates. */
export const applyPatches = async (patches: Traced, uses: readonly TemplateUse[], render: RenderTemplates) => {
  const templates = new Map(uses.map((use) => [use, use.template]));
  const tooLarge = {
    templates,
    problems: [
      patches.problem({
        reason: 'Too long',
        message: `the class expands to more than ${LIMITS.manifestBytes} bytes, or needs more than ${MOST_STEPS} operations`,
        expected: 'use fewer pools or patches, or smaller values',
      }),
    ],
  };
  let bytes = 0;
  const fits = (value: Traced): boolean => (bytes += JSON.stringify(value)?.length ?? 0) <= LIMITS.manifestBytes;
  if (!uses.every(({ template, variables }) => fits(template) && fits(variables))) return tooLarge;
  const { steps, jobs } = planSteps(patches.items, uses);
  if (steps.length > MOST_STEPS) return tooLarge;
  const rendered = jobs.length === 0 ? [] : await render(jobs);
  const problems: ManifestProblem[] = [];
  for (const step of steps) {
    const { value, problem } = evaluate(step, rendered);
    if (problem !== undefined) problems.push(problem);
    if (value === undefined) continue;
    if (!fits(value)) return tooLarge;
    const [before = step.use.template, path] = [templates.get(step.use), step.operation.at('path')];
    const after = applyOperation(before, readPointer(path.text), step.operation.at('op').text, value);
    if (after === undefined) {
      const message = `the ${step.use.reference.at('kind').text} ${step.use.reference.at('name').text} has no such place`;
      problems.push(path.problem({ reason: 'Not found', message, expected: 'correct the path; "-" appends to a list' }));
    }
    templates.set(step.use, after ?? before);
  }
  return { templates, problems };
};
