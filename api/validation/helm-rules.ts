import { CA_KEY, nameRelease } from '../convert/helm-releases.ts';
import { HELM_ANNOTATIONS, readLabelList, releaseKey } from '../helm-release.ts';
import { selects } from '../label-selector.ts';
import { LIMITS } from '../limits.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { problemsAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { readSecretText } from '../read/provided-data.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { readLogin } from '../read/repository-login.ts';
import { checkReleaseName } from '../schema/helm-chart-proxy.ts';
import { isLabelValue, isQualifiedName } from './labels.ts';
import { checkThat, type Check, type Wrong } from './wrong.ts';
import { STAND_IN } from '../secrets/stand-in.ts';

const isLabelList = (text: string): boolean =>
  Object.entries(readLabelList(text) ?? { '': '' }).every(([key, value]) => isQualifiedName(key) && isLabelValue(value));

const checkBoolean = checkThat(/^(true|false)$/, { message: 'is neither true nor false', expected: 'use "true" or "false"' });

const ANNOTATION_CHECKS: Readonly<Record<string, Check<string>>> = {
  [HELM_ANNOTATIONS.order]: checkThat(/^-?\d{1,6}$/, { message: 'is not a whole number', expected: 'write one in quotes, such as "10"' }),
  [HELM_ANNOTATIONS.network]: checkBoolean,
  [HELM_ANNOTATIONS.cloudController]: checkBoolean,
  [HELM_ANNOTATIONS.namespaceLabels]: checkThat(isLabelList, {
    message: 'is not a list of labels',
    expected: 'write them with commas: "pod-security.kubernetes.io/enforce=privileged,team=a"',
  }),
};

/** Checks the annotations and Secrets of HelmChartProxies, and that no two of them manage the same release. Never quotes a Secret. */
export const checkHelmRules = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const labels = labelsOfCluster(findResource(resources, 'Cluster')?.manifest?.metadata ?? { name: '' });
  const secretOf = (reference: { readonly name: string } | undefined) =>
    reference && findResource(resources, 'Secret', reference.name)?.manifest;
  const managers = new Map<string, string>();

  const claim = (release: string, proxy: string): Wrong | undefined => {
    const other = managers.get(release);
    if (other !== undefined) {
      return {
        reason: 'Duplicate value',
        message: `HelmChartProxy ${other} manages the release ${release} too`,
        expected: 'set another releaseName',
      };
    }
    managers.set(release, proxy);
    if (managers.size !== LIMITS.helmReleases + 1) return undefined;
    return { reason: 'Too long', message: 'is one Helm release too many', expected: `use at most ${LIMITS.helmReleases}` };
  };

  return ofKind(resources, 'HelmChartProxy').flatMap(({ document, manifest }) => {
    if (manifest === undefined) return [];
    const { metadata, spec } = manifest;
    const at = (path: Path, wrong: Wrong | undefined) => problemsAt(document, path, wrong);
    const [loginSecret, caSecret] = [secretOf(spec.credentials?.secret), secretOf(spec.tlsConfig?.caSecret)];
    const lacksLogin = loginSecret !== undefined && readLogin(loginSecret, spec.repoURL, spec.credentials?.key) === undefined;
    const lacksCa =
      caSecret !== undefined && !['-----BEGIN CERTIFICATE-----', STAND_IN].some((mark) => readSecretText(caSecret, CA_KEY).includes(mark));
    return [
      ...Object.entries(ANNOTATION_CHECKS).flatMap(([key, check]) => {
        const value = metadata.annotations?.[key];
        return at(['metadata', 'annotations', key], value === undefined ? undefined : check(value));
      }),
      ...at(['metadata', 'name'], spec.releaseName === undefined ? checkReleaseName(metadata.name) : undefined),
      ...at(
        ['metadata', 'name'],
        selects(spec.clusterSelector, labels) ? claim(releaseKey(nameRelease(manifest)), metadata.name) : undefined,
      ),
      ...at(['spec', 'credentials', 'secret', 'name'], lacksLogin ? NO_LOGIN : undefined),
      ...at(['spec', 'tlsConfig', 'caSecret', 'name'], lacksCa ? NO_CA : undefined),
    ];
  });
};

const NO_LOGIN: Wrong = {
  reason: 'Not found',
  message: 'this Secret has no login for the host of repoURL',
  expected: "give it the keys username and password, or Docker's config.json with that host in auths",
};

export const NO_CA: Wrong = {
  reason: 'Not found',
  message: `this Secret has no certificate in its key ${CA_KEY}`,
  expected: 'add one as PEM',
};
