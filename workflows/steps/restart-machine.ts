import { isCancellation } from '@temporalio/workflow';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { whyNoPowerCycle } from '../../domain/remediation/restart-safety.ts';
import { controlPlanesOf } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import type { StepResult, StepRun, RunOf } from './perform-step.ts';
import { runStep } from './step-run.ts';
import { machineTask, type OnMachine } from './step-context.ts';
import { infrastructureOf } from './api-server-backends.ts';

/** How long to wait for the kubelet after its service was restarted. It usually reports within seconds. */
const afterServicesMs = 45_000;
/**
 * How long to wait for the kubelet after the machine was restarted. It has to boot, and an API server may have to start
 * on it.
 */
const afterBootMs = 150_000;

/**
 * Remediates a Machine by restarting its services and, if needed, the whole machine. The step succeeds even if the Machine stays unhealthy;
 * the cluster workflow then tries the next remediation action.
 */
export async function restartMachine(input: StepInput<'RestartMachine'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    try {
      return await restart(input, run);
    } catch (error) {
      if (isCancellation(error)) throw error;
      return { notHelped: toEvidence(error, input.stepId).message };
    }
  });
}

async function restart(input: StepInput<'RestartMachine'>, run: RunOf<'RestartMachine'>): Promise<StepResult<'RestartMachine'>> {
  const task = machineTask(input);
  const begunAt = Date.now();
  const { state } = await run.phase('look', ({ quick }) => quick.lookAtMachine(task));
  if (state === 'absent') return { notHelped: 'its container or host no longer exists' };
  // `onlyStarts` is set while another step runs, which a restart of the Machine or its services would interrupt.
  if (state === 'running' && input.onlyStarts) return {};
  if (state === 'running') {
    const tried = (await restartServices(input, run)) ?? (await whyProbesFail(input, run, 'its services were', afterServicesMs));
    if (tried === undefined) return { did: 'restarted containerd and the kubelet' };
    const unsafe = await whyNotNow(input, run);
    if (unsafe.length > 0) return { notHelped: [tried, ...unsafe].join('; ') };
  }
  const since = Date.now();
  // With `begunAt`, the activity skips the reboot of a host that has booted during this step, whose kubelet may still be starting.
  await run.phase('machine', ({ boot }) => boot.restartMachine({ ...task, since: begunAt }));
  if (state === 'stopped' && task.machine.role === 'control-plane') await startEndpoint(input, run);
  const { missing } = await run.phase('Node ready', ({ wait }) => wait.waitForKubelet({ ...task, since, patienceMs: afterBootMs }));
  if (missing !== undefined) return { notHelped: `its machine was restarted, but Slipway timed out waiting for ${missing}` };
  const notHelped = await whyProbesFail(input, run, 'its machine was', afterBootMs);
  return notHelped === undefined ? { did: state === 'running' ? 'restarted the machine' : 'started the machine' } : { notHelped };
}

/** Waits for the liveness probes that had failed, because a Ready Node says nothing about them. Undefined: they succeed, or none had. */
async function whyProbesFail(
  input: StepInput<'RestartMachine'>,
  run: RunOf<'RestartMachine'>,
  what: string,
  patienceMs: number,
): Promise<string | undefined> {
  const { probes } = input;
  if (probes.length === 0) return undefined;
  const { failure } = await run.phase('liveness probes', ({ probing }) =>
    probing.waitForProbes({ ...machineTask(input), probes, patienceMs }),
  );
  return failure === undefined ? undefined : `${what} restarted, but ${failure}`;
}

/**
 * Starts the load balancer, because whatever stopped the machine may have stopped it too, and Slipway reads Nodes through it. If the start
 * fails, the step's next phase reports the problem.
 */
async function startEndpoint(input: OnMachine, run: StepRun): Promise<void> {
  try {
    await run.phase('load balancer', ({ brief }) => brief.ensureInfrastructure(infrastructureOf(input)), 'none');
  } catch (error) {
    if (isCancellation(error)) throw error;
  }
}

/**
 * Restarts containerd and the kubelet.
 * @returns why the Machine is still unhealthy; undefined if it is healthy
 */
async function restartServices(input: OnMachine, run: StepRun): Promise<string | undefined> {
  const task = machineTask(input);
  const since = Date.now();
  try {
    const { refused } = await run.phase(
      'containerd and kubelet',
      ({ brief }, retries) => brief.restartServices({ ...task, generation: input.generation, retries }),
      'none',
    );
    if (refused !== undefined) return await unlessBooting(input, run, `its services do not start: ${refused}`);
  } catch (error) {
    if (isCancellation(error)) throw error;
    return unlessBooting(input, run, toEvidence(error, input.stepId).message);
  }
  const { missing } = await run.phase('Node ready', ({ wait }) => wait.waitForKubelet({ ...task, since, patienceMs: afterServicesMs }));
  return missing === undefined ? undefined : `its services were restarted, but Slipway timed out waiting for ${missing}`;
}

/**
 * Waits for an unresponsive physical server to boot before its power is cut. An administrator may have restarted it, and cutting the power
 * then could break an update of its firmware or disks.
 * @returns `failure` if the Node does not become Ready in that time
 */
async function unlessBooting(input: OnMachine, run: StepRun, failure: string): Promise<string | undefined> {
  const task = machineTask(input);
  const { bootMs: patienceMs } = abilitiesOf(task.machine.infrastructure);
  if (patienceMs === undefined) return failure;
  const since = Date.now();
  const { missing } = await run.phase('time to boot', ({ boot }) => boot.waitForKubelet({ ...task, since, patienceMs }));
  return missing === undefined ? undefined : failure;
}

/**
 * Returns why a control-plane Machine must not be restarted now: etcd could lose its majority. Checked immediately
 * before the restart.
 */
export async function whyNotNow(input: OnMachine, run: StepRun): Promise<readonly string[]> {
  const { cluster, allocation, machine } = machineTask(input);
  const machines = controlPlanesOf(input.machines);
  // Skips the check for a single control plane: it has no quorum to lose, and a hung etcd would otherwise prevent its restart.
  if (machine.role === 'worker' || machines.length === 1) return [];
  const { etcd } = await run.phase('preflight', ({ facts }) => facts.observePlanFacts({ cluster, allocation, machines }));
  return whyNoPowerCycle(machine, etcd);
}
