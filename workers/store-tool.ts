import { copyStore } from '../activities/store/copy-store.ts';
import { StoreCopyError } from '../activities/store/errors.ts';
import { IDENTITY_KEY } from '../activities/store/store-identity.ts';
import { createKeyFile } from '../activities/store/store-key.ts';
import { unlockStore } from '../activities/store/unlock-store.ts';
import type { StoreAddress } from '../api/store-address.ts';
import type { StoreToolAnswer, StoreToolRequest } from '../api/store-tool.ts';
import { slipwayHome } from '../config/tool-paths.mjs';
import { passKeyToCopies } from './store-copies.ts';
import { openValues } from './open-store.ts';
import { readWorkerConfig } from './config.ts';
import { changeOwnKey, changeStoreKey } from '../activities/store/change-store-key.ts';

// Child process of the CLI's `slipway store`, for use while no worker runs. It answers one request and exits.
process.once('disconnect', () => process.exit());
process.once('message', (request: StoreToolRequest) => {
  void answer(request).then((message) => process.send?.(message, () => process.exit()));
});

async function answer(request: StoreToolRequest): Promise<StoreToolAnswer> {
  try {
    if (request.kind === 'copy') {
      const from = await open(request.from, { create: false });
      return { kind: 'copied', copy: await copyStore(from, () => open(request.to, { create: true }), Date.now()) };
    }
    if (request.kind === 'changeKey') return await changeKey(request.path);
    return (await createKeyFile(request.path)) ? { kind: 'generated' } : { kind: 'refused', message: `${request.path} exists` };
  } catch (error) {
    return {
      kind: error instanceof StoreCopyError ? 'refused' : 'failed',
      message: error instanceof Error ? error.message : String(error),
    };
  }
}

async function changeKey(given: string | undefined): Promise<StoreToolAnswer> {
  const { store, storeKey } = readWorkerConfig(process.env);
  const found = await open(store, { create: false });
  if ((await found.values.get(IDENTITY_KEY)) === undefined) return { kind: 'refused', message: `there is no store in ${store.shown}` };
  // A store that was put back from an archive may lack the empty folder that writes need.
  const { values } = await open(store, { create: true });
  const path = given ?? (storeKey.kind === 'file' && storeKey.create ? storeKey.path : undefined);
  if (path === undefined) {
    return {
      kind: 'refused',
      message: 'you supply the key yourself, so make the new one with "slipway store key generate", and pass it with -f',
    };
  }
  const change = await (given === undefined ? changeOwnKey(values, path) : changeStoreKey(values, storeKey, path));
  await passKeyToCopies(values, await unlockStore(values, { kind: 'file', path, create: false }), slipwayHome());
  return { kind: 'changed', ...change, path };
}

async function open(address: StoreAddress, options: { readonly create: boolean }) {
  return { values: await openValues(address, options), shown: address.shown };
}
