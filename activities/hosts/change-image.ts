import { setTimeout as delay } from 'node:timers/promises';
import type { Host } from '../../domain/hosts/host.ts';
import { restartScript } from '../../domain/hosts/restart-scripts.ts';
import {
  bootImageOnceScript,
  deployImageScript,
  dropImageScript,
  keepImageScript,
  lookAtImageScript,
  pullImageScript,
  readBootedImage,
  trialGraceSeconds,
  type BootedImage,
} from '../../domain/hosts/system/ostree.ts';
import type { ImageChange } from '../seams/machines.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';
import { SshError, SshJumpHostError } from '../ssh/errors.ts';
import { HostImageError } from './errors.ts';
import type { HostDeps } from './inventory.ts';
import { canSetPower } from './power.ts';
import { restartHost } from './restart-host.ts';
import { createRunOnHost } from './run-on-host.ts';

const lookTimeoutMs = 30_000;
const changeTimeoutMs = 30 * 60_000;
const downloadTimeoutMs = 2 * 3_600_000;
const pollMs = 2_000;

type Deps = HostDeps & { readonly now: () => number };
type OnHost = { readonly host: Host; readonly signal: AbortSignal };

/** Runs one part of an update of a host's image, and returns what the host runs afterwards. @throws HostImageError */
export async function changeImage(deps: Deps, on: OnHost, change: ImageChange): Promise<BootedImage> {
  const { image } = change;
  const run = async (what: string, script: string, timeoutMs = changeTimeoutMs): Promise<BootedImage> => {
    await createRunOnHost(deps.runner)(on.host, what, script, { signal: on.signal, timeoutMs });
    return look(deps, on);
  };
  switch (change.part) {
    case 'download':
      await look(deps, on);
      return run(`downloading its image from ${image.url}`, pullImageScript(image), downloadTimeoutMs);
    case 'deploy':
      return run('deploying its image', deployImageScript(image));
    case 'boot':
      return bootOnce(deps, on, change);
    case 'keep':
      return noteImage(deps, on, await run('keeping its image', keepImageScript(image)));
    case 'go back':
      await leaveTrial(deps, on, image.timeoutMs);
      return noteImage(deps, on, await run('removing the new image', dropImageScript(image)));
  }
}

async function bootOnce(deps: Deps, on: OnHost, { image, bootId, until }: Extract<ImageChange, { part: 'boot' }>): Promise<BootedImage> {
  // Waits until the host answers, because only its boot ID shows whether an earlier attempt has run the kexec.
  if ((await waitFor(deps, on, until, () => true))?.bootId === bootId) {
    const options = { signal: on.signal, timeoutMs: changeTimeoutMs };
    await createRunOnHost(deps.runner)(on.host, 'booting the new image', bootImageOnceScript(image), options);
  }
  const booted = await waitFor(deps, on, until, (found) => found.bootId !== bootId);
  if (booted === undefined) throw new HostImageError(`host ${on.host.name} has not answered in time since it was told to boot`);
  return booted;
}

/** Ends a trial boot by a reboot. A silent host is power-cycled if it can be; otherwise its own timer reboots it. */
async function leaveTrial(deps: Deps, on: OnHost, timeoutMs: number): Promise<void> {
  const { host, signal } = on;
  const found = await glance(deps, on);
  if (found?.isTrial === false) return;
  if (found !== undefined) await createRunOnHost(deps.runner)(host, 'restarting', restartScript, { signal, timeoutMs: lookTimeoutMs });
  else if (await canSetPower(deps.inventory, host, 'off')) await restartHost(deps, { host, since: deps.now(), signal });
  // After a cancel, the whole trial may be left, and then the boot of the former image.
  const until = deps.now() + 2 * timeoutMs + trialGraceSeconds * 1000;
  if ((await waitFor(deps, on, until, ({ isTrial }) => !isTrial)) !== undefined) return;
  throw new HostImageError(
    `host ${host.name} has not rebooted in time. Switch it off and on: its boot loader still starts the former image.`,
  );
}

/** Returns undefined if the host does not show what is wanted by `until` (epoch milliseconds). */
async function waitFor(deps: Deps, on: OnHost, until: number, isWanted: (found: BootedImage) => boolean): Promise<BootedImage | undefined> {
  for (;;) {
    const found = await glance(deps, on);
    if (found !== undefined && isWanted(found)) return found;
    if (deps.now() > until) return undefined;
    await delay(pollMs, undefined, { signal: on.signal });
  }
}

/** Like `look`, but returns undefined while the host is away. A host that is shutting down may fail the script. */
async function glance(deps: Deps, on: OnHost): Promise<BootedImage | undefined> {
  return look(deps, on).catch((error: unknown) => {
    on.signal.throwIfAborted();
    if (error instanceof SshJumpHostError) throw error;
    if (error instanceof SshError || error instanceof CommandFailedError || error instanceof HostImageError) return undefined;
    throw error;
  });
}

async function look({ runner }: Deps, { host, signal }: OnHost): Promise<BootedImage> {
  const { stdout } = await createRunOnHost(runner)(host, 'looking at its image', lookAtImageScript, { signal, timeoutMs: lookTimeoutMs });
  const found = readBootedImage(stdout);
  if (!('refused' in found)) return found;
  throw new HostImageError(
    `host ${host.name} cannot take the image of its pool: ${found.refused}. Nothing was changed there. Move it to a pool without an image.`,
  );
}

async function noteImage({ inventory }: Deps, on: OnHost, booted: BootedImage): Promise<BootedImage> {
  await inventory.update(on.host.name, (host) =>
    host.facts === undefined ? host : { ...host, facts: { ...host.facts, image: booted.commit } },
  );
  return booted;
}
