import { waitsForHost } from '../../domain/hosts/wait-for-host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { operationsToTell } from '../../domain/state/operations-of.ts';
import type { Machine } from '../../domain/state/machine.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { Operation } from '../../domain/state/operation.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { waysOutOf } from '../../domain/status/ways-out.ts';
import { clusterWorkflowId } from '../contracts/messages.ts';
import { moment, paragraphs, plain, table, verbatim, workflowLink } from './markdown.ts';

/** Maximum number of rows in a list on the workflow's page. Further rows are only counted, because the Web UI puts the page into a URL. */
const shownRows = 30;

export type ClusterDetailsRequest = {
  readonly state: ClusterState;
  /** What the planner is waiting for before it starts more steps, with the reasons. */
  readonly waiting: readonly Wait[];
  /** Temporal namespace of the workflows, used in links to the Web UI. */
  readonly namespace: string;
};

/** Returns the "current details" of a cluster workflow in Temporal's Web UI, as Markdown without secrets. */
export function renderClusterDetails({ state, waiting, namespace }: ClusterDetailsRequest): string {
  const { identity, phase, desired, host } = state;
  return paragraphs(
    `## ${plain(identity.name)}: ${phase}`,
    `Kubernetes ${plain(desired.controlPlane.version)}, revision ${state.revision}, on host ${plain(host)}, since ${moment(state.createdAt)}`,
    ...operationsToTell(state).flatMap((operation) => [
      describeOperation(operation),
      operation.evidence === undefined ? undefined : describeEvidence(state, operation, operation.evidence, namespace),
    ]),
    describeRunning(state, namespace),
    describeWaiting(state, waiting),
    describeMachines(state.machines),
    // Ends the page with an empty line, because Temporal's Web UI cuts off the last line.
    '&nbsp;',
  );
}

function describeOperation({ id, phase, actor, reason, startedAt, endedAt, changes = [], decisions = [] }: Operation): string {
  const ended = endedAt === undefined ? '' : `, ended ${moment(endedAt)}`;
  const lines = [
    ...changes.slice(0, shownRows).map(plain),
    ...decisions
      .slice(-shownRows)
      .map(({ how, at, ...decision }) => `${how}, decided by ${plain(decision.actor)} at ${moment(at)}${because(decision.reason)}`),
  ];
  return paragraphs(
    `**${plain(id)}: ${phase}**. Asked for by ${plain(actor)} at ${moment(startedAt)}${ended}${because(reason)}`,
    lines.map((line) => `- ${line}`).join('\n'),
  );
}

function because(reason: string | undefined): string {
  return reason === undefined ? '' : `, because: ${plain(reason)}`;
}

function describeEvidence(state: ClusterState, operation: Operation, evidence: Evidence, namespace: string): string {
  const [step = evidence.at, ...phase] = evidence.at.split(': ');
  const where = [linkToStep(state, { id: step, namespace }), ...phase.map(plain)].join(': ');
  return paragraphs(
    `### ${operation.phase === 'Blocked' ? 'Blocked' : 'Error that stopped it'}`,
    `At ${where}. ${plain(evidence.error)}, attempt ${evidence.attempts}:`,
    verbatim(evidence.message),
    operation.phase === 'Blocked' ? howToGoOn(state, operation) : undefined,
  );
}

function howToGoOn(state: ClusterState, operation: Operation): string {
  // Makes each explanation a shell comment, so that the line can be pasted.
  const ways = waysOutOf(state, operation).map((way) => way.replace(/ {3}\((.*)\)$/, '   # $1'));
  const commands = [...ways, `slipway describe cluster ${state.identity.name}`];
  return paragraphs(
    waitsForHost(operation)
      ? 'The operation continues by itself once a host is free. Until then a person may decide:'
      : 'Nothing more is started until a person decides:',
    verbatim(commands.join('\n')),
  );
}

/**
 * Lists the running steps without their phases. Each step shows its phases on its own page; updating them here would
 * cost a workflow task for each phase.
 */
function describeRunning(state: ClusterState, namespace: string): string | undefined {
  const running = state.steps.filter((step) => step.state === 'Running');
  if (running.length === 0) return undefined;
  const lines = running.slice(0, shownRows).map(({ id, startedAt, reasons, runsIn }) => {
    const text = id.replace(`${clusterWorkflowId(state.identity.name)}/`, '');
    const link = runsIn === 'cluster' ? plain(text) : workflowLink({ id, namespace, text });
    return `- ${link} since ${moment(startedAt)}${reasons.length === 0 ? '' : `, because ${plain(reasons.join('; '))}`}`;
  });
  return paragraphs('### Under way', lines.join('\n'), andMore(running.length));
}

/** Returns a link to the step's workflow. A step that runs inside the cluster workflow has no page of its own. */
function linkToStep({ steps }: ClusterState, link: { readonly id: string; readonly namespace: string }): string {
  const isHere = steps.some(({ id, runsIn }) => id === link.id && runsIn === 'cluster');
  return isHere ? plain(link.id) : workflowLink(link);
}

function describeWaiting(state: ClusterState, waiting: readonly Wait[]): string | undefined {
  const running = new Set(state.steps.filter((step) => step.state === 'Running').map((step) => step.machine ?? state.identity.name));
  const held = waiting.filter(({ subject }) => !running.has(subject));
  if (held.length === 0) return undefined;
  const lines = held.slice(0, shownRows).map(({ subject, reasons }) => `- ${plain(subject)}: ${plain(reasons.join('; '))}`);
  return paragraphs('### Waiting', lines.join('\n'), andMore(held.length));
}

/** Lists the Machines for the Web UI. If not all fit, those that are not Running are shown first. */
function describeMachines(machines: readonly Machine[]): string | undefined {
  if (machines.length === 0) return undefined;
  const shown = machines.toSorted((a, b) => Number(a.phase === 'Running') - Number(b.phase === 'Running')).slice(0, shownRows);
  const inOrder = machines.filter((machine) => shown.includes(machine));
  const rows = inOrder.map(({ name, role, phase, phaseSince, address }) => [
    plain(name),
    role,
    `**${phase}**`,
    moment(phaseSince),
    plain(address),
  ]);
  const running = machines.filter(({ phase }) => phase === 'Running').length;
  return paragraphs(
    `### Machines: ${running} of ${machines.length} running`,
    table(['Machine', 'role', 'phase', 'since', 'address'], rows),
    andMore(machines.length),
  );
}

function andMore(count: number): string | undefined {
  return count > shownRows ? `and ${count - shownRows} more` : undefined;
}
