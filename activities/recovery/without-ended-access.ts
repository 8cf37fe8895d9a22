import { defined } from '../../api/defined.ts';
import { readObjects } from '../../api/delivered-objects.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { mapSecretsAsync } from '../../api/secrets/map-secrets.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { describeEnded, findEnded, withoutGrants } from '../../domain/access/grants.ts';
import { describeChangedUsers, hostUsersOf, withUsersOf } from '../../domain/access/host-users.ts';
import { loginHash } from '../../domain/rollout/published.ts';
import { readBackup, type ReadBackup } from '../backup/read-backup.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { ifDamaged } from '../store/errors.ts';
import { grantsOf } from '../store/grant-history.ts';
import { revealSecret } from '../store/reveal-secret.ts';

export type EndedAccessDeps = Pick<Services, 'catalog' | 'keys' | 'box'> & {
  readonly records: Pick<Services['records'], 'load'>;
  readonly secrets: Pick<Services['secrets'], 'resolveSecret' | 'referenceTo' | 'internSecret'>;
};

type Specification = {
  readonly desired: DesiredCluster;
  readonly revision: number;
  readonly reveal: (value: SecretValue) => Promise<string>;
};

/**
 * Returns a backup whose specification lacks the grants, ClusterLogin and users that the cluster's newest known manifest no longer has, so
 * that a recovery lets nobody back in. `ended` says what was taken out.
 */
export async function withoutEndedAccess<Read extends ReadBackup>(
  deps: EndedAccessDeps,
  read: Read,
): Promise<Read & { readonly ended?: readonly string[] }> {
  const own = specificationOf(read);
  const { oidc: login, resourceSets: sets = [], ...rest } = own.desired;
  const grants = await grantsOf(sets, own.reveal);
  const letsIn = grants.given.length > 0 || login !== undefined || hostUsersOf(rest).length > 0;
  const newest = letsIn ? await findNewer(deps, read) : undefined;
  if (newest === undefined) return read;

  const { uid } = read.manifest.cluster;
  const added = { interned: { ...read.secrets.interned }, delivered: { ...read.secrets.delivered } };
  const keep = async (text: string, kind: keyof typeof added): Promise<SecretValue> => {
    // A cluster that has its workflow is restored from the store's texts, and any other from the backup's.
    const ref = newest.isManaged
      ? await deps.secrets.internSecret(uid, text, kind === 'delivered' ? kind : undefined)
      : deps.secrets.referenceTo(uid, text);
    added[kind][ref] = text;
    return { ref };
  };
  const present = await grantsOf(newest.desired.resourceSets, newest.reveal);
  const ended = findEnded({ ...present, withdrawn: [] }, [{ ...grants, withdrawn: [] }]);
  const narrow = async (content: SecretValue): Promise<SecretValue> => {
    const before = ended.length === 0 ? [] : (readObjects(await own.reveal(content)) ?? []);
    const after = withoutGrants(before, ended);
    return after.every((object, index) => object === before[index]) ? content : keep(JSON.stringify(after), 'delivered');
  };
  const resourceSets = await Promise.all(
    sets.map(async (set) => ({
      ...set,
      resources: await Promise.all(set.resources.map(async (each) => ({ ...each, content: await narrow(each.content) }))),
    })),
  );
  const { oidc: newer } = newest.desired;
  const isOtherLogin = login !== undefined && loginHash(login) !== loginHash(newer);
  const clientSecret = isOtherLogin && newer?.clientSecret ? await keep(await newest.reveal(newer.clientSecret), 'interned') : undefined;
  const oidc = isOtherLogin ? newer && { ...newer, ...defined({ clientSecret }) } : login;
  const withPasswords = await mapSecretsAsync(newest.desired, async (value, path) =>
    path.endsWith('.passwd') ? keep(await newest.reveal(value), 'interned') : value,
  );
  const renewed = withUsersOf(rest, withPasswords);
  return {
    ...read,
    manifest: { ...read.manifest, desired: { ...renewed, ...defined({ oidc }), ...(sets.length > 0 && { resourceSets }) } },
    secrets: { ...read.secrets, ...added },
    ended: [
      ...describeEnded(present, ended),
      ...(isOtherLogin ? [`the ClusterLogin stays ${newer ? 'as it is now' : 'removed'}`] : []),
      ...describeChangedUsers(rest, renewed),
    ],
  };
}

function specificationOf({ manifest: { desired, revision }, secrets }: ReadBackup): Specification {
  return {
    desired,
    revision,
    reveal: async (value) => ('ref' in value ? (secrets.delivered[value.ref] ?? secrets.interned[value.ref] ?? '') : ''),
  };
}

/** Returns the later one of the store's specification and that of the newest readable backup, unless it is older than `read`. */
async function findNewer(deps: EndedAccessDeps, { manifest }: ReadBackup): Promise<(Specification & { isManaged: boolean }) | undefined> {
  const [{ cluster, id }, signal] = [manifest, cancellationSignal()];
  const record = await deps.records.load(cluster.uid).catch(ifDamaged(undefined));
  const isManaged = record !== undefined && record.deletedAt === undefined;
  const { backups } = await deps.catalog.list(cluster, signal);
  let newer: Specification | undefined;
  for (const backup of backups.slice(
    0,
    Math.max(
      0,
      backups.findIndex((each) => each.id === id),
    ),
  )) {
    // A backup that is damaged, or whose key is missing, must not prevent the recovery from another.
    const opened = deps.catalog.open({ ...cluster, id: backup.id }, await deps.keys.list(), signal);
    newer = await opened.then(readBackup).then(specificationOf, () => undefined);
    signal.throwIfAborted();
    if (newer !== undefined) break;
  }
  if (!isManaged || record.revision < (newer ?? manifest).revision) return newer && { ...newer, isManaged };
  return { desired: record.desired, revision: record.revision, reveal: (value) => revealSecret(deps, value), isManaged };
}
