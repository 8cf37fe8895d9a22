import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { askScheduler } from '../judge/ask-scheduler.ts';
import { findDifferences } from '../judge/compare.ts';
import { anyQuestion } from '../judge/questions.ts';

test("the autoscaler's predicates agree with the real Kubernetes scheduler on 5,000 random Pods", async () => {
  const questions = await fc.sample(anyQuestion, { numRuns: 5000, seed: 2 });
  const answers = await askScheduler(questions);
  expect(answers).toHaveLength(questions.length);
  const different = questions.flatMap((question, index) => {
    const differences = findDifferences(question, answers[index] ?? {});
    return differences.length === 0 ? [] : [{ differences, question: JSON.stringify(question) }];
  });
  expect(different).toEqual([]);
});
