/** Go templates with Sprig's functions, as Cluster API runs them. Their engine is helm (ADR 36). */

export type TemplateJob = {
  readonly template: string;
  /** What the template sees, as an expression of a Go template. */
  readonly data: string;
  /** Position of an earlier job. This one runs only if that one's output is YAML's `true`. */
  readonly onlyIf?: number;
};

/** A job's output, or why it has failed. It has neither if it did not run. */
export type Rendered = { readonly text?: string; readonly error?: string };

export type RenderTemplates = (jobs: readonly TemplateJob[]) => Promise<readonly Rendered[]>;

/**
 * Combines the calls that are made at the same time into one, because starting helm takes longer than rendering. If a template fails, each
 * call is repeated alone: helm would blame all jobs of that template.
 */
export const inOneRun = (render: RenderTemplates): RenderTemplates => {
  let next: { readonly jobs: TemplateJob[]; readonly rendered: Promise<readonly Rendered[]> } | undefined;
  let repeated: Promise<unknown> = Promise.resolve();
  const renderSoon = async (jobs: readonly TemplateJob[]) => {
    await new Promise((resolve) => setTimeout(resolve));
    next = undefined;
    return render(jobs);
  };
  return async (jobs) => {
    const all = next?.jobs ?? [];
    next ??= { jobs: all, rendered: renderSoon(all) };
    const first = all.length;
    all.push(...jobs.map((job) => (job.onlyIf === undefined ? job : { ...job, onlyIf: first + job.onlyIf })));
    const rendered = await next.rendered;
    if (rendered.every(({ error }) => error === undefined)) return rendered.slice(first, first + jobs.length);
    const alone = repeated.then(() => render(jobs));
    repeated = alone;
    return alone;
  };
};

/** Writes data as Cluster API gives variables to a template: as parsed JSON, in which all numbers are floats. */
export const asParsedJson = (data: object): string => `(fromJson ${JSON.stringify(JSON.stringify(data))})`;

/** Matches the parts of an action: its end, a string with the keyword that names a template by it, a comment, or a word with its fields. */
const TOKEN = /\}\}|(?:(?:define|template|block)\s+)?"(?:[^"\\]|\\[^])*"?|'(?:[^'\\]|\\[^])*'?|`[^`]*`?|\/\*[^]*?(?:\*\/|$)|[\w$.]+/g;

/** Replaces each token in the actions of a template. `before` is the character in front of the token. */
const mapTokens = (template: string, change: (token: string, before: string) => string): string => {
  const tokens = new RegExp(TOKEN);
  let [result, done] = ['', 0];
  let isInAction = false;
  for (;;) {
    tokens.lastIndex = isInAction ? done : template.indexOf('{{', done) + 1 || template.length;
    const found = tokens.exec(template);
    if (found === null) return result + template.slice(done);
    result += template.slice(done, found.index) + change(found[0], template.charAt(found.index - 1));
    [done, isInAction] = [tokens.lastIndex, found[0] !== '}}'];
  }
};

/** Returns the keywords, functions, variables and chains of fields that a template uses. */
export const listWords = (template: string): ReadonlySet<string> => {
  const words = new Set<string>();
  mapTokens(template, (token) => {
    words.add(/^[\w$.]*/.exec(token)?.[0] ?? '');
    return token;
  });
  return words;
};

/** Rewrites a template so that helm runs it as Cluster API does. helm replaces Sprig's fromJson with one that reads only maps. */
export const asInClusterApi = (template: string): string =>
  mapTokens(allowMissingParents(template), (token) => (token === 'fromJson' ? 'mustFromJson' : token));

const ACTION = /\{\{[^]*?(?:\}\}|$)/g;

/** True if an action says what to do without a value. */
const expectsMissing = (action: string): boolean =>
  [...listWords(action)].some((word) => /^(default|coalesce|or|empty|if|with)$/.test(word));

/** Lets `default`, `if` and their like handle a field whose parent is missing. In other actions that stays an error. */
export const withWorkingDefaults = (template: string): string =>
  template.replaceAll(ACTION, (action) => (expectsMissing(action) ? allowMissingParents(action) : action));

/** Returns the words of a template, except those for which it has a default or a condition. */
export const listUnguardedWords = (template: string): readonly string[] => {
  const guarded = listWords((template.match(ACTION) ?? []).filter(expectsMissing).join(''));
  return [...listWords(template)].filter((word) => !guarded.has(word));
};

/** Rewrites `.a.b` to `(.a).b`, because helm fails on the first if `.a` is missing. */
const allowMissingParents = (template: string): string =>
  mapTokens(template, (token, before) => {
    if (!/^(\$\w*)?(\.\w+){2,}$/.test(token) || before === ')') return token;
    const [variable, ...fields] = token.split('.');
    return `${'('.repeat(fields.length - 1)}${variable}.${fields.join(').')}`;
  });

/** Gives a prefix to the templates that a template defines, because all files of a chart share their names. */
export const prefixDefinitions = (template: string, prefix: string): string =>
  mapTokens(template, (token) => (/^\w+\s+"/.test(token) ? token.replace('"', `"${prefix}`) : token));
