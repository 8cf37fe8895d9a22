import { keyFiles } from '../../domain/kubeadm/key-scripts.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { SshAuthenticationError } from '../ssh/errors.ts';

/** Tells for each control plane whether it refuses the store's SSH key, or has another authority or key of service accounts. */
export async function findOtherKeys(
  { runner, secrets }: Pick<Services, 'runner' | 'secrets'>,
  cluster: ClusterIdentity,
  controlPlanes: readonly SshTarget[],
): Promise<readonly boolean[]> {
  const { ca, serviceAccount } = await secrets.loadPki(cluster.uid);
  const lines = [ca.certificatePem, serviceAccount.publicKeyPem].map((pem) => pem.split('\n')[2] ?? '');
  const script = `cat ${keyFiles.ca[0]} ${keyFiles.serviceAccount[0]}`;
  const differs = (target: SshTarget): Promise<boolean> =>
    runner.run(target, script, { signal: cancellationSignal(), timeoutMs: 10_000 }).then(
      ({ exitCode, stdout }) => exitCode === 0 && !lines.every((line) => stdout.includes(line)),
      (error: unknown) => error instanceof SshAuthenticationError,
    );
  return Promise.all(controlPlanes.map(differs));
}
