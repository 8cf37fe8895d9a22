import { expect, onTestFinished, test } from 'vitest';
import { docker } from '../../../setup/docker-cli.mjs';
import { checkout } from '../../../setup/survey.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { ensureDebian13 } from '../hosts/other-systems.ts';
import { startTestHosts } from '../hosts/test-hosts.ts';

test('for root on Debian 13, set-up installs Docker with its command, and starts it with systemd or without', async () => {
  const lent = await startTestHosts({ count: 1, label: 'server', image: await ensureDebian13() });
  onTestFinished(lent.remove);
  const name = lent.hosts[0]?.name ?? '';
  for (const path of [process.execPath, ...['setup', 'config', 'api'].map((folder) => `${checkout}/${folder}`)]) {
    await docker(['cp', '--follow-link', path, `${name}:/root/`]);
  }
  const setUpAfter = (script: string) =>
    readInside(name, `${script}; /root/node /root/setup/main.mjs --only docker 2>&1 && docker ps || true`);

  // Test hosts have no resolver, and apt needs Docker's.
  expect(await setUpAfter('echo nameserver 127.0.0.11 >/etc/resolv.conf')).toMatch(/installing and starting: done.*CONTAINER ID/s);
  expect(await setUpAfter('systemctl stop docker.socket docker; rm -r /run/systemd/system')).toMatch(/: starting: done.*CONTAINER ID/s);
});
