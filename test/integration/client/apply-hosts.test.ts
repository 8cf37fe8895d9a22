import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { listWaitingKeyFiles } from '../../../client/backup/key-folder.ts';
import { createClient } from '../../../client/client.ts';
import { localHome } from '../../../client/local/home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { capture } from '../../unit/cli/support/capture.ts';
import { poolManifest } from '../cli/support/host-pool.ts';
import { inventorySession } from '../cli/support/inventory-session.ts';
import { lendHost, type LentHost } from '../hosts/support/lent-host.ts';
import { openInventory } from '../hosts/support/open-inventory.ts';

const cluster = generateManifest({
  name: 'demo',
  kubernetesVersion: 'v1.34.4',
  controlPlaneMachineCount: 1,
  workerMachineCount: 0,
  infrastructure: 'ssh',
});

/** Applies a cluster with one host through the typed client. The manifest has the host key of `keyOf`. */
async function apply(host: LentHost, keyOf: LentHost | undefined) {
  vi.stubEnv('SLIPWAY_HOME', scratchOfTest());
  onTestFinished(() => void vi.unstubAllEnvs());
  const slipway = createClient(inventorySession(await openInventory()));
  const pool = poolManifest([{ host, name: 'one', more: { hostKey: keyOf?.hostKey.publicKey.trim() } }]);
  const stderr = capture(process.stderr);
  const warnings: string[] = [];
  const outcome = await slipway
    .apply(`${pool}---\n${cluster}`, { onWarning: (text) => warnings.push(text) })
    .catch((error: unknown) => error);
  return { outcome, warnings, printed: stderr.text() };
}

test("the client's error names a new host that has no host key", async () => {
  expect(await apply(await lendHost(), undefined)).toMatchObject({
    outcome: { kind: 'hostUnfit', message: expect.stringContaining('host one: is a new host, and the manifest has no host key') },
    printed: '',
  });
});

test("the client's error names a host that the worker refuses", async () => {
  expect(await apply(await lendHost(), await lendHost())).toMatchObject({
    outcome: { kind: 'hostUnfit', message: expect.stringMatching(/host one: .*shows a different host key/) },
    printed: '',
  });
});

test('the client warns of a host in quarantine, and applies the cluster', async () => {
  const host = await lendHost();
  await host.become({ architecture: 'riscv64' });
  expect(await apply(host, host)).toMatchObject({
    outcome: { cluster: 'demo' },
    warnings: expect.arrayContaining([expect.stringContaining('host one is in quarantine')]),
    printed: '',
  });
});

test.for([
  ['${HCLOUD_TOKEN}', {}, 'reads the variable HCLOUD_TOKEN'],
  ['${OTHER}', {}, 'the variable OTHER is not set; pass it in the option "variables"'],
  ['${OTHER}', { variables: process.env }, 'reads the variable OTHER'],
  ['${file:apply-hosts.test.ts}', {}, 'the manifest may read no file'],
  ['${file:apply-hosts.test.ts}', { folder: import.meta.dirname }, `reads the file ${import.meta.filename}`],
] as const)("the client reads only the clouds' variables, unless the program allows more: %s, case %#", async ([token, options, said]) => {
  for (const name of ['HCLOUD_TOKEN', 'OTHER']) vi.stubEnv(name, 'value');
  onTestFinished(() => void vi.unstubAllEnvs());
  const secret = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' }, stringData: { token } });
  const heard: unknown[] = [];
  await createClient(inventorySession(await openInventory()))
    .apply(secret, { ...options, onWarning: (text) => heard.push(text) })
    .catch((error: unknown) => heard.push(error));
  expect(heard.join()).toContain(said);
});

test('the first cluster on hosts hands the backup key over', async () => {
  const host = await lendHost();
  const { warnings } = await apply(host, host);
  const [file = ''] = listWaitingKeyFiles(localHome());
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ keys: [{ keyId: 'first' }] });
  expect(warnings).toEqual(expect.arrayContaining([expect.stringContaining(file), expect.stringContaining('slipway up --service')]));
});
