/** Records answers of the real Kubernetes scheduler for the normal test run: `npm run record:scheduler`. */
import * as fc from 'fast-check';
import { askScheduler } from './ask-scheduler.ts';
import type { SchedulerAnswer } from './compare.ts';
import { anyQuestion } from './questions.ts';
import { writeAnswers } from './recorded.ts';

/** For each scheduler plugin, the number of test cases to record in which that plugin alone rejects a Node. */
const ofEachPlugin = 50;
const kept = new Map<string, number>();

/**
 * True if a test case is worth recording: a single scheduler plugin rejects a Node, and that plugin needs more cases. Only such a case
 * shows whether the autoscaler implements the plugin's rule.
 */
function isClose(answer: SchedulerAnswer): boolean {
  const alone = new Set(Object.values(answer).flatMap((plugins) => (plugins.length === 1 ? plugins : [])));
  if (![...alone].some((plugin) => (kept.get(plugin) ?? 0) < ofEachPlugin)) return false;
  for (const plugin of alone) kept.set(plugin, (kept.get(plugin) ?? 0) + 1);
  return true;
}

const questions = await fc.sample(anyQuestion, { numRuns: 4000, seed: 1 });
const answers = await askScheduler(questions);
await writeAnswers(questions.map((question, index) => [question, answers[index] ?? {}] as const).filter(([, answer]) => isClose(answer)));
