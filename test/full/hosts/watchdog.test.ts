import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { heldPath } from '../../../domain/guard/self-fence-scripts.ts';
import { watchdogPath } from '../../../domain/hosts/guard-files.ts';
import { execInside, readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { applyObjects, database, localVolume } from '../../e2e/harness/workload.ts';
import { cutOff, reconnect } from './fence-lab.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';
import { createVirtualHost, type VirtualHost } from './virtual-host.ts';

// A watchdog resets the kernel that has opened it, so only a virtual machine can test it. That is one worker of three hosts. These tests run
// in order, and without Slipway, which would move the Pod.
const installed = useInstallation('watchdog');
const cluster = 'lab';
const patiently = { everyMs: 3000, timeoutMs: 600_000 };
let lent: TestHosts;
let vm: VirtualHost;
let kubectl: Kubectl;
let address = '';

const pathOf = (name: string): string => join(installed().home.root, name);
const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const onContainers = (work: (name: string) => Promise<unknown>) => Promise.all(lent.hosts.map(({ name }) => work(name)));
/** The test's own way to the virtual machine stays. */
const cutOffFromCluster = () => onContainers((name) => cutOff(name, address));
const findVolume = 'grep -o "/var/lib/kubelet/pods/[^ ]*local-volume[^ ]*" /proc/mounts | head -n 1';
const readWatchdog = (): Promise<string> => vm.run('cat /sys/class/watchdog/watchdog0/state');
const untilDatabaseRuns = () =>
  untilTrue(
    'the database, with its volume',
    async () => (await vm.run(`${findVolume}; pgrep -f '^/probe serve'`)).split('\n').length === 2,
    patiently,
  );

beforeAll(async () => {
  lent = await startTestHosts({ count: 2, label: 'watchdog' });
  const keyFile = pathOf('owner-key');
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  await mkdir(pathOf('vm'));
  vm = await createVirtualHost(lent, { folder: pathOf('vm'), keyFile });
  address = await vm.boot(100);
  for (const host of [...lent.hosts, { name: 'watchdog-vm', address }]) {
    await slipway('host', 'add', host.address, '--name', host.name, '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use');
  }
  await writeFile(
    pathOf('lab.yaml'),
    await slipway('generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '2'),
  );
  await slipway('apply', '-f', pathOf('lab.yaml'), '--yes');
  kubectl = await kubectlFor(installed(), cluster);
  const node = (await getMachines(installed(), cluster)).find((machine) => machine.address === address)?.name ?? '';
  if (!node.includes('-md-0-')) throw new Error('the virtual machine has not become a worker');
  await vm.run('mkdir -p /var/db');
  await applyObjects(installed(), kubectl, [localVolume(node), ...database]);
  await untilDatabaseRuns();
  await untilTrue('the promise', async () => (await vm.run('cat /etc/slipway-guard/promised')) !== '', patiently);
  await slipway('down');
  note('created');
}, 30 * 60_000);
afterAll(async () => {
  vm.remove();
  await lent.remove();
});

test('systemd feeds a watchdog on a host, and none in a container', async () => {
  expect(await readWatchdog()).toBe('active');
  for (const { name } of lent.hosts) {
    expect([(await execInside(name, `ls ${watchdogPath}`)).code, await readInside(name, 'systemctl is-active slipway-fence')]).toEqual([
      2,
      'active',
    ]);
  }
});

test('a host that is cut off stops the Pod and unmounts its volume without a reboot, and runs it again afterwards', async () => {
  const boot = await vm.run('cat /proc/sys/kernel/random/boot_id');
  await cutOffFromCluster();
  await until('the host to stop its Pod', () => vm.run(`ls ${heldPath}`), patiently);
  expect(await vm.run(`${findVolume}; ! pgrep -f '^/probe serve'`)).toBe('');
  await onContainers(reconnect);
  await untilDatabaseRuns();
  expect(await vm.run('cat /proc/sys/kernel/random/boot_id')).toBe(boot);
});

test('a host that cannot unmount the volume reboots', async () => {
  await vm.run(`systemd-run --quiet --working-directory="$(${findVolume})" sleep 1000`);
  await cutOffFromCluster();
  await vm.untilDown();
  expect(await readFile(pathOf('vm/console.log'), 'utf8')).toContain('reboot: Restarting system');
  await onContainers(reconnect);
  await vm.boot(100);
  await untilDatabaseRuns();
});

test('the watchdog resets a host whose systemd hangs', async () => {
  expect(await readWatchdog()).toBe('active');
  // systemd answers this signal by freezing.
  await vm.run('kill -SEGV 1');
  await vm.untilDown();
  expect(await readFile(pathOf('vm/console.log'), 'utf8')).toContain('softdog: Initiating system reboot');
  await vm.boot(100);
  await untilDatabaseRuns();
});

test('a host that leaves its cluster has no watchdog', async () => {
  await installed().up();
  await slipway('delete', 'cluster', cluster, '--yes', '--allow-data-loss');
  expect([await readWatchdog(), await vm.run('ls /etc/systemd/system | grep -cE "slipway-(fence|witness|shutdown)" || true')]).toEqual([
    'inactive',
    '0',
  ]);
});
