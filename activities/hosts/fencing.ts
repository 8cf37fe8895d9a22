import { defined } from '../../api/defined.ts';
import type { HostSigns } from '../../domain/fencing/decide-fence.ts';
import { guardHostScript } from '../../domain/guard/guard-scripts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { heldPath, orderScript, readWitnessAnswer } from '../../domain/guard/self-fence-scripts.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import type { Machines } from '../seams/machines.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { HostKeyChangedError, SshAuthenticationError, SshError, SshJumpHostError } from '../ssh/errors.ts';
import { HostDiskFullError, HostPowerError } from './errors.ts';
import { findHostOf, requireHostOf } from './host-of-machine.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps, Inventory } from './inventory.ts';
import { runsSlipway } from './own-host.ts';
import { canSetPower, readPower, setPower, switchOnAgain } from './power.ts';
import { answerTimeoutMs, createRunOnHost } from './run-on-host.ts';

type Fencing = Required<Pick<Machines, 'lookAtHost' | 'cutPower' | 'restorePower' | 'giveOrder' | 'guardHost'>>;

/** Finds out whether the hosts of Machines have stopped their Pods, and makes them do so. */
export function createHostFencing({ inventory, runner }: HostDeps): Fencing {
  const runOn = createRunOnHost(runner);

  /** Also finds the host of a Machine whose removal could not clean it. */
  const findHost = async ({ cluster, machine }: MachineTask): Promise<Host | undefined> =>
    (
      (await findHostOf(inventory, cluster, machine.name)) ??
      (await inventory.list()).find(
        ({ host: { quarantined: { was } = {} } }) => was?.cluster.uid === cluster.uid && was.machine === machine.name,
      )
    )?.host;

  return {
    async lookAtHost(task, signal) {
      const host = await findHost(task);
      if (host === undefined) return { ssh: 'unknown', power: 'unknown', problem: 'the inventory has no host for it' };
      const [ssh, power] = await Promise.all([
        task.onlyPower ? ('silent' as const) : askSsh(runner, host, signal),
        askPower(inventory, host, signal),
      ]);
      return { ssh, ...power };
    },
    async cutPower({ cluster, machine }, signal) {
      await setPower(inventory, (await requireHostOf(inventory, cluster, machine.name)).host, 'off', signal);
    },
    async restorePower({ cluster, machine }, signal) {
      await switchOnAgain(inventory, (await requireHostOf(inventory, cluster, machine.name)).host, signal);
    },
    async giveOrder({ cluster, machine, witness, lease }, signal) {
      const host = (await findHostOf(inventory, cluster, witness))?.host;
      if (host === undefined) return { problem: `${witness} has left the cluster` };
      try {
        const { stdout } = await runOn(host, 'storing an order', orderScript(machine, lease), { signal, timeoutMs: 2 * answerTimeoutMs });
        return readWitnessAnswer(stdout);
      } catch (error) {
        if (error instanceof SshError) return { problem: `${witness} does not answer` };
        if (error instanceof CommandFailedError || error instanceof HostDiskFullError) return { problem: `${witness} cannot store it` };
        throw error;
      }
    },
    async guardHost({ cluster, machine, witnesses }, signal) {
      const { host } = await requireHostOf(inventory, cluster, machine.name);
      await runOn(host, 'installing its guard', guardHostScript(machine.name, witnesses), { signal, timeoutMs: 120_000 });
    },
  };
}

export async function askSsh(runner: HostDeps['runner'], host: Host, signal: AbortSignal): Promise<HostSigns['ssh']> {
  try {
    const { exitCode } = await runner.run(hostTarget(host), `[ -e ${heldPath} ]`, { signal, timeoutMs: answerTimeoutMs });
    return exitCode === 0 ? 'held' : 'answers';
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    return [SshJumpHostError, HostKeyChangedError, SshAuthenticationError].some((kind) => error instanceof kind) ? 'unknown' : 'silent';
  }
}

export async function askPower(inventory: Inventory, host: Host, signal: AbortSignal): Promise<Omit<HostSigns, 'ssh'>> {
  try {
    const [power, canCut] = [await readPower(inventory, host, signal), await canSetPower(inventory, host, 'off')];
    const keepsPower = runsSlipway(host.facts) ? 'Slipway itself runs there' : canCut ? undefined : 'it has no command for that';
    return defined({ power, keepsPower });
  } catch (error) {
    if (!(error instanceof HostPowerError)) throw error;
    return { power: 'unknown', problem: error.message };
  }
}
