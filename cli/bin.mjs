#!/usr/bin/env node
// @ts-check
import nodeModule from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { exitOnOldNode } from '../api/node-version.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { commandsBundle, readBundle } from '../packaging/kept-bundle.mjs';

exitOnOldNode();

// NO_COLOR overrides FORCE_COLOR. Node does the opposite, and prints a warning.
if (process.env['NO_COLOR']) delete process.env['FORCE_COLOR'];

// Caches compiled code, because compiling Temporal's large client takes most of a command's time.
nodeModule.enableCompileCache(join(cacheDir(), 'node-compile-cache'));
const root = fileURLToPath(new URL('..', import.meta.url));
if (readBundle(root, commandsBundle) === undefined) await import('./main.ts');
else await import(pathToFileURL(join(root, dirname(commandsBundle), 'main.mjs')).href);
