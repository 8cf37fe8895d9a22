import { getEventListeners, once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { Connection } from '@temporalio/client';
import { expect, onTestFinished, test } from 'vitest';
import { cancelCallsOn } from '../../../activities/temporal/cancel-calls.ts';
import { listen } from '../../listen.ts';

const NOT_FOUND = '5';

/** Connects to a server that answers every call with an error, or never. */
async function connect({ answers }: { readonly answers: boolean }) {
  const server = createServer().on('stream', (stream: ServerHttp2Stream) => {
    if (answers) stream.respond({ 'content-type': 'application/grpc', 'grpc-status': NOT_FOUND }, { endStream: true });
  });
  const connection = Connection.lazy({ address: `127.0.0.1:${await listen(server)}` });
  onTestFinished(() => connection.close().then(() => void server.close()));
  return { server, connection, call: () => connection.workflowService.getSystemInfo({}) };
}

test("Temporal's client still leaves a listener on the signal for each ended call, and cancelCallsOn leaves none", async () => {
  const { connection, call } = await connect({ answers: true });
  const { signal } = new AbortController();

  await expect(cancelCallsOn(connection, signal, call)).rejects.toThrow('NOT_FOUND');
  expect(getEventListeners(signal, 'abort')).toEqual([]);

  await expect(connection.withAbortSignal(signal, call)).rejects.toThrow('NOT_FOUND');
  expect(
    getEventListeners(signal, 'abort'),
    'withAbortSignal no longer leaks: remove activities/temporal/cancel-calls.ts, its rule in .oxlintrc.json and this file',
  ).toHaveLength(1);
});

test('cancelCallsOn cancels a call that waits for its answer', async () => {
  const { server, connection, call } = await connect({ answers: false });
  const stopped = new AbortController();
  void once(server, 'stream').then(() => stopped.abort());
  await expect(cancelCallsOn(connection, stopped.signal, call)).rejects.toThrow('CANCELLED');
});
