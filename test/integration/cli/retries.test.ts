import { createServer } from 'node:http2';
import { expect, onTestFinished, test } from 'vitest';
import { findCluster } from '../../../cli/temporal/clusters.ts';
import { openSession } from '../../../cli/temporal/session.ts';
import { listen } from '../../listen.ts';

const [NOT_FOUND, RESOURCE_EXHAUSTED, UNIMPLEMENTED] = [5, 8, 12];

test('a query gets its answer although Temporal refuses it four times, as it does while another caller waits for a busy workflow', async () => {
  const refusals = Array.from({ length: 4 }, () => RESOURCE_EXHAUSTED);
  const server = createServer().on('stream', (stream, headers) => {
    const status = headers[':path']?.endsWith('/QueryWorkflow') === true ? (refusals.pop() ?? NOT_FOUND) : UNIMPLEMENTED;
    stream.respond({ 'content-type': 'application/grpc', 'grpc-status': String(status) }, { endStream: true });
  });
  const address = `127.0.0.1:${await listen(server)}`;
  onTestFinished(() => void server.close());
  const session = await openSession({ address, namespace: 'default', origin: 'environment', connection: { address } });
  onTestFinished(() => session.connection.close());

  expect(await findCluster(session, 'absent')).toBeUndefined();
  expect(refusals).toEqual([]);
});
