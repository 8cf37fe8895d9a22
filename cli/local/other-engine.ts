import { describeEndpoint, dockerEndpoint } from '../../node-image/docker-endpoint.mjs';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';

/**
 * Returns the Docker engine that the docker command and set-up would use now, if it differs from the one that the worker chose
 * at its start. undefined if both are the same, or if the worker runs on another host.
 */
export function otherEngineHere(
  { dockerEndpoint: used }: Pick<InstallationDescription, 'dockerEndpoint'>,
  isLocal: boolean,
): string | undefined {
  if (used === undefined || !isLocal) return undefined;
  try {
    const here = describeEndpoint(dockerEndpoint());
    return here === used ? undefined : here;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
