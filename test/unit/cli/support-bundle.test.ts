import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { extract } from 'tar-stream';
import { describe, expect, test } from 'vitest';
import { GeneralError, NotFoundError, NoWorkerError } from '../../../client/errors.ts';
import { Bundle, renderManifest, packArchive } from '../../../cli/support/bundle.ts';
import { collectRemote } from '../../../cli/support/collect-remote.ts';
import type { SupportAnswer, SupportPart } from '../../../domain/status/support.ts';
import { scratchOfTest } from '../../scratch.ts';
import { start } from './support/sample-cluster.ts';
import { slipwayIn } from './support/run-slipway.ts';

type Unpacked = Readonly<Record<string, { readonly mode: number | undefined; readonly content: string }>>;

async function unpack(archive: Uint8Array): Promise<Unpacked> {
  const files: Record<string, { mode: number | undefined; content: string }> = {};
  const entries = Readable.from([gunzipSync(archive)]).pipe(extract());
  for await (const entry of entries) files[entry.header.name] = { mode: entry.header.mode, content: await text(entry) };
  return files;
}

const answer: SupportAnswer = { uid: 'uid-1', machines: ['m-1', 'm-2'], files: [], missing: [] };
const nameOf = (part: SupportPart): string =>
  part.kind === 'machine' ? `machine ${part.machine}` : part.kind === 'histories' ? `histories ${part.from}` : part.kind;
const options = { histories: 5, tell: () => undefined };

describe('collecting a support bundle through the worker', () => {
  test('collecting a support bundle requests every part, one for each Machine, and all pages of the histories', async () => {
    const asked: string[] = [];
    const bundle = new Bundle();
    const facts = await collectRemote(
      bundle,
      async (part) => {
        asked.push(nameOf(part));
        const next = part.kind === 'histories' && part.from < 4 ? { next: part.from + 2 } : {};
        return { ...answer, files: [{ path: `${nameOf(part).replace(' ', '/')}.txt`, content: 'x' }], ...next };
      },
      options,
    );
    expect(facts).toEqual({ uid: 'uid-1' });
    const histories = ['histories 0', 'histories 2', 'histories 4'];
    expect(asked.toSorted()).toEqual(['etcd', ...histories, 'kubernetes', 'machine m-1', 'machine m-2', 'state', 'store']);
    expect(bundle.files()).toHaveLength(9);
    expect(bundle.missing()).toEqual([]);
  });

  test('collecting a support bundle names a part that fails, and collects the others', async () => {
    const bundle = new Bundle();
    await collectRemote(
      bundle,
      async (part) => {
        if (part.kind === 'machine' && part.machine === 'm-1') throw new GeneralError({ what: 'the worker is busy' });
        return { ...answer, files: [{ path: `${part.kind}.txt`, content: 'x' }] };
      },
      options,
    );
    expect(bundle.missing()).toEqual([{ path: 'machines/m-1/', reason: 'the worker is busy' }]);
    const kinds = ['etcd', 'histories', 'kubernetes', 'machine', 'state', 'store'];
    expect(bundle.files().map(({ path }) => path)).toEqual(kinds.map((kind) => `${kind}.txt`));
  });

  test('collecting a support bundle sends only one request if no Temporal worker is running', async () => {
    let asked = 0;
    const bundle = new Bundle();
    const ask = async (): Promise<SupportAnswer> => {
      asked += 1;
      throw new NoWorkerError({ what: 'no Slipway worker answers' });
    };
    expect(await collectRemote(bundle, ask, options)).toBeUndefined();
    expect(asked).toBe(1);
    expect(bundle.missing()[0]).toEqual({ path: 'store/', reason: 'no Slipway worker answers' });
    expect(bundle.missing()).toHaveLength(6);
  });

  test('the support bundle of a deleted cluster requests only the parts that still exist', async () => {
    const asked: string[] = [];
    await collectRemote(
      new Bundle(),
      async (part) => {
        asked.push(part.kind);
        return { ...answer, machines: [], deletedAt: 5 };
      },
      options,
    );
    expect(asked).toEqual(['store', 'state', 'histories']);
  });

  test('no support bundle is written for a cluster that has never existed', async () => {
    const asking = collectRemote(
      new Bundle(),
      async () => Promise.reject(new NotFoundError({ what: 'the store has no record of cluster demo' })),
      options,
    );
    await expect(asking).rejects.toThrow(NotFoundError);
  });
});

