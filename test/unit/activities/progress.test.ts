import { Context } from '@temporalio/activity';
import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { latestProgress, reportOutput } from '../../../activities/runtime/progress.ts';

test("a program's output is reported as its last line and not as a wait, and a blank line keeps the line before", async () => {
  const progress = await new MockActivityEnvironment().run(async () => {
    ['[preflight] Running pre-flight checks', '\t[WARNING Swap]: swap is on', '', ' '].forEach(reportOutput('kubeadm join'));
    return latestProgress(Context.current());
  });
  expect(progress).toEqual({ phase: 'kubeadm join', lastLine: '[WARNING Swap]: swap is on' });
});
