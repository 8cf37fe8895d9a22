#!/usr/bin/env node
// @ts-check
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Entry point of slipway-proxmox. Runs the built files in an installed package, and the sources (Node.js 24 or later) in a checkout. */
const sources = new URL('proxmox/main.ts', import.meta.url);
if (!existsSync(sources)) {
  await import(new URL('../dist/provisioners/proxmox/main.js', import.meta.url).href);
} else if (Number.parseInt(process.versions.node, 10) >= 24) {
  await import(sources.href);
} else {
  const { runWithNode24 } = await import('../packaging/node-24.mjs');
  await runWithNode24(fileURLToPath(sources));
}
