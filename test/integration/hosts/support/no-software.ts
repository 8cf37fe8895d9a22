import { hash } from 'node:crypto';
import { Readable } from 'node:stream';
import type { EngineImages } from '../../../../activities/hosts/engine-images.ts';
import type { HostSoftware, SoftwareFile } from '../../../../activities/hosts/software.ts';

const unused = (): Promise<never> => Promise.reject(new Error('not used here'));

/** A stub of the software that Slipway installs on hosts, for tests that install nothing. */
export const noSoftware: HostSoftware & EngineImages = {
  check: () => undefined,
  open: unused,
  save: unused,
  checkImages: unused,
  requireImages: unused,
};

export function softwareFile(id: string, content: Buffer): SoftwareFile {
  return { id, digest: hash('sha256', content), bytes: content.length, read: () => Readable.from([content]) };
}
