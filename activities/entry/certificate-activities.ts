import type { Renewal } from '../../domain/kubeadm/certificate-scripts.ts';
import { clusterEndpoint } from '../../domain/network/reach.ts';
import { findExpiring } from '../../domain/state/expiring.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { KubeadmFailedError, NotRenewedError } from '../kubeadm/errors.ts';
import { writeKubeletCredential } from '../kubeadm/kubelet-credential.ts';
import { attemptGeneration, cancellationSignal, type CommandTask, reportOutput } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

/** Activities that give a Machine new certificates in place. */
export function createCertificateActivities({ bootstrapper, credentials, now }: Services) {
  return onHostQueue({
    /** @throws KubeadmFailedError, NotRenewedError */
    async renewCertificates(task: MachineTask & CommandTask & Renewal): Promise<void> {
      const { part, desired, machine, generation: step } = task;
      const [target, signal] = [sshTarget(task), cancellationSignal()];
      const result = await bootstrapper.renewCertificates(
        target,
        { part, desired, machine, step, generation: attemptGeneration(task) },
        { signal, onOutput: reportOutput('renewing certificates') },
      );
      if (result.exitCode !== 0) throw new KubeadmFailedError({ machine: machine.name, command: 'the renewal of certificates', result });
      if (part === 'etcd') return;
      const endsAt = await bootstrapper.certificatesExpireAt(target, 'control-plane', signal);
      const isStillDue = findExpiring([{ kind: 'machine', name: machine.name, endsAt }], desired, now()).length > 0;
      if (isStillDue) throw new NotRenewedError(machine.name, endsAt);
    },

    /**
     * Lets a kubelet whose client certificate has expired request a new one, as when it joined. A kubelet renews its own certificate, but
     * not while it or the API server is down.
     */
    async renewExpiredKubelet(task: MachineTask & CommandTask & { readonly apiServerPort: number }): Promise<void> {
      const { allocation, machine, apiServerPort } = task;
      const [target, signal] = [sshTarget(task), cancellationSignal()];
      if ((await bootstrapper.certificatesExpireAt(target, 'kubelet', signal)) > now()) return;
      const endpoint = machine.role === 'worker' ? clusterEndpoint(allocation, apiServerPort) : `${machine.address}:${apiServerPort}`;
      await writeKubeletCredential({ bootstrapper, credentials }, task, endpoint);
      const result = await bootstrapper.restartServices(target, attemptGeneration(task), signal);
      if (result.exitCode === 0) return;
      throw new CommandFailedError({ target, what: 'restarting the kubelet', result, next: 'Its certificate is still expired.' });
    },
  });
}
