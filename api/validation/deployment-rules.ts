import { INFRASTRUCTURE_CLUSTERS } from '../kinds.ts';
import { selects } from '../label-selector.ts';
import { CLUSTER_LABEL, DEPLOYMENT_LABEL, labelsOfMachines } from '../machine-labels.ts';
import { numberAt, problemAt, textAt, textsAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { readNodeGroup } from '../node-group.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { isUnset } from '../schema/fields.ts';
import { checkFailureDomain } from './labels.ts';
import { checkObjectName } from './names.ts';
import { notUsed } from './warning.ts';
import { quoteAll, type Wrong } from './wrong.ts';

const CLUSTER_NAME: Path = ['spec', 'clusterName'];
const CLUSTER_NAMES: readonly Path[] = [CLUSTER_NAME, ['spec', 'template', 'spec', 'clusterName']];
const SELECTOR: Path = ['spec', 'selector', 'matchLabels'];
const LABELS: Path = ['spec', 'template', 'metadata', 'labels'];
const NO_MATCH = 'the labels in spec.template.metadata do not match the selector';

/** Checks the autoscaler's annotations of MachineDeployments, which contain numbers, quantities and durations. */
export const checkGroupAnnotations = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'MachineDeployment').flatMap(({ document }) => {
    const path: Path = ['metadata', 'annotations'];
    return readNodeGroup(textsAt(document, path)).problems.map(({ annotation, wrong }) =>
      problemAt(document, [...path, annotation], wrong),
    );
  });

/** Checks that a MachineDeployment fits its Cluster, and that its selector matches its own template. */
export const checkDeploymentRules = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const clusters = ofKind(resources, 'Cluster');
  const [first] = clusters;
  if (first === undefined || first.name === '') return [];
  // Skips OpenStackClusters, because their failure domains are the cloud's availability zones, which validation cannot know.
  const domains = INFRASTRUCTURE_CLUSTERS.filter((kind) => kind !== 'OpenStackCluster')
    .flatMap((kind) => ofKind(resources, kind))
    .flatMap(({ manifest }) => Object.keys(manifest?.spec?.failureDomains ?? {}));
  return ofKind(resources, 'MachineDeployment').flatMap((deployment) => [
    ...checkClusterNames(deployment, (clusters.find(({ name }) => name === textAt(deployment.document, CLUSTER_NAME)) ?? first).name),
    ...checkSelector(deployment),
    ...checkExpressions(deployment),
    ...checkFailureDomains(deployment, domains),
  ]);
};

const checkClusterNames = ({ document }: Resource, clusterName: string): readonly ManifestProblem[] => {
  const wrong: Wrong = {
    reason: 'Not found',
    message: 'there is no Cluster of this name in the manifest',
    expected: `use "${clusterName}"`,
  };
  const labels = [LABELS, SELECTOR].map((path): Path => [...path, CLUSTER_LABEL]);
  // Skips the comparison if the Cluster's own name is invalid, because the error would advise using that invalid name.
  if (checkObjectName(clusterName) !== undefined) return [];
  return [...CLUSTER_NAMES, ...labels]
    .filter((path) => (textAt(document, path) ?? clusterName) !== clusterName)
    .map((path) => problemAt(document, path, wrong));
};

/** Checks that a MachineDeployment's failure domain exists. If the cluster defines no failure domains, any valid name is accepted. */
const checkFailureDomains = ({ document }: Resource, domains: readonly string[]): readonly ManifestProblem[] => {
  const path: Path = ['spec', 'template', 'spec', 'failureDomain'];
  const name = textAt(document, path) ?? '';
  if (name === '') return [];
  const wrong = checkFailureDomain(name);
  if (wrong !== undefined) return [problemAt(document, path, wrong)];
  if (domains.length === 0 || domains.includes(name)) return [];
  const expected = `use ${quoteAll(domains)}`;
  return [problemAt(document, path, { reason: 'Not found', message: 'the infrastructure has no failure domain of this name', expected })];
};

const checkSelector = ({ document, name }: Resource): readonly ManifestProblem[] => {
  const labels = textsAt(document, LABELS);
  // A selector may use the cluster-name and deployment-name labels even if the template lacks them, because every Machine gets them.
  const matches = ([key, value]: readonly [string, string]): boolean =>
    key === CLUSTER_LABEL || labels[key] === value || (key === DEPLOYMENT_LABEL && value === name);
  return Object.entries(textsAt(document, SELECTOR))
    .filter((entry) => !matches(entry))
    .map(([key, value]) =>
      problemAt(document, [...SELECTOR, key], {
        message: NO_MATCH,
        expected: `add the label ${key}: ${JSON.stringify(value)} to them, or leave the selector empty`,
      }),
    );
};

const checkExpressions = ({ document, name, manifest }: Resource<'MachineDeployment'>): readonly ManifestProblem[] => {
  if (manifest === undefined) return [];
  const { clusterName, selector, template } = manifest.spec;
  const labels = labelsOfMachines(clusterName, { role: 'worker', name }, template.metadata?.labels);
  if (selects({ matchExpressions: selector?.matchExpressions }, labels)) return [];
  return [
    problemAt(document, ['spec', 'selector', 'matchExpressions'], {
      message: NO_MATCH,
      expected: 'change them, or leave the selector empty',
    }),
  ];
};

/** Returns warnings for fields of workers that Cluster API accepts and that have no effect. */
export const findIgnoredFields = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'MachineDeployment').flatMap(({ document }) => {
    const path: Path = ['spec', 'revisionHistoryLimit'];
    // 1 is the default, which Cluster API writes into every MachineDeployment.
    return (numberAt(document, path) ?? 1) === 1
      ? []
      : [problemAt(document, path, notUsed('the number of revisions that Slipway keeps is fixed'))];
  }),
  ...ofKind(resources, 'KubeadmConfigTemplate').flatMap(({ document }) =>
    ['clusterConfiguration', 'initConfiguration']
      .map((field): Path => ['spec', 'template', 'spec', field])
      .filter((path) => !isUnset(valueAt(document, path)))
      .map((path) => problemAt(document, path, notUsed('workers only join, and read only joinConfiguration'))),
  ),
];
