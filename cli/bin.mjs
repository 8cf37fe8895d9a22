#!/usr/bin/env node
// @ts-check
import { statSync } from 'node:fs';
import nodeModule from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { exitOnOldNode } from '../api/node-version.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { commandsBundle, readBundle } from '../packaging/kept-bundle.mjs';
import { runInStandby } from './ask-standby.mjs';

exitOnOldNode();

// NO_COLOR overrides FORCE_COLOR. Node does the opposite, and prints a warning.
if (process.env['NO_COLOR']) delete process.env['FORCE_COLOR'];

// Caches compiled code, because compiling Temporal's large client takes most of a command's time.
nodeModule.enableCompileCache(join(cacheDir(), 'node-compile-cache'));
const root = fileURLToPath(new URL('..', import.meta.url));
const bundle = readBundle(root, commandsBundle) && join(root, dirname(commandsBundle), 'main.mjs');
const runHere = () => (bundle === undefined ? import('./main.ts') : import(pathToFileURL(bundle).href));
// Sources that are not bundled can change unnoticed, so they get no standby.
const built = statSync(bundle ?? join(root, 'cli', 'main.js'), { throwIfNoEntry: false });

// Ends quietly if the reader of standard output closes it early, as `head` does.
process.stdout.on('error', (/** @type {NodeJS.ErrnoException} */ error) => {
  if (error.code === 'EPIPE') process.exit(0);
  throw error;
});
await (built === undefined ? runHere() : runInStandby(`${built.ino}-${built.ctimeMs}-${process.version}`, runHere));
