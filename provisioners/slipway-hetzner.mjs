#!/usr/bin/env node
// @ts-check
import { startProvisioner } from './start.mjs';

await startProvisioner('hetzner');
