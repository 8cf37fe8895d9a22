import { hash } from 'node:crypto';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { EngineImages } from '../../../../activities/hosts/engine-images.ts';
import type { HostSoftware } from '../../../../activities/hosts/software.ts';
import type { CommandRunner, SshTarget } from '../../../../activities/seams/command-runner.ts';
import { hostFolder } from '../../../../domain/hosts/machine-scripts.ts';
import { filesFolder } from '../../../../domain/hosts/share-scripts.ts';
import type { Delivered } from '../../../../activities/hosts/spread-software.ts';

const unused = (): Promise<never> => Promise.reject(new Error('not used here'));

/** A stub of the software that Slipway installs on hosts, for tests that install nothing. */
export const noSoftware: HostSoftware & EngineImages = {
  check: async () => undefined,
  files: { open: unused },
  open: unused,
  save: unused,
  checkImages: unused,
  requireImages: unused,
};

export function softwareFile(id: string, content: Buffer): Delivered {
  return { id, files: [{ digest: hash('sha256', content), bytes: content.length, open: async () => () => Readable.from([content]) }] };
}

/** Returns a runner whose hosts keep their files below `folder`, because tests' hosts run their scripts on this computer. */
export function keepingFilesIn(folder: string, runner: CommandRunner): CommandRunner {
  const move = ({ machine }: SshTarget, script: string): string =>
    script.replaceAll(`${hostFolder} `, '').replaceAll(filesFolder, join(folder, machine));
  return {
    ...runner,
    run: (target, script, options) => runner.run(target, move(target, script), options),
    send: (target, script, options) => runner.send(target, move(target, script), options),
  };
}
