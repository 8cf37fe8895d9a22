import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { saveEvidence } from './evidence.ts';
import { createInstallation, type Installation } from './installation.ts';
import { note } from './note.ts';

/** Stops an installation, and starts a new one that has only its backups. `key` is the path of the exported backup key. */
export async function loseInstallation(lost: Installation): Promise<{ readonly installation: Installation; readonly key: string }> {
  const installation = await createInstallation(`${lost.name}-new`);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') note(`evidence of the new installation: ${await saveEvidence(installation)}`);
    await installation.remove();
  });
  const key = join(installation.home.root, 'exported.json');
  await lost.succeed(['backup', 'key', 'export', '-f', key]);
  await lost.succeed(['down']);
  await cp(join(lost.home.root, 'backups'), join(installation.home.root, 'backups'), { recursive: true });
  await installation.up();
  return { installation, key };
}
