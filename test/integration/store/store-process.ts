import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import type { Store } from '../../../activities/seams/store.ts';
import type { StoreJob } from './processes.ts';

/** Imports the slow certificate modules only for the job that creates secrets, and before this process tells the test that it is ready. */
const clusterSecrets = process.argv[2] === 'ensureSecrets' ? await import('../../../activities/store/cluster-secrets.ts') : undefined;

/** Runs the store operation that the parent test sends, so that tests can use one store from several processes, as workers do. */
process.once('message', (job: StoreJob) => {
  void work(job).then((answer) => process.send?.(answer));
});
process.send?.('ready');

async function work(job: StoreJob): Promise<unknown> {
  if (job.kind === 'loadKey') return (await loadStoreKey(job.path)).keyId;
  const store = await openFileStore(job.directory);
  switch (job.kind) {
    case 'open':
      return store.id;
    case 'createIfAbsent': {
      const created: string[] = [];
      for (const key of job.keys) {
        if (await store.createIfAbsent(key, Buffer.from(job.value))) created.push(key);
      }
      return created;
    }
    case 'appendLines':
      for (const line of job.lines) await store.appendLine(job.key, line);
      return 'done';
    case 'ensureSecrets': {
      if (clusterSecrets === undefined) throw new Error('this process was not started to make secrets');
      const secrets = clusterSecrets.createClusterSecrets({ store, box: createSecretBox(await loadStoreKey(job.keyFile)) });
      await secrets.ensure({ installation: store.id, name: 'demo', uid: job.uid });
      return { ssh: await secrets.loadSshKey(job.uid), pki: await secrets.loadPki(job.uid) };
    }
    case 'putForever':
      process.send?.('writing');
  }
  return putForever(store, job);
}

async function putForever(store: Store, job: { readonly key: string; readonly size: number }): Promise<never> {
  for (let round = 0; ; round = (round + 1) % 26) {
    await store.put(job.key, Buffer.alloc(job.size, 97 + round));
  }
}
