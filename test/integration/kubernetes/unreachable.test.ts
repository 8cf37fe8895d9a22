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

test.for([
  [JSON.stringify({ kind: 'Status', message: 'nodes is forbidden', code: 403 }), 'the API server answered 403: nodes is forbidden'],
  ['<html>a proxy</html>', 'the API server answered 403'],
])('a refusal with the body %s gives its status and message, without headers or JSON', async ([body, message]) => {
  const { access, clientsOf } = await startApiServer((_request, response) => response.writeHead(403).end(body));
  const [{ core, objects }, { signal }] = [await clientsOf(access), new AbortController()];
  await expect(core(signal).listNode()).rejects.toMatchObject({ code: 403, message });
  const reading = objects(signal).readPages({ apiVersion: 'v1', kind: 'Pod' }, () => undefined);
  await expect(reading).rejects.toMatchObject({ code: 403, message: `Failed to fetch resource metadata for v1/Pod: ${message}` });
});
