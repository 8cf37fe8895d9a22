import { describeEndpoint, dockerEndpoint } from '../../node-image/docker-endpoint.mjs';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { messageOf } from '../errors.ts';

/**
 * Returns the Docker engine that `docker` and `slipway setup` would use now, if the local worker was started with another engine. Otherwise
 * returns undefined.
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
