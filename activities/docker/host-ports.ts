import { createServer } from 'node:net';
import type Dockerode from 'dockerode';
import { hostPortRange, listPortCandidates } from '../../domain/network/allocation.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { DockerDeps } from './alive-clusters.ts';
import { claimValue, listClaims, type ClaimScope } from './claims.ts';
import { listContainers } from './ensure-container.ts';
import { AllocationError } from './errors.ts';
import { label } from './labels.ts';

/**
 * Claims a port of 127.0.0.1 for each name, that of a Machine or of the API server. An existing claim is kept.
 * @throws AllocationError if too few ports are free
 */
export async function claimHostPorts(
  { docker, store, host }: DockerDeps,
  cluster: ClusterIdentity,
  names: readonly string[],
  signal?: AbortSignal,
): Promise<Readonly<Record<string, number>>> {
  const scope: ClaimScope = { store, kind: 'ports', host };
  const claims = await listClaims(scope);
  const ports = new Map(claims.filter((claim) => claim.clusterUid === cluster.uid).map((claim) => [claim.name, Number(claim.value)]));
  const missing = names.filter((name) => !ports.has(name));
  if (missing.length > 0) {
    const taken = new Set([...claims.map((claim) => Number(claim.value)), ...(await listPublishedPorts(docker, signal))]);
    const candidates = listPortCandidates(cluster.uid)
      .filter((port) => !taken.has(port))
      .values();
    for (const name of missing) ports.set(name, await claimNext(scope, cluster, name, candidates));
  }
  return Object.fromEntries(names.map((name) => [name, ports.get(name) ?? 0]));
}

async function claimNext(scope: ClaimScope, cluster: ClusterIdentity, name: string, candidates: Iterable<number>): Promise<number> {
  for (const port of candidates) {
    if ((await isBindable(port)) && (await claimValue(scope, { cluster, name, value: String(port) }))) return port;
  }
  throw new AllocationError(
    `cluster ${cluster.name}: no port of 127.0.0.1 between ${hostPortRange.first} and ${hostPortRange.last} is free for ${name}. Nothing was created. Stop the programs that use them (\`ss -ltn\`), or delete clusters, then retry.`,
  );
}

/**
 * Lists the host ports of all containers, including stopped ones and those that another Slipway installation is just creating. Such
 * containers do not listen yet, so their ports would look free in a bind test.
 */
async function listPublishedPorts(docker: Dockerode, signal: AbortSignal | undefined): Promise<readonly number[]> {
  const containers = await listContainers(docker, { label: [] }, signal);
  return containers.flatMap((container) => [
    ...(container.Ports ?? []).map((port) => port.PublicPort),
    ...[label.sshPort, label.apiServerHostPort].map((key) => Number(container.Labels[key] ?? 0)),
  ]);
}

/** True if a server could listen on the port now. Outgoing connections that use the port do not matter. */
async function isBindable(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => server.close(() => resolve(true)));
  });
}
