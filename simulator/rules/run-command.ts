import { defined } from '../../api/defined.ts';
import type { AnswerOf, RequestOf } from '../protocol.ts';
import { enter, phasesOf } from './kubeadm.ts';
import { replaceMachine } from './machines.ts';
import { answer, refuse, type Outcome } from './outcome.ts';
import type { KubeadmRun, SimulatedCluster, SimulatedMachine } from './state.ts';

type CommandRequest = RequestOf<'runCommand'>;

/**
 * Number of generations (attempt numbers) reserved for Temporal's retries of one activity. These retries get the stored error of a failed
 * kubeadm command; only a generation beyond them runs the command again.
 */
const block = 1000;

/**
 * Simulates a kubeadm command that outlives its caller. A repeated call attaches to the running command or returns its stored result. A
 * call from an older attempt than the latest one is refused.
 */
export function runCommand(cluster: SimulatedCluster, request: CommandRequest, machine: SimulatedMachine): Outcome<AnswerOf<'runCommand'>> {
  const known = findRun(machine, request.operation);
  if (known !== undefined && request.generation < known.latest) {
    const message = `Machine ${machine.name}: refused generation ${request.generation} of operation ${request.operation}: generation ${known.latest} was there already. Nothing was changed there.`;
    return refuse(cluster, 'FencedAttemptError', message);
  }
  if (known?.ended !== undefined && !startsAnew(known, request)) {
    return answer(remember(cluster, machine, request), { done: true, exitCode: known.ended.exitCode, output: known.ended.output });
  }
  if (machine.run !== undefined && machine.run.ended === undefined && request.stage !== 'reset') {
    if (machine.run === known) return answer(remember(cluster, machine, request), { done: false, waitingFor: `kubeadm: ${known.phase}` });
    const message = `Machine ${machine.name}: ${request.operation} was not started: ${machine.run.operation} is under way there.`;
    return refuse(cluster, 'DurableCommandRefusedError', message);
  }
  return { cluster: start(cluster, machine, request), value: { done: false, waitingFor: request.operation } };
}

/** True if the kubeadm command has already started on the Machine, so that runCommand would not start it again. */
export function hasBegun(machine: SimulatedMachine, request: RequestOf<'hasBegun'>): boolean {
  const known = findRun(machine, request.operation);
  return known !== undefined && !startsAnew(known, request);
}

function findRun({ run, earlierRuns }: SimulatedMachine, operation: string): KubeadmRun | undefined {
  return [run, ...earlierRuns].find((one) => one?.operation === operation);
}

function startsAnew(known: KubeadmRun, request: Pick<CommandRequest, 'generation'>): boolean {
  return known.undone === true || (known.ended?.exitCode !== 0 && !isSameBlock(known, request));
}

function isSameBlock(known: KubeadmRun, request: Pick<CommandRequest, 'generation'>): boolean {
  return Math.floor(known.generation / block) === Math.floor(request.generation / block);
}

function start(cluster: SimulatedCluster, machine: SimulatedMachine, request: CommandRequest): SimulatedCluster {
  const { operation, stage, generation, version, backup, isClone } = request;
  const { run: last, ...rest } = machine;
  const others = [...machine.earlierRuns, ...(last === undefined ? [] : [last])].filter((run) => run.operation !== operation);
  // After `kubeadm reset`, the Machine's earlier kubeadm commands may run again. Calls from outdated attempts are still refused.
  const earlierRuns = stage === 'reset' ? others.map((run) => undo(cluster, run)) : others;
  const [phase] = phasesOf[stage];
  const run = { operation, stage, ...defined({ version, backup, isClone }), generation, latest: generation, phase, phaseSince: cluster.at };
  return enter(cluster, { ...rest, earlierRuns, run }, phase);
}

/** Records the generation of the latest attempt that asked for a kubeadm command, so that older attempts are refused. */
function remember(cluster: SimulatedCluster, machine: SimulatedMachine, { operation, generation }: CommandRequest): SimulatedCluster {
  const mark = (run: KubeadmRun): KubeadmRun => (run.operation === operation ? { ...run, latest: generation } : run);
  const { run, earlierRuns } = machine;
  const isKnown = [run, ...earlierRuns].some((one) => one?.operation === operation && one.latest === generation);
  return isKnown
    ? cluster
    : replaceMachine(cluster, { ...machine, ...(run === undefined ? {} : { run: mark(run) }), earlierRuns: earlierRuns.map(mark) });
}

function undo(cluster: SimulatedCluster, run: KubeadmRun): KubeadmRun {
  return { ...run, undone: true, ended: run.ended ?? { at: cluster.at, exitCode: 255, output: 'a reset ended it' } };
}
