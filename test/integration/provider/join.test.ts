import { join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test, vi } from 'vitest';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { createJoinActivities, joinInstallation, listProviderHosts } from '../../../activities/provider-hosts/join.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { HostAwayError } from '../../../activities/runtime/placement.ts';
import { scratchOfTest } from '../../scratch.ts';

type Joining = Parameters<typeof joinInstallation>[0];

/** Returns an installation in which the worker of host "a" has registered, with Docker engine "first" and backup directory "shared". */
async function installation() {
  const folder = scratchOfTest();
  const store = await openFileStore(join(folder, 'store'));
  const backups = (name: string) => createDirectoryDestination({ path: join(folder, name), create: true });
  const other = createJoinActivities(backups('shared'));
  const warn = vi.fn<Joining['warn']>();
  const start = (host: string, engine: string | undefined, more: Partial<Joining> = {}) =>
    joinInstallation({
      store,
      host,
      engine,
      warn,
      replacedEngine: undefined,
      destination: backups('shared'),
      isPolled: async () => true,
      runOn: ({ input }) => new MockActivityEnvironment().run(() => other.findBackupProbe({ key: String(Object(input).key) })),
      ...more,
    });
  await start('a', 'first');
  return { store, backups, start, warn };
}

test("a Temporal worker cannot use its host's name with a different Docker engine unless the user confirms the replacement", async () => {
  const { store, start } = await installation();
  await expect(start('a', 'second')).rejects.toThrow('SLIPWAY_REPLACE_ENGINE=first');
  await expect(start('a', undefined)).rejects.toThrow('start Docker');
  await expect(start('b', 'first')).rejects.toThrow('Set SLIPWAY_HOST=a');
  await start('a', 'second', { replacedEngine: 'first' });
  await expect(start('a', 'first')).rejects.toThrow('SLIPWAY_REPLACE_ENGINE=second');
  expect(await listProviderHosts(store)).toEqual(['a']);
});

test('a new computer joins an installation only if it shares the backup destination of the running ones; a known computer rejoins even if they do not answer', async () => {
  const { store, backups, start, warn } = await installation();
  const unanswered = { runOn: () => Promise.reject(new HostAwayError('a')) };
  await expect(start('b', 'second', { destination: backups('own') })).rejects.toThrow('does not see what this worker writes');
  await expect(start('b', 'second', unanswered)).rejects.toThrow('could not check');
  await start('b', 'second');
  await start('b', 'second', unanswered);
  await start('c', 'third', { ...unanswered, isPolled: async () => false });
  expect(warn).toHaveBeenCalledOnce();
  expect([await listProviderHosts(store), await backups('shared').list('', AbortSignal.timeout(60_000))]).toEqual([['a', 'b', 'c'], []]);
});
