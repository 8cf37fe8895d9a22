import { kubeletBootstrapPath } from '../../domain/kubeadm/paths.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { credentialMinutes } from './bootstrap-data.ts';

/** Writes a new bootstrap kubeconfig, with which the Machine's kubelet requests its certificate from the API server at `endpoint`. */
export async function writeKubeletCredential(
  { bootstrapper, credentials }: { readonly bootstrapper: Bootstrapper; readonly credentials: ClusterCredentials },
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
