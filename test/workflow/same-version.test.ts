import { expect, test } from 'vitest';
import { requireSameVersion } from '../../client/temporal/same-version.ts';
import { slipwayVersion } from '../../client/version.ts';
import { acceptReaders } from '../../workers/readers.ts';
import { workflowGeneration, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { requestsDivision } from '../../workflows/contracts/search-attributes.ts';
import { sessionOf, useTemporal } from './temporal.ts';

const { env } = useTemporal();

const compare = () => requireSameVersion(sessionOf(env())).catch((error: Error) => error.message);

const startWorkerOf = (generation: number, memo: Record<string, string>) =>
  env().client.workflow.start(workflowTypes.acceptReaders, {
    workflowId: `installation/readers-${generation}`,
    taskQueue: `slipway-${generation}`,
    typedSearchAttributes: [requestsDivision],
    memo,
  });

test('a command is refused while the newest worker is of another generation', async () => {
  const command = `this command (version ${slipwayVersion()})`;
  const patience = { timeout: 20_000 };
  expect(await compare()).toBeUndefined();

  await startWorkerOf(workflowGeneration - 1, {});
  await expect.poll(compare, patience).toBe(`${command} is newer than the installation's worker`);

  await acceptReaders(env().client.workflow);
  expect(await compare()).toBeUndefined();

  await startWorkerOf(workflowGeneration + 1, { version: '99.0.0' });
  await expect.poll(compare, patience).toBe(`${command} is older than the installation's worker (version 99.0.0)`);
});
