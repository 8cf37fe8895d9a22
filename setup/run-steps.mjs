// @ts-check

/**
 * @typedef {object} OrderedStep
 * @property {string} name
 * @property {readonly string[]} after names of steps that must be done first; names that are not in the list count as done
 */

/**
 * Runs steps in parallel, each as soon as the steps in its `after` are done. After a failure no further step starts,
 * running steps are ended, and the error is thrown once all have cleaned up.
 * @template {OrderedStep} S
 * @param {readonly S[]} steps
 * @param {{run: (step: S) => Promise<unknown>, endOthers: () => void}} how
 */
export async function runSteps(steps, { run, endOthers }) {
  /** @type {Map<string, Promise<void>>} */
  const ended = new Map();
  /** @type {unknown[]} */
  const failures = [];
  const start = async (/** @type {S} */ step, /** @type {readonly Promise<void>[]} */ before) => {
    await Promise.all(before);
    if (failures.length > 0) return;
    try {
      await run(step);
    } catch (error) {
      if (failures.push(error) === 1) endOthers();
    }
  };
  for (const step of steps) {
    const before = step.after.flatMap((name) => ended.get(name) ?? []);
    ended.set(step.name, start(step, before));
  }
  await Promise.all(ended.values());
  if (failures.length > 0) throw failures[0];
}
