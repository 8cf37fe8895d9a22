import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { KubeConfig } from '@kubernetes/client-node';
import { describe, expect, it } from 'vitest';
import { ConflictError, GeneralError, UsageError } from '../../../../client/errors.ts';
import { kubeconfigFiles } from '../../../../cli/kubeconfig/files.ts';
import { mergeKubeconfig } from '../../../../cli/kubeconfig/merge.ts';
import { grownKubeconfig, issuedKubeconfig, useScratch } from './support.ts';

const scratch = useScratch();
const golden = (name: string): string => `../../../golden/cli/kubeconfig/${name}.yaml`;
const read = (path: string): string => readFileSync(path, 'utf8');

async function merge(
  files: readonly string[],
  facts: { readonly issued?: string; readonly keepContext?: boolean; readonly waitMs?: number } = {},
) {
  return mergeKubeconfig({ issued: issuedKubeconfig(), keepContext: false, files, ...facts });
}

function load(path: string): KubeConfig {
  const config = new KubeConfig();
  config.loadFromString(read(path));
  return config;
}

describe("finding the user's kubeconfig files", () => {
  it.each([
    ['uses ~/.kube/config without KUBECONFIG', { HOME: '/home/ada' }, ['/home/ada/.kube/config']],
    ['uses ~/.kube/config if KUBECONFIG is empty', { HOME: '/home/ada', KUBECONFIG: '' }, ['/home/ada/.kube/config']],
    ['uses the file that KUBECONFIG names', { HOME: '/home/ada', KUBECONFIG: '/a' }, ['/a']],
    ['drops empty and repeated entries of KUBECONFIG', { HOME: '/home/ada', KUBECONFIG: ':/a::/b:/a:' }, ['/a', '/b']],
    [
      'resolves a relative KUBECONFIG against the working directory',
      { HOME: '/home/ada', KUBECONFIG: 'relative' },
      [join(process.cwd(), 'relative')],
    ],
  ])('the search for kubeconfig files %s', (_what, env, files) => {
    expect(kubeconfigFiles(env)).toEqual(files);
  });
});

describe("the kubeconfig file that gets a cluster's entries", () => {
  it('merging a kubeconfig creates a missing file and its folder, readable only by the user', async () => {
    const path = scratch.path('new/config');
    expect(await merge([path])).toEqual({ files: [path], context: 'slipway-demo' });
    await expect(read(path)).toMatchFileSnapshot(golden('new'));
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(scratch.path('new'))).toEqual(['config']);
  });

  it("a cluster's kubeconfig entries go to the first existing file of KUBECONFIG", async () => {
    const [missing, second, third] = [scratch.path('missing'), scratch.write('second', grownKubeconfig), scratch.write('third', '')];
    expect((await merge([missing, second, third])).files).toEqual([second]);
    expect([existsSync(missing), read(third)]).toEqual([false, '']);
  });

  it("a cluster's kubeconfig entries go to the last file of KUBECONFIG if none exists", async () => {
    const [first, last] = [scratch.path('first'), scratch.path('last')];
    expect((await merge([first, last])).files).toEqual([last]);
    expect(existsSync(first)).toBe(false);
  });

  it('with several kubeconfig files, a merge updates an entry in the file that contains it, and sets current-context in the first file', async () => {
    const [first, second] = [scratch.write('first', grownKubeconfig), scratch.write('second', issuedKubeconfig())];
    await merge([first, second], { issued: issuedKubeconfig('second') });
    expect(read(first)).toBe(grownKubeconfig.replace('current-context: work', 'current-context: slipway-demo'));
    expect(Buffer.from(load(second).getCurrentUser()?.keyData ?? '', 'base64').toString()).toBe('key second');
  });
});

