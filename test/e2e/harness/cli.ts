import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { fileURLToPath } from 'node:url';
import { note } from './note.ts';

const bin = fileURLToPath(new URL('../../../cli/bin.mjs', import.meta.url));

export type CliResult = {
  readonly args: readonly string[];
  /** Exit code; 128 + n after signal n. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
};

export type RunningCli = {
  readonly pid: number;
  readonly ended: Promise<CliResult>;
  /** Returns what the command has written to standard error so far. */
  readonly story: () => string;
  readonly kill: (signal: NodeJS.Signals) => void;
};

export type CliOptions = {
  readonly stdin?: string;
  /** Environment variables in addition to those of the installation. */
  readonly env?: NodeJS.ProcessEnv;
  /** Path of the `slipway` program to run instead of this checkout's. */
  readonly command?: string;
  readonly cwd?: string;
  /** Program and arguments to put before the `slipway` command, such as nsenter. */
  readonly enter?: readonly string[];
  /** Milliseconds without output after which the command gets SIGKILL, however long it has run. Its exit code is then 137. */
  readonly silenceMs?: number;
};

/** Starts the product's command line as a separate process, with no other environment than `env`. */
export function startCli(env: NodeJS.ProcessEnv, args: readonly string[], options: CliOptions = {}): RunningCli {
  const { stdin, command = bin, cwd = process.cwd(), silenceMs = 600_000 } = options;
  const [program, ...before] = [...(options.enter ?? []), process.execPath];
  const child = spawn(program, [...before, command, ...args], { env, cwd, stdio: ['pipe', 'pipe', 'pipe'] });
  // If a command ends before it has read all its input, only its exit code matters.
  child.stdin.on('error', () => undefined);
  child.stdin.end(stdin ?? '');
  const silence = setTimeout(() => child.kill('SIGKILL'), silenceMs);
  const tell = tellNowAndThen(args[0] ?? '');
  const hear = (chunk: Buffer): void => {
    // A command whose operation hangs still prints reminders.
    if (!chunk.includes(' is still Running')) silence.refresh();
    tell(chunk);
  };
  const out = collect(child.stdout.on('data', hear));
  const err = collect(child.stderr.on('data', hear));
  return {
    pid: child.pid ?? 0,
    ended: untilEnded(child)
      .finally(() => clearTimeout(silence))
      .then((code) => ({ args, code, stdout: out(), stderr: err() })),
    story: err,
    kill: (signal) => void child.kill(signal),
  };
}

/** Prints a line every two minutes, to show that a long command is still running. */
function tellNowAndThen(command: string): (chunk: Buffer) => void {
  let toldAt = Date.now();
  return (chunk) => {
    if (Date.now() - toldAt < 120_000) return;
    toldAt = Date.now();
    note(`${command}: ${chunk.toString('utf8').trimEnd().split('\n').at(-1)?.slice(0, 200)}`);
  };
}

function collect(stream: NodeJS.ReadableStream): () => string {
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  return () => Buffer.concat(chunks).toString('utf8');
}

async function untilEnded(child: ChildProcess): Promise<number> {
  await once(child, 'close');
  return child.exitCode ?? 128 + (constants.signals[child.signalCode ?? 'SIGKILL'] ?? 0);
}
