import type { Migration } from './migration.ts';

/** Adds optional fields, which releases of an earlier version must refuse. */
export const access: Migration = { version: 5, generation: 30 };