describe('the archive of a support bundle', () => {
  test.each(['../out', '/etc/passwd', 'a/../b', 'a//b', '.', 'a/..', 'a b', ''])(
    "a support bundle's archive refuses a file that would be written outside of its folder: %j",
    (path) => {
      const bundle = new Bundle();
      bundle.add({ path, content: 'x' });
      expect(bundle.files()).toEqual([]);
      expect(bundle.missing()).toHaveLength(1);
    },
  );

  test("a support bundle's archive removes secrets from files and from reasons", () => {
    const bundle = new Bundle();
    bundle.add({ path: 'a.log', content: 'password: hunter2hunter2' });
    bundle.miss('b.log', 'refused: token=abcdefgh');
    expect(bundle.files()[0]?.content).toBe('password: [removed: credential]');
    expect(bundle.missing()[0]?.reason).toBe('refused: token=[removed: credential]');
  });

  test("a support bundle's archive begins with a list of its files and of what is missing", async () => {
    const bundle = new Bundle();
    bundle.add({ path: 'versions.json', content: '{}\n' });
    bundle.add({ path: 'machines/demo-md-0-x2f9k/kubelet.log', content: 'ü'.repeat(700) });
    bundle.miss('machines/demo-md-0-b8w2m/', 'Machine demo-md-0-b8w2m (SSH 127.0.0.1:22101): no answer within 8 s');
    const facts = { cluster: 'demo', uid: 'uid-1', writtenAt: new Date(start), version: '0.0.1', notes: ['The cluster was deleted then.'] };
    const manifest = renderManifest(bundle, facts).replace(/Node v\S+ on .*/, 'Node VERSION on PLATFORM');
    await expect(manifest).toMatchFileSnapshot('../../golden/cli/support-manifest.txt');
  });

  test("a support bundle's archive unpacks into one folder that only its owner can read", async () => {
    const packed = Object.entries({ 'a/b.txt': 'höhe', 'c.json': '' }).map(([path, content]) => ({ path, content }));
    const files = await unpack(await packArchive('demo', packed, new Date(start)));
    expect(files).toEqual({ 'demo/a/b.txt': { mode: 0o600, content: 'höhe' }, 'demo/c.json': { mode: 0o600, content: '' } });
  });
});

describe('slipway support-bundle', () => {
  test('without a Temporal server, slipway support-bundle writes the local files and exits with an error code', async () => {
    const scratch = scratchOfTest();
    const home = join(scratch, 'home');
    mkdirSync(join(home, 'run'), { recursive: true });
    const log = join(scratch, 'worker.log');
    writeFileSync(log, 'worker ready\npassword: hunter2hunter2\n');
    const record = { name: 'worker', pid: 99_999_999, identity: 'gone', startedAt: 1, log, address: '127.0.0.1:1', version: '0.0.1' };
    writeFileSync(join(home, 'run', 'worker.json'), JSON.stringify(record));
    const file = join(scratch, 'demo.tar.gz');
    const { code, stderr } = await slipwayIn(home)(['support-bundle', 'cluster', 'demo', '-f', file], {
      env: { TEMPORAL_ADDRESS: '127.0.0.1:1' },
    });
    expect(stderr).toContain('all data of the cluster: Temporal at 127.0.0.1:1 does not answer');
    expect(code).toBe(50);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const files = await unpack(readFileSync(file));
    const names = Object.keys(files).map((name) => name.slice(name.indexOf('/') + 1));
    expect(names).toEqual(['MANIFEST.txt', 'logs/worker.log', 'status.json', 'versions.json']);
    expect(Object.values(files)[1]?.content).toBe('worker ready\npassword: [removed: credential]\n');
  });
});
