import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { toolPath } from '../../../config/tool-paths.mjs';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('first-cluster');
const checkout = fileURLToPath(new URL('../../..', import.meta.url));

test('the commands of docs/first-cluster.md create, back up, upgrade, recover and delete a cluster', { timeout: 30 * 60_000 }, async () => {
  const { hosts, user, key, remove } = await startTestHosts({ count: 2, label: 'guide' });
  onTestFinished(remove);
  const { env, home } = installed();
  await writeFile(join(home.root, 'owner-key'), key.privateKey, { mode: 0o600 });
  const page = await readFile(join(checkout, 'docs/first-cluster.md'), 'utf8');
  const commands = [...page.matchAll(/^```\n([^`]+)\n```$/gm)].flatMap(([, block = '']) => block.split('\n'));
  const options = {
    cwd: home.root,
    env: { ...env, CHECKOUT: checkout, PATH: [dirname(toolPath('kubectl')), env['PATH']].join(delimiter) },
  };

  const nodeLists: string[] = [];
  for (const command of commands) {
    const adapted = command
      .replace(/192\.0\.2\.1(\d)/, (_, index: string) => hosts[Number(index)]?.address ?? '')
      .replace('ubuntu --key-file ~/.ssh/slipway', `${user} --key-file owner-key`)
      .replace(/^(npm|npx) /, '$1 --prefix "$CHECKOUT" ')
      // There is no terminal at which a person could answer.
      .replace(/slipway (apply|recover|delete) .*/, '$& --yes');
    note(adapted);
    const { stdout } = await promisify(execFile)('sh', ['-c', adapted], options);
    if (command.endsWith('get nodes')) nodeLists.push(stdout);
  }

  const readyVersions = nodeLists.map((list) => [...list.matchAll(/ Ready .* (v\S+)$/gm)].map(([, version]) => version));
  expect(readyVersions).toEqual([releaseBefore, newestRelease, newestRelease].map((version) => [version, version]));
});
