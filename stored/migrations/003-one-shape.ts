import type { Migration } from './migration.ts';

/** Gives the data of 0.4.0 and all releases before it one shape. Only this migration inspects shapes, because those wrote no version. */
export const oneShape: Migration = { version: 3, generation: 29 };
