import { createReadStream, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { once } from 'node:events';
import { z } from 'zod';

export type Fault = 'refuses' | 'is slow' | 'sends wrong bytes';
export type Asking = { readonly site: string; readonly from: string; readonly isHost: boolean };

type Sites = { faultFor: (asking: Asking) => Fault | undefined; readonly asked: (Asking & { readonly path: string })[] };

/**
 * Serves a folder that `publish` and `publishImage` have filled, as a mirror of all sites and registries. Like the originals, they redirect
 * downloads, and ghcr.io asks for its token. Tests set `faultFor`.
 */
export async function startSites(folder: string, address = '127.0.0.1') {
  const sites: Sites = { faultFor: () => undefined, asked: [] };
  const server = createServer(({ url = '', headers, socket }, response) => {
    const { pathname: path, searchParams } = new URL(url, 'http://sites');
    const asking = { site: path.split('/')[1] ?? '', from: socket.remoteAddress ?? '', isHost: headers['user-agent'] !== 'slipway' };
    const [fault, found] = [sites.faultFor(asking), statSync(join(folder, path), { throwIfNoEntry: false })];
    sites.asked.push({ ...asking, path });
    if (fault === 'refuses') response.writeHead(403).end();
    else if (!found?.isFile()) response.writeHead(404).end();
    else if (path.startsWith('/ghcr.io/v2/') && headers.authorization !== 'Bearer everybody') response.writeHead(401).end();
    else if (!searchParams.has('signed')) response.writeHead(307, { location: `${path}?signed` }).end();
    else if (fault === 'sends wrong bytes') response.end(Buffer.alloc(found.size, 'x'));
    else if (fault === 'is slow') {
      const dripping = setInterval(() => response.write('x'), 100);
      response.writeHead(200, { 'content-length': found.size }).on('close', () => clearInterval(dripping));
    } else {
      const content = createReadStream(join(folder, path), { highWaterMark: 1 << 20 });
      pipeline(content, response.writeHead(200, { 'content-length': found.size }), () => undefined);
    }
  });
  await once(server.listen(0, address), 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  return Object.assign(sites, { url: `http://${address}:${port}`, [Symbol.dispose]: () => server.close().closeAllConnections() });
}
