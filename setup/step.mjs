// @ts-check
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheDir } from '../config/tool-paths.mjs';
import { SetupProblem, stepProblem } from './problems.mjs';
import { CommandError } from './run-command.mjs';

/** @typedef {(text: string) => void} Report */

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {readonly string[]} after names of steps that must be done first; names that are not in the plan count as done
 * @property {string} title
 * @property {string} cost key of the step's cost in estimate.mjs
 * @property {(detail: Report, warn: Report) => Promise<unknown>} run
 */

/**
 * Creates a set-up step with its own log file. Its errors become SetupProblems that name this file.
 * @param {{name: string, after?: readonly string[], title: string, cost?: string,
 *   run: (log: string, detail: Report, warn: Report) => Promise<unknown>}} wanted
 * @returns {Step}
 */
export function step({ name, after = [], title, cost = name, run: work }) {
  const log = join(cacheDir(), 'logs', `${name}.log`);
  return {
    name,
    after,
    title,
    cost,
    async run(detail, warn) {
      await rm(log, { force: true });
      try {
        return await work(log, detail, warn);
      } catch (error) {
        if (error instanceof SetupProblem) throw error;
        const evidence = error instanceof CommandError ? error.message : String(error);
        throw stepProblem({ step: title, evidence, log: existsSync(log) ? log : undefined, cause: error });
      }
    },
  };
}
