import { waitsForHost } from '../../domain/hosts/wait-for-host.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { operationsToTell } from '../../domain/state/operations-of.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { Operation } from '../../domain/state/operation.ts';
import type { Wait } from '../../domain/state/wait.ts';
import { waysOutOf } from '../../domain/status/ways-out.ts';
import { clusterWorkflowId } from '../contracts/messages.ts';
import { commands, moment, lastLine, paragraphs, plain, verbatim, workflowLink } from './markdown.ts';
import type { Step } from '../../domain/state/step.ts';
import { clusterAvailability, machineAvailability } from '../../domain/status/availability.ts';
import { describeVersions, viewVersions } from '../../domain/status/cluster-view.ts';

/** Maximum number of rows in a list on the workflow's page. Further rows are only counted, because the Web UI puts the page into a URL. */
const shownRows = 30;
const shownEnded = 5;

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
  const { available, reason, message } = clusterAvailability(state);
  return paragraphs(
    `## ${plain(identity.name)}: ${phase}`,
    available === false ? `**Not available** (${reason}): ${plain(message ?? '')}` : undefined,
    `Kubernetes ${plain(describeVersions(viewVersions(state.machines, [desired.controlPlane, ...desired.machineDeployments])))}, revision ${state.revision}, on host ${plain(host)}, since ${moment(state.createdAt)}`,
    ...operationsToTell(state).flatMap((operation) => [
      describeOperation(operation),
      describeRepairs(state, operation),
      operation.evidence === undefined ? undefined : describeEvidence(state, operation, operation.evidence, namespace),
      describeEnded(state, operation, namespace),
    ]),
    describeRunning(state, namespace),
    describeWaiting(state, waiting),
    describeMachines(state),
    lastLine,
  );
}

function describeOperation({ id, phase, actor, reason, startedAt, endedAt, changes = [], decisions = [] }: Operation): string {
  const ended = endedAt === undefined ? '' : `, ended ${moment(endedAt)}`;
  const lines = [
    ...changes.slice(0, shownRows).flatMap((change) => (change === reason ? [] : plain(change))),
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

function describeRepairs({ remediations = [] }: ClusterState, { id }: Operation): string {
  const lines = remediations
    .filter(({ operation }) => operation === id)
    .map(({ machine, phase, tried }) => {
      const attempts = tried.map(({ action, notHelped }) =>
        notHelped === undefined ? action : `${action} (has not helped: ${notHelped})`,
      );
      return `- ${plain(machine)}: **${phase}**. Tried: ${plain(attempts.join(', then ') || 'nothing yet')}`;
    });
  return lines.slice(0, shownRows).join('\n');
}

/** Lists the steps of an operation that have ended last. */
function describeEnded(state: ClusterState, { id }: Operation, namespace: string): string | undefined {
  const ended = state.steps.filter((step) => step.operation === id && step.state !== 'Running').slice(-shownEnded);
  const lines = ended.map((step) => `- ${nameStep(state, step, namespace)}: ${step.state === 'Done' ? 'done' : `**${step.state}**`}`);
  return ended.length === 0 ? undefined : paragraphs('### Latest steps', lines.join('\n'));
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
  return paragraphs(
    waitsForHost(operation)
      ? 'The operation continues by itself once a host is free. Until then a person may decide:'
      : 'Nothing more is started until a person decides:',
    commands([...waysOutOf(state, operation), `slipway describe cluster ${state.identity.name}`]),
  );
}

/**
 * Lists the running steps without their phases. Each step shows its phases on its own page; updating them here would
 * cost a workflow task for each phase.
 */
function describeRunning(state: ClusterState, namespace: string): string | undefined {
  const running = state.steps.filter((step) => step.state === 'Running');
  if (running.length === 0) return undefined;
  const lines = running.slice(0, shownRows).map((step) => {
    const { startedAt, reasons } = step;
    return `- ${nameStep(state, step, namespace)} since ${moment(startedAt)}${reasons.length === 0 ? '' : `, because ${plain(reasons.join('; '))}`}`;
  });
  return paragraphs('### Under way', lines.join('\n'), andMore(running.length));
}

function nameStep({ identity }: ClusterState, { id, runsIn }: Step, namespace: string): string {
  const text = id.replace(`${clusterWorkflowId(identity.name)}/`, '');
  return runsIn === 'cluster' ? plain(text) : workflowLink({ id, namespace, text });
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

/** Lists the Machines for the Web UI. If not all fit, those that are not available are shown first. */
function describeMachines(state: ClusterState): string | undefined {
  const [{ machines }, judge] = [state, machineAvailability(state)];
  if (machines.length === 0) return undefined;
  const [available, others] = [true, false].map((is) => machines.filter((machine) => (judge(machine).available === true) === is));
  const shown = new Set([...(others ?? []), ...(available ?? [])].slice(0, shownRows));
  const rows = machines
    .filter((machine) => shown.has(machine))
    .map((machine) => {
      const [{ name, role, phase, phaseSince, version, address }, { reason }] = [machine, judge(machine)];
      const trouble = reason === null || reason === phase ? '' : ` (**${reason}**)`;
      return `- ${plain(name)}: **${phase}**${trouble} since ${moment(phaseSince)}; ${plain(`${role}, ${version}, ${address}`)}`;
    });
  return paragraphs(`### Machines: ${available?.length} of ${machines.length} available`, rows.join('\n'), andMore(machines.length));
}

function andMore(count: number): string | undefined {
  return count > shownRows ? `and ${count - shownRows} more` : undefined;
}
