import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { readdir, readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll } from 'vitest';
import { docker } from './docker.ts';
import { saveEvidence } from './evidence.ts';
import { createInstallation, type Installation, homePrefix, removeHome } from './installation.ts';
import { note } from './note.ts';
import { isGone, ownerLabel } from './owner.ts';

/**
 * Provides an installation for all tests of a file, started before the first and removed after the last. After a
 * failed test, it first saves evidence and prints its path. `env` has further variables for its worker. With `isUp` false,
 * the test starts it.
 */
export function useInstallation(name: string, env?: NodeJS.ProcessEnv, { isUp = true } = {}): () => Installation {
  let installation: Installation | undefined;
  beforeAll(async () => {
    await sweepAbandoned();
    installation = await createInstallation(name);
    if (!isUp) return;
    await installation.up(env);
    note(`installation ${name} is up: ${installation.home.root}`);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state !== 'fail' || installation === undefined) return;
    // Vitest prints errors only at the end of a run, which may be far off.
    for (const { message } of task.result.errors ?? []) note(`failed: ${message}`);
    note(`evidence of "${task.name}": ${await saveEvidence(installation)}`);
  });
  afterAll(async () => {
    await installation?.remove();
  });
  return () => {
    if (installation === undefined) throw new Error('the installation did not come up');
    return installation;
  };
}

/** Removes homes and Docker objects of earlier test runs whose process is gone. */
async function sweepAbandoned(): Promise<void> {
  const homes = (await readdir(tmpdir())).filter((entry) => entry.startsWith(homePrefix));
  for (const home of homes.map((entry) => join(tmpdir(), entry))) {
    if (!isGone(await readFile(join(home, 'owner.json'), 'utf8').catch(() => ''))) continue;
    note(`clearing away ${home}: its test run is gone`);
    await removeHome(home);
  }
  await sweepHosts();
}

async function sweepHosts(): Promise<void> {
  const filters = { label: [ownerLabel] };
  for (const { Id, Names, Labels } of await docker.listContainers({ all: true, filters })) {
    if (!isGone(Labels[ownerLabel] ?? '')) continue;
    note(`clearing away ${Names.join(' ')}: its test run is gone`);
    await docker.getContainer(Id).remove({ force: true, v: true });
  }
  for (const { Id, Labels } of await docker.listNetworks({ filters })) {
    if (isGone(Labels?.[ownerLabel] ?? '')) await docker.getNetwork(Id).remove();
  }
}
