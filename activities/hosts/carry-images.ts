import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Host } from '../../domain/hosts/host.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { imagesToCarry } from '../../domain/node/images-to-carry.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { imagesCommand } from '../docker/import-images.ts';
import { hostTarget } from './host-target.ts';
import { createRunOnHost, requireSuccess } from './run-on-host.ts';

const ctr = imagesCommand.join(' ');

/** Imports a tar of images from standard input. --no-unpack leaves unpacking to the first Pod that needs an image. */
export const importImagesScript = `${ctr} import --no-unpack - >/dev/null`;

const listTimeoutMs = 30_000;

/**
 * Streams container images from one host's containerd to another's through the worker, without storing them there.
 * Returns their names.
 */
export async function carryImages({
  runner,
  from,
  to,
  repositories,
  signal,
}: {
  readonly runner: CommandRunner;
  readonly from: Host;
  readonly to: Host;
  readonly repositories: readonly string[];
  readonly signal: AbortSignal;
}): Promise<readonly string[]> {
  const runOn = createRunOnHost(runner);
  const list = async (host: Host): Promise<readonly string[]> =>
    (await runOn(host, 'listing its images', `${ctr} list --quiet`, { signal, timeoutMs: listTimeoutMs })).stdout.split('\n');
  const [there, here] = await Promise.all([list(from), list(to)]);
  const images = imagesToCarry({ there, here, repositories });
  if (images.length === 0) return [];

  const over = new AbortController();
  const both = { signal: AbortSignal.any([signal, over.signal]) };
  const carried = new PassThrough();
  const names = images.join(', ');
  const exportThem = async (): Promise<void> => {
    const onChunk = async (chunk: Uint8Array): Promise<void> => {
      if (!carried.write(chunk)) await once(carried, 'drain', both);
    };
    requireSuccess(
      from,
      `exporting ${names}`,
      await runner.stream(hostTarget(from), `${ctr} export - ${images.map(quote).join(' ')}`, { ...both, onChunk }),
    );
    carried.end();
  };
  const importThem = async (): Promise<void> =>
    requireSuccess(to, `importing ${names}`, await runner.send(hostTarget(to), importImagesScript, { ...both, input: carried }));
  try {
    await Promise.all([exportThem(), importThem()]);
    return images;
  } finally {
    // If the export or the import of the images has failed, this ends the other one, which would otherwise wait forever.
    over.abort();
  }
}
