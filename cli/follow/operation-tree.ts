import { planSteps } from '../../domain/plan/plan-steps.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { hasStage } from '../../domain/state/operation-kinds.ts';
import { isOpen, type Operation, type OperationPhase } from '../../domain/state/operation.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { beforePatch, machinesToPatch } from '../../domain/state/patch.ts';
import { describePause, pauseThatHolds } from '../../domain/state/pause-cluster.ts';
import { touchesOwner } from '../../domain/state/scope.ts';
import type { Step } from '../../domain/state/step.ts';
import { concerns } from '../../domain/state/wait.ts';
import { windowWait } from '../../domain/state/windows.ts';
import { describeDown, machinesDown, type Down } from '../../domain/status/machines-down.ts';
import { formatAge, formatDuration } from '../render/age.ts';
import { countEqualRows, type CountedRow } from '../render/equal-rows.ts';
import { stepLabel } from '../render/step-label.ts';
import { segment, type Line, type Style } from '../render/text.ts';
import { renderTree, type TreeNode } from '../render/tree.ts';
import { describeStepWork } from './activity-text.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { shownSteps } from './shown-steps.ts';
import { firstLine } from '../../domain/printable.ts';

type RowState = 'done' | 'running' | 'waiting' | 'blocked' | 'cancelled';
type RowFacts = { readonly name: string; readonly took: string; readonly text: string };

const looks: Readonly<Record<RowState, { readonly glyph: string; readonly style: Style }>> = {
  done: { glyph: '✓', style: 'green' },
  running: { glyph: '●', style: 'cyan' },
  waiting: { glyph: '○', style: 'dim' },
  blocked: { glyph: '✗', style: 'red' },
  cancelled: { glyph: '–', style: 'yellow' },
};

/**
 * Returns the live tree of a cluster's operation. Each line shows a step or Machine, what is done with it, and for how
 * long.
 */
export function renderOperationTree(progress: Progress): readonly Line[] {
  const { state, at } = progress;
  const operation = currentOperation(state, progress.operation);
  const head =
    operation === undefined
      ? [segment('no operation')]
      : [
          segment(formatAge((operation.endedAt ?? at) - operation.startedAt)),
          segment(`${operation.id}: ${operation.phase}${pausedText(state, operation)}`, phaseStyle(operation.phase)),
        ];
  return renderTree([{ cells: [segment(`Cluster/${state.identity.name}`, 'bold'), ...head], children: clusterRows(progress) }]);
}

function pausedText(state: ClusterState, operation: Operation): string {
  const { paused } = state;
  if (paused === undefined) return '';
  const by = describePause(paused);
  return pauseThatHolds(state, operation) === undefined ? ` (continues although the cluster is ${by})` : ` (${by})`;
}

function phaseStyle(phase: OperationPhase): Style {
  if (phase === 'Succeeded') return 'green';
  if (phase === 'Blocked' || phase === 'Failed') return 'red';
  return phase === 'Running' ? 'cyan' : 'yellow';
}

function clusterRows(progress: Progress): readonly TreeNode[] {
  const { state } = progress;
  const { controlPlane, machineDeployments } = state.desired;
  const down = machinesDown(state, progress.infrastructure);
  const operation = currentOperation(state, progress.operation);
  const shown = shownSteps(state, operation);
  const own = operation === undefined ? [] : holdUpRows(operation, progress);
  if (operation !== undefined && hasStage(operation, 'host patches')) {
    return [...failureRows(progress), ...own, ...patchRows(operation, shown, progress)];
  }
  const steps = new Map(shown.filter((step) => step.state !== 'Done').map((step) => [step.machine, step]));
  // If the planner gives several reasons why a Machine waits, the progress tree shows only the first.
  const plan = planSteps(state);
  const { waiting } = plan.operations.get(operation?.id ?? '') ?? plan;
  const waits = new Map(waiting.toReversed().map(({ subject, reasons }) => [subject, reasons]));
  const alone = shown.filter((step) => step.machine === undefined).map((step) => stepRow(step, progress));
  const owners = [
    { kind: 'KubeadmControlPlane', role: 'control-plane' as const, name: controlPlane.name, replicas: controlPlane.replicas },
    ...machineDeployments.map(({ name, replicas }) => ({ kind: 'MachineDeployment', role: 'worker' as const, name, replicas })),
  ]
    .filter((owner) => touchesOwner(operation?.scope, owner))
    .map(({ kind, role, name, replicas }): TreeNode => {
      const machines = state.machines.filter((machine) => machine.owner === name && machine.role === role);
      const running = machines.filter((machine) => machine.phase === 'Running' && !down.has(machine.name)).length;
      return {
        cells: [
          segment(`${kind}/${name}`, 'bold'),
          segment(''),
          segment(`${running}/${replicas} Machines running`, running === replicas ? 'green' : 'dim'),
        ],
        children: [
          ...holdUpRows({ role, name }, progress),
          ...countEqualRows(machines.map((machine) => machineRow(machine, { progress, waits, steps }, down.get(machine.name)))),
        ],
      };
    });
  return [...failureRows(progress), ...own, ...alone, ...owners];
}

