import { once } from 'node:events';
import { createServer } from 'node:net';
import { HttpMethod, RequestContext } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { boundAnswers } from '../../../activities/kubernetes/bounded-answers.ts';
import { listen } from '../../listen.ts';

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
