import { REFERENCES_ANNOTATION } from '../annotations.ts';
import { CA_KEY } from '../convert/helm-releases.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import { AFTER_CHARTS_ANNOTATION, HELM_ANNOTATIONS, type HelmRelease } from '../helm-release.ts';
import { CLUSTER_LABEL } from '../machine-labels.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import type { SecretValue } from '../secrets/secret-value.ts';
import { writeSeconds } from '../validation/durations.ts';
import type { Fields } from './generated-forms.ts';
import type { WriteSecret, Written } from './written.ts';

/** The text of a secret has had its references filled in already. */
const asItIs = { [REFERENCES_ANNOTATION]: 'false' };

/** Writes a cluster's ClusterResourceSets, Helm releases, egress and certificates, with their ConfigMaps and Secrets. */
export const writeAddons = (cluster: DesiredCluster, secret: WriteSecret): readonly Written[] => {
  const { name: clusterName, resourceSets = [], helmReleases = [], egress, pki = {} } = cluster;
  const clusterSelector = { matchLabels: { [CLUSTER_LABEL]: clusterName } };
  const data: Written[] = [];
  const keep = (kind: 'Secret' | 'ConfigMap', name: string, body: Fields) => {
    data.push({ kind, name, metadata: { annotations: asItIs }, body });
    return { name };
  };
  const login = (name: string, value: SecretValue | undefined) =>
    value && keep('Secret', `${name}-login`, { stringData: { username: secret(value, 'username'), password: secret(value, 'password') } });
  const authority = (name: string, value: SecretValue | undefined) =>
    value && keep('Secret', `${name}-authority`, { stringData: { [CA_KEY]: secret(value) } });

  const sets = resourceSets.map(({ name, strategy, resources, afterCharts }): Written => {
    const listed = resources.map(({ kind, name: own, content }) => {
      const texts = { 'objects.yaml': secret(content) };
      return {
        kind,
        ...keep(kind, own, kind === 'Secret' ? { type: 'addons.cluster.x-k8s.io/resource-set', stringData: texts } : { data: texts }),
      };
    });
    const metadata = afterCharts && { annotations: { [AFTER_CHARTS_ANNOTATION]: 'true' } };
    return { kind: 'ClusterResourceSet', name, metadata, body: { spec: { clusterSelector, strategy, resources: listed } } };
  });
  const releases = helmReleases.map((release): Written => {
    const { name, releaseName, namespace, repoURL, chartName, version, reconcileStrategy, valuesTemplate, insecureSkipTLSVerify } = release;
    const { timeoutMs, ...options } = release.options;
    const spec = {
      clusterSelector,
      repoURL,
      chartName,
      version,
      releaseName,
      namespace,
      reconcileStrategy,
      options: {
        ...options,
        timeout: timeoutMs === undefined ? undefined : writeSeconds(timeoutMs / 1e3),
      },
      credentials: { secret: login(`chart-${name}`, release.credentials) },
      tlsConfig: {
        caSecret: authority(`chart-${name}`, release.caCertificates),
        insecureSkipTLSVerify,
      },
      valuesTemplate: valuesTemplate && secret(valuesTemplate),
    };
    return { kind: 'HelmChartProxy', name, metadata: { annotations: annotationsOf(release) }, body: { spec } };
  });
  const ofEgress = egress && {
    clusterName,
    proxy: egress.proxy && {
      url: egress.proxy.url,
      noProxy: egress.proxy.noProxy,
      credentialsSecret: login('proxy', egress.proxy.credentials),
    },
    caSecret: authority('egress', egress.caCertificates),
    registries: egress.registries.map(({ credentials, caCertificates, ...registry }, index) => ({
      ...registry,
      credentialsSecret: login(`registry-${index + 1}`, credentials),
      caSecret: authority(`registry-${index + 1}`, caCertificates),
    })),
  };
  for (const [purpose, pair] of PKI_PURPOSES.map((each) => [each, pki[each]] as const)) {
    if (pair === undefined) continue;
    keep('Secret', `${clusterName}-${purpose}`, {
      stringData: { 'tls.crt': secret(pair.certificate), 'tls.key': secret(pair.privateKey) },
    });
  }
  return [
    ...sets,
    ...releases,
    ...(ofEgress ? [{ kind: 'ClusterEgress', name: clusterName, body: { spec: ofEgress } } as const] : []),
    ...data,
  ];
};

const annotationsOf = ({ order, network, cloudController, namespaceLabels, valuesTemplate }: HelmRelease): Fields => ({
  [HELM_ANNOTATIONS.order]: order?.toString(),
  [HELM_ANNOTATIONS.network]: String(network === true),
  [HELM_ANNOTATIONS.cloudController]: String(cloudController === true),
  [HELM_ANNOTATIONS.namespaceLabels]:
    namespaceLabels &&
    Object.entries(namespaceLabels)
      .map((pair) => pair.join('='))
      .join(','),
  ...(valuesTemplate && asItIs),
});
