import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { stringify } from 'yaml';
import type { Login } from '../api/helm-release.ts';
import { probeImage } from '../api/versions.mjs';
import { listen } from './listen.ts';

export type Chart = {
  readonly version: string;
  /** Default: "probe". */
  readonly name?: string;
  readonly kubeVersion?: string;
  readonly dependencies?: readonly object[];
  /** Further files, by their path in the chart. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
};

/** Every chart of the tests runs the probe, and has a Secret. The value `spec` is merged into the Pod's, and `container` into the container. */
const probeFiles = {
  'values.yaml': stringify({ image: probeImage, replicas: 1, password: 'none', spec: {}, container: {} }),
  'templates/secret.yaml': `apiVersion: v1
kind: Secret
metadata: {name: {{ .Release.Name }} }
stringData: {password: {{ quote .Values.password }} }`,
  'templates/deployment.yaml': `apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }} }
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: {{ .Release.Name }} } }
  template:
    metadata: {labels: {app: {{ .Release.Name }} } }
    {{- $container := merge (dict "name" "probe" "image" .Values.image) .Values.container }}
    spec: {{ merge (dict "terminationGracePeriodSeconds" 1 "containers" (list $container)) .Values.spec | toJson }}`,
};

/** Returns a CustomResourceDefinition of the group example.com, whose objects have these fields. */
export function definitionOf(kind: string, ...fields: readonly string[]): string {
  const plural = `${kind.toLowerCase()}s`;
  const openAPIV3Schema = { type: 'object', properties: Object.fromEntries(fields.map((field) => [field, { type: 'string' }])) };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  return stringify({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: { group: 'example.com', scope: 'Namespaced', names: { kind, plural }, versions },
  });
}

export async function packChart({ name = 'probe', files, ...rest }: Chart) {
  const metadata = { apiVersion: 'v2', name, ...rest };
  const tar = pack();
  for (const [path, content] of Object.entries({ 'Chart.yaml': stringify(metadata), ...probeFiles, ...files })) {
    tar.entry({ name: `${name}/${path}`, mtime: new Date(0) }, content);
  }
  tar.finalize();
  return { metadata, archive: gzipSync(await buffer(tar), { level: 1 }) };
}

const digestOf = (bytes: Buffer): string => `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
const asJson = (value: object): Buffer => Buffer.from(JSON.stringify(value));

/** Returns what an HTTP repository below /charts and an OCI registry with the repository `charts` serve, by path. */
async function listPaths(charts: readonly Chart[]): Promise<ReadonlyMap<string, Buffer>> {
  const packed = await Promise.all(charts.map(packChart));
  const byName = Object.groupBy(
    packed.map(({ metadata }) => ({ ...metadata, urls: [`${metadata.name}-${metadata.version}.tgz`] })),
    ({ name }) => name,
  );
  const paths = new Map([
    ['/charts/index.yaml', asJson({ apiVersion: 'v1', entries: byName })],
    ['/v2/', asJson({})],
  ]);
  for (const { metadata, archive } of packed) {
    const { name, version } = metadata;
    const blob = (mediaType: string, bytes: Buffer) => {
      paths.set(`/v2/charts/${name}/blobs/${digestOf(bytes)}`, bytes);
      return { mediaType: `application/vnd.cncf.helm.${mediaType}`, digest: digestOf(bytes), size: bytes.length };
    };
    const manifest = asJson({
      schemaVersion: 2,
      config: blob('config.v1+json', asJson(metadata)),
      layers: [blob('chart.content.v1.tar+gzip', archive)],
    });
    for (const reference of [version, digestOf(manifest)]) paths.set(`/v2/charts/${name}/manifests/${reference}`, manifest);
    paths.set(`/v2/charts/${name}/tags/list`, asJson({ tags: byName[name]?.map((each) => each.version) }));
    paths.set(`/charts/${name}-${version}.tgz`, archive);
  }
  return paths;
}

/** Serves charts on the loopback address, as an HTTP repository and an OCI registry. With a login, it uses TLS with a certificate of its own. */
export async function startChartRepository(charts: readonly Chart[], login?: Login) {
  const paths = await listPaths(charts);
  const authorization = login && `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}`;
  const requests: string[] = [];
  const answer = ({ url = '', headers }: IncomingMessage, response: ServerResponse): void => {
    requests.push(url);
    const body = paths.get(url);
    if (headers.authorization !== authorization) return void response.writeHead(401, { 'www-authenticate': 'Basic realm="charts"' }).end();
    if (body === undefined) return void response.writeHead(404).end();
    const type = url.includes('/manifests/') ? 'application/vnd.oci.image.manifest.v1+json' : 'application/octet-stream';
    response.writeHead(200, { 'content-type': type, 'content-length': body.length, 'docker-content-digest': digestOf(body) }).end(body);
  };
  const pem = login && makeKeyAndCertificate();
  const server = pem === undefined ? createServer(answer) : createTlsServer({ key: pem, cert: pem }, answer);
  const address = `127.0.0.1:${await listen(server)}/charts`;
  return {
    url: `${pem === undefined ? 'http' : 'https'}://${address}`,
    requests,
    ociUrl: `oci://${address}`,
    certificate: pem?.slice(pem.indexOf('-----BEGIN CERTIFICATE')) ?? '',
    stop: () => server.close().closeAllConnections(),
  };
}

function makeKeyAndCertificate(): string {
  const args =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=charts -addext subjectAltName=IP:127.0.0.1';
  return execFileSync('openssl', args.split(' '), { encoding: 'utf8', stdio: 'pipe' });
}

/** Returns a HelmChartProxy for the chart "probe" that selects every cluster. */
export const chartProxy = (name: string, spec: object, annotations: object = {}) => ({
  apiVersion: 'addons.cluster.x-k8s.io/v1alpha1',
  kind: 'HelmChartProxy',
  metadata: { name, annotations },
  spec: { clusterSelector: {}, repoURL: 'https://charts.example.com', chartName: 'probe', ...spec },
});
