import { keyFiles } from '../../domain/kubeadm/key-scripts.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { SshTarget } from '../seams/command-runner.ts';
import { SshAuthenticationError } from '../ssh/errors.ts';

/** `refuses`: the Machine does not take the store's SSH key. `differs`: it lacks one of the store's authorities or its key of service accounts. */
type Verdict = 'refuses' | 'differs' | 'nothing found';

/** Compares the keys of Machines with the store's. A worker has only the cluster's authority. */
export async function compareKeys(
  { runner, secrets }: Pick<Services, 'runner' | 'secrets'>,
  cluster: ClusterIdentity,
  machines: readonly SshTarget[],
): Promise<readonly Verdict[]> {
  const { ca, etcdCa, frontProxyCa, serviceAccount } = await secrets.loadPki(cluster.uid);
  const files = [
    [keyFiles.ca[0], ca.certificatePem],
    [keyFiles.etcdCa[0], etcdCa.certificatePem],
    [keyFiles.frontProxyCa[0], frontProxyCa.certificatePem],
    [keyFiles.serviceAccount[0], serviceAccount.publicKeyPem],
  ] as const;
  // The first line of base64 has a certificate's serial number, or a part of the public key.
  const script = files
    .map(([path, pem]) => `[ ! -s ${path} ] || grep -qF -- ${quote(pem.split('\n')[1] ?? '')} ${path} || echo differs`)
    .join('\n');
  const compare = (target: SshTarget): Promise<Verdict> =>
    runner.run(target, script, { signal: cancellationSignal(), timeoutMs: 10_000 }).then(
      ({ stdout }) => (stdout.includes('differs') ? 'differs' : 'nothing found'),
      (error: unknown) => (error instanceof SshAuthenticationError ? 'refuses' : 'nothing found'),
    );
  return Promise.all(machines.map(compare));
}

/** True for more than half of the verdicts. A rotation reaches all Machines, so a single one has another fault, such as a new disk. */
export function areMost(verdicts: readonly Verdict[], ...kinds: readonly Verdict[]): boolean {
  return verdicts.filter((verdict) => kinds.includes(verdict)).length > verdicts.length / 2;
}
