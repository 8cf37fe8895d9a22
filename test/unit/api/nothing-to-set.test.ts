import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { parseGood } from './support/parse-good.ts';
import { writeManifest } from './support/small-manifest.ts';

test('the error for a field in a section that allows no fields advises leaving it out', () => {
  const text = readFileSync(new URL('../../../examples/in-memory.yaml', import.meta.url), 'utf8');
  const result = parseManifest(text.replace('inMemory: {} #', 'inMemory: {failureDomains: [a]} #'));
  expect(result).toMatchObject({
    ok: false,
    problems: [{ path: 'spec.backend.inMemory.failureDomains', expected: 'leave it out: nothing can be set here' }],
  });
});

test('an empty list of CIDR blocks in a manifest has the same effect as no list', () => {
  const settings = { pods: { cidrBlocks: [] }, services: { cidrBlocks: [] } };
  const text = writeManifest({ kind: 'Cluster', path: ['spec', 'clusterNetwork'], value: settings });
  expect(parseGood(text).cluster.network).toEqual(parseGood(writeManifest()).cluster.network);
});
