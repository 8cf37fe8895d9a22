import { namesCloudController } from '../cloud-controller.ts';
import { defined } from '../defined.ts';
import { unless, withoutEmpty } from '../generate/without-empty.ts';
import {
  DEFAULT_HELM_TIMEOUT_MS,
  DEFAULT_MAX_HISTORY,
  HELM_ANNOTATIONS,
  NETWORK_CHARTS,
  readLabelList,
  type HelmOptions,
  type HelmRelease,
} from '../helm-release.ts';
import { selects } from '../label-selector.ts';
import { findManifest } from '../read/find-manifest.ts';
import { mapAt } from '../read/manifest-document.ts';
import { readSecretText } from '../read/provided-data.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { readLogin } from '../read/repository-login.ts';
import type { Manifests } from '../schema/manifests.ts';
import { parseDuration } from '../validation/durations.ts';

type Proxy = Manifests['HelmChartProxy'];

export const CA_KEY = 'ca.crt';

/** Returns the releases of the HelmChartProxies that select a Cluster with these labels, in the order of their installation. */
export const convertHelmReleases = (resources: readonly Resource[], labels: Readonly<Record<string, string>>): readonly HelmRelease[] =>
  ofKind(resources, 'HelmChartProxy')
    .flatMap(({ manifest }) => (manifest !== undefined && selects(manifest.spec.clusterSelector, labels) ? [manifest] : []))
    .map((proxy) => convertRelease(resources, proxy))
    .toSorted((a, b) => rankOf(a) - rankOf(b) || (a.order ?? 0) - (b.order ?? 0) || (a.name < b.name ? -1 : 1));

/** Nodes cannot run other Pods before they have a network and are initialized, so these two come first. */
const rankOf = ({ network, cloudController }: HelmRelease): number => [network, cloudController, true].indexOf(true);

export const nameRelease = ({ metadata, spec }: Proxy): Pick<HelmRelease, 'releaseName' | 'namespace'> => ({
  releaseName: spec.releaseName ?? metadata.name,
  namespace: spec.namespace ?? 'default',
});

const ifTrue = (value: boolean | undefined): true | undefined => (value === true ? true : undefined);
const asSecret = (text: string | undefined) => (text === undefined || text.trim() === '' ? undefined : { plain: text });

const convertRelease = (resources: readonly Resource[], proxy: Proxy): HelmRelease => {
  const { name, annotations = {} } = proxy.metadata;
  const { repoURL, chartName, credentials, tlsConfig, ...spec } = proxy.spec;
  const secretOf = (reference: { readonly name: string }) => findManifest(resources, 'Secret', reference.name);
  const chart = chartName.replace(/.*\//, '');
  const isMarked = (annotation: string, usually: boolean) => ifTrue((annotations[annotation] ?? String(usually)) === 'true');
  return {
    name,
    ...nameRelease(proxy),
    repoURL: repoURL.replace(/\/+$/, ''),
    chartName,
    options: convertOptions(spec.options),
    ...withoutEmpty({
      version: spec.version,
      valuesTemplate: asSecret(spec.valuesTemplate),
      templateObjects: asSecret(writeTemplateObjects(resources, spec.valuesTemplate ?? '')),
      reconcileStrategy: spec.reconcileStrategy === 'InstallOnce' ? ('InstallOnce' as const) : undefined,
      credentials: asSecret(credentials && JSON.stringify(readLogin(secretOf(credentials.secret), repoURL, credentials.key))),
      caCertificates: asSecret(tlsConfig?.caSecret && readSecretText(secretOf(tlsConfig.caSecret), CA_KEY)),
      insecureSkipTLSVerify: ifTrue(tlsConfig?.insecureSkipTLSVerify),
      order: unless(0, Number(annotations[HELM_ANNOTATIONS.order] ?? 0)),
      network: isMarked(HELM_ANNOTATIONS.network, NETWORK_CHARTS.includes(chart)),
      cloudController: isMarked(HELM_ANNOTATIONS.cloudController, namesCloudController(chart)),
      namespaceLabels: readLabelList(annotations[HELM_ANNOTATIONS.namespaceLabels] ?? ''),
    }),
  };
};

/** Returns the objects that a valuesTemplate names, as the manifest has them. Undefined: it names none. */
const writeTemplateObjects = (resources: readonly Resource[], template: string): string | undefined => {
  if (!template.includes('{{')) return undefined;
  const { metadata, spec: references } = findManifest(resources, 'Cluster');
  const objects = Object.entries({
    Cluster: { kind: 'Cluster', name: metadata.name },
    ControlPlane: references.controlPlaneRef,
    InfraCluster: references.infrastructureRef,
  }).flatMap(([key, { kind, name }]) => {
    const document = resources.find((each) => each.kind === kind && each.name === name)?.document;
    if (document === undefined || !template.includes(key)) return [];
    const { labels = {}, annotations = {} } = mapAt(document, ['metadata']);
    // kubeadm's configuration can be large, and each release would have a copy.
    const { kubeadmConfigSpec, ...rest } = mapAt(document, ['spec']);
    const spec = { ...rest, topology: document.topology, ...(template.includes('kubeadmConfigSpec') && { kubeadmConfigSpec }) };
    return [[key, { apiVersion: document.value['apiVersion'], kind, metadata: { name, labels, annotations }, spec }] as const];
  });
  return objects.length === 0 ? undefined : JSON.stringify(Object.fromEntries(objects));
};

const convertOptions = ({ install, upgrade, uninstall, ...options }: Proxy['spec']['options'] = {}): HelmOptions =>
  withoutEmpty({
    disableHooks: ifTrue(options.disableHooks),
    wait: ifTrue(options.wait),
    waitForJobs: ifTrue(options.waitForJobs),
    atomic: ifTrue(options.atomic),
    skipCRDs: ifTrue(options.skipCRDs),
    disableOpenAPIValidation: ifTrue(options.disableOpenAPIValidation),
    takeOwnership: ifTrue(options.takeOwnership),
    timeoutMs: unless(DEFAULT_HELM_TIMEOUT_MS, parseDuration(options.timeout ?? '')),
    install: install?.createNamespace === false ? { createNamespace: false as const } : undefined,
    upgrade: defined({
      force: ifTrue(upgrade?.force),
      reuseValues: ifTrue(upgrade?.reuseValues),
      resetThenReuseValues: ifTrue(upgrade?.resetThenReuseValues),
      cleanupOnFail: ifTrue(upgrade?.cleanupOnFail),
      maxHistory: unless(DEFAULT_MAX_HISTORY, upgrade?.maxHistory),
    }),
    uninstall: withoutEmpty({ keepHistory: ifTrue(uninstall?.keepHistory), description: uninstall?.description }),
  });
