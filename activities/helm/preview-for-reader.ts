import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { releaseKey, type HelmRelease } from '../../api/helm-release.ts';
import { collectSecrets, mapSecrets } from '../../api/secrets/map-secrets.ts';
import { readSealedText } from '../../api/secrets/sealed-text.ts';
import { hasStandIn } from '../../api/secrets/stand-in.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { SecretBox } from '../store/secret-box.ts';

/** Matches the paths of passwords, keys and Secrets. */
const neverCompared = /\.(passwd|credentials|clientSecret|privateKey|templateObjects)$|\]\.Secret\/|^transitionVariables$/;

/** True if a plan must not tell whether this text is the stored one. A file of one line is usually a token. */
const couldBeGuessed = (path: string, text: string): boolean =>
  neverCompared.test(path) || (path.endsWith('.content') && !text.trim().includes('\n'));

/**
 * Previews the manifest of a user who may only read. It downloads no chart and renders no template, because the manifest could then send the
 * worker anywhere. A release counts as changed if anything of its HelmChartProxy has.
 * @throws AdmissionRefusedError if the manifest refers to stored secrets itself
 */
export function previewForReader(
  { secrets, box }: { readonly secrets: Pick<ClusterSecrets, 'referenceTo'>; readonly box: SecretBox },
  manifest: DesiredCluster,
  { uid, stored }: { readonly uid: string; readonly stored: DesiredCluster | undefined },
): DesiredCluster {
  const before = new Map((stored === undefined ? [] : collectSecrets(stored)).map(({ path, value }) => [path, value]));
  const desired = mapSecrets(manifest, (value, path) => {
    if (!('sealed' in value)) throw new AdmissionRefusedError('a secret of the manifest was not sealed; nothing was changed');
    const text = readSealedText(box.unseal(value.sealed, 'manifest'));
    const earlier = before.get(path);
    const isKept = hasStandIn(text) || couldBeGuessed(path, text) || isDeepStrictEqual(earlier, { ref: secrets.referenceTo(uid, text) });
    // The user can read this result and the stored references, so a text's own reference would confirm a guess of any secret.
    return (isKept ? earlier : undefined) ?? { ref: `${uid}/${hash('sha256', path)}` };
  });
  const withChart = ({ fetched: _given, ...release }: HelmRelease): HelmRelease => {
    const { fetched, ...known } = stored?.helmReleases?.find((each) => releaseKey(each) === releaseKey(release)) ?? {};
    if (fetched !== undefined && isDeepStrictEqual(known, release)) return { ...release, fetched };
    const unknown = { digest: 'not fetched', bytes: 0, archive: { ref: '' }, valuesFingerprint: 'not rendered' };
    return { ...release, fetched: { version: release.version ?? 'newest', ...unknown } };
  };
  return desired.helmReleases === undefined ? desired : { ...desired, helmReleases: desired.helmReleases.map(withChart) };
}
