import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { prepareHome } from '../../client/local/home.ts';
import { isRunning, writeRecord } from '../../client/local/process-record.ts';
import { startProcess } from '../../client/local/start-process.ts';
import { isServing } from '../../client/temporal/listening.ts';
import { cacheDir, partDir } from '../../config/tool-paths.mjs';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { createInstallation } from '../e2e/harness/installation.ts';
import { unpackReleasedHome } from '../e2e/harness/released-home.ts';
import { installFromConda } from '../conda.ts';
import { scratchOfTest } from '../scratch.ts';

test("`slipway up` replaces the running Temporal of an earlier release and keeps its workflows, with only that release's CLI in the cache", async () => {
  const installation = await createInstallation('temporal-upgrade');
  onTestFinished(installation.remove);
  const { home } = installation;
  await unpackReleasedHome('244a7d0f', home.root);
  prepareHome(home);

  const env = { SLIPWAY_CACHE: join(home.root, 'cache'), SLIPWAY_OPEN: '1' };
  const folder = partDir({ part: 'temporal', version: 'v1.7.0', env });
  mkdirSync(folder, { recursive: true });
  symlinkSync(await installFromConda(scratchOfTest(), 'temporalio-cli=1.7.0'), join(folder, 'bin'));
  symlinkSync(join(cacheDir(), 'kubectl'), join(env.SLIPWAY_CACHE, 'kubectl'));

  const [port, uiPort] = await findFreePorts(2);
  const [command, address, log] = [join(folder, 'bin', 'temporal'), `127.0.0.1:${port}`, join(home.logs, 'temporal.log')];
  const args = [
    'server',
    'start-dev',
    '--headless',
    `--port=${port}`,
    `--db-filename=${home.database}`,
    '--sqlite-pragma=journal_mode=WAL',
  ];
  const { pid, identity } = await startProcess({ command, args, env: {}, cwd: home.root, log });
  const old = { name: 'temporal', pid, identity, startedAt: Date.now(), log, address, version: 'v1.7.0' } as const;
  writeRecord(home, old);
  await expect.poll(() => isServing(address)).toBe(true);
  const temporal = (line: string): string => execFileSync(command, [...line.split(' '), '--address', address], { encoding: 'utf8' });
  temporal('workflow start --workflow-id kept --type waiting --task-queue unused');

  const { code, stderr } = await installation.run(['up', '--ui-port', `${uiPort}`], { env });
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringMatching(/database was migrated[^]*taken over from an older version/) });
  expect(isRunning(old)).toBe(false);
  expect(temporal('operator cluster system')).toContain('1.32.');
  expect(temporal('workflow list --query WorkflowId="kept"')).toMatch(/Running +kept/);
  expect(await installation.succeed(['get', 'clusters', '-o', 'name'])).toContain('rested');

  await installation.succeed(['down']);
  expect((await installation.run(['up'], { env })).stderr).not.toContain('migrated');
});
