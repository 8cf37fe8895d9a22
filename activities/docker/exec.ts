import { PassThrough, type Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import type Dockerode from 'dockerode';
import { createOutputTail } from '../ssh/output-tail.ts';
import { callEngine } from './engine.ts';
import { DockerRequestError } from './errors.ts';

/** Number of bytes kept of the output of a command in a container. Slipway's commands print a few KiB. */
const maxOutputBytes = 1024 * 1024;

/**
 * Runs a command in a running container and returns its output. Pass changing values in `variables`, which become
 * environment variables and need no quoting.
 * @throws DockerRequestError also if the exit status is not 0
 */
export async function execInContainer(request: {
  readonly docker: Dockerode;
  readonly container: Dockerode.Container;
  readonly what: string;
  readonly command: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}): Promise<string> {
  const { docker, container, what, variables = {}, signal } = request;
  const exec = await callEngine(what, signal, (options) =>
    container.exec({
      Cmd: [...request.command],
      Env: Object.entries(variables).map(([name, value]) => `${name}=${value}`),
      AttachStdout: true,
      AttachStderr: true,
      ...options,
    }),
  );
  return callEngine(what, signal, async (options) => {
    const stream = await exec.start({ hijack: true, stdin: false, ...options });
    return whileAttached(stream, options.abortSignal, async () => {
      const [output, problems] = await readOutput(docker, stream);
      const { ExitCode } = await exec.inspect(options);
      if (ExitCode === 0) return output;
      throw new DockerRequestError(`${what}: the command ended with status ${ExitCode}: ${problems.trim().slice(-2000)}`);
    });
  });
}

/** Calls `work`, and ends the connection to a command in a container if the signal aborts meanwhile. */
export async function whileAttached<T>(attached: Duplex, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const stop = (): void => void attached.destroy();
  signal.addEventListener('abort', stop, { once: true });
  try {
    return await work();
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

/** Returns standard output and standard error of a command in a container, once it has ended. */
export async function readOutput(docker: Dockerode, attached: Duplex): Promise<readonly [string, string]> {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const texts = Promise.all([collect(stdout), collect(stderr)]);
  docker.modem.demuxStream(attached, stdout, stderr);
  await finished(attached, { writable: false }).finally(() => {
    stdout.end();
    stderr.end();
  });
  return texts;
}

async function collect(stream: PassThrough): Promise<string> {
  const tail = createOutputTail(maxOutputBytes);
  await finished(stream.on('data', tail.append));
  return tail.text();
}
