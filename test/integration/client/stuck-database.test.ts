import { createServer, type ServerHttp2Stream } from 'node:http2';
import { expect, onTestFinished, test } from 'vitest';
import { hasStuckDatabase } from '../../../client/temporal/stuck-database.ts';
import { listen } from '../../listen.ts';

/** Starts a gRPC server that answers with these errors one by one, then repeats the last one. */
async function serve(errors: readonly { readonly status: number; readonly message: string }[]): Promise<string> {
  let asked = 0;
  const server = createServer();
  server.on('stream', (stream: ServerHttp2Stream) => {
    const { status, message } = errors[Math.min(asked, errors.length - 1)] ?? { status: 0, message: '' };
    asked += 1;
    stream.respond(
      { 'content-type': 'application/grpc', 'grpc-status': String(status), 'grpc-message': encodeURIComponent(message) },
      { endStream: true },
    );
  });
  const port = await listen(server);
  onTestFinished(() => void server.close());
  return `127.0.0.1:${port}`;
}

const interrupted = { status: 14, message: 'ListNamespaces operation failed. Failed to get namespace rows. Error: interrupted (9)' };
const other = { status: 14, message: 'ListNamespaces operation failed. Error: database is locked (5)' };

test.each([
  ['counts as stuck if every request fails with the database\'s "interrupted" error', [interrupted], true],
  ['does not count as stuck if only the first request fails with the database\'s "interrupted" error', [interrupted, other], false],
  ['does not count as stuck if requests fail with another error', [other], false],
])("Temporal's database %s", async (_when, errors, expected) => {
  expect(await hasStuckDatabase({ address: await serve(errors) })).toBe(expected);
});

test('a Temporal server that cannot be reached is not reported as having a stuck database', async () => {
  expect(await hasStuckDatabase({ address: '127.0.0.1:1' })).toBe(false);
});
