import pc from 'picocolors';
import { expect, test } from 'vitest';
import { renderHost, renderHosts } from '../../../cli/render/hosts.ts';
import { viewHost } from '../../../cli/views/host-view.ts';
import type { Host, HostEntry } from '../../../domain/hosts/host.ts';

const now = Date.UTC(2026, 11, 1, 12);
const golden = (name: string): string => `../../golden/cli/${name}`;

function host(name: string, change: Partial<Host> = {}): Host {
  return {
    name,
    pool: 'racks',
    address: '192.0.2.10',
    port: 22,
    user: 'admin',
    hostKey: `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'a'.repeat(43)}`,
    labels: { disk: 'ssd', rack: '7' },
    facts: {
      at: now - 3_600_000,
      nodeAddress: '10.0.0.10',
      system: 'Debian GNU/Linux 12 (bookworm)',
      architecture: 'x86_64',
      cpus: 8,
      memoryMiB: 15_900,
      diskMiB: 900,
      machineId: '0123456789abcdef0123456789abcdef',
    },
    findings: [],
    ...change,
  };
}

const cluster = { installation: 'i', name: 'demo', uid: 'uid-demo' };
const { facts: _none, findings: _no, ...unseen } = host('new', { address: '2001:db8::1', port: 2222 });
const broken = host('web-3', {
  findings: [
    { check: 'swap', severity: 'warning', message: 'swap is on (2 GiB)', next: 'On the host: sudo swapoff -a' },
    { check: 'ports', severity: 'failure', message: 'port 6443 (nginx) is taken', next: 'End what listens there.' },
  ],
});
const entries: readonly HostEntry[] = [
  { host: host('web-1', { failureDomain: 'north' }), claim: { cluster, machine: 'demo-md-0-x2f9k', at: now - 7_200_000 } },
  { host: host('web-2'), claim: { cluster, at: now } },
  { host: broken },
  { host: host('web-4', { quarantined: { at: now - 60_000, actor: 'slipway', reason: 'the host could not be cleaned: /var/lib/etcd' } }) },
  { host: host('web-5', { cordoned: { at: now - 60_000, actor: 'ada@laptop', reason: 'a new disk' } }) },
  { host: host('web-6') },
  { host: unseen },
];

test.each([false, true])('the CLI lists each host with the cluster that uses it (-o wide: %s)', async (wide) => {
  await expect(renderHosts(entries, { wide, now })).toMatchFileSnapshot(golden(`hosts${wide ? '-wide' : ''}.txt`));
});

test('the CLI describes each host with all known facts', async () => {
  await expect(`${entries.map((entry) => renderHost(entry, pc.createColors(false), now)).join('\n\n')}\n`).toMatchFileSnapshot(
    golden('hosts-described.txt'),
  );
});

test('the CLI prints the host inventory as JSON', async () => {
  await expect(`${JSON.stringify(entries.slice(0, 3).map(viewHost), undefined, 2)}\n`).toMatchFileSnapshot(golden('hosts.json'));
});
