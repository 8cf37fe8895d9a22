import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';

export type ArchiveEntry = {
  /** Absolute path in the container. */
  readonly path: string;
  readonly mode: number;
  /** Text of the file. Undefined for a folder. */
  readonly content?: string;
};

/** Builds a tar archive for the engine's archive API. All entries belong to root. */
export function buildTarArchive(entries: readonly ArchiveEntry[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, mode, content } of entries) {
    const header = { name: path.replace(/^\/+/, ''), mode, mtime: new Date(0) };
    if (content === undefined) archive.entry({ ...header, name: `${header.name}/`, type: 'directory' });
    else archive.entry(header, content);
  }
  archive.finalize();
  return buffer(archive);
}