describe('merging into an existing kubeconfig', () => {
  it('merging a kubeconfig keeps other entries, comments and unknown fields', async () => {
    const path = scratch.write('config', grownKubeconfig);
    await merge([path]);
    await expect(read(path)).toMatchFileSnapshot(golden('grown'));
    const before = grownKubeconfig.replace('current-context: work\n', '').split('\n');
    const after = read(path).split('\n');
    expect(before.filter((line) => !after.includes(line))).toEqual([]);
    expect(load(path).getContexts()).toMatchObject([{ name: 'work' }, { name: 'slipway-demo' }]);
  });

  it('merging a kubeconfig keeps current-context if requested', async () => {
    const path = scratch.write('config', grownKubeconfig);
    await merge([path], { keepContext: true });
    expect(load(path).getCurrentContext()).toBe('work');
  });

  it('merging a kubeconfig replaces an older entry of the same cluster, but keeps the namespace that the user has set', async () => {
    const path = scratch.write('config', grownKubeconfig);
    await merge([path]);
    writeFileSync(path, read(path).replace('cluster: slipway-demo\n', 'cluster: slipway-demo\n    namespace: mine\n'));
    await merge([path], { issued: issuedKubeconfig('second') });
    expect(load(path).getContexts()).toHaveLength(2);
    expect(load(path).getContextObject('slipway-demo')?.namespace).toBe('mine');
    expect(Buffer.from(load(path).getCurrentUser()?.certData ?? '', 'base64').toString()).toBe('certificate second');
  });

  it('merging a kubeconfig adds a separate context for another user of the same cluster', async () => {
    const path = scratch.path('config');
    await merge([path]);
    await merge([path], { issued: issuedKubeconfig('ada', { user: 'ada' }) });
    expect(load(path).getContexts()).toMatchObject(['slipway-demo', 'ada@slipway-demo'].map((name) => ({ name, user: name })));
    expect(load(path).getClusters()).toHaveLength(1);
  });

  it.each(['apiVersion: v1\nkind: Config\nclusters: null\ncontexts: []\nusers:\n', '{}', '# nothing yet\n{}\n', ''])(
    "a cluster's entries can be merged into an empty kubeconfig: %j",
    async (text) => {
      const path = scratch.write('config', text);
      await merge([path]);
      expect(load(path).getCurrentCluster()?.server).toBe('https://127.0.0.1:36000');
    },
  );

  it('a kubeconfig in JSON format is still JSON after a merge', async () => {
    const path = scratch.write(
      'config',
      '{"apiVersion": "v1", "kind": "Config", "clusters": [], "users": [{"name": "1e3", "user": {"token": "x"}}]}\n',
    );
    await merge([path]);
    expect(JSON.parse(read(path))).toMatchObject({ users: [{ name: '1e3' }, { name: 'slipway-demo' }], 'current-context': 'slipway-demo' });
  });

  it('merging a kubeconfig keeps a symbolic link, and makes its file readable only by the user', async () => {
    const real = scratch.write('real', grownKubeconfig, 0o644);
    symlinkSync(real, scratch.path('link'));
    await merge([scratch.path('link')]);
    expect(lstatSync(scratch.path('link')).isSymbolicLink()).toBe(true);
    expect(statSync(real).mode & 0o777).toBe(0o600);
    expect(load(real).getCurrentContext()).toBe('slipway-demo');
  });
});

describe('refuses an invalid kubeconfig and leaves it unchanged', () => {
  it.each([
    ['a file that is not YAML', 'users:\n- name: [canary-4711\n', 'line 3'],
    ['a repeated key', 'token: canary-4711\ntoken: canary-4711\n', 'DUPLICATE_KEY, line 2'],
    ['two documents', `${grownKubeconfig}---\n${grownKubeconfig}`, 'more than one document'],
    ['a list', '- canary-4711\n', 'not a mapping'],
    ['another kind', 'kind: Pod\nmetadata: {name: canary-4711}\n', 'kind is not Config'],
    ['clusters that are not a list', 'kind: Config\nclusters: {canary-4711: x}\n', 'clusters are not a list'],
  ])('a merge refuses an invalid kubeconfig and leaves it unchanged: %s', async (_, text, why) => {
    const [good, bad] = [scratch.write('good', grownKubeconfig), scratch.write('bad', text)];
    const error = await merge([good, bad]).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(GeneralError);
    expect(error).toMatchObject({ message: expect.stringContaining(why), facts: { where: bad } });
    expect(JSON.stringify(error)).not.toContain('canary');
    expect([read(good), read(bad)]).toEqual([grownKubeconfig, text]);
    expect(readdirSync(join(good, '..')).toSorted()).toEqual(['bad', 'good']);
  });

  it("if the kubeconfig's path is a folder, the error names it", async () => {
    await expect(merge([scratch.path('.')])).rejects.toThrow('cannot be read: EISDIR');
  });
});

describe('locking a kubeconfig during a merge', () => {
  it('merging a kubeconfig waits until kubectl releases its lock', async () => {
    const path = scratch.write('config', grownKubeconfig);
    const lock = scratch.write('config.lock', '', 0);
    const merging = merge([path]);
    await delay(150);
    expect(read(path)).toBe(grownKubeconfig);
    rmSync(lock);
    await merging;
    expect(load(path).getCurrentContext()).toBe('slipway-demo');
  });

  it('merging a kubeconfig names a lock that is never released, and leaves it in place', async () => {
    const path = scratch.write('config', grownKubeconfig);
    const other = scratch.write('other', grownKubeconfig);
    const lock = scratch.write('other.lock', '', 0);
    const error = await merge([path, other], { waitMs: 100 }).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(ConflictError);
    expect(error).toMatchObject({
      message: expect.stringContaining(`${lock} exists, and is `),
      facts: { next: expect.arrayContaining([expect.stringContaining(`rm -f '${lock}'`)]) },
    });
    expect([read(path), read(other)]).toEqual([grownKubeconfig, grownKubeconfig]);
    expect([existsSync(lock), existsSync(`${path}.lock`)]).toEqual([true, false]);
  });

  it('several kubeconfig merges at the same time lose no entry', async () => {
    const path = scratch.write('config', grownKubeconfig);
    await Promise.all(['ada', 'bob', 'eve'].map((user) => merge([path], { issued: issuedKubeconfig(user, { user }) })));
    expect(load(path).getUsers()).toHaveLength(4);
  });

  it('merging a kubeconfig refuses a folder that cannot be written', async () => {
    const file = scratch.write('file', '');
    await expect(merge([join(file, 'config')])).rejects.toThrow(UsageError);
  });
});
