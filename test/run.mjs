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
import { slowParts } from './slow-parts.mjs';
import { stopRunning } from './spawn-watched.mjs';
import { renderTotals } from './totals.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const output = join(root, 'test-output');
const minute = 60_000;
const isFull = process.env['SLIPWAY_TEST_FULL'] === '1';
const startedAt = Date.now();
/** Time limit for all checks, or for each one in the full run. A check that hangs is found earlier, by its silence. */
const limitMs = 80 * minute;
// An emulated machine is silent for a long time.
const silentMs = (isFull ? 40 : 15) * minute;

/** @typedef {import('./run-check.mjs').Check} Check */

/** @param {string} name @param {readonly string[]} selection arguments of Vitest @returns {Check} */
const tests = (name, selection) => ({
  name,
  command: ['vitest', 'run', ...selection, '--reporter=default', `--reporter=${join(root, 'test', 'vitest-report.mjs')}`],
  report: join(output, `${name.replaceAll(' ', '-')}.json`),
});

const slowFolders = ['test/full/**', 'test/workflow/{full,fault-matrix}/**', ...(isFull ? ['test/workflow/stories/**'] : [])];

/** @param {string} project @param {{name?: string, without?: readonly string[]}} [part] @returns {Check} */
const vitest = (project, { name = `${project} tests`, without = [] } = {}) =>
  tests(name, ['--project', `${project}*`, ...[...without, ...slowFolders].flatMap((files) => ['--exclude', files])]);

/** @param {Check} check @param {readonly string[]} prefix a program that runs the check's own @returns {Check} */
const under = (check, prefix) => ({ ...check, command: [...prefix, ...check.command] });

/**
 * Returns the check for a part of the project e2e. Parts exclude the others' files, so a new file is never left out.
 * @param {string} name @param {readonly string[]} without @returns {Check}
 */
const e2e = (name, without) => vitest('e2e', { name: `e2e ${name}`, without });

/** Runs a program with a low priority. Each check has its own session, and Linux schedules sessions by the niceness of their autogroup. */
const lowPriority = ['sh', '-c', '{ echo 10 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 10 "$@"', 'sh'];

const withServer = ['sh', '-c', 'node setup/main.mjs --only server && exec "$@"', 'sh'];

/** The type checker and the linter are Go programs, which need less CPU time if they collect garbage less often. */
const collectLess = ['env', 'GOGC=300'];

/** @type {readonly Check[]} */
const withoutClusters = [
  vitest('unit'),
  { name: 'import directions', command: ['npm', 'run', '--silent', 'boundaries'] },
  { name: 'format', command: ['oxfmt', '--check'] },
  { name: 'dead code', command: ['knip'] },
  // One checker, because each further one would check the shared types again, which doubles the CPU time.
  { name: 'types', command: [...collectLess, 'tsc', '--noEmit', '--checkers', '1'] },
  { name: 'lint', command: [...collectLess, 'oxlint', '--type-aware', '--deny-warnings'] },
  e2e('package', ['test/e2e/!(package).test.ts', 'test/contract/**']),
];

/** @type {readonly Check[]} */
const slow = [
  under(vitest('workflow', { name: 'plain-worker' }), ['env', 'SLIPWAY_TEST_FULL=', 'SLIPWAY_TEST_PLAIN_WORKER=1']),
  ...Object.entries(slowParts).map(([name, paths]) => under(tests(name, paths), name === 'closed' ? withServer : [])),
  // The second half of 500 random stories, because a part takes at most 40 minutes.
  tests('stories again', slowParts.stories),
];

/**
 * Stages run in order, the rows of a stage in parallel, and the checks of a row in order. A real cluster uses CPU time as long as it
 * exists, so only checks that tolerate long pauses run beside it, at a low priority.
 * @type {readonly (readonly (readonly Check[])[])[]}
 */
const stages = [
  [
    withoutClusters.map((check) => under(check, lowPriority)),
    [e2e('clusters', ['test/e2e/@(package|in-memory|markers|take-over).test.ts', 'test/contract/**'])],
  ],
  [
    [vitest('workflow'), e2e('contracts', ['test/e2e/**'])],
    [e2e('commands', ['test/e2e/!(in-memory|markers|take-over).test.ts', 'test/contract/**']), vitest('integration')],
  ],
  [isFull ? slow : []],
];

for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
  process.once(signal, () => {
    stopRunning();
    process.stdout.write(`\nstopped by ${signal}\n`);
    process.exit(1);
  });
}

/**
 * @param {Check} check
 * @param {boolean} isAside true if the output is printed at the end, so that other rows do not interrupt it
 */
async function run(check, isAside) {
  let kept = '';
  /** @param {string} text */
  const write = (text) => void (isAside ? (kept += text) : process.stdout.write(text));
  if (!isAside) process.stdout.write(`\n=== ${check.name} ===\n`);
  const deadline = (isFull ? Date.now() : startedAt) + limitMs;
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
