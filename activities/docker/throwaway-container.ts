import type Dockerode from 'dockerode';
import { callEngine } from './engine.ts';
import { label, type Labels } from './labels.ts';

export type ThrowawayRun = {
  readonly docker: Dockerode;
  readonly image: string;
  readonly command: readonly string[];
  readonly hostConfig: Dockerode.HostConfig;
  /**
   * Labels of the cluster for which the container runs. If a killed worker leaves the container behind, it is deleted
   * with the cluster.
   */
  readonly labels: Labels;
  readonly signal: AbortSignal;
};

/**
 * Runs a command in a temporary container on the engine's host and always removes the container.
 * @returns its output, with standard output and standard error mixed
 * @throws DockerRequestError if the engine cannot create or start the container
 */
export async function runThrowaway(run: ThrowawayRun): Promise<string> {
  const { docker, signal } = run;
  const container = await callEngine(`create a container of ${run.image}`, signal, (options) =>
    docker.createContainer({
      Image: run.image,
      Entrypoint: [...run.command],
      Cmd: [],
      // With a terminal, Docker's log is plain text instead of a multiplexed stream.
      Tty: true,
      Labels: { ...run.labels, [label.role]: 'probe' },
      HostConfig: {
        NetworkMode: 'none',
        // The engine's default log driver may not support reading logs.
        LogConfig: { Type: 'json-file', Config: {} },
        ...run.hostConfig,
        // Mounts a tmpfs on /var, because Docker would otherwise fill and delete the volume that the Machine image declares there.
        Mounts: [{ Type: 'tmpfs', Source: '', Target: '/var' }, ...(run.hostConfig.Mounts ?? [])],
      },
      ...options,
    }),
  );
  try {
    await callEngine(`start a container of ${run.image}`, signal, (options) => container.start(options));
    await callEngine(`wait for a container of ${run.image}`, signal, (options) => container.wait(options));
    const log = await callEngine(`read the log of a container of ${run.image}`, signal, (options) =>
      container.logs({ stdout: true, stderr: true, follow: false, ...options }),
    );
    return log.toString('utf8').replaceAll('\r', '');
  } finally {
    await callEngine('remove a temporary container', undefined, () => container.remove({ force: true, v: true }));
  }
}
