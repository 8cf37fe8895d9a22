import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestWorkflowEnvironment } from '@temporalio/testing';
import { type Inventory, createInventory } from '../../../activities/hosts/inventory.ts';
import { createSimulatorClient, type SimulatorClient } from '../../../activities/simulator/client.ts';
import { createClusterRecords, type ClusterRecords } from '../../../activities/store/cluster-records.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import type { Store } from '../../../activities/seams/store.ts';
import { startSimulator } from '../../start-simulator.ts';
import { writeKey } from '../write-sequence.ts';
import { keepWorker, type KeptWorker } from './keep-worker.ts';

/** Factor by which simulated Machines are faster than real time. Events that are seconds apart keep their order. */
const speed = 50;

/** An installation without the command line: Temporal, the simulator, a store and one worker process at a time. */
export type MatrixWorld = {
  readonly env: TestWorkflowEnvironment;
  readonly simulator: SimulatorClient;
  readonly worker: KeptWorker;
  readonly store: Store;
  readonly records: ClusterRecords;
  readonly inventory: Inventory;
  /** Public key to which secrets of manifests are sealed. */
  readonly sealingKey: string;
  /** Writes a key to a cluster's etcd, with itself as its value. */
  readonly write: (uid: string, key: string) => Promise<unknown>;
  readonly remove: () => Promise<void>;
};

export async function createMatrixWorld(env: TestWorkflowEnvironment): Promise<MatrixWorld> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-fault-matrix-'));
  const accessFile = join(folder, 'simulator-access.json');
  const stopSimulator = await startSimulator(accessFile, speed);
  const simulator = createSimulatorClient({ accessFile });
  const worker = await keepWorker({
    folder,
    env: {
      SLIPWAY_HOME: folder,
      SLIPWAY_SIMULATOR: accessFile,
      TEMPORAL_ADDRESS: env.address,
      TEMPORAL_NAMESPACE: env.client.options.namespace,
    },
  });
  const store = await openFileStore(join(folder, 'store'));
  const box = createSecretBox(await loadStoreKey(join(folder, 'keys', 'store.json')));
  return {
    env,
    simulator,
    worker,
    store,
    records: createClusterRecords(store),
    inventory: createInventory({ store, box }),
    sealingKey: box.publicKey,
    write: (cluster, key) => writeKey(simulator, cluster, key),
    remove: async () => {
      await worker.stop();
      simulator.close();
      stopSimulator();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
