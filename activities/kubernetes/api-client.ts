import {
  AppsV1Api,
  CertificatesV1Api,
  CoordinationV1Api,
  createConfiguration,
  CoreV1Api,
  KubeConfig,
  ServerConfiguration,
  StorageV1Api,
  type Middleware,
} from '@kubernetes/client-node';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import { boundAnswers, unlessRefused } from './bounded-answers.ts';
import { ObjectApi } from './object-api.ts';

const credentialHours = 1;
/**
 * Age at which a client and its certificate are replaced. Half of the certificate's lifetime, so that it does not
 * expire during a request.
 */
const renewAfterMs = 30 * 60_000;
/** Shorter than any phase of a rotation of keys. */
const authoritiesEveryMs = 5_000;

export type ApiClients = {
  readonly config: KubeConfig;
  /** Each function returns a Kubernetes API client whose requests end when the signal aborts or the server is silent for too long. */
  readonly core: (signal: AbortSignal) => CoreV1Api;
  readonly storage: (signal: AbortSignal) => StorageV1Api;
  readonly apps: (signal: AbortSignal) => AppsV1Api;
  readonly certificates: (signal: AbortSignal) => CertificatesV1Api;
  readonly coordination: (signal: AbortSignal) => CoordinationV1Api;
  readonly objects: (signal: AbortSignal) => ObjectApi;
};

/** Creates API clients for clusters. Their short-lived administrator certificates exist in memory only. */
export function createApiClients(deps: {
  readonly credentials: Pick<ClusterCredentials, 'adminKubeconfig'>;
  readonly now: () => number;
  /** Returns the authorities that a cluster trusts. A client is replaced when they change. */
  readonly authoritiesOf?: (clusterUid: string) => Promise<string>;
  /** Returns the URL of the proxy that leads to a cluster's API server, or undefined if the worker reaches it directly. */
  readonly proxyFor?: (access: ApiAccess) => Promise<string | undefined>;
}) {
  const cache = new ClusterCache<{ readonly clients: ApiClients; readonly since: number }>();
  const authorities = new ClusterCache<{ readonly pem: string | undefined; readonly at: number }>();
  const readAuthorities = async (uid: string): Promise<string | undefined> => {
    const known = authorities.get(uid);
    if (known !== undefined && Math.abs(deps.now() - known.at) < authoritiesEveryMs) return known.pem;
    // A cluster stays reachable while the store is away.
    const pem = await deps.authoritiesOf?.(uid).catch(() => known?.pem);
    authorities.set(uid, { pem, at: deps.now() });
    return pem;
  };
  return async (access: ApiAccess): Promise<ApiClients> => {
    const proxyUrl = await deps.proxyFor?.(access);
    const key = `${access.clusterUid} ${access.server} ${proxyUrl} ${await readAuthorities(access.clusterUid)}`;
    const cached = cache.get(key);
    if (cached !== undefined && deps.now() - cached.since < renewAfterMs) return cached.clients;
    const kubeconfig = await deps.credentials.adminKubeconfig(access.clusterUid, {
      server: access.server,
      clusterName: 'slipway',
      ttlHours: credentialHours,
      proxyUrl,
    });
    const clients = createClients(kubeconfig);
    cache.set(key, { clients, since: deps.now() });
    return clients;
  };
}

function createClients(kubeconfig: string): ApiClients {
  const config = new KubeConfig();
  config.loadFromString(kubeconfig);
  const server = config.getCurrentCluster()?.server ?? '';
  const configure = (signal: AbortSignal, post: Middleware['post'] = unlessRefused) =>
    createConfiguration({
      baseServer: new ServerConfiguration(server, {}),
      authMethods: { default: config },
      httpApi: boundAnswers(),
      promiseMiddleware: [{ pre: endWith(signal), post }],
    });
  return {
    config,
    core: (signal) => new CoreV1Api(configure(signal)),
    storage: (signal) => new StorageV1Api(configure(signal)),
    apps: (signal) => new AppsV1Api(configure(signal)),
    certificates: (signal) => new CertificatesV1Api(configure(signal)),
    coordination: (signal) => new CoordinationV1Api(configure(signal)),
    // ObjectApi calls `unlessRefused` itself, after it has read the response's Warning headers.
    objects: (signal) => new ObjectApi(configure(signal, async (response) => response)),
  };
}

function endWith(signal: AbortSignal): Middleware['pre'] {
  return async (context) => {
    context.setSignal(signal);
    return context;
  };
}
