import type Dockerode from 'dockerode';
import { callEngine, findInEngine, hasStatus, repeatUntil } from './engine.ts';
import { AllocationError } from './errors.ts';
import { assertOwned, type Labels } from './labels.ts';
import { buildTarArchive, type ArchiveEntry } from './tar-archive.ts';

export type WantedContainer = {
  readonly docker: Dockerode;
  readonly spec: Dockerode.ContainerCreateOptions;
  /** Labels that an existing container of this name must have to be accepted. */
  readonly labels: Labels;
  /**
   * Files copied into the container before its first start. Later starts do not overwrite them, because they may have been changed on
   * purpose.
   */
  readonly files: readonly ArchiveEntry[];
  readonly signal: AbortSignal;
};

/**
 * Timeout for creating a container. Docker reserves the name when creation starts, but shows the container only after
 * its volume is filled. A parallel attempt has to wait that long.
 */
const timeoutMs = 40_000;

/**
 * Makes sure that the container exists and runs: creates it, finishes what a killed attempt left half-made, or starts
 * it. Changes nothing if it runs.
 * @throws OwnedByAnotherError | AllocationError | DockerRequestError
 */
export async function ensureContainer(wanted: WantedContainer): Promise<void> {
  const { docker, signal } = wanted;
  const name = wanted.spec.name ?? '';
  await repeatUntil({ what: `make container ${name}`, timeoutMs, signal }, async () => {
    const found = (await inspect(wanted)) ?? ((await create(wanted)) ? await inspect(wanted) : undefined);
    if (found === undefined) return false;
    assertOwned({ what: `container ${name}`, labels: found.Config.Labels, expected: wanted.labels });
    return bringUp(wanted, docker.getContainer(found.Id), found.State.Status);
  });
}

async function inspect(wanted: WantedContainer): Promise<Dockerode.ContainerInspectInfo | undefined> {
  const name = wanted.spec.name ?? '';
  return findInEngine(`look at container ${name}`, wanted.signal, (options) => wanted.docker.getContainer(name).inspect(options));
}

/** Creates the container. Returns false if a parallel attempt is creating one of this name; the caller then inspects that one. */
async function create(wanted: WantedContainer): Promise<boolean> {
  const name = wanted.spec.name ?? '';
  try {
    await callEngine(`create container ${name}`, wanted.signal, (options) => wanted.docker.createContainer({ ...wanted.spec, ...options }));
    return true;
  } catch (error) {
    if (!hasStatus(error, 409)) throw error;
    return false;
  }
}

/** Gets an existing container running. Returns false if the caller has to inspect the container again. */
async function bringUp(wanted: WantedContainer, container: Dockerode.Container, status: string): Promise<boolean> {
  const name = wanted.spec.name ?? '';
  switch (status) {
    case 'running':
    case 'restarting':
      return true;
    case 'paused':
      await callEngine(`unpause container ${name}`, wanted.signal, (options) => container.unpause(options));
      return true;
    case 'created':
      await callEngine(`write files into container ${name}`, wanted.signal, async (options) =>
        container.putArchive(await buildTarArchive(wanted.files), { path: '/', ...options }),
      );
      return startContainer({ container, name, signal: wanted.signal });
    case 'exited':
      return startContainer({ container, name, signal: wanted.signal });
    default:
      // States "removing" and "dead" cannot be left, so the container is removed and created again.
      await removeContainer({ container, name, signal: wanted.signal });
      await findInEngine(`wait until container ${name} is gone`, wanted.signal, (options) =>
        container.wait({ condition: 'removed', ...options }),
      );
      return false;
  }
}

/** Starts a container. Fails if another program uses one of its host ports. @throws AllocationError */
export async function startContainer({
  container,
  name,
  signal,
}: {
  readonly container: Dockerode.Container;
  readonly name: string;
  readonly signal: AbortSignal;
}): Promise<boolean> {
  try {
    await callEngine(`start container ${name}`, signal, (options) => container.start(options));
    return true;
  } catch (error) {
    // HTTP status 304 means that another attempt has started the container.
    if (hasStatus(error, 304)) return true;
    const message = String(error);
    if (!/port is already allocated|address already in use|Address already in use/i.test(message)) throw error;
    throw new AllocationError(
      `${message}. The container was created, but not started. A Machine's ports and addresses cannot change: stop the program that uses them, then retry.`,
      { cause: error },
    );
  }
}

/**
 * Kills and removes a container with its anonymous volumes. Machines are drained before, so nothing needs a graceful
 * stop.
 */
export async function removeContainer(request: {
  readonly container: Dockerode.Container;
  readonly name: string;
  readonly signal: AbortSignal | undefined;
}): Promise<void> {
  try {
    await callEngine(`remove container ${request.name}`, request.signal, (options) =>
      request.container.remove({ force: true, v: true, ...options }),
    );
  } catch (error) {
    // HTTP status 404 means that the container is gone, 409 that its removal is in progress.
    if (!hasStatus(error, 404, 409)) throw error;
  }
}
