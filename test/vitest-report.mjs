// @ts-check
/** Vitest reporter for `npm test`. It writes counts by file and all failures to the file in SLIPWAY_TEST_REPORT. */
import { readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';

/** @typedef {{passed: number, failed: number, skipped: number}} Tally */
/** `failures`: one line for each, with the test, its message and the place in the code. @typedef {{files: Readonly<Record<string, Tally>>, failures: readonly string[]}} Report */

/**
 * @param {string} path
 * @returns {Report | undefined} undefined if none was written
 */
export function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/** @typedef {import('vitest/node').TestModule} TestModule */
/** @typedef {import('vitest').SerializedError} SerializedError */

// oxlint-disable-next-line import/no-default-export -- Vitest loads a reporter as the default export
export default class Reporter {
  #root = '';

  /** @param {import('vitest/node').Vitest} vitest */
  onInit(vitest) {
    this.#root = vitest.config.root;
  }

  /**
   * @param {readonly TestModule[]} modules
   * @param {readonly SerializedError[]} errors outside of any test
   */
  onTestRunEnd(modules, errors) {
    const path = process.env['SLIPWAY_TEST_REPORT'];
    if (path === undefined) throw new Error('SLIPWAY_TEST_REPORT does not say where the report goes');
    /** @type {Report} */
    const report = {
      files: Object.fromEntries(modules.map((module) => [module.relativeModuleId, tallyOf(module)])),
      failures: [
        ...modules.flatMap((module) => this.#failuresOf(module)),
        ...errors.map((error) => this.#line(`outside of tests${this.#during(error)}`, error)),
      ],
    };
    writeFileSync(path, JSON.stringify(report));
  }

  /** @param {TestModule} module */
  #failuresOf(module) {
    const suites = [module, ...module.children.allSuites()].flatMap((suite) =>
      suite.errors().map((error) => this.#line(nameOf(module, suite), error)),
    );
    const tests = [...module.children.allTests('failed')].flatMap((test) =>
      (test.result().errors ?? []).map((error) => this.#line(nameOf(module, test), error)),
    );
    // After a failed hook, the tests that it kept from running would only crowd out its message.
    const skipped = suites.length > 0 ? [] : [...module.children.allTests('skipped')];
    return [...suites, ...tests, ...skipped.map((test) => `${nameOf(module, test)}: it was skipped, which counts as a failure`)];
  }

  /** @param {SerializedError} error */
  #during(error) {
    const file = error['VITEST_TEST_PATH'];
    return typeof file === 'string' ? `, while ${relative(this.#root, file)} ran` : '';
  }

  /**
   * @param {string} where
   * @param {SerializedError} error
   */
  #line(where, { message, stack = '' }) {
    const frame = stack.split('\n').find((line) => line.includes(this.#root) && !line.includes('node_modules'));
    const from = frame === undefined ? '' : ` (${frame.trim().replace(`${this.#root}/`, '')})`;
    return `${where}: ${message.split('\n')[0]?.slice(0, 100)}${from}`;
  }
}

/**
 * @param {TestModule} module
 * @param {TestModule | import('vitest/node').TestSuite | import('vitest/node').TestCase} part
 */
const nameOf = (module, part) => (part.type === 'module' ? module.relativeModuleId : `${module.relativeModuleId} > ${part.fullName}`);

/**
 * A skipped test, a file without tests and one that could not be loaded all count as failed.
 * @param {TestModule} module
 * @returns {Tally}
 */
function tallyOf(module) {
  const states = [...module.children.allTests()].map((test) => test.result().state);
  const passed = states.filter((state) => state === 'passed').length;
  const failures = states.filter((state) => state === 'failed').length;
  const skipped = states.length - passed - failures;
  return { passed, skipped, failed: Math.max(failures + skipped, module.state() === 'passed' && states.length > 0 ? 0 : 1) };
}
