// @ts-check
/**
 * Runs every check and test. Nothing is skipped: a failure stops no other check, and a check that cannot run fails. The
 * last line is the total. With names (`npm test -- unit workflow`) only those checks run, and the total says so.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeTime } from './describe-time.mjs';
import { runCheck } from './run-check.mjs';
import { stopRunning } from './spawn-watched.mjs';
import { renderTotals } from './totals.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const output = join(root, 'test-output');
const minute = 60_000;
/** Time limit for all checks, twice as long as they usually take. A check that hangs is found earlier, by its silence. */
const deadline = Date.now() + (process.env['SLIPWAY_TEST_FULL'] === '1' ? 300 : 80) * minute;
const silentMs = 15 * minute;

/** @param {string} project @param {{name?: string, without?: readonly string[]}} [part] @returns {import('./run-check.mjs').Check} */
const vitest = (project, { name = `${project} tests`, without = [] } = {}) => {
  const report = join(output, `${name.replaceAll(' ', '-')}.json`);
  return {
    name,
    command: [
      'vitest',
      'run',
      '--project',
      `${project}*`,
      ...without.flatMap((files) => ['--exclude', files]),
      '--reporter=default',
      `--reporter=${join(root, 'test', 'vitest-report.mjs')}`,
    ],
    report,
  };
};

/** Test files in test/e2e/ that create no cluster of machines. */
const light = 'in-memory|package|take-over';

/** @typedef {readonly import('./run-check.mjs').Check[]} Row checks that run in order */

/** @type {Row} */
const withoutServers = [
  vitest('unit'),
  {
    name: 'import directions',
    command: [
      'depcruise',
      '--config',
      '.dependency-cruiser.mjs',
      ...'api domain workflows activities simulator provisioners workers cli'.split(' '),
    ],
  },
  { name: 'format', command: ['oxfmt', '--check'] },
  { name: 'dead code', command: ['knip'] },
  { name: 'types', command: ['tsc', '--noEmit'] },
  { name: 'lint', command: ['oxlint', '--type-aware', '--deny-warnings'] },
];

/**
 * Stages run in order, and the rows of a stage in parallel. A real cluster uses CPU time as long as it exists, so whatever slows
 * its test makes the whole run more expensive. Only checks without time limits run beside it, at a low priority.
 * @type {readonly (readonly Row[])[]}
 */
const stages = [
  [
    withoutServers.map((check) => ({ ...check, command: ['nice', '-n', '15', ...check.command] })),
    [{ ...vitest('e2e', { name: 'e2e clusters', without: [`test/e2e/@(${light}).test.ts`, 'test/contract/**'] }), repeats: true }],
  ],
  [
    [vitest('workflow'), vitest('integration')],
    [{ ...vitest('e2e', { name: 'e2e commands', without: [`test/e2e/!(${light}).test.ts`, 'test/full/**'] }), repeats: true }],
  ],
];

for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
  process.once(signal, () => {
    stopRunning();
    process.stdout.write(`\nstopped by ${signal}\n`);
    process.exit(1);
  });
}

/**
 * @param {import('./run-check.mjs').Check} check
 * @param {boolean} isAside true if the output is printed at the end, so that other rows do not interrupt it
 */
async function run(check, isAside) {
  let kept = '';
  /** @param {string} text */
  const write = (text) => void (isAside ? (kept += text) : process.stdout.write(text));
  if (!isAside) process.stdout.write(`\n=== ${check.name} ===\n`);
  const result = await runCheck(check, { root, deadline, silentMs, write });
  process.stdout.write(`${kept}=== ${check.name}: ${result.failed === 0 ? 'ok' : 'FAILED'} after ${describeTime(result.ms)} ===\n`);
  return result;
}

mkdirSync(output, { recursive: true });
const named = process.argv.slice(2);
const results = [];
for (const rows of stages) {
  const chosen = rows.map((row) => row.filter(({ name }) => named.length === 0 || named.some((word) => name.startsWith(word))));
  const shown = chosen.findIndex((row) => row.length > 0);
  const ofRows = chosen.map(async (row, index) => {
    const ended = [];
    for (const check of row) ended.push(await run(check, index !== shown));
    return ended;
  });
  results.push(...(await Promise.all(ofRows)).flat());
}
const { text, ok } = renderTotals(results, { isPart: named.length > 0 });
process.stdout.write(text);
process.exitCode = ok ? 0 : 1;
