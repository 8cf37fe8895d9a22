import { createServer } from 'node:https';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import { bundleWorker } from '../../../packaging/bundle-programs.mjs';
import { listen } from '../../listen.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import type * as program from './list-nodes.ts';

test('the libraries for certificates and Kubernetes work when they are bundled in the same way as for the worker', async () => {
  const pki = await createClusterPki(Date.now());
  const { certificatePem: cert, privateKeyPem: key } = pki.ca;
  const server = createServer({ cert, key, ca: cert, requestCert: true }, (_request, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ items: [{ metadata: { name: 'one', creationTimestamp: '2026-01-01T00:00:00Z' } }] }));
  });
  const port = await listen(server);
  onTestFinished(() => void server.close());

  const to = await temporaryDirectory();
  await bundleWorker({ program: join(import.meta.dirname, 'list-nodes.ts'), to });
  // Uses require instead of import, so that Node loads the bundle directly and Vitest does not transform it.
  const { listNodes }: typeof program = createRequire(import.meta.url)(join(to, 'main.mjs'));
  expect(await listNodes(`https://127.0.0.1:${port}`, pki)).toMatchObject([
    { metadata: { name: 'one', creationTimestamp: new Date('2026-01-01') } },
  ]);
});
