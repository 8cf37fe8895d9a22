// @ts-check
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Runs a provisioner's built files in an installed package, and its sources (Node.js 24 or later) in a checkout.
 * @param {string} name the provisioner's folder, such as hetzner
 */
export async function startProvisioner(name) {
  const sources = new URL(`${name}/main.ts`, import.meta.url);
  if (!existsSync(sources)) {
    await import(new URL(`../dist/provisioners/${name}/main.js`, import.meta.url).href);
  } else if (Number.parseInt(process.versions.node, 10) >= 24) {
    await import(sources.href);
  } else {
    const { runWithNode24 } = await import('../packaging/node-24.mjs');
    await runWithNode24(fileURLToPath(sources));
  }
}