/** Returns the rows for an operation that patches hosts: its latest steps, and the number of hosts that still wait. */
function patchRows(operation: Operation, steps: readonly Step[], progress: Progress): readonly TreeNode[] {
  const { state } = progress;
  const rows = steps.slice(-patchedShown).map((step) => stepRow(step, progress));
  if (!isOpen(operation)) return rows;
  const left = machinesToPatch(state, operation).filter(({ name }) => !steps.some(({ machine }) => machine === name)).length;
  const other = beforePatch(state);
  const controlPlane = { role: 'control-plane', name: state.desired.controlPlane.name } as const;
  const text = other === undefined ? 'one at a time' : `waiting for ${other.id}`;
  return [
    ...rows,
    ...(windowWait(state, controlPlane) === undefined ? holdUpRows(controlPlane, progress) : []),
    ...(left === 0 ? [] : [row('waiting', { name: `${left} more`, took: '', text })]),
  ];
}

const patchedShown = 10;

/** Returns rows that say why an operation or the changes of a control plane or MachineDeployment are waiting, and for how long. */
function holdUpRows(of: Owner | Operation, { state, at }: Progress): readonly TreeNode[] {
  return (state.holdUps ?? [])
    .filter((holdUp) => ('id' in of ? holdUp.subject === of.id : concerns(holdUp, of)))
    .map(({ reasons, since }) => row('waiting', { name: 'held up', took: formatAge(at - since), text: reasons.join('; ') }));
}

/** Returns a row for each background task of the cluster workflow that fails and is being retried. */
function failureRows({ state, at }: Progress): readonly TreeNode[] {
  return (state.failures ?? []).map(({ chore, since, evidence }) =>
    row('blocked', { name: chore, took: formatAge(at - since), text: `tried again: ${evidence.error}: ${firstLine(evidence.message)}` }),
  );
}

function stepRow(step: Step, progress: Progress): TreeNode {
  return row(rowStates[step.state], { name: stepLabel(step), took: formatTook(step, progress.at), text: stepText(step, progress) });
}

type MachineFacts = {
  readonly progress: Progress;
  /** Maps a Machine's name to the reasons why work on that Machine has not started yet. */
  readonly waits: ReadonlyMap<string, readonly string[]>;
  /** Maps a Machine's name to its latest step that has not succeeded. */
  readonly steps: ReadonlyMap<string | undefined, Step>;
};

function machineRow(machine: Machine, { progress, waits, steps }: MachineFacts, down: Down | undefined): CountedRow {
  const { at } = progress;
  const { name, phase } = machine;
  const step = steps.get(name);
  if (step !== undefined) {
    return machineRowOf(rowStates[step.state], { name, took: formatTook(step, at), text: `${phase}: ${stepText(step, progress)}` });
  }
  if (down !== undefined) {
    return machineRowOf('blocked', { name, took: down.since === undefined ? '' : formatAge(at - down.since), text: describeDown(down) });
  }
  if (phase === 'Running') return machineRowOf('done', { name, took: formatDuration(machine.phaseSince - machine.createdAt), text: phase });
  const reasons = waits.get(name);
  return machineRowOf('waiting', {
    name,
    took: formatAge(at - machine.phaseSince),
    text: reasons === undefined ? phase : `${phase}: ${reasons.join('; ')}`,
  });
}

/** Returns a Machine's row in the progress tree. Rows with the same state and text can be merged, except those of blocked Machines. */
function machineRowOf(state: RowState, facts: RowFacts): CountedRow {
  const ofMany = (count: number): TreeNode => row(state, { name: `${count} Machines`, took: '', text: facts.text });
  return { row: row(state, facts), ofMany, ...(state === 'blocked' ? {} : { equalBy: `${state} ${facts.text}` }) };
}

/** Returns a row of the progress tree. The duration comes before the text, because narrow terminals cut off the end. */
function row(state: RowState, facts: RowFacts): TreeNode {
  const { glyph, style } = looks[state];
  const textStyle = state === 'blocked' ? 'red' : state === 'running' ? 'plain' : 'dim';
  return { cells: [segment(`${glyph} ${facts.name}`, style), segment(facts.took), segment(facts.text, textStyle)], children: [] };
}

const rowStates: Readonly<Record<Step['state'], RowState>> = {
  Running: 'running',
  Done: 'done',
  Blocked: 'blocked',
  Cancelled: 'cancelled',
};

function stepText(step: Step, progress: Progress): string {
  if (step.state === 'Running') return describeStepWork(step, progress.steps[step.id]);
  if (step.state !== 'Blocked') return rowStates[step.state];
  const evidence = currentOperation(progress.state, progress.operation)?.evidence;
  return evidence?.at.startsWith(step.id) === true ? firstLine(evidence.message) : 'Blocked';
}

function formatTook(step: Step, now: number): string {
  return step.endedAt === undefined ? formatAge(now - step.startedAt) : formatDuration(step.endedAt - step.startedAt);
}
