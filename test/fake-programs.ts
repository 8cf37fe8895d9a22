import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratchOfTest } from './scratch.ts';

/** Returns an environment in which these shell scripts replace the programs of the same names, until the test ends. */
export function fakePrograms(scripts: Readonly<Record<string, string>>, folder = scratchOfTest()): { readonly PATH: string } {
  for (const [name, script] of Object.entries(scripts)) writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
}
