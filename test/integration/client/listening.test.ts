import { createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { isServing } from '../../../client/temporal/listening.ts';
import { listen } from '../../listen.ts';

test('a server that completes the HTTP/2 handshake is serving, until it stops', async () => {
  const server = createHttp2Server();
  const address = `127.0.0.1:${await listen(server)}`;
  await expect.poll(() => isServing(address)).toBe(true);
  server.close();
  expect(await isServing(address)).toBe(false);
});

test.each([
  ['says nothing', createServer()],
  ['closes connections', createServer((socket) => socket.resume().end())],
  ['resets connections', createServer((socket) => socket.resetAndDestroy())],
])('an open port that %s is not serving', async (_, server) => {
  const port = await listen(server);
  onTestFinished(() => void server.close());
  expect(await isServing(`127.0.0.1:${port}`, 100)).toBe(false);
});
