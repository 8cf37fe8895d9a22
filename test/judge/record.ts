/** Records answers of the real Kubernetes scheduler for the normal test run: `npm run record:scheduler`. */
import * as fc from 'fast-check';
import { askScheduler } from './ask-scheduler.ts';
import type { SchedulerAnswer } from './compare.ts';
import { anyQuestion } from './questions.ts';
import { writeAnswers } from './recorded.ts';

/** Number of test cases to record for each scheduler plugin, among those in which only that plugin refuses a Node. */
const ofEachPlugin = 50;
const kept = new Map<string, number>();

/**
 * True for an answer in which a single plugin refuses a Node, because only such a refusal shows whether the autoscaler
 * has the same rule.
 */
function isClose(answer: SchedulerAnswer): boolean {
  const alone = new Set(Object.values(answer).flatMap((plugins) => (plugins.length === 1 ? plugins : [])));
  if (![...alone].some((plugin) => (kept.get(plugin) ?? 0) < ofEachPlugin)) return false;
  for (const plugin of alone) kept.set(plugin, (kept.get(plugin) ?? 0) + 1);
  return true;
}

const questions = fc.sample(anyQuestion, { numRuns: 4000, seed: 1 });
const answers = await askScheduler(questions);
await writeAnswers(questions.map((question, index) => [question, answers[index] ?? {}] as const).filter(([, answer]) => isClose(answer)));
