import type Dockerode from 'dockerode';
import { dirname } from 'node:path/posix';
import { haproxyPaths, renderHaproxyConfig, renderHaproxyServerState, type SlotAssignment } from '../../domain/network/haproxy-config.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { haproxyImage } from '../../api/versions.mjs';
import { backendStates, changeBackends, type RunningHaproxy } from '../haproxy/backends.ts';
import { LoadBalancerError } from '../haproxy/errors.ts';
import { readAnswer, runtimeApiScript, runtimeApiVariables } from '../haproxy/runtime-api.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { Endpoint } from '../seams/endpoint.ts';
import type { DockerContext } from './alive-clusters.ts';
import { networkSettings, staticAddress } from './container-spec.ts';
import { callEngine, repeatUntil } from './engine.ts';
import { ensureContainer, inspectContainer } from './ensure-container.ts';
import { DockerRequestError } from './errors.ts';
import { execInContainer } from './exec.ts';
import { assertOwned, clusterLabels, label } from './labels.ts';
import { loadBalancerName } from './names.ts';
import { ensureClusterNetwork } from './network.ts';
import { buildTarArchive, type ArchiveEntry } from './tar-archive.ts';

/** Timeout for HAProxy's start. Its socket usually opens after some ten milliseconds. */
const startTimeoutMs = 20_000;

/** Runs each cluster's load balancer as a HAProxy container in the cluster's network, with a port on the host's 127.0.0.1. */
export function createDockerEndpoint({ docker, alive }: DockerContext): Endpoint {
  /** @throws OwnedByAnotherError */
  const haproxyIn = (found: Dockerode.ContainerInspectInfo, cluster: ClusterIdentity, signal: AbortSignal): RunningHaproxy => {
    const name = loadBalancerName(cluster);
    assertOwned({ what: `container ${name}`, labels: found.Config.Labels, expected: clusterLabels(cluster) });
    const container = docker.getContainer(found.Id);
    return {
      name,
      async talk(commands) {
        const [command, variables] = [['/bin/sh', '-c', runtimeApiScript], runtimeApiVariables(haproxyPaths, commands)];
        const output = await execInContainer({
          docker,
          container,
          what: `send commands to HAProxy in ${name}`,
          command,
          variables,
          signal,
        });
        return readAnswer(output, { name, log: `docker logs ${name}` });
      },
      async write(slots) {
        const files = await buildTarArchive(haproxyFiles(Number(found.Config.Labels[label.frontendPort]), slots));
        await callEngine(`write the configuration of ${name}`, signal, (options) => container.putArchive(files, { path: '/', ...options }));
      },
    };
  };

  const findHaproxy = async (cluster: ClusterIdentity, signal: AbortSignal): Promise<RunningHaproxy> => {
    const found = await inspectContainer(docker, loadBalancerName(cluster), signal);
    if (found !== undefined) return haproxyIn(found, cluster, signal);
    throw new LoadBalancerError(`${loadBalancerName(cluster)}: the load balancer's container does not exist. Nothing was changed.`);
  };

  const untilAnswering = async (cluster: ClusterIdentity, signal: AbortSignal): Promise<void> => {
    let last: unknown;
    const answers = async (): Promise<boolean> => {
      try {
        await (await findHaproxy(cluster, signal)).talk([]);
        return true;
      } catch (error) {
        if (!(error instanceof DockerRequestError)) throw error;
        last = error;
        return false;
      }
    };
    const what = `start HAProxy in ${loadBalancerName(cluster)}`;
    await repeatUntil({ what, timeoutMs: startTimeoutMs, signal }, answers).catch((error: unknown) => {
      throw error instanceof DockerRequestError ? new LoadBalancerError(`${error.message}: ${String(last)}`, { cause: error }) : error;
    });
  };

  return {
    async ensure(request, signal) {
      const { cluster, apiServerPort } = request;
      await alive.whileAlive(cluster, async () => {
        await ensureClusterNetwork(docker, request, signal);
        const spec = buildLoadBalancerContainer({ ...request, image: haproxyImage });
        const files = [socketFolder, ...haproxyFiles(apiServerPort, new Map())];
        await ensureContainer({ docker, spec, labels: clusterLabels(cluster), files, signal });
        await untilAnswering(cluster, signal);
      });
    },
    async setBackends({ cluster }, backends, signal) {
      await changeBackends(await findHaproxy(cluster, signal), backends, signal);
    },
    async listBackends({ cluster }, signal) {
      const found = await inspectContainer(docker, loadBalancerName(cluster), signal);
      if (found === undefined || found.State.Status === 'exited') return [];
      return backendStates(await haproxyIn(found, cluster, signal).talk([]));
    },
  };
}

/**
 * Describes the load balancer's container. HAProxy gets no capabilities, because it uses only unprivileged ports and
 * its own socket.
 */
export function buildLoadBalancerContainer(
  request: ClusterScope & { readonly apiServerPort: number; readonly image: string },
): Dockerode.ContainerCreateOptions {
  const { cluster, allocation, apiServerPort } = request;
  const name = loadBalancerName(cluster);
  return {
    name,
    Hostname: name,
    Image: request.image,
    Labels: {
      ...clusterLabels(cluster),
      [label.role]: 'load-balancer',
      [label.address]: allocation.loadBalancerAddress,
      [label.apiServerHostPort]: String(allocation.apiServerHostPort),
      [label.frontendPort]: String(apiServerPort),
    },
    Entrypoint: ['haproxy', '-db', '-f', haproxyPaths.config],
    Cmd: [],
    User: '65534:65534',
    ExposedPorts: { [`${apiServerPort}/tcp`]: {} },
    HostConfig: {
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      ...networkSettings(request, { inside: apiServerPort, onHost: allocation.apiServerHostPort }),
    },
    ...staticAddress(request, allocation.loadBalancerAddress),
  };
}

/**
 * Folder of HAProxy's socket, world-writable because HAProxy does not run as root. It is not a tmpfs, because runc resets the mode of a
 * tmpfs when the container restarts.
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
