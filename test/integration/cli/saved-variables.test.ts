import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { knownVariables, refuseOtherVariables, variablesFile } from '../../../cli/local/saved-variables.ts';
import { localHome, prepareHome } from '../../../client/local/home.ts';
import { processIdentity } from '../../../config/process-identity.mjs';
import { writeRecord } from '../../../client/local/process-record.ts';
import { scratchOfTest } from '../../scratch.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';

const set = { SLIPWAY_BACKUPS: 's3://bucket?region=a', AWS_SECRET_ACCESS_KEY: 'secret', SLIPWAY_WEBHOOK_URL: 'https://chat.example/x' };

function newHome() {
  const home = localHome({ SLIPWAY_HOME: scratchOfTest() });
  prepareHome(home);
  return home;
}

test("down saves the variables of a worker that has saved none, privately and without the store's key", async () => {
  const home = newHome();
  const env = { ...set, SLIPWAY_STORE: home.store, SLIPWAY_STORE_KEY: 'key', GITHUB_TOKEN: 'other' };
  const worker = spawn('/bin/cat', { env, detached: true });
  onTestFinished(() => void worker.kill());
  // Waits for an echo, because Linux shows no environment until a program has been loaded.
  worker.stdin.write('.');
  await once(worker.stdout, 'data');
  const pid = worker.pid ?? 0;
  writeRecord(home, { name: 'worker', pid, identity: processIdentity(pid) ?? '', startedAt: 0, log: '', address: '', version: '0.4.0' });
  const { code, stderr } = await slipwayIn(home.root)(['down']);
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.not.stringMatching(/secret|chat\.example/) });
  expect(JSON.parse(readFileSync(variablesFile(home), 'utf8'))).toEqual({ version: 1, variables: set });
  expect(statSync(variablesFile(home)).mode & 0o777).toBe(0o600);
});

test("the variables of an earlier release's service stay set, and a damaged file is not taken for none", () => {
  const home = newHome();
  writeFileSync(join(home.root, 'service.json'), JSON.stringify({ version: 1, node: 'n', program: 'p', variables: set }));
  expect(knownVariables(home)).toEqual(set);
  writeFileSync(variablesFile(home), '{"version":1,"vari');
  expect(() => knownVariables(home)).toThrow('the saved variables are damaged');
});

test('a new destination is refused while the worker runs with another', () => {
  const home = newHome();
  expect(() => refuseOtherVariables(home, set, { ...set, SLIPWAY_BACKUPS: '/nas' })).toThrow(
    'other settings than this command: SLIPWAY_BACKUPS',
  );
});
