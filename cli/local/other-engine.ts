import { messageOf } from '../../client/errors.ts';
import { describeEndpoint, dockerEndpoint } from '../../config/docker-endpoint.mjs';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';

/** Returns the Docker engine that the user's environment selects, if the local worker uses a different one; otherwise undefined. */
export function otherEngineHere({ dockerEndpoint: used }: InstallationDescription): string | undefined {
  if (used === undefined) return undefined;
  try {
    const here = describeEndpoint(dockerEndpoint());
    return here === used ? undefined : here;
  } catch (error) {
    return messageOf(error);
  }
}
