import { createReadStream, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { architectures, type Software } from '../../api/versions.mjs';
import { VersionNotAvailableError } from '../docker/errors.ts';
import type { Delivered } from './spread-software.ts';

/** Provides the software files for hosts, which set-up writes. */
export type SoftwareFiles = {
  readonly folder: string;
  /** True if set-up has provided this release for any architecture. */
  has(version: string): boolean;
  /**
   * Returns the software file, after verifying its checksum. If it is missing, runs set-up first and reports that to `onWrite`.
   * @throws VersionNotAvailableError
   */
  open(software: Software, onWrite?: (doing: string) => void): Promise<Delivered>;
};

type Checked = { readonly digest: string; readonly bytes: number };

type Sources = {
  readonly folder: string;
  /** Returns the paths of the files for this software, newest first. */
  readonly findFiles: (software: Software, folder: string) => readonly string[];
  /** Returns a file's SHA-256, with whose first digits its name ends. */
  readonly digestOf: (path: string) => Promise<string>;
  /** Returns where set-up keeps a version's Kubernetes programs. Older versions of Slipway set up these, but wrote no software file. */
  readonly programsOf: (version: string) => string;
  /** Runs set-up with these flags. Returns what it printed if it failed. */
  readonly setUp: (flags: readonly string[]) => Promise<string | undefined>;
};

/** A part of the runtime has its name before its version, as in "runc-v1.5.3". */
const isRuntime = ({ version }: Software): boolean => !version.startsWith('v');

function flagsFor(software: Software): readonly string[] {
  return ['--only', 'hosts', isRuntime(software) ? '--runtime' : '--kubernetes-version', software.version, '--arch', software.architecture];
}

export function createSoftwareFiles({ folder, findFiles, digestOf, programsOf, setUp }: Sources): SoftwareFiles {
  const verified = new Map<string, Checked>();
  const underWay = new Map<string, Promise<Checked & { readonly path: string }>>();

  const write = async (software: Software): Promise<string> => {
    const flags = flagsFor(software);
    const said = await setUp(flags);
    const [path] = findFiles(software, folder);
    if (path !== undefined) return path;
    throw new VersionNotAvailableError(
      `${isRuntime(software) ? '' : 'Kubernetes '}${software.version}: ${folder} has no software file for ${software.architecture} hosts, and the worker cannot write it. Nothing was installed. Run: slipway setup ${flags.join(' ')}\nSet-up said: ${said}`,
    );
  };

  /** Returns the path of the file. Finds a damaged one here, because on a host it would look like that host's failure. */
  const provide = async (software: Software) => {
    const path = findFiles(software, folder)[0] ?? (await write(software));
    const { size, mtimeMs } = await stat(path);
    const state = `${path} ${size} ${mtimeMs}`;
    const file = verified.get(state) ?? { bytes: size, digest: await digestOf(path) };
    if (!path.endsWith(`-${file.digest.slice(0, 12)}.tgz`)) {
      throw new VersionNotAvailableError(
        `${path} does not match the checksum in its name, so it is incomplete or damaged. Nothing was installed. Copy it again, or delete it and run: slipway setup ${flagsFor(software).join(' ')}`,
      );
    }
    verified.set(state, file);
    return { path, ...file };
  };

  return {
    folder,
    has: (version) =>
      existsSync(programsOf(version)) ||
      Object.values(architectures).some((architecture) => findFiles({ version, architecture }, folder).length > 0),
    async open(software, onWrite) {
      const key = `${software.version} for ${software.architecture}`;
      if (findFiles(software, folder).length === 0) onWrite?.(`set-up to write the software file of ${key}`);
      // Hosts that need the same file wait for a single run, which continues if one of them is cancelled.
      const providing = underWay.get(key) ?? provide(software).finally(() => underWay.delete(key));
      underWay.set(key, providing);
      const { path, ...file } = await providing;
      const read = () => createReadStream(path, { highWaterMark: 256 * 1024 });
      return { id: basename(path, '.tgz'), files: [{ ...file, open: async () => read }] };
    },
  };
}
