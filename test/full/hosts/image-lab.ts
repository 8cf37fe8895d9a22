import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { dirname, join, normalize } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect } from 'vitest';
import { z } from 'zod';
import { ensureHostImage } from './hypervisor.ts';
import { useLab } from './lab-cluster.ts';

/** Provides the cluster of `useLab`, and an ostree repository from which its worker gets new images. */
export function useImageLab(name: string) {
  const lab = useLab(name);
  const repo = join(lab.folder, 'repo');
  const ostree = async (...args: readonly string[]) => (await promisify(execFile)('ostree', [`--repo=${repo}`, ...args])).stdout.trim();
  const server = createServer(({ url = '' }, response) => {
    createReadStream(join(repo, normalize(url)))
      .on('error', () => response.writeHead(404).end())
      .pipe(response);
  });
  let [url, first] = ['', ''];

  beforeAll(async () => {
    await promisify(execFile)('cp', ['-a', join(await ensureHostImage(), 'repo'), repo]);
    first = await ostree('rev-parse', 'debian');
    const gateway = await lab.hypervisor().run("ip -4 route show default | cut -d ' ' -f 3");
    await once(server.listen(0, gateway), 'listening');
    url = `http://${gateway}:${z.object({ port: z.number() }).parse(server.address()).port}`;
  });
  afterAll(() => void server.close());

  return {
    ...lab,
    /** Returns the commit that the worker is made with. */
    first: () => first,

    /** Commits the first image with one more file. */
    async commitWith(branch: string, path: string, content: string): Promise<string> {
      const file = join(lab.folder, branch, path);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, content);
      return ostree('commit', `--branch=${branch}`, `--tree=ref=${first}`, `--tree=dir=${join(lab.folder, branch)}`);
    },

    /** Writes the manifest with this image, and returns the arguments that apply it. */
    withImage: (commit: string, timeout = '15m') =>
      lab.write({
        provisioner: { command: 'slipway-libvirt', timeout: '30m', parameters: lab.parameters() },
        image: { url, commit, timeout },
      }),

    async expectRunning(commit: string): Promise<void> {
      const { succeed } = lab.installed();
      await expect.poll(async () => (await lab.worker()).line, { interval: 5000 }).toMatch(/ Ready .*-cloud-amd64/);
      const status = await succeed(['ssh', (await lab.worker()).name, '--', 'sudo', 'ostree', 'admin', 'status']);
      expect(status).toMatch(new RegExp(`^[*] debian ${commit}`));
      expect(await succeed(['host', 'list'])).toContain(commit.slice(0, 12));
    },
  };
}
