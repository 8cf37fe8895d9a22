import { randomBytes } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { parsePayloadKeys } from '../../../api/encrypted-payloads.ts';
import { createCodecServer } from '../../../cli/codec/codec-server.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { listen } from '../../listen.ts';

const webUi = 'https://temporal.example.com';
const plain = (value: unknown) => ({ metadata: { encoding: btoa('json/plain') }, data: btoa(JSON.stringify(value)) });

async function start() {
  const keys = parsePayloadKeys(randomBytes(32).toString('base64'));
  const server = createCodecServer({ keys, origins: [webUi] });
  const port = await listen(server);
  onTestFinished(() => void server.close());
  return (path: string, body?: string, { method = 'POST', origin = webUi } = {}) =>
    fetch(`http://127.0.0.1:${port}${path}`, { method, body: body ?? null, headers: { origin, 'x-namespace': 'default' } });
}

test('the codec server decodes payloads that it has encrypted and compressed, and leaves other payloads as they are', async () => {
  const call = await start();
  const payloads = [plain({ name: 'demo' }), plain('x'.repeat(300_000)), { metadata: { encoding: btoa('binary/null') } }];
  const encoded = await (await call('/encode', JSON.stringify({ payloads }))).text();
  expect(encoded).toContain(btoa('binary/encrypted'));
  expect(encoded.length).toBeLessThan(10_000);
  expect(await (await call('/decode', encoded)).json()).toEqual({ payloads });
  expect(await (await call('/decode', JSON.stringify({ payloads }))).json()).toEqual({ payloads });
  const withOtherKey = await (await start())('/decode', encoded);
  expect([withOtherKey.status, await withOtherKey.text()]).toEqual([400, expect.stringContaining('lacks that key')]);
});

test("only pages of Temporal's Web UI may call the codec server", async () => {
  const call = await start();
  const preflight = await call('/decode', undefined, { method: 'OPTIONS' });
  expect([preflight.status, preflight.headers.get('access-control-allow-origin')]).toEqual([204, webUi]);
  const other = await call('/decode', '{"payloads":[]}', { origin: 'https://other.example.com' });
  expect([other.status, other.headers.get('access-control-allow-origin')]).toEqual([403, null]);
});

test.each([
  ['/decode', 'no JSON', 400],
  ['/decode', '{"payloads":[{"data":"no base64"}]}', 400],
  ['/other', '{"payloads":[]}', 404],
])("a request to the codec server's path %s with the body %j gets status %d", async (path, body, status) => {
  expect((await (await start())(path, body)).status).toBe(status);
});

test.each([
  [['codec-server', '--origin', 'temporal.example.com'], {}, 2, 'does not begin with http'],
  [['codec-server'], { SLIPWAY_PAYLOAD_KEYS_FILE: 'canary' }, 22, 'must be the absolute path of a file'],
  [['codec-server'], { SLIPWAY_PAYLOAD_KEYS_FILE: '/canary' }, 22, 'cannot be read: ENOENT'],
  [['get', 'clusters'], { SLIPWAY_TEMPORAL_TOKEN_FILE: '/canary' }, 22, 'SLIPWAY_TEMPORAL_TOKEN_FILE names cannot be read'],
])(
  "slipway %j with the environment %j is refused as misconfigured, and the error shows no variable's value",
  async (args, env, code, message) => {
    const ended = await slipwayIn(await temporaryDirectory())(args, { env });
    expect(ended).toMatchObject({ code, stderr: expect.stringContaining(message) });
    expect(ended.stderr).not.toContain('canary');
  },
);
