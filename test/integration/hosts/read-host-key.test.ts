import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { NoHostKeyError, readHostKey } from '../../../activities/hosts/read-host-key.ts';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { listen } from '../../listen.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { createKeyPair } from '../ssh/in-process-server.ts';

const host = '127.0.0.1';

test("reading a host's SSH key returns a key that can be pinned, without logging in", async () => {
  const server = await serverOfTest();
  const found = await readHostKey({ host, port: server.target.port, timeoutMs: 20_000 });
  expect(parsePinnedHostKey(found.publicLine)).toEqual(parsePinnedHostKey(server.hostKey.publicKey));
  expect(found.fingerprint).toBe(parsePinnedHostKey(server.hostKey.publicKey).fingerprint);
  expect(server.openSessions()).toBe(0);
});

test('the error for a host without an ed25519 key says how to create one', async () => {
  const server = await serverOfTest({ hostKey: createKeyPair('ecdsa') });
  await expect(readHostKey({ host, port: server.target.port, timeoutMs: 20_000 })).rejects.toThrow(
    /the host has no ed25519 key.*ssh-keygen -A/,
  );
});

test("reading a host's SSH key has separate errors for a closed port, a silent server and a server that is not SSH", async () => {
  const silent = createServer();
  const closing = createServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  const [silentPort, closingPort] = [await listen(silent), await listen(closing)];
  onTestFinished(() => [silent, closing].forEach((server) => server.close()));
  const free = createServer();
  const freePort = await listen(free);
  await new Promise((resolve) => free.close(resolve));
  await expect(readHostKey({ host, port: freePort, timeoutMs: 20_000 })).rejects.toThrow(
    `127.0.0.1:${freePort}: its host key could not be read: nothing listens there. Nothing was changed.`,
  );
  await expect(readHostKey({ host: 'localhost', port: freePort, timeoutMs: 20_000 })).rejects.toThrow('nothing listens there');
  await expect(readHostKey({ host, port: silentPort, timeoutMs: 300 })).rejects.toThrow('no answer within 0.3 s');
  await expect(readHostKey({ host, port: closingPort, timeoutMs: 20_000 })).rejects.toThrow(NoHostKeyError);
});
