import { kubeletBootstrapPath } from '../../domain/kubeadm/paths.ts';
import type { MachineTask } from '../providers/infrastructure-activities.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../runtime/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { credentialMinutes } from './bootstrap-data.ts';

/** Writes a new bootstrap kubeconfig, with which the Machine's kubelet requests its certificate from the API server at `endpoint`. */
export async function writeKubeletCredential(
  { bootstrapper, credentials }: Pick<Services, 'bootstrapper' | 'credentials'>,
  task: MachineTask,
  endpoint: string,
): Promise<void> {
  const content = await credentials.bootstrapKubeconfig(task.cluster.uid, {
    server: `https://${endpoint}`,
    node: task.machine.name,
    ttlMinutes: credentialMinutes,
  });
  await bootstrapper.writeFile(sshTarget(task), { path: kubeletBootstrapPath, content, mode: '0600' }, cancellationSignal());
}
