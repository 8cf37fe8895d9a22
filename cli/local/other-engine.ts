import { describeEndpoint, dockerEndpoint } from '../../node-image/docker-endpoint.mjs';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { messageOf } from '../errors.ts';

/**
 * Returns the Docker engine that the docker command and set-up would use now, if it differs from the one that this host's worker chose
 * at its start. undefined if both are the same.
 */
export function otherEngineHere({ dockerEndpoint: used }: InstallationDescription): string | undefined {
  if (used === undefined) return undefined;
  try {
    const here = describeEndpoint(dockerEndpoint());
    return here === used ? undefined : here;
  } catch (error) {
    return messageOf(error);
  }
}
