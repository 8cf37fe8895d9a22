import { beforeAll, expect, test } from 'vitest';
import * as workflows from '../../../workflows/all.ts';
import { workflowGeneration } from '../../../workflows/contracts/contracts.ts';
import * as requests from '../../../workflows/requests/requests.ts';
import { replay } from '../replay-histories.ts';
import { installRuntime } from '../temporal.ts';
import { brokenReplayAdvice, readArchive, typeOf } from './archive.ts';

const { generation, histories } = readArchive();

beforeAll(installRuntime);

test('the stored histories are of the current workflow generation, and replay', async () => {
  expect(generation, 'workflowGeneration has changed: run `npm run record:histories`').toBe(workflowGeneration);
  expect(await replay(histories), `Generation ${generation}: ${brokenReplayAdvice}`).toEqual([]);
});

/** Workflow types without a stored history, besides the short requests of requests.ts. */
const unrecorded = [
  'acceptReaders',
  'adoptCluster',
  'adoptFromBackup',
  'adoptKubeadm',
  'answerReader',
  'autoscaleCluster',
  'closeEndpoints',
  'ensureInfrastructure',
  'findFleets',
  'issueKubeconfig',
  'lookIntoBackup',
  'moveClients',
  'openEndpoint',
  'planClusters',
  'prepareUndo',
  'readFleet',
  'recoverLostCluster',
  'recoverManagedCluster',
  'rehearseManifest',
  'reinstallHost',
  'releaseCluster',
  'removeEtcdMember',
  'requestDeletion',
  'revokeKubeconfig',
  'revokeKubeconfigsOf',
  'startScheduledPatch',
  'uncordonNode',
];

test('each workflow type has a stored history, or is known to have none', () => {
  const stored = new Set(histories.map(typeOf));
  const lacking = Object.keys(workflows).filter((type) => !stored.has(type) && !(type in requests));
  expect(lacking.toSorted(), 'Let record.test.ts run the new workflow, then run `npm run record:histories`').toEqual(unrecorded);
});
