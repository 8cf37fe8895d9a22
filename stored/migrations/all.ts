import { oneShape } from './003-one-shape.ts';
import { machineHashes } from './004-machine-hashes.ts';
import { access } from './005-access.ts';
import { fencing } from './006-fencing.ts';
import { awaitPrecautions } from './007-await-precautions.ts';
import { software } from './008-software.ts';
import type { Migration } from './migration.ts';

/** All migrations, oldest first. */
export const migrations: readonly Migration[] = [oneShape, machineHashes, access, fencing, awaitPrecautions, software];
