// @ts-check
/** Limits on the failures in the summary of `npm test`, because often only the last 2,000 characters of a log are shown. */
const shown = { failures: 5, characters: 320 };

/**
 * Returns the totals: a line for each check, the first failures, and the sum alone on the last line.
 * @param {readonly import('./run-check.mjs').Result[]} results
 * @param {{isPart: boolean}} asked `isPart`: true if only some checks were requested
 * @returns {{text: string, ok: boolean}}
 */
export function renderTotals(results, { isPart }) {
  const lines = results.map(({ name, passed, failed, ms, note }) => {
    const mark = failed === 0 ? 'ok    ' : 'FAILED';
    const counts = `${String(passed).padStart(5)} passed ${String(failed).padStart(4)} failed ${(ms / 1000).toFixed(0).padStart(5)} s`;
    return `${mark} ${name.padEnd(20)} ${counts}  ${note}`.trimEnd();
  });
  const passed = results.reduce((sum, result) => sum + result.passed, 0);
  const failed = results.reduce((sum, result) => sum + result.failed, 0);
  const part = isPart ? ['', `only: ${results.map(({ name }) => name).join(', ') || 'nothing has such a name'}`] : [];
  return {
    text: ['', ...lines, ...renderFailures(results), ...part, '', `${passed} passed, ${failed} failed`, ''].join('\n'),
    ok: failed === 0 && passed > 0,
  };
}

/** @param {readonly import('./run-check.mjs').Result[]} results */
function renderFailures(results) {
  const failures = results.flatMap((result) => result.failures);
  if (failures.length === 0) return [];
  const more = failures.length - shown.failures;
  return [
    '',
    ...failures
      .slice(0, shown.failures)
      .map((failure) => (failure.length > shown.characters ? `${failure.slice(0, shown.characters)}…` : failure)),
    ...(more > 0 ? [`and ${more} more, above`] : []),
  ];
}
