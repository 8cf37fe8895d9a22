import type Dockerode from 'dockerode';
import { z } from 'zod';
import { callEngine } from './engine.ts';
import { isEngineUnusable } from './errors.ts';
import { listNodeVersions } from './check-images.ts';

/** Timeout for asking the Docker engine for its version and images. Must be shorter than the CLI's wait for the answer. */
const patienceMs = 5_000;

export type EngineDescription = {
  /** Version of the Docker engine. Undefined if no engine answers. */
  readonly dockerVersion?: string;
  /** Why no engine answers, and how to fix that. Simulated clusters work without an engine. */
  readonly dockerProblem?: string;
  /** Kubernetes versions for which the engine has a Machine image. */
  readonly kubernetesVersions: readonly string[];
};

/**
 * Returns a Docker engine's identity, "lab-1/PFEF:4USW:…", or undefined if no engine answers. It includes the host's name, because cloned
 * virtual machines share their engine's ID.
 */
export async function identifyEngine(docker: Dockerode): Promise<string | undefined> {
  try {
    const { Name, ID } = z
      .object({ Name: z.string(), ID: z.string() })
      .parse(await callEngine('ask Docker for its ID', undefined, () => docker.info()));
    return `${Name}/${ID}`;
  } catch (error) {
    if (isEngineUnusable(error)) return undefined;
    throw error;
  }
}

/**
 * Returns the engine's version and Machine images. If the engine does not answer, says so in `dockerProblem` instead of
 * failing.
 */
export async function describeEngine(docker: Dockerode, timeoutMs = patienceMs): Promise<EngineDescription> {
  const deadline = AbortSignal.timeout(timeoutMs);
  try {
    const { Version } = await callEngine('ask Docker for its version', deadline, () => docker.version());
    return { dockerVersion: Version, kubernetesVersions: await listNodeVersions(docker, deadline) };
  } catch (error) {
    if (deadline.aborted) return { dockerProblem: `the Docker engine has not answered for ${timeoutMs / 1000} s`, kubernetesVersions: [] };
    if (isEngineUnusable(error)) return { dockerProblem: error.message, kubernetesVersions: [] };
    throw error;
  }
}
