/**
 * Times `npm run demo` on a new computer with downloads, and reports the most disk that it used. It compares with a run in which everything
 * is built, or with another checkout. Needs root.
 *
 *   npm run bench:first-run -- --checkout ../last-release
 */
import { statfsSync } from 'node:fs';
import { makeNewComputer } from '../test/full/first-run/new-computer.ts';
import { allProjects } from '../test/full/first-run/published.ts';
import { readFlags } from './run-bench.ts';

async function measure(name: string, published: readonly string[], sources?: string): Promise<number> {
  await using computer = await makeNewComputer(published, sources);
  const freeBytes = (): number => {
    const { bfree, bsize } = statfsSync(computer.home);
    return bfree * bsize;
  };
  const [started, before] = [performance.now(), freeBytes()];
  let least = before;
  using _ = setInterval(() => (least = Math.min(least, freeBytes())), 500);
  const output = await computer.sh('npm run demo');
  const seconds = (performance.now() - started) / 1000;
  console.log(`${name}: ${seconds.toFixed(0)} s, ${((before - least) / 1e9).toFixed(1)} GB (${/set-up: about.*/.exec(output)?.[0]})`);
  return seconds;
}

const downloaded = await measure('with downloads', allProjects);
const { checkout } = readFlags({ checkout: '' });
// Neither Go nor Temporal's CLI can be built.
const other = await (checkout === '' ? measure('with everything built', ['go', 'temporal']) : measure('theirs', allProjects, checkout));
console.log(`ratio: ${(downloaded / other).toFixed(2)} (aim: at most 0.50)`);
