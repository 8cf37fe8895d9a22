import { dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const self = fileURLToPath(import.meta.url);

/** Root folder of the checkout, or of a package's built files. Both have the same structure. */
export const productRoot = dirname(dirname(dirname(self)));

/** Returns the path of one of Slipway's programs: TypeScript in a checkout, JavaScript in a package. */
export function ownProgram(folder: 'workers' | 'simulator', name: 'main' | 'store-tool' | 'move-tool' = 'main'): string {
  return join(productRoot, folder, `${name}${extname(self)}`);
}
