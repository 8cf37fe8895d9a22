// @ts-check
/**
 * Runs every check and test. Nothing is skipped: a failure stops no other check, and a check that cannot run fails. The
 * last line is the total. With names (`npm test -- unit workflow`) only those checks run, and the total says so.
 */
import { mkdirSync, readdirSync } from 'node:fs';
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

/** @typedef {import('./run-check.mjs').Check} Check */

/** @param {string} project @param {{name?: string, without?: readonly string[]}} [part] @returns {Check} */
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

/** Files of test/e2e/ by the check that runs them. A file that is not named here runs with life.test.ts. */
const parts = { package: ['package'], commands: ['in-memory', 'take-over'], small: ['hosts', 'secrets'] };
const unnamed = readdirSync(join(root, 'test', 'e2e'))
  .flatMap((file) => /^(.+)\.test\.ts$/.exec(file)?.slice(1) ?? [])
  .filter((name) => !Object.values(parts).flat().includes(name));

/**
 * Returns the check for some files of test/e2e/ and, with `also`, another folder. It selects them by excluding all others, because a second
 * run adds the failed files as filters.
 * @param {string} name @param {readonly string[]} files @param {'contract' | 'full'} [also] @returns {Check}
 */
function e2e(name, files, also) {
  const folders = ['contract', 'full'].filter((folder) => folder !== also).map((folder) => `test/${folder}/**`);
  return { ...vitest('e2e', { name: `e2e ${name}`, without: [`test/e2e/!(${files.join('|')}).test.ts`, ...folders] }), repeats: true };
}

/** @param {number} niceness @param {readonly Check[]} checks */
const withLowPriority = (niceness, checks) =>
  checks.map((check) => ({ ...check, command: ['nice', '-n', String(niceness), ...check.command] }));

/** The type checker and the linter are Go programs. They need a third less CPU time if they collect garbage less often. */
const collectLess = ['env', 'GOGC=300'];

/**
 * Stages run in order, the rows of a stage in parallel, and the checks of a row in order. A real cluster uses CPU time as long as it
 * exists, so everything beside it has a low priority. Only checks that tolerate long pauses run beside the large cluster of "life".
 * @type {readonly (readonly (readonly Check[])[])[]}
 */
const stages = [
  [
    withLowPriority(15, [
      vitest('unit'),
      { name: 'import directions', command: ['npm', 'run', '--silent', 'boundaries'] },
      { name: 'format', command: ['oxfmt', '--check'] },
      { name: 'dead code', command: ['knip'] },
      // Each further checker would check the shared types again, which doubles the CPU time.
      { name: 'types', command: [...collectLess, 'tsc', '--noEmit', '--checkers', '1'] },
      { name: 'lint', command: [...collectLess, 'oxlint', '--type-aware', '--deny-warnings'] },
      e2e('package and contracts', parts.package, 'contract'),
    ]),
    [e2e('life', unnamed, 'full')],
  ],
  [
    withLowPriority(5, [vitest('workflow')]),
    withLowPriority(5, [e2e('commands', parts.commands), vitest('integration')]),
    [e2e('small clusters', parts.small)],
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
 * @param {Check} check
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
