import type { DesiredAutoscaler } from '../../api/autoscaler.ts';
import { readAutoscalerFields } from '../../api/convert/autoscaler.ts';
import { defined } from '../../api/defined.ts';
import { parseAsKubectl } from '../../api/read/read-resources.ts';
import { readFiles } from '../../api/read/yaml-documents.ts';
import { whyNoPods, workloadSchema } from '../../api/schema/workloads.ts';
import { UsageError } from '../../client/errors.ts';
import type { ExtraPods } from '../../domain/autoscaler/read/add-pods.ts';
import { podsOf } from '../../domain/autoscaler/read/read-workloads.ts';
import { explainProblems, nameFiles, readManifests } from '../change/manifest-input.ts';
import type { OutputFlags } from '../output.ts';
import { writeStory } from '../terminal.ts';
import { showStatus } from './show-autoscaler.ts';

export type SimulateFlags = OutputFlags & {
  readonly filename?: readonly string[];
  readonly replay?: string;
  readonly set: readonly string[];
};

export async function simulate(cluster: string, { filename, replay, set, output }: SimulateFlags): Promise<void> {
  const settings = readSettings(set);
  const pods = filename === undefined ? undefined : await readPods(filename);
  await showStatus(cluster, { output }, defined({ replay, pods, settings }));
}

/**
 * Parses settings such as `expander=price,random` or `scaleDownUnneededTime=1m`, with the names of a
 * ClusterAutoscaler's fields.
 * @throws UsageError
 */
function readSettings(set: readonly string[]): DesiredAutoscaler | undefined {
  if (set.length === 0) return undefined;
  const fields = set.map((text) => {
    const at = text.indexOf('=');
    if (at < 1) throw new UsageError({ what: `--set ${text}: is not NAME=VALUE`, next: ['write it as --set expander=price'] });
    return [text.slice(0, at), text.slice(at + 1)] as const;
  });
  const read = readAutoscalerFields(Object.fromEntries(fields));
  if ('problem' in read) {
    throw new UsageError({ what: `--set ${read.problem}`, next: ['docs/reference/fields.md lists the fields of a ClusterAutoscaler'] });
  }
  return read.autoscaler;
}

/**
 * Returns the Pods that the objects in these files would create.
 * @throws InvalidManifestError after printing all problems; UsageError if they create no Pods
 */
export async function readPods(paths: readonly string[]): Promise<readonly ExtraPods[]> {
  const files = await readManifests({ paths });
  const { documents, problems } = readFiles(files);
  if (problems.length > 0) throw explainProblems(files, problems);
  const passedOver = new Map(documents.map((document) => [document, whyNoPods(document.value)]));
  const making = documents.filter((document) => passedOver.get(document) === undefined);
  for (const [{ value, source, number }, why] of passedOver) {
    if (why !== undefined) writeStory(`${nameObject(value) ?? `${source}, document ${number}`} is skipped: ${why}`);
  }
  if (making.length === 0) {
    throw new UsageError({ what: `nothing in ${nameFiles(files)} creates Pods`, unchanged: 'nothing was simulated' });
  }
  return making.map((document) => {
    const { number, source } = document;
    const result = parseAsKubectl(document, (value) => workloadSchema.safeParse(value));
    if (result.success) return podsOf(result.data);
    const [issue] = result.error.issues;
    const where = issue === undefined || issue.path.length === 0 ? '' : ` ${issue.path.join('.')}:`;
    throw new UsageError({
      what: `${source}, document ${number}:${where} ${issue?.message ?? 'is not a valid workload'}`,
      unchanged: 'nothing was simulated',
      next: ['give Pods, or Deployments, ReplicaSets, StatefulSets, ReplicationControllers, Jobs and CronJobs'],
    });
  });
}

/** Returns an object's kind and name, for example "Service/shop". */
function nameObject({ kind, metadata }: Readonly<Record<string, unknown>>): string | undefined {
  const name = typeof metadata === 'object' && metadata !== null && 'name' in metadata ? metadata.name : undefined;
  return typeof name === 'string' ? `${String(kind)}/${name}` : undefined;
}
