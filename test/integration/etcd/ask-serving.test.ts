import { describe, expect, test } from 'vitest';
import { askFirstServing } from '../../../activities/etcd/ask-serving.ts';
import { machine } from '../../unit/domain/support/clusters.ts';

const cluster = { installation: 'i', name: 'demo', uid: 'u' };
const machines = ['cp-1', 'cp-2', 'cp-3'].map((name) => machine(name, 'Running'));
const refuse = async (): Promise<string> => Promise.reject(new Error('gone'));
const never = (): Promise<string> => new Promise(() => undefined);
const slower = (): Promise<string> => new Promise((resolve) => setTimeout(resolve, 20, 'two'));

function asking(answers: Readonly<Record<string, () => Promise<string>>>) {
  return askFirstServing({ cluster, machines, signal: AbortSignal.timeout(10_000) }, async ({ machine: name }) =>
    (answers[name] ?? never)(),
  );
}

describe('asking the first control-plane Machine that answers', () => {
  test('an etcd query returns the answer of the first control-plane Machine, and asks no other', async () => {
    const asked: string[] = [];
    const answer = await askFirstServing({ cluster, machines, signal: AbortSignal.timeout(1000) }, async ({ machine: name }) => {
      asked.push(name);
      return name;
    });
    expect([answer, asked]).toEqual(['cp-1', ['cp-1']]);
  });

  test('an etcd query asks the next control-plane Machine if one hangs, but not all at once', async () => {
    expect(await asking({ 'cp-2': slower, 'cp-3': async () => 'three' })).toBe('two');
  });

  test('an etcd query asks the next control-plane Machine at once if one refuses', async () => {
    // setImmediate fires before any timer, so this test fails if the etcd query waits at all before it tries the next Machine.
    const nextTurn = new Promise((resolve) => setImmediate(resolve, 'too late'));
    expect(await Promise.race([asking({ 'cp-1': refuse, 'cp-2': async () => 'two' }), nextTurn])).toBe('two');
  });

  test('an etcd query fails with the errors of all control-plane Machines if none answers', async () => {
    await expect(asking({ 'cp-1': refuse, 'cp-2': refuse, 'cp-3': refuse })).rejects.toThrow(
      /answers for etcd. cp-1: gone.*cp-2: gone.*cp-3: gone/,
    );
  });
});
