import { cp, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inject } from 'vitest';
import { productRoot } from '../../../client/local/own-program.ts';

const sources =
  'activities api cli client config domain packaging setup simulator stored workers workflows package.json test/workflow/stories';

/** Copies this checkout to `root` with a `workflowGeneration` that is higher by `steps`. The copy plays a newer version of Slipway. */
export async function makeNewerVersion(root: string, steps: number): Promise<void> {
  for (const path of sources.split(' ')) await cp(join(productRoot, path), join(root, path), { recursive: true });
  await symlink(join(productRoot, 'node_modules'), join(root, 'node_modules'));
  // A worker takes a prebuilt bundle of the workflows, as in a release. Bundling them again would take a quarter of a minute.
  await cp(inject('workflowBundle'), join(root, 'workflow-bundle.js'));
  for (const path of ['workflows/contracts/contracts.ts', 'workflow-bundle.js'].map((each) => join(root, each))) {
    const text = await readFile(path, 'utf8');
    const newer = text.replace(/(?<=const workflowGeneration = )\d+/, (generation) => String(Number(generation) + steps));
    if (newer === text) throw new Error(`${path} does not define workflowGeneration`);
    await writeFile(path, newer);
  }
}
