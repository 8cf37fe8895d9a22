import { join } from 'node:path';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { scratchOfTest } from '../../scratch.ts';

/** Opens a store with its key, records and secrets, as a worker does. Without `folder` it is new, and removed after the test. */
export async function openTestStore(folder = scratchOfTest()) {
  const [directory, keyFile] = [join(folder, 'store'), join(folder, 'key.json')];
  const store = await openFileStore(directory);
  const box = createSecretBox(await loadStoreKey(keyFile));
  const identity = { installation: store.id, name: 'demo', uid: 'uid-1' };
  return {
    folder,
    directory,
    keyFile,
    store,
    box,
    identity,
    installation: store.id,
    records: createClusterRecords(store),
    secrets: createClusterSecrets({ store, box }),
  };
}
