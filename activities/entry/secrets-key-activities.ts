import { renderEncryptionConfig, writingKey } from '../../domain/kubeadm/encryption-config.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { fingerprint } from '../pki/fingerprint.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import { onHostQueue } from '../runtime/placement.ts';

type KeyRequest = ClusterScope & {
  readonly machines: readonly Machine[];
  readonly apiServerPort: number;
  /** Number of the encryption key for Secrets; 0 stands for no encryption. */
  readonly key: number;
  readonly use: 'read' | 'write';
};

type Deps = Pick<Services, 'bootstrapper'> & {
  readonly workload: Pick<Services['workload'], 'rewriteSecrets'>;
  readonly secrets: Pick<Services['secrets'], 'ensureSecretsKeys'>;
  readonly retired: Pick<Services['retired'], 'add'>;
};

/** Changes the key with which running API servers encrypt Secrets. */
export function createSecretsKeyActivities({ bootstrapper, workload, secrets, retired }: Deps) {
  return onHostQueue({
    /** Gives an encryption key for Secrets to the API servers of these Machines, and waits until all have loaded it. */
    async loadSecretsKey({ cluster, machines, apiServerPort, key, use }: KeyRequest): Promise<void> {
      const keys = await secrets.ensureSecretsKeys(cluster.uid, key);
      const signal = cancellationSignal();
      reportProgress({ phase: `key ${key}`, waitingFor: 'the API servers to reload their encryption keys, which they do once a minute' });
      await untilAllEnded(
        machines.map(async (machine) => {
          const target = sshTarget({ cluster, machine });
          const present = await bootstrapper.readEncryption(target, encryptionConfigPath, signal);
          // Until all API servers can read with the new key, each keeps the key that it writes with. The store cannot tell which that is,
          // because it also has keys of failed rotations, which some API servers never got.
          const config = renderEncryptionConfig(keys, use === 'write' ? key : writingKey(present ?? ''));
          // `loadEncryption` adds a comment, so an equal file is the one that the API server has started with, as after a recovery.
          if (config === present) return;
          await bootstrapper.loadEncryption(target, { config, server: `https://${machine.address}:${apiServerPort}` }, signal);
        }),
      );
      const others = Object.entries(keys).filter(([name]) => name !== String(key));
      if (use === 'write' && others.length > 0) {
        await retired.add(
          cluster.uid,
          others.map(([, text]) => fingerprint(text)),
        );
      }
    },

    async rewriteSecrets(scope: ClusterScope): Promise<void> {
      await workload.rewriteSecrets(apiAccess(scope), cancellationSignal());
    },
  });
}
