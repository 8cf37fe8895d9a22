// @ts-check
/** Runs one check of `npm test`: a program, and the report that it writes. */
import { rmSync } from 'node:fs';
import { spawnWatched } from './spawn-watched.mjs';
import { readReport } from './vitest-report.mjs';

/**
 * `report`: path of Vitest's report, for test runs.
 * @typedef {{name: string, command: readonly string[], report?: string}} Check
 */
/** `failures`: one line for each. @typedef {{name: string, passed: number, failed: number, ms: number, note: string, failures: readonly string[]}} Result */
/** @typedef {import('./spawn-watched.mjs').Limits} Limits */

/** Number of output lines shown for a failed program that is no test run. The first ones name the fault. */
const linesOfFailure = 3;

/**
 * Runs a check. One without a report counts as a single test.
 * @param {Check} check
 * @param {Limits} limits
 * @returns {Promise<Result>}
 */
export async function runCheck(check, limits) {
  const { name, report } = check;
  const started = Date.now();
  const result = report === undefined ? await runProgram(check, limits) : await runTests({ ...check, report }, limits);
  return { name, ms: Date.now() - started, ...result };
}

/**
 * @param {Check} check
 * @param {Limits} limits
 */
async function runProgram({ command }, limits) {
  let output = '';
  /** @param {string} text */
  const write = (text) => {
    output += text;
    limits.write(text);
  };
  const { ok, note } = await spawnWatched(command, { ...limits, write });
  const lines = output.split('\n').filter((line) => line.trim() !== '');
  return { passed: ok ? 1 : 0, failed: ok ? 0 : 1, note, failures: ok ? [] : lines.slice(0, linesOfFailure) };
}

/**
 * @param {Check & {report: string}} check
 * @param {Limits} limits
 * @returns {Promise<Omit<Result, 'name' | 'ms'>>}
 */
async function runTests({ command, report: path }, limits) {
  rmSync(path, { force: true });
  const { ok, note } = await spawnWatched(command, { ...limits, env: { SLIPWAY_TEST_REPORT: path } });
  const report = readReport(path);
  const tallies = Object.values(report?.files ?? {});
  if (report === undefined || tallies.length === 0) {
    return {
      passed: 0,
      failed: 1,
      note: note || (report === undefined ? 'no report was written' : 'no test was found'),
      failures: report?.failures ?? [],
    };
  }
  /** @param {keyof import('./vitest-report.mjs').Tally} key */
  const sum = (key) => tallies.reduce((total, tally) => total + tally[key], 0);
  const [passed, failed, skipped] = [sum('passed'), sum('failed'), sum('skipped')];
  const notes = [note, skipped > 0 ? `${skipped} skipped` : ''].filter((part) => part !== '');
  // A run that failed outside of any test counts as one failure, because the report has no failed test for it.
  return { passed, failed: failed === 0 && !ok ? 1 : failed, note: notes.join(', '), failures: report.failures };
}
