import { execFile } from 'node:child_process';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { listen } from '../../listen.ts';

const program = fileURLToPath(new URL('close-before-retry.ts', import.meta.url));
const RESOURCE_EXHAUSTED = '8';

test("Temporal's client still throws an uncaught error if its connection closes before a retry", async () => {
  const server = createServer().on('stream', (stream: ServerHttp2Stream) => {
    stream.respond({ 'content-type': 'application/grpc', 'grpc-status': RESOURCE_EXHAUSTED }, { endStream: true });
  });
  onTestFinished(() => void server.close());

  const { stdout } = await promisify(execFile)(process.execPath, [program, `127.0.0.1:${await listen(server)}`]);

  expect(
    stdout,
    'the faked call is no longer needed: remove cancelledCall and its use from client/temporal/retries.ts, this test and close-before-retry.ts',
  ).toMatch(/^uncaught: /);
  expect(stdout).toContain('Channel has been shut down');
});
