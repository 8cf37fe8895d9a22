import { parse } from 'yaml';
import { z } from 'zod';
import { toGoExpression, type TemplateData } from '../../domain/helm/template-data.ts';
import { HelmFailedError, type WithHelm } from './run-helm.ts';

const rendered = z.object({ text: z.string() });

/**
 * Renders a Go template with Sprig's functions, by running it in a chart of its own (ADR 36). It cannot read the worker's environment.
 * @throws HelmFailedError with the line of the template and Go's reason
 */
export async function renderTemplate(withHelm: WithHelm, template: string, data: TemplateData, signal: AbortSignal): Promise<string> {
  if (!template.includes('{{')) return template;
  const files = {
    'go/Chart.yaml': 'apiVersion: v2\nname: go\nversion: 0.0.0\n',
    'go/templates/_text': template,
    'go/templates/out.yaml': `text: {{ include "go/templates/_text" ${toGoExpression(data)} | b64enc | quote }}`,
  };
  try {
    const { stdout } = await withHelm(files, ({ run }) => run(['template', 'go', './go'], signal));
    return Buffer.from(rendered.parse(parse(stdout)).text, 'base64').toString();
  } catch (error) {
    if (!(error instanceof HelmFailedError)) throw error;
    // Leaves out what helm says about the chart around the template.
    const [, line, reason] = /_text:(\d+)(?::\d+)?\)?:?\s*(?:executing "\S+"\s*)?([^]*?)(?:\s*Use --debug.*)?$/.exec(error.message) ?? [];
    throw reason === undefined ? error : new HelmFailedError(`line ${line}: ${reason.replaceAll(/\s+/g, ' ')}`);
  }
}
