import { once } from 'node:events';
import { createServer } from 'node:net';
import { HttpMethod, RequestContext } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { boundAnswers } from '../../../activities/kubernetes/bounded-answers.ts';
import { listen } from '../../listen.ts';
import { startApiServer } from './api-server.ts';

test('the error for an unreachable API server names its address and the reason', async () => {
  const server = createServer();
  const port = await listen(server);
  server.close();
  await once(server, 'close');
  const origin = `http://127.0.0.1:${port}`;
  const asking = boundAnswers()
    .send(new RequestContext(`${origin}/api/v1/nodes`, HttpMethod.GET))
    .toPromise();
  await expect(asking).rejects.toThrow(`the API server at ${origin} did not answer /api/v1/nodes: ECONNREFUSED`);
});

test("a timeout while an object's kind is looked up is reported as a timeout", async () => {
  const limit = new AbortController();
  const { access, clientsOf } = await startApiServer(() => limit.abort(new DOMException('no answer in time', 'TimeoutError')));
  const reading = (await clientsOf(access)).objects(limit.signal).readPages({ apiVersion: 'v1', kind: 'Pod' }, () => undefined);
  await expect(reading).rejects.toMatchObject({ name: 'TimeoutError', message: expect.stringContaining('no answer in time') });
});
