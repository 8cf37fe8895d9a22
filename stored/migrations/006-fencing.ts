import type { Migration } from './migration.ts';

/** Adds optional fields for fencing, which releases of an earlier version must refuse. */
export const fencing: Migration = { version: 6, generation: 31 };
