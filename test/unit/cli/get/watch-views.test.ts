import { describe, expect, it } from 'vitest';
import { NotFoundError, NoWorkerError, TimeoutError } from '../../../../client/errors.ts';
import type { View } from '../../../../cli/get/find-views.ts';
import { describeViewChanges, createWatchScreen } from '../../../../cli/get/watch-screens.ts';
import { followViews, type Watching } from '../../../../cli/get/watch-views.ts';
import { viewCluster, viewMachine } from '../../../../domain/status/cluster-view.ts';
import type { OutputFormat } from '../../../../cli/output.ts';
import { at, creatingState, runningState } from '../support/sample-cluster.ts';
import { capture } from '../support/capture.ts';

const machines = (state = creatingState()): readonly View[] => state.machines.map((machine) => viewMachine(state, machine));
const ended = new NotFoundError({ what: 'gone' });
const away = new NoWorkerError({ what: 'no Slipway worker answers' });

describe('changes that get --watch reports', () => {
  const before = machines();
  const third = before[2];

  it('get --watch reports all objects at first, and afterwards nothing if nothing has changed', () => {
    expect(describeViewChanges([], before)).toEqual(before);
    expect(describeViewChanges(before, machines())).toEqual([]);
  });

  it('get --watch reports changed and new objects, and removed ones with the phase Deleted', () => {
    const after = machines(runningState());
    expect(describeViewChanges(before, after.slice(0, 2))).toEqual([after[0], after[1], { ...third, phase: 'Deleted' }]);
    expect(describeViewChanges(before.slice(0, 2), before)).toEqual([third]);
  });

  it('get --watch distinguishes a cluster from a new one with the same name', () => {
    const old = viewCluster(runningState());
    const next = viewCluster({ ...runningState(), identity: { installation: 'inst-1', name: 'demo', uid: 'uid-next' } });
    expect(describeViewChanges([old], [next])).toEqual([next, { ...old, phase: 'Deleted' }]);
  });
});

/** Runs a watch whose queries give these answers, and returns the views that it showed. It stops after the last answer. */
async function follow(answers: readonly (readonly View[] | Error)[], facts: Partial<Watching> = {}): Promise<readonly (readonly View[])[]> {
  const abort = new AbortController();
  const shown: (readonly View[])[] = [];
  let next = 0;
  await followViews({
    look: async () => {
      const answer = answers[next];
      next += 1;
      if (next >= answers.length && facts.timeoutMs === undefined) abort.abort();
      if (answer instanceof Error) throw answer;
      return answer ?? [];
    },
    screen: { show: async (views) => void shown.push(views), end: () => undefined },
    hasWorker: async () => false,
    pollMs: 1,
    signal: abort.signal,
    ...facts,
  });
  return shown;
}

describe('the loop of get --watch', () => {
  it('get --watch continues until it is stopped', async () => {
    expect(await follow([machines(), machines(), []])).toEqual([machines(), machines(), []]);
  });

  it('get --watch fails if the object does not exist at the beginning', async () => {
    await expect(follow([ended])).rejects.toThrow(NotFoundError);
  });

  it('get --watch shows an object that disappears later as deleted', async () => {
    expect(await follow([machines(), ended])).toEqual([machines(), []]);
  });

  it('get --watch waits for a worker or server that does not answer, and says so once', async () => {
    const story = capture(process.stderr);
    expect(await follow([machines(), away, away, machines()])).toHaveLength(2);
    expect(story.text()).toBe(
      'no worker has answered for 0s, and none is running; start one with "slipway up"; clusters are not affected\n',
    );
  });

  it('get --watch fails on unexpected errors, and if there was no worker at the beginning', async () => {
    await expect(follow([machines(), new Error('boom')])).rejects.toThrow('boom');
    await expect(follow([away])).rejects.toThrow(NoWorkerError);
  });

  it('get --watch ends at --timeout', async () => {
    await expect(follow([machines()], { timeoutMs: 20 })).rejects.toThrow(TimeoutError);
  });
});

async function printed(output: OutputFormat, headers = true): Promise<string> {
  const stdout = capture(process.stdout);
  const screen = createWatchScreen({ kind: 'machine', cluster: undefined, format: { output, headers } });
  await screen.show(machines(), at(12));
  await screen.show(machines(), at(13));
  await screen.show(machines(runningState()), at(40));
  await screen.show(machines(runningState()).slice(0, 2), at(50));
  screen.end();
  stdout.restore();
  return stdout.text();
}

describe('watching without a terminal', () => {
  it.each([
    ['watch-machines', 'table'],
    ['watch-machines-wide', 'wide'],
    ['watch-machines-name', 'name'],
    ['watch-machines-yaml', 'yaml'],
  ] as const)('get --watch prints a line or document for each change, as in the golden file %s (-o %s)', async (name, output) => {
    await expect(await printed(output)).toMatchFileSnapshot(`../../../golden/cli/${name}.txt`);
  });

  it('get --watch leaves out the header with --no-headers', async () => {
    expect(await printed('table', false)).toBe((await printed('table')).replace(/^NAME.*\n/, ''));
  });

  it('get --watch prints JSON documents one after the other', async () => {
    const documents = (await printed('json')).split(/^(?=\{)/m).map((text): unknown => JSON.parse(text));
    expect(documents).toHaveLength(3 + 3 + 1);
    expect(documents.at(-1)).toMatchObject({ kind: 'Machine', name: 'demo-md-0-bbbbb', phase: 'Deleted' });
  });
});
