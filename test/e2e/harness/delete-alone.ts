import { expect } from 'vitest';
import { installationObjects, noObjects } from './docker.ts';
import { expectGone } from './expect-sound.ts';
import type { Installation } from './installation.ts';
import { countClaims } from './store.ts';

/** Deletes the installation's only cluster, and checks that no Docker object and no reserved port or subnet is left. */
export async function deleteAlone(installation: Installation, cluster: string): Promise<void> {
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectGone(installation, cluster);
  expect(await installationObjects(await installation.storeId())).toEqual(noObjects);
  expect(await countClaims(installation)).toEqual({ ports: 0, subnets: 0 });
}
