import { defined } from '../../api/defined.ts';
import { enter, phasesOf } from './kubeadm.ts';
import { reachMachine, replaceMachine } from './machines.ts';
import type { Outcome } from './outcome.ts';
import { refuse } from './outcome.ts';
import type { BootstrapRole, KubeadmRun, SimulatedCluster, SimulatedMachine } from './state.ts';

export type CommandRequest = Pick<KubeadmRun, 'operation' | 'stage' | 'generation' | 'version' | 'backup'> & { readonly machine: string };

export type CommandAnswer =
  | { readonly done: false; readonly waitingFor: string }
  | { readonly done: true; readonly exitCode: number; readonly output: string };

/**
 * Attempts of one step share a block of this many generation numbers. A failed kubeadm command returns its failure to all of them, and runs
 * again only for a later block.
 */
const block = 1000;

/**
 * Runs kubeadm as a durable command. A call attaches to a running command, returns the result of one that has ended,
 * and is refused if a later attempt has called.
 */
export function runCommand(cluster: SimulatedCluster, request: CommandRequest): Outcome<CommandAnswer> {
  const reached = reachMachine(cluster, request.machine);
  if (reached.refused !== undefined) return reached;
  const machine = reached.value;
  const known = findRun(machine, request.operation);
  if (known !== undefined && request.generation < known.latest) {
    const message = `Machine ${machine.name}: refused generation ${request.generation} of operation ${request.operation}: generation ${known.latest} was there already. Nothing was changed there.`;
    return refuse(cluster, { name: 'FencedAttemptError', message });
  }
  if (known?.ended !== undefined && !startsAnew(known, request)) {
    return {
      cluster: remember(cluster, machine, request),
      value: { done: true, exitCode: known.ended.exitCode, output: known.ended.output },
    };
  }
  if (machine.run !== undefined && machine.run.ended === undefined && request.stage !== 'reset') {
    if (machine.run === known) {
      return { cluster: remember(cluster, machine, request), value: { done: false, waitingFor: `kubeadm: ${known.phase}` } };
    }
    const message = `Machine ${machine.name}: ${request.operation} was not started: ${machine.run.operation} is under way there.`;
    return refuse(cluster, { name: 'DurableCommandRefusedError', message });
  }
  return { cluster: start(cluster, machine, request), value: { done: false, waitingFor: request.operation } };
}

/** True if the kubeadm command has already started on the Machine, so that runCommand would not start it again. */
export function hasBegun(
  cluster: SimulatedCluster,
  request: Pick<CommandRequest, 'machine' | 'operation' | 'generation'>,
): Outcome<boolean> {
  const reached = reachMachine(cluster, request.machine);
  if (reached.refused !== undefined) return reached;
  const known = findRun(reached.value, request.operation);
  return { cluster, value: known !== undefined && !startsAnew(known, request) };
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
  const { operation, stage, generation, version, backup } = request;
  const { run: last, ...rest } = machine;
  const others = [...machine.earlierRuns, ...(last === undefined ? [] : [last])].filter((run) => run.operation !== operation);
  // After `kubeadm reset`, the Machine's other commands may run again. Their outdated attempts are still refused.
  const earlierRuns = stage === 'reset' ? others.map((run) => undo(cluster, run)) : others;
  const [phase] = phasesOf[stage];
  return enter(
    cluster,
    {
      ...rest,
      earlierRuns,
      run: { operation, stage, ...defined({ version, backup }), generation, latest: generation, phase, phaseSince: cluster.at },
    },
    phase,
  );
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

/** Simulates writing files to a Machine. It records only the kind of bootstrap data, which stays until `kubeadm reset`. */
export function writeFiles(cluster: SimulatedCluster, request: { readonly machine: string; readonly role?: BootstrapRole }): Outcome<null> {
  const reached = reachMachine(cluster, request.machine);
  if (reached.refused !== undefined) return reached;
  const { role } = request;
  return { cluster: role === undefined ? cluster : replaceMachine(cluster, { ...reached.value, bootstrapData: role }), value: null };
}

/** Stops the Machine's API server and removes its manifest, so that it stays stopped after a restart. */
export function stopApiServer(cluster: SimulatedCluster, name: string): Outcome<null> {
  const reached = reachMachine(cluster, name);
  if (reached.refused !== undefined) return reached;
  const { apiServer: _stopped, ...rest } = reached.value;
  return { cluster: replaceMachine(cluster, rest), value: null };
}

/** Stops all control-plane components of the Machine permanently. */
export function stopControlPlane(cluster: SimulatedCluster, name: string): Outcome<null> {
  const reached = reachMachine(cluster, name);
  if (reached.refused !== undefined) return reached;
  const { apiServer: _apiServer, etcd: _etcd, kubelet: _kubelet, ...rest } = reached.value;
  return { cluster: replaceMachine(cluster, rest), value: null };
}
