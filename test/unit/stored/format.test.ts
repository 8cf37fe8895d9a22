import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { describeStoredFormat, storedFormatFile } from '../../../docs/generate/stored-format.ts';
import { recordOf } from '../../../stored/cluster-record.ts';
import { conform, fromStored } from '../../../stored/convert.ts';
import { firstVersion, storedVersion } from '../../../stored/migrate.ts';
import { migrations } from '../../../stored/migrations/all.ts';
import { objectOf } from '../../../stored/schemas/parts.ts';
import { workflowGeneration } from '../../../workflows/contracts/contracts.ts';
import { wholeCluster } from '../domain/rollout/support/rolling.ts';

test('no stored schema changes without a migration', () => {
  const advice = `Add a migration to stored/migrations/, then run: npm run docs. If no release has version ${storedVersion} yet, you may extend its migration instead, and delete ${storedFormatFile} first`;
  // oxlint-disable-next-line vitest/valid-expect -- the message says what to do
  expect(describeStoredFormat(), advice).toEqual(JSON.parse(readFileSync(storedFormatFile, 'utf8')));
});

test('migrations are numbered without gaps, and their generations rise to that of the workflows at most', () => {
  expect(migrations.map(({ version }) => version)).toEqual(migrations.map((_, index) => firstVersion + 1 + index));
  const generations = [...migrations.map(({ generation }) => generation), workflowGeneration];
  expect(generations).toEqual(generations.toSorted((a, b) => a - b));
});

test('a schema compiles only with exactly the fields and values of its type', () => {
  type Sample = { readonly kind: 'a' | 'b'; readonly inner: { readonly note?: string } };
  const [kind, inner] = [z.enum(['a', 'b']), z.strictObject({ note: z.string().exactOptional() })] as const;
  // @ts-expect-error -- lacks a value
  objectOf<Sample>()({ kind: z.literal('a'), inner });
  // @ts-expect-error -- lacks an optional field
  objectOf<Sample>()({ kind, inner: z.strictObject({}) });
  // @ts-expect-error -- requires an optional field
  objectOf<Sample>()({ kind, inner: z.strictObject({ note: z.string() }) });
  // @ts-expect-error -- has a field too many
  objectOf<Sample>()({ kind, inner, more: z.string().exactOptional() });
  expect(objectOf<Sample>()({ kind, inner }).safeParse({ kind: 'a', inner: {}, more: 1 }).success).toBe(false);
});

const record = recordOf(wholeCluster(1, 1));
const read = (value: object, schemaVersion = storedVersion) => fromStored('cluster', { ...value, schemaVersion });
const withMachine = (change: object) => ({ ...record, machines: record.machines.map((machine) => ({ ...machine, ...change })) });

test("a document of today's version must pass its schema, and its problem names no value", () => {
  expect(JSON.stringify(read(record).value)).toBe(JSON.stringify(record));
  expect(read(withMachine({ colour: 'red' })).problem).toBe('machines.0: Unrecognized key: "colour"');
  expect(read(withMachine({ role: 'canary' })).problem).toMatch(/^machines\.0\.role: (?!.*canary)/);
  expect(read(record, storedVersion + 1).problem).toContain(`this Slipway knows ${storedVersion}`);
  expect(read({ ...record, standing: { remediations: 7 } }, 1).problem).toBe('it does not have the fields of version 2');
});

test('a value to be stored loses the fields that no type has and optional numbers that JSON lacks, and is refused with a wrong one', () => {
  expect(conform('cluster', withMachine({ colour: 'red' }))).toEqual({
    value: record,
    dropped: ['machines.0.colour', 'machines.1.colour'],
  });
  expect(conform('cluster', withMachine({ renewedAt: Infinity })).value).toEqual(record);
  expect(conform('cluster', withMachine({ createdAt: Number.NaN })).problem).toContain('machines.0.createdAt');
});
