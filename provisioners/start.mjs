// @ts-check
import { existsSync } from 'node:fs';
import { exitOnOldNode } from '../api/node-version.mjs';

/**
 * Runs a provisioner's built files in an installed package, and its sources in a checkout.
 * @param {string} name the provisioner's folder, such as hetzner
 */
export async function startProvisioner(name) {
  exitOnOldNode();
  const sources = new URL(`${name}/main.ts`, import.meta.url);
  const built = new URL(`../dist/provisioners/${name}/main.js`, import.meta.url);
  await import((existsSync(sources) ? sources : built).href);
}
