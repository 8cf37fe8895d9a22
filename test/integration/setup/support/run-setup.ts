import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { versions } from '../../../../api/versions.mjs';
import { scratchOfTest } from '../../../scratch.ts';
import { startMirror, type Mirror } from './mirror.ts';

const setup = fileURLToPath(new URL('../../../../setup/main.mjs', import.meta.url));
const pretend = fileURLToPath(new URL('pretend.mjs', import.meta.url));

type Child = ChildProcessByStdio<null, Readable, Readable>;

export type Host = {
  readonly folder: string;
  readonly cache: string;
  readonly mirror: Mirror;
  /** Adds a program to PATH, given as a shell script. */
  readonly install: (name: string, script: string) => Promise<void>;
  readonly start: (args: readonly string[], env?: NodeJS.ProcessEnv) => Child;
  readonly run: (args: readonly string[], env?: NodeJS.ProcessEnv) => Promise<Outcome>;
};

export type Outcome = { readonly code: number | null; readonly stdout: string; readonly stderr: string };

/** Creates an environment with only Node.js and basic shell tools: its own PATH, home and cache, and an empty mirror. */
export async function makeHost(): Promise<Host> {
  const folder = scratchOfTest();
  const bin = join(folder, 'bin');
  const cache = join(folder, 'cache');
  await mkdir(bin);
  await symlink(process.execPath, join(bin, 'node'));
  for (const name of ['tar', 'gzip']) await symlink(`/usr/bin/${name}`, join(bin, name));
  const mirror = await startMirror(folder);
  onTestFinished(mirror.stop);
  const environment = { PATH: bin, HOME: folder, SLIPWAY_CACHE: cache, NODE_OPTIONS: `--import=${pretend}`, ...mirror.env };
  const start: Host['start'] = (args, env = {}) =>
    spawn(process.execPath, [setup, ...args], { env: { ...environment, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  return {
    folder,
    cache,
    mirror,
    start,
    install: (name, script) => writeFile(join(bin, name), `#!/bin/sh\nPATH=/usr/bin:/bin\n${script}\n`, { mode: 0o755 }),
    run: (args, env) => outcomeOf(start(args, env)),
  };
}

export async function outcomeOf(child: Child): Promise<Outcome> {
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode, stdout, stderr };
}

/** Script of a Go toolchain whose builds create programs that only print "built". */
export const workingGo = `
case "$1" in
  version) echo go version go${versions.go} linux/amd64 ;;
  mod) echo '{}' ;;
  list) case "$*" in *-json*) echo '{"GoMod":"go.mod"}' ;; *) echo example.org/a ;; esac ;;
  build) for last; do :; done; mkdir -p bin; printf '#!/bin/sh\\necho built\\n' >"bin/$(basename "$last")" ;;
esac`;

/** Flags with which set-up provides only Temporal's CLI and kubectl. */
export const twoTools = ['--only', 'tools', '--for-demo'];
