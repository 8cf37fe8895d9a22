import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { afterAll, beforeAll } from 'vitest';
import { buildTarArchive } from '../../activities/docker/tar-archive.ts';

/** Creates a Docker image with one small file for the tests of a `describe`. Returns the arguments of images.contract.ts. */
export function withSmallImage(name: string): { readonly image: string; readonly carried: readonly string[] } {
  const [repo, tag] = [`slipway-test/${name}`, 'v1'];
  beforeAll(async () => {
    const content = Readable.from([await buildTarArchive([{ path: '/small', mode: 0o644, content: 'small' }])]);
    (await new Docker().importImage(content, { repo, tag })).resume();
  });
  afterAll(() => new Docker().getImage(`${repo}:${tag}`).remove());
  return { image: `${repo}:${tag}`, carried: [`docker.io/${repo}:${tag}`] };
}
