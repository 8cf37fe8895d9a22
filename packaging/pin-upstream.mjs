// @ts-check
/** Adds the digests of all releases that Slipway names to api/upstream-digests.mjs. It never changes one that the table has. */
import { readFile, writeFile } from 'node:fs/promises';
import { readVariable } from '../api/environment.mjs';
import { knownReleases } from '../api/kubernetes-releases.mjs';
import { listUpstream } from '../api/upstream.mjs';
import { upstreamDigests } from '../api/upstream-digests.mjs';
import { architectures, releaseOf } from '../api/versions.mjs';
import { resolveFile, resolveImage } from '../config/upstream.mjs';
import { goRelease } from '../setup/go-toolchain.mjs';
import { hostParts, softwareParts } from '../setup/parts.mjs';

if (readVariable('SLIPWAY_MIRROR') !== undefined) {
  throw new Error("only upstream's own sites may give digests to the table. Nothing was written. Unset SLIPWAY_MIRROR.");
}

const table = { ...upstreamDigests };
for (const version of knownReleases) {
  for (const architecture of Object.values(architectures)) {
    const [release, platforms] = [releaseOf(version), [`linux-${architecture}`, `darwin-${architecture}`]];
    const parts = [
      ...softwareParts({ release, arch: architecture, probe: '', pause: '' }),
      ...platforms.flatMap((platform) => hostParts({ release, platform })),
    ];
    const files = [...platforms.map(goRelease), ...parts.flatMap(({ released }) => released.filter((file) => 'url' in file))];
    for (const file of files) table[file.url] ??= await resolveFile(file);
    for (const image of listUpstream({ version, architecture }).images) {
      table[image.name] = (await resolveImage(image, architecture, { pins: table })).digest;
    }
  }
}

const path = new URL('../api/upstream-digests.mjs', import.meta.url);
const sorted = JSON.stringify(table, Object.keys(table).toSorted(), 2);
await writeFile(
  path,
  (await readFile(path, 'utf8')).replace(/(?<=upstreamDigests = )[^]*/, () => `${sorted};\n`),
);
