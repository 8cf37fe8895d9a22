import { createHash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { readdir, readFile, stat } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { exitCodes } from '../../../setup/problems.mjs';
import { findChecksum } from '../../../config/upstream.mjs';
import { downloadRelease, whyFailed, whyUnavailable } from '../../../setup/releases.mjs';
import { listen } from '../../listen.ts';
import { scratchOfTest } from '../../scratch.ts';
import { flannelRelease } from '../../../api/upstream.mjs';
import { publishImage } from './support/release-sites.ts';
import { startSites } from './support/sites.ts';

const digest = (content: Buffer | string) => createHash('sha256').update(content).digest('hex');
const quiet = () => undefined;

describe('downloads of official releases', () => {
  let folder: string;
  let server: Server;
  let site: string;
  const served = new Map<string, Buffer | string>();

  beforeEach(async () => {
    folder = scratchOfTest();
    served.clear();
    server = createServer((request, response) => {
      const content = served.get(request.url ?? '');
      response.writeHead(content === undefined ? 404 : 200).end(content);
    });
    const port = await listen(server);
    site = `http://127.0.0.1:${port}`;
  });

  afterEach(() => server[Symbol.asyncDispose]());

  const downloadKubectl = () => {
    const file = { url: `${site}/kubectl`, checksumUrl: `${site}/kubectl.sha256`, programs: { kubectl: '' } };
    return downloadRelease({ file, platform: 'linux-amd64', into: folder, detail: quiet });
  };

  test('a downloaded program with the right checksum is made executable', async () => {
    served.set('/kubectl', 'program');
    served.set('/kubectl.sha256', digest('program'));
    await downloadKubectl();
    expect(await readFile(join(folder, 'kubectl'), 'utf8')).toBe('program');
    expect((await stat(join(folder, 'kubectl'))).mode & 0o777).toBe(0o755);
  });

  test('only the requested programs are kept from a downloaded archive', async () => {
    const pack = 'mkdir etcd-v1; echo yes >etcd-v1/etcd; echo no >etcd-v1/README; tar -czf a.tgz etcd-v1';
    execFileSync('sh', ['-c', pack], { cwd: folder });
    const archive = await readFile(join(folder, 'a.tgz'));
    served.set('/a.tgz', archive);
    served.set('/SHA256SUMS', `${digest('other')}  b.tgz\n${digest(archive)}  a.tgz\n`);
    const file = { url: `${site}/a.tgz`, checksumUrl: `${site}/SHA256SUMS`, programs: { etcd: 'etcd-v1/etcd' } };
    const into = join(folder, 'out');
    await downloadRelease({ file, platform: 'linux-amd64', into, detail: quiet });
    expect(await readFile(join(into, 'etcd'), 'utf8')).toBe('yes\n');
    expect((await readdir(into, { recursive: true })).filter((name) => /README|partial/.test(name))).toEqual([]);
  });

  test('a wrong checksum stops set-up and leaves no file', async () => {
    served.set('/kubectl', 'tampered');
    served.set('/kubectl.sha256', digest('program'));
    await expect(whyFailed(downloadKubectl())).rejects.toMatchObject({
      code: exitCodes.checksum,
      message: expect.stringContaining(`expected ${digest('program')}, got ${digest('tampered')}`),
    });
    expect(await readdir(folder)).toEqual([]);
  });

  test.each([
    ['the file', { '/kubectl.sha256': digest('program') }],
    ['its checksum', { '/kubectl': 'program' }],
    ['its line among the checksums', { '/kubectl': 'program', '/kubectl.sha256': `${digest('x')}  other\n` }],
  ])('if %s is not published, set-up uses the next download source', async (_, files) => {
    for (const [path, content] of Object.entries(files)) served.set(path, content);
    await expect(downloadKubectl()).rejects.toMatchObject({ name: 'DownloadError', message: expect.stringContaining(`${site}/kubectl`) });
    expect(await readdir(folder)).toEqual([]);
  });
});

test("a program comes out of the image's top layer that has it", async () => {
  const folder = scratchOfTest();
  using sites = await startSites(join(folder, 'sites'));
  vi.stubEnv('SLIPWAY_MIRROR', sites.url);
  onTestFinished(() => void vi.unstubAllEnvs());
  const layerWith = (path: string, content: string): Buffer =>
    execFileSync('sh', ['-c', `mkdir -p opt/bin; echo ${content} >${path}; tar -cz ${path}`], { cwd: folder });
  const layers = [layerWith('opt/bin/flanneld', 'old'), layerWith('./opt/bin/flanneld', 'new'), layerWith('opt/other', 'other')];
  const image = { ...flannelRelease, name: flannelRelease.name.replace(/:.*/, ':v0.0.1') };
  await publishImage(join(folder, 'sites'), image.name, { architecture: 'arm64', config: '{}', layers });
  const [file, into] = [{ image, programs: { flanneld: 'opt/bin/flanneld' } }, join(folder, 'out')];
  await downloadRelease({ file, platform: 'linux-arm64', into, detail: quiet });
  expect(await readFile(join(into, 'flanneld'), 'utf8')).toBe('new\n');
  expect(await whyUnavailable(file, 'linux-amd64')).toContain('no image for amd64');
});

describe('checksum files', () => {
  const sum = digest('x');
  test.each([
    ['the digest of a download is found in a file with only a digest', `${sum}\n`, 'a.tgz', sum],
    ['the digest of a download is found in a list of digests and file names', `${digest('y')}  b.tgz\n${sum}  a.tgz\n`, 'a.tgz', sum],
    ['the digest of a download is found if its name has a "*" and a folder in front', `${sum} *dist/a.tgz\n`, 'a.tgz', sum],
    ['no digest is found in a list that names only other files', `${sum}  b.tgz\n`, 'a.tgz', undefined],
    ["no digest is found in a proxy's error page", '<html>sign in</html>', 'a.tgz', undefined],
    ['a digest of the wrong length is ignored', 'abc123', 'a.tgz', undefined],
  ])('%s', (_, text, name, expected) => {
    expect(findChecksum(text, name)).toBe(expected);
  });
});
