import { createServer, type ServerHttp2Stream } from 'node:http2';
import { inspect } from 'node:util';
import { isGrpcCancelledError } from '@temporalio/client';
import { expect, onTestFinished, test } from 'vitest';
import { findCluster } from '../../../client/temporal/clusters.ts';
import { openSession, type TemporalSession } from '../../../client/temporal/session.ts';
import { listen } from '../../listen.ts';

const [NOT_FOUND, RESOURCE_EXHAUSTED, UNIMPLEMENTED] = [5, 8, 12];

/** Opens a session with a server that ends each query with the gRPC status that `answer` returns. */
async function sessionWith(answer: () => number): Promise<TemporalSession> {
  const server = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    const status = headers[':path']?.endsWith('/QueryWorkflow') === true ? answer() : UNIMPLEMENTED;
    stream.respond({ 'content-type': 'application/grpc', 'grpc-status': String(status) }, { endStream: true });
  });
  const address = `127.0.0.1:${await listen(server)}`;
  onTestFinished(() => void server.close());
  const session = await openSession({ address, namespace: 'default', origin: 'environment', connection: { address } });
  onTestFinished(() => session.connection.close());
  return session;
}

test('a query gets its answer although Temporal refuses it four times, as it does while another caller waits for a busy workflow', async () => {
  const refusals = Array.from({ length: 4 }, () => RESOURCE_EXHAUSTED);
  const session = await sessionWith(() => refusals.pop() ?? NOT_FOUND);

  expect(await findCluster(session, 'absent')).toBeUndefined();
  expect(refusals).toEqual([]);
});

test('a call is cancelled if the session closes before its retry, as after Ctrl-C during an outage', async () => {
  const session: TemporalSession = await sessionWith(() => {
    void session.connection.close();
    return RESOURCE_EXHAUSTED;
  });

  const error = await session.connection
    .withApiKey('secret-token', () => session.client.getHandle('busy').query('status'))
    .catch((cause: unknown) => cause);

  expect(error).toSatisfy(isGrpcCancelledError);
  expect(inspect(error, { depth: null })).not.toContain('secret-token');
  // A new call fails in another way, so that callers that repeat cancelled calls stop.
  await expect(session.client.getHandle('busy').query('status')).rejects.not.toSatisfy(isGrpcCancelledError);
});
