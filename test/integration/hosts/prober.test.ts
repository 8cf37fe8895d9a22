import { createServer } from 'node:http';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createProber } from '../../../activities/hosts/prober.ts';
import { DEFAULT_PROBE } from '../../../api/defaults.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import { listen } from '../../listen.ts';
import { runningState } from '../../unit/cli/support/sample-cluster.ts';
import { machine } from '../../unit/domain/support/clusters.ts';
import { openInventory } from './support/open-inventory.ts';

test('without probes, the prober reads neither hosts nor clusters', async () => {
  const { inventory } = await openInventory();
  const read = vi.fn<() => never>();
  await createProber({ inventory: { ...inventory, list: read }, records: { load: read }, now: Date.now }).refresh();
  expect(read).not.toHaveBeenCalled();
});

test('the prober probes only Running Machines that are past their initial delay and not being patched, until the probe is removed', async () => {
  const { inventory } = await openInventory();
  const asked: string[] = [];
  const server = createServer(({ url = '' }, response) => response.end(String(asked.push(url))));
  onTestFinished(() => void server.close());
  const port = await listen(server);
  const machines: readonly Machine[] = [
    machine('joining', 'Joined', { phaseSince: 0 }),
    machine('new', 'Running', { phaseSince: Date.now() }),
    machine('patched', 'Running', { phaseSince: 0, cordonedForPatch: true }),
    machine('old', 'Running', { phaseSince: 0 }),
  ];
  const record = { ...runningState(), version: 1, machines } as const;
  const settings = { ...DEFAULT_PROBE, initialDelaySeconds: 3600, periodSeconds: 0.01, timeoutSeconds: 60 };
  for (const { name } of machines) {
    await inventory.save({ name, pool: name, address: '127.0.0.1', port: 22, user: 'root', hostKey: '', labels: {} });
    await inventory.claim(name, { cluster: record.identity, machine: name });
    const probe = { type: 'httpGet', scheme: 'HTTP', port, path: `/${name}`, httpHeaders: [], ...settings } as const;
    await inventory.probes.save({ pool: name, probes: [probe] });
  }
  const prober = createProber({ inventory, records: { load: async () => record }, now: Date.now });
  onTestFinished(() => prober.close());

  await prober.refresh();
  await expect.poll(() => asked.length, { timeout: 60_000 }).toBeGreaterThan(3);
  expect(new Set(asked)).toEqual(new Set(['/old']));

  await inventory.probes.save({ pool: 'old', probes: [] });
  await prober.refresh();
  expect(prober.judge(record.identity.uid)).toMatchObject([
    { machine: 'new', action: 'none' },
    { machine: 'patched', action: 'none' },
  ]);
});
