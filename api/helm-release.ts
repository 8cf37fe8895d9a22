import type { SecretValue } from './secrets/secret-value.ts';

/** Annotations of a HelmChartProxy, for what Cluster API's kind has no field for. */
export const HELM_ANNOTATIONS = {
  /** A whole number. Releases are installed from the lowest to the highest, and uninstalled in the opposite order. */
  order: 'slipway.dev/order',
  /** "true" if the chart brings the Pod network. */
  network: 'slipway.dev/network',
  /** "true" if the chart brings the cloud controller manager. */
  cloudController: 'slipway.dev/cloud-controller',
  /** Labels for the release's Namespace: "key=value,key=value". */
  namespaceLabels: 'slipway.dev/namespace-labels',
} as const;

/** "true" on a ClusterResourceSet: it is applied after the Helm releases, because it needs their kinds or webhooks. */
export const AFTER_CHARTS_ANNOTATION = 'slipway.dev/after-charts';

/** Charts that count as a Pod network without the annotation. */
export const NETWORK_CHARTS: readonly string[] = ['antrea', 'calico', 'cilium', 'flannel', 'kube-ovn', 'kube-router', 'tigera-operator'];

export const DEFAULT_HELM_TIMEOUT_MS = 10 * 60_000;
export const DEFAULT_MAX_HISTORY = 10;

/** The options of a HelmChartProxy that have an effect, under their names there. Defaults are left out. */
export type HelmOptions = {
  readonly disableHooks?: true;
  readonly wait?: true;
  readonly waitForJobs?: true;
  readonly atomic?: true;
  readonly skipCRDs?: true;
  readonly disableOpenAPIValidation?: true;
  readonly takeOwnership?: true;
  readonly timeoutMs?: number;
  readonly install?: { readonly createNamespace: false };
  readonly upgrade?: {
    readonly force?: true;
    readonly reuseValues?: true;
    readonly resetThenReuseValues?: true;
    readonly cleanupOnFail?: true;
    readonly maxHistory?: number;
  };
  readonly uninstall?: { readonly keepHistory?: true; readonly description?: string };
};

/** What the worker has found out about a release when it admitted the manifest. */
export type FetchedChart = {
  /** The chart's exact version. */
  readonly version: string;
  /** SHA-256 of the chart's archive. */
  readonly digest: string;
  readonly bytes: number;
  /** The archive as base64. It is stored like a secret, so that backups hold it. */
  readonly archive: SecretValue;
  /** The chart's constraint on Kubernetes versions. */
  readonly kubeVersion?: string;
  /** The cluster's Kubernetes version, or else the next minor version, if it is outside `kubeVersion`. */
  readonly unsupported?: string;
  /** Changes whenever the rendered values do, and reveals nothing about them. */
  readonly valuesFingerprint: string;
};

/** A HelmChartProxy that selects this cluster. */
export type HelmRelease = {
  /** Name of the HelmChartProxy. */
  readonly name: string;
  readonly releaseName: string;
  readonly namespace: string;
  readonly repoURL: string;
  readonly chartName: string;
  /** A version or a range; undefined: the newest. */
  readonly version?: string;
  readonly valuesTemplate?: SecretValue;
  /** JSON of the manifest's objects that `valuesTemplate` names, such as {"Cluster": …}. Their variables and files may hold secrets. */
  readonly templateObjects?: SecretValue;
  /** With InstallOnce, Slipway neither upgrades nor uninstalls the release. */
  readonly reconcileStrategy?: 'InstallOnce';
  readonly options: HelmOptions;
  /** The login for the repository, as the JSON of a `Login`. */
  readonly credentials?: SecretValue;
  /** PEM certificates that the repository's certificate is checked against. */
  readonly caCertificates?: SecretValue;
  readonly insecureSkipTLSVerify?: true;
  readonly order?: number;
  readonly network?: true;
  readonly cloudController?: true;
  readonly namespaceLabels?: Readonly<Record<string, string>>;
  /** Undefined until the worker has admitted the manifest. */
  readonly fetched?: FetchedChart;
};

export type Login = { readonly username: string; readonly password: string };

/** Returns what identifies a release in its cluster, for example "kube-system/cilium". */
export const releaseKey = ({ namespace, releaseName }: Pick<HelmRelease, 'namespace' | 'releaseName'>): string =>
  `${namespace}/${releaseName}`;

/** Parses "key=value,key=value". Returns undefined if an entry has no "=". */
export const readLabelList = (text: string): Readonly<Record<string, string>> | undefined => {
  const pairs = text
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => entry.split('=').map((part) => part.trim()));
  return pairs.every(({ length }) => length === 2) ? Object.fromEntries(pairs.map(([key = '', value = '']) => [key, value])) : undefined;
};
