import { withWorkingDefaults, prefixDefinitions, listWords, type Rendered, type TemplateJob } from '../../api/go-template.ts';
import { LIMITS } from '../../api/limits.ts';
import { toGoExpression } from '../../domain/helm/template-data.ts';
import { HelmFailedError, type WithHelm } from './run-helm.ts';

/** helm stops at the first template that fails, so each further error costs a run. */
const mostErrors = 10;

const memoryMiB = 200;

/** Matches the words with which a short template can do much work. */
const repeating = /^(range|template|repeat|until|untilStep|seq|n?indent|printf)$/;

/** Renders Go templates in one run of helm, as the files of a chart (ADR 36). They cannot read the environment. */
export async function renderTemplates(
  withHelm: WithHelm,
  jobs: readonly TemplateJob[],
  { cpuSeconds, signal }: { readonly cpuSeconds: number; readonly signal: AbortSignal },
): Promise<readonly Rendered[]> {
  const templates = [...new Set(jobs.map(({ template }) => template))];
  const errors = new Map<string, string>();
  const results = (texts: readonly (string | undefined)[] = []): readonly Rendered[] =>
    jobs.map(({ template }, index) => {
      const [text, error] = [texts[index], errors.get(template)];
      return error === undefined ? (text === undefined ? {} : { text }) : { error };
    });
  while (errors.size < Math.min(mostErrors, templates.length)) {
    const files = writeChart(jobs, new Map(templates.flatMap((text, index) => (errors.has(text) ? [] : [[text, `_${index}`]]))));
    try {
      const { stdout } = await withHelm(files, ({ run }) => run(['template', 'go', './go'], signal, { cpuSeconds, memoryMiB }));
      const texts = new Map([...stdout.matchAll(/^j(\d+): "(.*)"$/gm)].map(([, job, text = '']) => [Number(job), text]));
      return results(jobs.map((_, job) => (texts.has(job) ? Buffer.from(texts.get(job) ?? '', 'base64').toString() : undefined)));
    } catch (error) {
      if (!(error instanceof HelmFailedError)) throw error;
      // Leaves out what helm says about the chart around the template.
      const [, file, line, reason] =
        /\/_(\d+):(\d+)(?::\d+)?\)?:?\s*(?:executing "\S+"\s*)?([^]*?)(?:\s*Use --debug.*)?$/.exec(error.message) ?? [];
      const failed = templates[Number(file)];
      if (failed !== undefined && reason !== undefined && !errors.has(failed)) {
        errors.set(failed, `line ${line}: ${reason.replaceAll(/\s+/g, ' ')}`);
        continue;
      }
      if (!error.isOverLimit && !error.message.includes(tooLong)) throw error;
      // helm cannot tell which template it was running, so all that may have been are named.
      const suspects = templates.filter((text) => [...listWords(text)].some((word) => repeating.test(word)));
      const overLimit = `the templates together may use ${cpuSeconds} s and ${memoryMiB} MiB, and write ${LIMITS.manifestBytes} bytes`;
      for (const text of suspects.length > 0 ? suspects : templates) errors.set(text, overLimit);
      break;
    }
  }
  return results();
}

const tooLong = 'the output is too long';

/** Returns the files of a chart that prints a line for each job that runs. `names` has the file of each template that is to run. */
function writeChart(jobs: readonly TemplateJob[], names: ReadonlyMap<string, string>): Readonly<Record<string, string>> {
  const data = new Map([...new Set(jobs.map((job) => job.data))].map((expression, index) => [expression, `data${index}`]));
  const lines = jobs.flatMap((job, index) => {
    if (!names.has(job.template)) return [];
    const isOn =
      job.onlyIf === undefined
        ? 'true'
        : `eq "true" (print "v:\\n" (get $texts "${job.onlyIf}" | indent 1) | fromYaml | values | first | toJson)`;
    return `{{ if ${isOn} }}{{ $_ := set $texts "${index}" (include "${data.get(job.data)}" (dict "file" "go/templates/${names.get(job.template)}")) }}{{ end }}`;
  });
  const out = `{{ $texts := dict }}${lines.join('')}
{{ if gt (values $texts | join "" | len) ${LIMITS.manifestBytes} }}{{ fail "${tooLong}" }}{{ end }}
{{ range $job, $text := $texts }}
j{{ $job }}: {{ b64enc $text | quote }}{{ end }}`;
  return {
    'go/Chart.yaml': 'apiVersion: v2\nname: go\nversion: 0.0.0\n',
    // Each job evaluates its data anew, because a template can change what it is given.
    'go/templates/_data': [...data]
      .map(([expression, name]) => `{{ define "${name}" }}{{ include .file ${expression} }}{{ end }}`)
      .join(''),
    'go/templates/out.yaml': out,
    ...Object.fromEntries([...names].map(([text, name]) => [`go/templates/${name}`, prefixDefinitions(text, name)])),
  };
}

/** @throws HelmFailedError with the line of the template and Go's reason */
export async function renderTemplate(withHelm: WithHelm, template: string, data: unknown, signal: AbortSignal): Promise<string> {
  if (!template.includes('{{')) return template;
  const job = { template: withWorkingDefaults(template), data: toGoExpression(data) };
  const [{ text, error } = {}] = await renderTemplates(withHelm, [job], { cpuSeconds: 10, signal });
  if (text === undefined) throw new HelmFailedError(error ?? 'helm printed nothing');
  // Go prints this for a missing key. helm removes it from a chart's output, but cannot see it in base64.
  return text.replaceAll('<no value>', '');
}
