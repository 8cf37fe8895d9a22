import { type LabelSelector, selects } from '../../api/label-selector.ts';
import { labelsOfCluster } from '../../api/machine-labels.ts';
import { NotFoundError, onlyFor } from '../../client/errors.ts';
import { fetchCluster, listClusters, listClusterViews } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { viewOwners, type ClusterView, type MachineView, type OperationView, type OwnerView } from '../../domain/status/cluster-view.ts';
import type { BreakfixView, RemediationView } from '../../domain/status/remediation-view.ts';
import { summarizeCluster, type ClusterSummary } from '../../domain/status/summarize-cluster.ts';
import { pluralOf, type ResourceKind, clusterOfOperation } from '../arguments/resources.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';

export type View = ClusterView | OwnerView | MachineView | OperationView | RemediationView | BreakfixView;

export type ViewQuestion = {
  readonly kind: Exclude<ResourceKind, 'kubeconfig' | 'manifest' | 'software' | 'fleet'>;
  /** Names of the requested objects; empty: all objects. */
  readonly names: readonly string[];
  /** Limits Machines and operations to those of the cluster with this name; undefined: all clusters. */
  readonly cluster: string | undefined;
  /** Limits clusters to those with these labels. */
  readonly selector?: LabelSelector | undefined;
  /** True to return only operations that wait for the user's decision. */
  readonly blocked?: boolean;
};

/**
 * Returns the objects that `slipway get` asks for, in the order of the given names if there are any.
 * @throws NotFoundError for a name that does not exist
 */
export async function findViews(session: TemporalSession, question: ViewQuestion): Promise<readonly View[]> {
  const { views, missing } = await findPresentViews(session, question);
  const [first] = missing;
  if (first !== undefined) throw first;
  return views;
}

/** The objects that were found, and an error for each name that does not exist. */
export type PresentViews = { readonly views: readonly View[]; readonly missing: readonly NotFoundError[] };

export async function findPresentViews(session: TemporalSession, question: ViewQuestion): Promise<PresentViews> {
  const [answers, isWatched] = await Promise.all([fetchSummaries(session, question), hasWorker(session).catch(() => true)]);
  const found = [...answers.values()].flatMap((answer) => (answer instanceof NotFoundError ? [] : viewsOf(question.kind, answer)));
  const views = (isWatched ? found : found.map(unwatched)).toSorted(byStart);
  const { selector = {} } = question;
  const selected = views.filter((view) => view.kind !== 'Cluster' || selects(selector, labelsOfCluster(view)));
  const present = pick(selected, { question, answers });
  return question.blocked === true
    ? { ...present, views: present.views.filter((view) => view.kind === 'Operation' && view.phase === 'Blocked') }
    : present;
}

/** Without a worker, Temporal's list still has the last health report, however old that is. */
function unwatched(view: View): View {
  const unknown = { available: null, reason: 'NoWorker' };
  if (view.kind === 'Cluster') return { ...view, ...unknown, message: 'no worker watches the cluster; run: slipway up' };
  return view.kind === 'Machine' ? { ...view, ...unknown } : view;
}

/** Sorts the operations of all clusters by their start. Other objects keep their order. */
function byStart(a: View, b: View): number {
  return a.kind === 'Operation' && b.kind === 'Operation' ? Date.parse(a.startedAt) - Date.parse(b.startedAt) : 0;
}

/** Maps each cluster name to the cluster's summary, or to the error if no such cluster exists. */
type Answers = ReadonlyMap<string, ClusterSummary | NotFoundError>;

/** True if an object's name identifies its cluster. Finding any other searches all clusters. */
const namesCluster = (kind: ResourceKind): boolean => kind === 'cluster' || kind === 'operation';

/** Fetches the summaries of only those clusters that can contain the objects that `slipway get` asks for. */
async function fetchSummaries(session: TemporalSession, { kind, names, cluster }: ViewQuestion): Promise<Answers> {
  if (cluster !== undefined) return new Map([[cluster, summarizeCluster(await fetchCluster(session, cluster))]]);
  if (names.length === 0 || !namesCluster(kind)) {
    if (['cluster', 'machinedeployment', 'kubeadmcontrolplane'].includes(kind)) {
      return new Map((await listClusterViews(session)).map((view) => [view.name, { cluster: view, machines: [], operations: [] }]));
    }
    return new Map((await listClusters(session)).map((summary) => [summary.cluster.name, summary]));
  }
  const clusters = [...new Set(names.map((name) => clusterOf(kind, name)))];
  const fetchSummary = (name: string) =>
    fetchCluster(session, name).then(
      summarizeCluster,
      onlyFor(NotFoundError, (error) => error),
    );
  return new Map(await Promise.all(clusters.map(async (name) => [name, await fetchSummary(name)] as const)));
}

function clusterOf(kind: ViewQuestion['kind'], name: string): string {
  return kind === 'operation' ? clusterOfOperation(name) : name;
}

function viewsOf(kind: ViewQuestion['kind'], summary: ClusterSummary): readonly View[] {
  const { cluster, machines, operations, remediations = [], breakfix = [] } = summary;
  if (kind === 'machinedeployment' || kind === 'kubeadmcontrolplane') {
    return viewOwners(cluster).filter((owner) => owner.kind.toLowerCase() === kind);
  }
  return { cluster: [cluster], machine: machines, operation: operations, remediation: remediations, breakfix }[kind];
}

export function nameOfView(view: View): string {
  return view.kind === 'Operation' ? view.id : view.name;
}

function pick(views: readonly View[], { question, answers }: { readonly question: ViewQuestion; readonly answers: Answers }): PresentViews {
  const { kind, names } = question;
  if (names.length === 0) return { views, missing: [] };
  const found = names.map((name) => {
    const view = views.find((candidate) => nameOfView(candidate) === name);
    if (view !== undefined) return view;
    // If the whole cluster does not exist, reports that instead of the missing object.
    const answer = namesCluster(kind) ? answers.get(clusterOf(kind, name)) : undefined;
    return answer instanceof NotFoundError
      ? answer
      : new NotFoundError({ what: `there is no ${kind} "${name}"`, next: [`slipway get ${pluralOf(kind)}`] });
  });
  return {
    views: found.filter((each) => !(each instanceof NotFoundError)),
    missing: found.filter((each) => each instanceof NotFoundError),
  };
}
