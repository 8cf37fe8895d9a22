import type Dockerode from 'dockerode';
import { callEngine, findInEngine, hasStatus, repeatUntil, unlessStatus } from './engine.ts';
import { AllocationError } from './errors.ts';
import { assertOwned, type Labels } from './labels.ts';
import { buildTarArchive, type ArchiveEntry } from './tar-archive.ts';

type WantedContainer = {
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
 * Timeout for creating a container. It also covers waiting for a parallel attempt, whose container has its name reserved but stays
 * invisible until Docker has filled its volume.
 */
const timeoutMs = 40_000;

/**
 * Creates or starts a container unless it is running. Also finishes a container that an interrupted attempt left incomplete.
 * @throws OwnedByAnotherError | AllocationError | DockerRequestError
 */
export async function ensureContainer({ docker, spec, labels, files, signal }: WantedContainer): Promise<void> {
  const name = spec.name ?? '';

  const create = async (): Promise<Dockerode.ContainerInspectInfo | undefined> => {
    const creating = callEngine(`create container ${name}`, signal, (options) => docker.createContainer({ ...spec, ...options }));
    // HTTP status 409 means that a parallel attempt is creating a container of this name. The next pass inspects that one.
    return (await unlessStatus([409], creating)) && inspectContainer(docker, name, signal);
  };

  await repeatUntil({ what: `make container ${name}`, timeoutMs, signal }, async () => {
    const found = (await inspectContainer(docker, name, signal)) ?? (await create());
    if (found === undefined) return false;
    assertOwned({ what: `container ${name}`, labels: found.Config.Labels, expected: labels });
    const container = docker.getContainer(found.Id);
    switch (found.State.Status) {
      case 'running':
      case 'restarting':
        return true;
      case 'paused':
        await callEngine(`unpause container ${name}`, signal, (options) => container.unpause(options));
        return true;
      case 'created':
        await callEngine(`write files into container ${name}`, signal, async (options) =>
          container.putArchive(await buildTarArchive(files), { path: '/', ...options }),
        );
        return startContainer(container, name, signal);
      case 'exited':
        return startContainer(container, name, signal);
      default:
        // A container in the state "removing" or "dead" can never start again, so Slipway removes it and creates a new one.
        await removeContainer(container, name, signal);
        await findInEngine(`wait until container ${name} is gone`, signal, (options) =>
          container.wait({ condition: 'removed', ...options }),
        );
        return false;
    }
  });
}

/** Returns the state of the container of this name, or undefined if there is none. */
export function inspectContainer(
  docker: Dockerode,
  name: string,
  signal: AbortSignal,
): Promise<Dockerode.ContainerInspectInfo | undefined> {
  return findInEngine(`look at container ${name}`, signal, (options) => docker.getContainer(name).inspect(options));
}

/** Lists all containers with these labels, running or not. */
export function listContainers(docker: Dockerode, filters: { label: string[] }, signal?: AbortSignal): Promise<Dockerode.ContainerInfo[]> {
  return callEngine('list containers', signal, (options) => docker.listContainers({ all: true, filters, ...options }));
}

/** Starts a container. Fails if another program uses one of its host ports. @throws AllocationError */
export async function startContainer(container: Dockerode.Container, name: string, signal: AbortSignal): Promise<true> {
  try {
    await callEngine(`start container ${name}`, signal, (options) => container.start(options));
    return true;
  } catch (error) {
    // HTTP status 304 means that another attempt has started the container.
    if (hasStatus(error, 304)) return true;
    const message = String(error);
    if (!/port is already allocated|address already in use/i.test(message)) throw error;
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
export async function removeContainer(container: Dockerode.Container, name: string, signal: AbortSignal): Promise<void> {
  const removing = callEngine(`remove container ${name}`, signal, (options) => container.remove({ force: true, v: true, ...options }));
  // HTTP status 404 means that the container is gone, 409 that its removal is in progress.
  await unlessStatus([404, 409], removing);
}
