import type Dockerode from 'dockerode';
import { dirname } from 'node:path/posix';
import { haproxyPaths, renderHaproxyConfig, renderHaproxyServerState, type SlotAssignment } from '../../domain/network/haproxy-config.ts';
import { backendStates, changeBackends, type RunningHaproxy } from '../haproxy/backends.ts';
import { LoadBalancerError } from '../haproxy/errors.ts';
import { readAnswer, talkScript, talkVariables, type HaproxyObservation } from '../haproxy/talk.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Backend, BackendState } from '../seams/endpoint.ts';
import { buildLoadBalancerContainer } from './container-spec.ts';
import { callEngine, findInEngine, repeatUntil } from './engine.ts';
import { ensureContainer } from './ensure-container.ts';
import { DockerRequestError } from './errors.ts';
import { execInContainer } from './exec.ts';
import { assertOwned, clusterLabels, label } from './labels.ts';
import { loadBalancerName } from './names.ts';
import { buildTarArchive, type ArchiveEntry } from './tar-archive.ts';

type Haproxy = { readonly docker: Dockerode; readonly container: Dockerode.Container; readonly name: string };

/** Timeout for HAProxy's start. Its socket usually opens after some ten milliseconds. */
const startTimeoutMs = 20_000;

/**
 * Makes sure that the cluster's load balancer runs. A new one has no backends yet.
 * @throws OwnedByAnotherError | AllocationError | LoadBalancerError
 */
export async function ensureLoadBalancerContainer(request: {
  readonly docker: Dockerode;
  readonly scope: ClusterScope;
  readonly apiServerPort: number;
  readonly image: string;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { docker, scope, apiServerPort, image, signal } = request;
  await ensureContainer({
    docker,
    spec: buildLoadBalancerContainer({ ...scope, apiServerPort, image }),
    labels: clusterLabels(scope.cluster),
    files: [socketFolder, ...haproxyFiles(apiServerPort, new Map())],
    signal,
  });
  const name = loadBalancerName(scope.cluster);
  let last: unknown;
  const answers = (): Promise<boolean> =>
    findHaproxy(docker, scope, signal)
      .then(({ talk }) => talk([]))
      .then(
        () => true,
        (error: unknown) => {
          if (!(error instanceof DockerRequestError)) throw error;
          last = error;
          return false;
        },
      );
  await repeatUntil({ what: `start HAProxy in ${name}`, timeoutMs: startTimeoutMs, signal }, answers).catch((error: unknown) => {
    throw error instanceof DockerRequestError ? new LoadBalancerError(`${error.message}: ${String(last)}`, { cause: error }) : error;
  });
}

/** Replaces the list of API servers to which a cluster's load balancer sends requests. */
export async function setLoadBalancerBackends(request: {
  readonly docker: Dockerode;
  readonly scope: ClusterScope;
  readonly backends: readonly Backend[];
  readonly signal: AbortSignal;
}): Promise<void> {
  const { docker, scope, backends, signal } = request;
  await changeBackends(await findHaproxy(docker, scope, signal), backends, signal);
}

/** Lists HAProxy's backends and their health. Empty if the container was stopped or removed. */
export async function listLoadBalancerBackends(
  docker: Dockerode,
  scope: ClusterScope,
  signal: AbortSignal,
): Promise<readonly BackendState[]> {
  const found = await inspectContainer(docker, scope, signal);
  if (found === undefined || found.State.Status === 'exited') return [];
  return backendStates(await haproxyIn(found, { docker, scope, signal }).talk([]));
}

async function findHaproxy(docker: Dockerode, scope: ClusterScope, signal: AbortSignal): Promise<RunningHaproxy> {
  const found = await inspectContainer(docker, scope, signal);
  if (found === undefined) {
    throw new LoadBalancerError(`${loadBalancerName(scope.cluster)}: the load balancer's container does not exist. Nothing was changed.`);
  }
  return haproxyIn(found, { docker, scope, signal });
}

function inspectContainer(
  docker: Dockerode,
  { cluster }: ClusterScope,
  signal: AbortSignal,
): Promise<Dockerode.ContainerInspectInfo | undefined> {
  const name = loadBalancerName(cluster);
  return findInEngine(`look at container ${name}`, signal, (options) => docker.getContainer(name).inspect(options));
}

/** @throws OwnedByAnotherError */
function haproxyIn(
  found: Dockerode.ContainerInspectInfo,
  { docker, scope, signal }: { readonly docker: Dockerode; readonly scope: ClusterScope; readonly signal: AbortSignal },
): RunningHaproxy {
  const name = loadBalancerName(scope.cluster);
  assertOwned({ what: `container ${name}`, labels: found.Config.Labels, expected: clusterLabels(scope.cluster) });
  const container = docker.getContainer(found.Id);
  const frontendPort = Number(found.Config.Labels[label.frontendPort]);
  return {
    name,
    talk: (commands) => talkToHaproxy({ docker, container, name }, commands, signal),
    write: async (slots) => {
      const files = await buildTarArchive(haproxyFiles(frontendPort, slots));
      await callEngine(`write the configuration of ${name}`, signal, (options) => container.putArchive(files, { path: '/', ...options }));
    },
  };
}

/**
 * Folder of HAProxy's socket, writable because HAProxy does not run as root. Not a tmpfs, because runc resets its mode
 * from the second start on.
 */
const socketFolder: ArchiveEntry = { path: dirname(haproxyPaths.socket), mode: 0o1777 };

/** HAProxy's configuration files. They contain no secrets and are readable for HAProxy's unprivileged user. */
function haproxyFiles(frontendPort: number, slots: SlotAssignment): readonly ArchiveEntry[] {
  return [
    { path: '/etc/slipway', mode: 0o755 },
    { path: haproxyPaths.config, mode: 0o644, content: renderHaproxyConfig({ frontendPort, slots }) },
    { path: haproxyPaths.serverState, mode: 0o644, content: renderHaproxyServerState(slots) },
  ];
}

/**
 * Sends commands to HAProxy's runtime API and returns its state. @throws LoadBalancerError if the answer does not come
 * from a HAProxy with Slipway's configuration
 */
async function talkToHaproxy(haproxy: Haproxy, commands: readonly string[], signal: AbortSignal): Promise<HaproxyObservation> {
  const output = await execInContainer({
    ...haproxy,
    what: `speak to HAProxy in ${haproxy.name}`,
    command: ['/bin/sh', '-c', talkScript],
    variables: talkVariables(haproxyPaths, commands),
    signal,
  });
  return readAnswer(output, { name: haproxy.name, log: `docker logs ${haproxy.name}` });
}
