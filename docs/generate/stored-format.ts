import { existsSync, globSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { documents, fixedFormats } from '../../stored/documents.ts';
import { storedVersion } from '../../stored/migrate.ts';
import { host } from '../../stored/schemas/hosts.ts';
import { bootstrapSpec, machineInfrastructure } from '../../stored/schemas/machine-template.ts';
import { machine } from '../../stored/schemas/machines.ts';
import { datedWait, operation, step } from '../../stored/schemas/operations.ts';
import { desiredCluster } from '../../stored/schemas/specification.ts';

const fileOf = (version: number | '*'): string => fileURLToPath(new URL(`../../stored/format-${version}.schema.json`, import.meta.url));

/** The committed JSON Schemas of today's version. */
export const storedFormatFile = fileOf(storedVersion);

/** Large parts of several documents, which the file has only once. */
const shared = { desiredCluster, bootstrapSpec, machineInfrastructure, machine, operation, step, datedWait, host };

export function describeStoredFormat(): unknown {
  const registry = z.registry<{ id: string }>();
  const versioned = Object.fromEntries(Object.entries(documents).map(([kind, { schema }]) => [kind, schema]));
  for (const [id, schema] of Object.entries<z.ZodType>({ ...versioned, ...fixedFormats, ...shared })) registry.add(schema, { id });
  return JSON.parse(JSON.stringify(z.toJSONSchema(registry).schemas));
}

/** Writes the JSON Schemas of a new version. Never changes those of an existing one, so that only a migration satisfies their test. */
export function writeStoredFormat(): void {
  if (existsSync(storedFormatFile)) return;
  for (const former of globSync(fileOf('*'))) rmSync(former);
  writeFileSync(storedFormatFile, `${JSON.stringify(describeStoredFormat(), undefined, 1)}\n`);
}
