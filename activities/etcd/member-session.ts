import { connect as connectHttp2 } from 'node:http2';
import { duplexPair } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { etcdPki } from './etcdctl.ts';

export type MemberRunner = Pick<CommandRunner, 'run' | 'stream'>;

/** Joins standard input and output to etcd's port. sshd could do that itself, but hardened hosts forbid forwarding. */
const relay = `exec bash -c 'exec 3<>/dev/tcp/127.0.0.1/2379 || exit; cat <&0 >&3 & cat <&3 & wait -n; kill $(jobs -p) 2>/dev/null'`;

const loginTimeoutMs = 4_000;
const windowBytes = 4 * 1024 * 1024;
/** A gRPC message begins with a flag and its length. */
const PREFIX_BYTES = 5;
const largestMessageMiB = 256;

/**
 * Opens a gRPC session with the etcd member on a Machine, through SSH and with that Machine's certificate. It ends when the signal aborts.
 * grpc-js cannot use a connection that it has not made itself.
 */
export async function openMemberSession(runner: MemberRunner, via: SshTarget, signal: AbortSignal, onBytes: () => void) {
  const failure = (reason: string) => new Error(`etcd on Machine ${via.machine} does not answer: ${lastLines(scrub(reason), 1)}`);
  const files = await runner.run(via, `cd ${etcdPki} && cat ca.crt && echo '#' && cat server.crt server.key`, {
    signal,
    timeoutMs: loginTimeoutMs,
  });
  const [ca, own] = files.stdout.split('#');
  if (files.exitCode !== 0) throw failure(files.stderr);

  const [near, far] = duplexPair();
  const socket = connectTls({ socket: near, ca, cert: own, key: own, servername: 'localhost', ALPNProtocols: ['h2'] });
  const session = connectHttp2('https://localhost', { createConnection: () => socket, settings: { initialWindowSize: windowBytes } });
  session.once('connect', () => session.setLocalWindowSize(windowBytes));
  let problem: unknown;
  for (const each of [near, far, socket, session]) each.on('error', (error: Error) => (problem ??= failure(error.message)));
  const onChunk = async (chunk: Uint8Array): Promise<void> => {
    onBytes();
    far.write(chunk);
  };
  const end = (error: unknown): void => {
    problem ??= error;
    for (const each of [session, socket, far]) each.destroy();
  };
  runner
    .stream(via, relay, { signal, input: far, onChunk })
    .then(({ stderr }) => end(failure(stderr || 'it has closed the connection')), end);

  /** Yields the answers to a call. They end with an error, also if the member loses its leader: it would otherwise look idle. */
  return async function* call(path: string, request: Uint8Array, { staysOpen = false } = {}): AsyncGenerator<Buffer, never> {
    if (session.destroyed) throw problem;
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      hasleader: 'true',
    });
    let said = 'it has ended the call';
    for (const event of ['response', 'trailers']) stream.on(event, (headers) => (said = headers['grpc-message'] ?? said));
    const framed = Buffer.concat([Buffer.alloc(PREFIX_BYTES), request]);
    framed.writeUInt32BE(request.length, 1);
    stream[staysOpen ? 'write' : 'end'](framed);
    try {
      yield* readMessages(stream);
    } catch (error) {
      throw problem ?? error;
    }
    throw problem ?? failure(said);
  };
}

/** A message may have many megabytes, so its chunks are joined only once. */
async function* readMessages(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [chunks, bytes, needed]: [Buffer[], number, number] = [[], 0, PREFIX_BYTES];
  for await (const chunk of stream) {
    chunks.push(chunk);
    if ((bytes += chunk.length) < needed) continue;
    let rest = Buffer.concat(chunks);
    while (rest.length >= (needed = PREFIX_BYTES + (rest.length < PREFIX_BYTES ? 0 : rest.readUInt32BE(1)))) {
      yield rest.subarray(PREFIX_BYTES, needed);
      rest = rest.subarray(needed);
    }
    if (needed > largestMessageMiB * 2 ** 20) throw new Error(`etcd has answered with more than ${largestMessageMiB} MiB at once`);
    [chunks, bytes] = [[rest], rest.length];
  }
}
