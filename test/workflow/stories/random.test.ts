import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { howMany, isFull, seed as randomSeed } from '../../how-many.ts';
import { startInstallation } from './installation.ts';
import { anyStoryEndsRight, mishapOf, tally } from './tell-story.ts';

const count = Number(process.env['SLIPWAY_TEST_STORIES'] ?? howMany(3, 250));
/** `npm test` always tells the same stories, because a random one may wait for minutes. */
const firstSeed = isFull || 'SLIPWAY_TEST_SEED' in process.env ? randomSeed : 1006;
const sideBySide = 10;
const output = join(import.meta.dirname, '../../../test-output/stories');

test(`${count} random stories end right (seed ${firstSeed})`, { timeout: (10 + count) * 60_000 }, async () => {
  const allSeeds = Array.from({ length: count }, (_, index) => firstSeed + index);
  const hasMishaps = allSeeds.some((seed) => mishapOf(seed).length > 0);
  await using installation = await startInstallation(Math.min(4, Math.ceil(count / 3)), { hasMishaps });
  const seeds = allSeeds.values();
  const failures: string[] = [];
  const lane = async (): Promise<void> => {
    for (const seed of seeds) {
      // Shrinking tells a story dozens of times, so only a story that runs alone is shrunk.
      const options = { seed, numRuns: 1, endOnFailure: count > 1, noDefaultPlugins: true };
      const plugins = [fc.unbiased(), fc.defaultReporter({ includeErrorInReport: true })];
      const report = await fc.assert(await anyStoryEndsRight(installation, seed), { ...options, plugins }).then(() => undefined, String);
      if (isFull) process.stderr.write(`story ${seed} ends ${report === undefined ? 'right' : 'wrong'}\n`);
      if (report === undefined) continue;
      await mkdir(output, { recursive: true });
      await writeFile(join(output, `${seed}.txt`), report);
      failures.push(`${join(output, `${seed}.txt`)}; SLIPWAY_TEST_SEED=${seed} SLIPWAY_TEST_STORIES=1 shrinks it`);
    }
  };
  await Promise.all(Array.from({ length: sideBySide }, lane));
  const lines = [...tally].map(([event, { times, stories }]) => `${event}: ${times} times, in ${stories} stories\n`);
  if (isFull) process.stderr.write(lines.toSorted().join(''));
  expect(failures).toEqual([]);
});
