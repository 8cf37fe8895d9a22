import { z } from 'zod';

/** `schemaVersion` is the version of the store's data. `migratingFrom` is set until all values have been migrated to it. */
export const identitySchema = z.object({ schemaVersion: z.int().positive(), id: z.uuid(), migratingFrom: z.int().exactOptional() });

/** Marks a store as a copy of the store with the ID `store`, made at the time `at` (epoch milliseconds). */
export const copyMarkSchema = z.object({ store: z.string(), at: z.number() });
