import { MACHINE_ARGUMENTS } from '../convert/bootstrap.ts';
import { selects } from '../label-selector.ts';
import { argumentsAt, isMap, problemAt, valueAt, type ManifestDocument, type Path, textAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { CONFIG_PATHS } from '../read/secret-sources.ts';
import { parseDuration } from './durations.ts';
import { findFixedControlPlanes } from './endpoint-rules.ts';
import { isSecretName, looksSecret } from './hidden.ts';
import { findIgnoredMetadata } from './metadata-warnings.ts';
import { findOpenStackWarnings } from './openstack-rules.ts';
import { findMissingPrograms } from './remediation-rules.ts';
import { isSet, notUsed, type Warning } from './warning.ts';
import type { Wrong } from './wrong.ts';
import { labelsOfCluster } from '../read/machine-owners.ts';

/** Paths of a MachineDeployment's strategy in v1beta1 and v1beta2. */
const STRATEGIES: readonly Path[] = [
  ['spec', 'strategy'],
  ['spec', 'rollout', 'strategy'],
];

/** Returns warnings for maxSurge and maxUnavailable with the strategy OnDelete, which ignores them. */
const findUnusedAmounts = (document: ManifestDocument): readonly Warning[] =>
  STRATEGIES.filter((strategy) => textAt(document, [...strategy, 'type']) === 'OnDelete').flatMap((strategy) =>
    ['maxSurge', 'maxUnavailable']
      .map((name): Path => [...strategy, 'rollingUpdate', name])
      .filter((path) => isSet(valueAt(document, path)))
      .map((path) => ({ path, wrong: notUsed('with OnDelete a machine is replaced only when you delete it') })),
  );

/** Returns warnings for valid settings that have no effect or are unwise. */
export const findWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...findUnselected(resources),
  ...findFixedControlPlanes(resources),
  ...findMissingPrograms(resources),
  ...findOpenStackWarnings(resources),
  ...resources.flatMap((resource) =>
    [...findUnused(resource), ...findIgnoredMetadata(resource), ...findSecrets(resource)].map(({ path, wrong }) =>
      problemAt(resource.document, path, wrong),
    ),
  ),
];

/** Returns warnings for ClusterResourceSets whose selector does not match the labels of this Cluster. */
const findUnselected = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const labels = labelsOfCluster(ofKind(resources, 'Cluster')[0]?.manifest?.metadata ?? { name: '' });
  return ofKind(resources, 'ClusterResourceSet')
    .filter(({ manifest }) => manifest !== undefined && !selects(manifest.spec.clusterSelector, labels))
    .map(({ document }) =>
      problemAt(
        document,
        ['spec', 'clusterSelector'],
        notUsed("the selector does not match the Cluster's labels", 'add them to the Cluster, or leave the set out'),
      ),
    );
};

const findUnused = ({ kind, document }: Resource): readonly Warning[] => {
  const found: Warning[] = [];
  const look = (path: Path, wrong: Wrong): void => {
    if (isSet(valueAt(document, path))) found.push({ path, wrong });
  };
  if (kind === 'MachineDeployment') return findUnusedAmounts(document);
  const config = CONFIG_PATHS[kind];
  if (config === undefined) return found;
  look([...config, 'ntp'], notUsed('machines use the clock of their host'));
  look([...config, 'useExperimentalRetryJoin'], notUsed('Slipway retries a failed join itself'));
  for (const configuration of ['initConfiguration', 'joinConfiguration']) {
    const written = argumentsAt(document, [...config, configuration, 'nodeRegistration', 'kubeletExtraArgs']);
    const ignored = written.filter(({ name }) => MACHINE_ARGUMENTS.includes(name));
    const wrong = notUsed("the machine's container runtime decides it");
    found.push(...ignored.map(({ path }) => ({ path, wrong })));
  }
  const users = valueAt(document, [...config, 'users']);
  for (const [index, user] of (Array.isArray(users) ? (users as readonly unknown[]) : []).entries()) {
    const field =
      isMap(user) && user['lockPassword'] === undefined ? ['passwd', 'passwdFrom'].find((name) => isSet(user[name])) : undefined;
    const wrong = notUsed('the password is locked by default, as with cloud-init', 'set lockPassword: false, or leave it out');
    if (field !== undefined) found.push({ path: [...config, 'users', index, field], wrong });
  }
  found.push(...findLongTimeouts(document, config));
  return found;
};

/** Slipway ends a run of kubeadm after this time, so longer timeouts of kubeadm have no effect. */
const LONGEST_MS = 8 * 60_000;

const findLongTimeouts = (document: ManifestDocument, config: Path): readonly Warning[] => {
  const older: Path = [...config, 'clusterConfiguration', 'apiServer', 'timeoutForControlPlane'];
  const newer = ['initConfiguration', 'joinConfiguration'].flatMap((command): readonly Path[] => {
    const timeouts = valueAt(document, [...config, command, 'timeouts']);
    return Object.keys(isMap(timeouts) ? timeouts : {}).map((name) => [...config, command, 'timeouts', name]);
  });
  return [older, ...newer]
    .filter((path) => {
      const value = valueAt(document, path);
      return (typeof value === 'string' ? (parseDuration(value) ?? 0) : typeof value === 'number' ? value * 1000 : 0) > LONGEST_MS;
    })
    .map((path) => ({
      path,
      wrong: notUsed('Slipway stops kubeadm after 8 minutes and retries it', 'use 8 minutes at most'),
    }));
};

const LABELS_AND_ARGUMENTS: readonly Path[] = [
  ['metadata', 'labels'],
  ['metadata', 'annotations'],
  ['spec', 'machineTemplate', 'metadata', 'labels'],
  ['spec', 'machineTemplate', 'metadata', 'annotations'],
  ['spec', 'template', 'metadata', 'labels'],
  ['spec', 'template', 'metadata', 'annotations'],
  ...['apiServer', 'controllerManager', 'scheduler'].map((name) => [
    'spec',
    'kubeadmConfigSpec',
    'clusterConfiguration',
    name,
    'extraArgs',
  ]),
  ['spec', 'kubeadmConfigSpec', 'clusterConfiguration', 'etcd', 'local', 'extraArgs'],
  ...Object.values(CONFIG_PATHS).flatMap((config) =>
    ['initConfiguration', 'joinConfiguration'].map((name) => [...config, name, 'nodeRegistration', 'kubeletExtraArgs']),
  ),
];

const findSecrets = ({ document }: Resource): readonly Warning[] =>
  LABELS_AND_ARGUMENTS.flatMap((path) =>
    argumentsAt(document, path)
      // Paths, booleans and durations are no secrets, even if the argument's name suggests it: `token-auth-file:
      // /etc/…`
      .filter(({ name, value }) => looksSecret(value) || (isSecretName(name) && !/^(|true|false|\d+[smh]?|\/.*)$/.test(value)))
      .map(({ path: place }) => ({
        path: place,
        wrong: {
          reason: 'Insecure' as const,
          message: 'looks like a secret; labels, annotations and arguments are recorded in clear text',
          expected: 'put it into a file (files[].content), which is stored encrypted',
        },
      })),
  );
