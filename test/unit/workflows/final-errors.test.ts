import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { passingErrors } from '../../../domain/progress/outlast-failure.ts';
import { finalErrors } from '../../../workflows/contracts/activity-options.ts';

const folder = fileURLToPath(new URL('../../../activities/', import.meta.url));
const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => readFileSync(`${folder}${file}`, 'utf8'));

/** Temporal compares errors by name, so a misspelt name in the list of non-retryable errors would go unnoticed. */
describe('errors that are not retried', () => {
  const named = new Set(sources.flatMap((source) => [...source.matchAll(/readonly name = '(\w+)'/g)].map(([, name]) => name)));

  test.each(finalErrors.map((name) => [name]))('the non-retryable error %s is the name of an error class in the activities', (name) => {
    expect(named).toContain(name);
  });

  test('no transient error is listed as non-retryable, and each listed transient error names an existing error class', () => {
    // AbortSignal.timeout() throws TimeoutError, so Slipway has no error class of that name.
    // The others come from the worker's interceptor and from Temporal's SDK.
    const platform = ['TimeoutError', 'WorkerLostError', 'WorkerShutdown', 'WorkerDiskFullError'];
    expect(passingErrors.filter((name) => !named.has(name))).toEqual(platform);
    expect(passingErrors.filter((name) => finalErrors.includes(name))).toEqual([]);
  });

  test('the list of non-retryable errors includes every SSH error that is marked as not retryable', () => {
    const classes = sources.flatMap((source) => source.split(/^export class /m).slice(1));
    const final = classes.filter((text) => /extends SshError/.test(text) && /retryable: false/.test(text));
    expect(final.length).toBeGreaterThan(0);
    for (const text of final) expect(finalErrors).toContain(/^\w+/.exec(text)?.[0]);
  });
});
