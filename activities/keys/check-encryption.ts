import type { DesiredControlPlane } from '../../api/desired-cluster.ts';
import { readEmbeddedYaml } from '../../api/read/embedded-yaml.ts';
import { readEncryptionRules, type EncryptionRules } from '../../api/read/encryption-rules.ts';
import { compareEncryption, describeStillStored, foldersOf } from '../../domain/kubeadm/encryption-providers.ts';
import { etcdPrefix, findEncryptionFile, type EncryptionFile } from '../../domain/kubeadm/storage-arguments.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { askFirstServing, askServing } from '../etcd/ask-serving.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { createObserver } from '../watch/observer.ts';

type Deps = Pick<Services, 'now'> & {
  readonly bootstrapper: Pick<Services['bootstrapper'], 'readEncryption'>;
  readonly members: Pick<Services['members'], 'countEncrypted'>;
  readonly secrets: Pick<Services['secrets'], 'resolveSecret'>;
  readonly box: Pick<Services['box'], 'unseal'>;
};

type EncryptionChange = ClusterScope & {
  readonly machines: readonly Machine[];
  readonly before: DesiredControlPlane;
  readonly after: DesiredControlPlane;
};

/** Timeout for all reads on Machines together. The CLI waits a minute for the whole plan. */
const patienceMs = 40_000;

/**
 * Creates the activity that returns why a change of the manifest's own EncryptionConfiguration would make stored objects unreadable. The
 * result is empty if the change is safe. It names keys, but never contains their secrets.
 */
export function createEncryptionCheck({ bootstrapper, members, secrets, box, now }: Deps) {
  const observe = createObserver({ now, patienceMs });

  const readText = async (file: EncryptionFile | undefined): Promise<string> =>
    (await Promise.all((file?.parts ?? []).map((part) => revealSecret({ secrets, box }, part)))).join('');

  const readManifest = async (file: EncryptionFile | undefined): Promise<EncryptionRules | undefined> =>
    file === undefined ? new Map() : readEncryptionRules(await readText(file));

  const compare = async (change: EncryptionChange, next: EncryptionRules, signal: AbortSignal): Promise<readonly string[]> => {
    const question = { cluster: change.cluster, machines: change.machines, signal };
    const file = findEncryptionFile(change.before);
    // The manifest of an adopted cluster lacks the file, so a Machine's copy is read.
    const readMachine = async (path: string) =>
      readEncryptionRules((await askFirstServing(question, (via) => bootstrapper.readEncryption(via, path, signal))) ?? '');
    const old = (await readManifest(file)) ?? (await readMachine(file?.path ?? ''));
    if (old === undefined) throw new Error(`${file?.path} on the control plane is no EncryptionConfiguration`);
    const { reasons, dropped } = compareEncryption(old, next);
    if (reasons.length > 0) return reasons;
    const root = etcdPrefix(change.before.clusterConfiguration.apiServer.extraArgs);
    const stored: string[] = [];
    for (const [resource, providers] of Map.groupBy(dropped, (provider) => provider.resource)) {
      const request = { folders: foldersOf(resource).map((folder) => root + folder), prefixes: providers.map(({ prefix }) => prefix) };
      const counts = await askServing(question, (via) => members.countEncrypted(via, request, signal));
      stored.push(
        ...providers.flatMap((provider, index) => (counts[index] === 0 ? [] : describeStillStored(provider, counts[index] ?? 0))),
      );
    }
    return stored;
  };

  return async (change: EncryptionChange): Promise<readonly string[]> => {
    const file = findEncryptionFile(change.after);
    const next = await readManifest(file);
    if (next === undefined) {
      const { error, warnings } = readEmbeddedYaml(await readText(file));
      // The API server refuses a repeated key, which is only a warning elsewhere.
      const slip = error ?? warnings[0];
      const cause =
        slip === undefined
          ? ' is no EncryptionConfiguration. Give it resources, each with providers'
          : `: ${slip.message}; ${slip.expected}`;
      return [`${file?.path} in the KubeadmControlPlane's files${cause}`];
    }
    const seen = await observe((signal) => compare(change, next, signal));
    return seen.known
      ? seen.value
      : [`Slipway cannot check that new API servers could read what is stored: ${seen.reason}. Try again, or keep the encryption as it is`];
  };
}
