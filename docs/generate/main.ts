import { writeFileSync } from 'node:fs';
import { references } from './references.ts';
import { writeStoredFormat } from './stored-format.ts';

/** Writes the generated pages and files for `npm run docs`. */
for (const [path, print] of Object.entries(references)) {
  writeFileSync(new URL(`../${path}`, import.meta.url), await print());
  process.stdout.write(`docs/${path}\n`);
}
writeStoredFormat();
