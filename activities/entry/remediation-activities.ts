import { setTimeout as delay } from 'node:timers/promises';
import { nameProbe, type Probe } from '../../api/probe.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { requireHostOf } from '../hosts/host-of-machine.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { sendProbe } from '../hosts/send-probe.ts';
import { cancellationSignal, reportProgress, attemptGeneration, type CommandTask } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

const lookMs = 8_000;
const longestLine = 300;
const probeAgainMs = 2_000;

/** Remediations for an unhealthy Machine. These activities do not check whether the Machine recovers; later observations do. */
export function createRemediationActivities({ provider, workload, bootstrapper, inventory, now }: Services & Pick<HostDeps, 'inventory'>) {
  return onHostQueue({
    /** Returns the state of the container or host on which the Machine runs. */
    async lookAtMachine({ cluster, machine }: MachineTask): Promise<{ readonly state: 'running' | 'stopped' | 'absent' }> {
      const signal = AbortSignal.any([cancellationSignal(), AbortSignal.timeout(lookMs)]);
      const found = (await provider.machines.list(cluster, signal)).find((each) => each.machine === machine.name);
      return { state: found?.state ?? 'absent' };
    },

    /** Restarts containerd and the kubelet. `refused` is systemd's error message if that failed. */
    async restartServices(task: MachineTask & CommandTask): Promise<{ readonly refused?: string }> {
      const generation = attemptGeneration(task);
      const { exitCode, stderr } = await bootstrapper.restartServices(sshTarget(task), generation, cancellationSignal());
      return exitCode === 0 ? {} : { refused: stderr.trim().slice(-300) };
    },

    /** Returns the last warnings of the Machine's journal for the user. Empty if the Machine does not answer. */
    async readJournal(task: MachineTask): Promise<{ readonly journal?: readonly string[] }> {
      const signal = cancellationSignal();
      try {
        return { journal: (await bootstrapper.journal(sshTarget(task), signal)).map((line) => scrub(line).slice(0, longestLine)) };
      } catch {
        signal.throwIfAborted();
        return {};
      }
    },

    async restartMachine(task: MachineTask & { readonly since: number; readonly keepsPower?: true }): Promise<void> {
      const { machine, ...request } = task;
      await provider.machines.restart({ ...request, machine: machine.name, machineUid: machine.uid }, cancellationSignal());
    },

    /**
     * Waits up to `patienceMs` until the Node is Ready and its kubelet has reported after `since`. `missing` says what
     * did not happen in time.
     */
    async waitForKubelet(
      task: MachineTask & { readonly since: number; readonly patienceMs: number },
    ): Promise<{ readonly missing?: string }> {
      const cancelled = cancellationSignal();
      const signal = AbortSignal.any([cancelled, AbortSignal.timeout(task.patienceMs)]);
      let missing = `Node ${task.machine.name}`;
      const onProgress = (waitingFor: string): void => {
        missing = waitingFor;
        reportProgress({ phase: 'Node ready', waitingFor });
      };
      try {
        await workload.waitForKubelet(apiAccess(task), task.machine.name, { since: task.since, signal, onProgress });
        return {};
      } catch (error) {
        cancelled.throwIfAborted();
        if (signal.aborted) return { missing };
        throw error;
      }
    },

    /** Waits up to `patienceMs` plus their initialDelaySeconds until the named liveness probes succeed. `failure` says which one does not. */
    async waitForProbes(
      task: MachineTask & { readonly probes: readonly string[]; readonly patienceMs: number },
    ): Promise<{ readonly failure?: string }> {
      const [signal, startedAt] = [cancellationSignal(), now()];
      const { host } = await requireHostOf(inventory, task.cluster, task.machine.name);
      const target = { ...host, jump: await inventory.findJump(host) };
      const isWanted = (probe: Probe): boolean => task.probes.includes(nameProbe(probe));
      for (;;) {
        // Reads the probes each time, so that removing a wrong probe from its pool prevents the machine's restart.
        const probes = (await inventory.probes.load(host.pool)).filter(isWanted);
        const sent = await Promise.all(probes.map(async (probe) => ({ probe, ...(await sendProbe(target, probe, signal)) })));
        signal.throwIfAborted();
        const failed = sent.find(({ outcome }) => outcome === 'failed');
        if (failed?.outcome !== 'failed') return {};
        const name = `liveness probe ${nameProbe(failed.probe)}`;
        const isLate = now() > startedAt + task.patienceMs + failed.probe.initialDelaySeconds * 1000;
        if (isLate) return { failure: `${name} still fails: ${failed.reason}` };
        reportProgress({ phase: 'liveness probes', waitingFor: `${name} to succeed`, detail: failed.reason });
        await delay(probeAgainMs, undefined, { signal });
      }
    },
  });
}
