import { spawn, type ChildProcess } from 'node:child_process';
import { connect, createServer, type Server, type Socket } from 'node:net';
import ssh2, { type ServerChannel } from 'ssh2';
import type { SshTarget } from '../../../activities/seams/command-runner.ts';
import { listen } from '../../listen.ts';

export type KeyPair = { readonly privateKey: string; readonly publicKey: string };

export function createKeyPair(type: 'ed25519' | 'ecdsa' = 'ed25519'): KeyPair {
  const made = type === 'ed25519' ? ssh2.utils.generateKeyPairSync('ed25519') : ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 });
  return { privateKey: made.private, publicKey: made.public };
}

function portOf(server: Server): number {
  const address = server.address();
  if (address === null || typeof address === 'string') {
    throw new Error('the server listens on no TCP port');
  }
  return address.port;
}

export type InProcessServer = {
  readonly target: SshTarget;
  readonly hostKey: KeyPair;
  readonly clientKey: KeyPair;
  /** Returns the number of connections accepted so far. */
  readonly accepted: () => number;
  readonly openSessions: () => number;
  /** Closes every connection at once, as a killed sshd does. */
  readonly dropConnections: () => void;
  /** Ignores all further data on the open connections, as a frozen machine does. */
  readonly freeze: () => void;
  /** Refuses all later sessions, as sshd does with MaxSessions. */
  readonly refuseSessions: () => void;
  readonly close: () => Promise<void>;
};

type ServerOptions = {
  readonly env?: NodeJS.ProcessEnv;
  readonly hostKey?: KeyPair;
  /** The only user who may log in to the test's SSH server. */
  readonly user?: string;
  /** Accepted key as a line of authorized_keys; undefined: the server's own client key. */
  readonly authorizedKey?: string;
  /** A host name that the server forwards to 127.0.0.1, as a jump host. Undefined: it refuses to forward. */
  readonly forwards?: string;
  /** A listening TCP server on which to serve SSH; undefined: a new one is started. */
  readonly server?: Server;
};

/** Starts a real SSH server in this process, which runs commands with the local `sh`. */
export async function startInProcessServer(options: ServerOptions = {}): Promise<InProcessServer> {
  const { env = {}, hostKey = createKeyPair(), user = 'root', server = createServer() } = options;
  const clientKey = createKeyPair();
  const allowed = ssh2.utils.parseKey(options.authorizedKey ?? clientKey.publicKey);
  if (allowed instanceof Error) {
    throw allowed;
  }
  const sockets = new Set<Socket>();
  const children = new Set<ChildProcess>();
  let accepted = 0;
  let openSessions = 0;
  let refusing = false;

  const runCommand = (channel: ServerChannel, command: string): void => {
    openSessions += 1;
    const child = spawn('sh', ['-c', command], { env: { ...process.env, ...env } });
    children.add(child);
    channel.pipe(child.stdin);
    child.stdin.on('error', () => undefined);
    channel.on('error', () => undefined);
    child.stdout.pipe(channel, { end: false });
    child.stderr.pipe(channel.stderr, { end: false });
    channel.on('close', () => {
      openSessions -= 1;
      // When the channel closes, the server closes the command's pipes but sends it no signal, as sshd does.
      child.stdout.destroy();
      child.stderr.destroy();
      child.stdin.destroy();
    });
    child.on('close', (code, signal) => {
      children.delete(child);
      if (signal === null) {
        channel.exit(code ?? 255);
      } else {
        channel.exit(signal.slice(3), false, '');
      }
      channel.end();
    });
  };

  const ssh = new ssh2.Server({ hostKeys: [hostKey.privateKey] }, (connection) => {
    accepted += 1;
    connection.on('error', () => undefined);
    connection.on('authentication', (context) => {
      if (context.username !== user || context.method !== 'publickey' || !context.key.data.equals(allowed.getPublicSSH())) {
        context.reject(['publickey']);
      } else if (context.signature === undefined || context.blob === undefined) {
        context.accept();
      } else if (allowed.verify(context.blob, context.signature, context.hashAlgo)) {
        context.accept();
      } else {
        context.reject();
      }
    });
    if (options.forwards !== undefined) {
      connection.on('tcpip', (accept, reject, { destIP, destPort }) => {
        if (destIP !== options.forwards) return reject();
        const socket = connect(destPort, '127.0.0.1').once('error', reject);
        sockets.add(socket);
        return socket.once('connect', () => {
          const channel = accept();
          channel.pipe(socket.off('error', reject).on('error', () => channel.close())).pipe(channel);
        });
      });
    }
    connection.on('session', (accept, reject) => {
      if (refusing) {
        reject();
        return;
      }
      accept().on('exec', (acceptExec, _reject, { command }) => runCommand(acceptExec(), command));
    });
  });
  server.on('connection', (socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    ssh.injectSocket(socket);
  });
  const port = server.listening ? portOf(server) : await listen(server);

  const dropConnections = (): void => sockets.forEach((socket) => socket.destroy());
  return {
    target: { clusterUid: 'cluster-1', machine: 'demo-cp-x2f9', machineUid: 'machine-1', host: '127.0.0.1', port, user },
    hostKey,
    clientKey,
    accepted: () => accepted,
    openSessions: () => openSessions,
    dropConnections,
    freeze: () => sockets.forEach((socket) => socket.removeAllListeners('data')),
    refuseSessions: () => {
      refusing = true;
    },
    close: async () => {
      dropConnections();
      for (const child of children) {
        child.kill('SIGKILL');
      }
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
