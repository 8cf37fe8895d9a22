import type { Migration } from './migration.ts';

/** Adds where a cluster's hosts get their software from. A release of an earlier version would give them its own builds instead. */
export const software: Migration = { version: 8, generation: 33 };
