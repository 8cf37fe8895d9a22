import { type HostFile, originFolder, type PinnedImage } from '../../api/upstream.mjs';
import { quote } from '../kubeadm/quote.ts';
import { hostFolder } from './machine-scripts.ts';
import { filesFolder, keptPath, senderPath, type SharedFile } from './share-scripts.ts';

/** Turns upstream's files on a host into the archive that a software file is, so that one set of scripts installs both. */

export type SmallFile = { readonly name: string; readonly content: string; readonly mode?: number };

export type Ingredients = {
  readonly files: readonly (HostFile & { readonly digest: string })[];
  /** `manifestDigest` is the SHA-256 of `manifest`, and `indexBytes` the size of `index`. */
  readonly images: readonly (PinnedImage & { readonly manifestDigest: string; readonly indexBytes: number })[];
  /** Slipway's own units and settings, by their paths on a host. */
  readonly own: readonly SmallFile[];
};

const work = `${filesFolder}/work`;
export const assembledPath = `${filesFolder}/assembled.tar`;
const imagesArchive = `${hostFolder.slice(1)}/images.tar`;

/** Returns the script that writes `assembledPath`, and the entries of the tar that it reads from its standard input. */
export function assemble({ files, images, own }: Ingredients): { readonly script: string; readonly input: readonly SmallFile[] } {
  const parts = [
    ...files.map(({ name, url, digest }) => ({ name, address: url, digest, kept: [{ digest }] })),
    ...images.map(({ name, digest, blobs }) => ({ name: name.replace(/.*\/|:[^:]*$/g, ''), address: name, digest, kept: blobs })),
  ];
  const origins = parts.map(({ name, address, digest }) => ({
    name: `${originFolder}/${name}`,
    content: `source=upstream\naddress=${address}\ndigest=sha256:${digest}\n`,
  }));
  const small = [...own, ...origins, ...(images.length === 0 ? [] : [describeParts(parts)])];
  const programs = files.flatMap(({ paths }) => Object.keys(paths));
  const names = [...small.map(({ name }) => name), ...programs, ...(images.length === 0 ? [] : [imagesArchive])];
  const script = `set -eu
rm -rf ${work} ${assembledPath}; mkdir ${work}; cd ${work}
trap 'rm -rf ${work}' EXIT
tar --extract --touch --same-permissions --file=-
place() { mkdir -p "root/\${2%/*}"; chmod 0755 "$1"; ln "$1" "root/$2"; }
${files.flatMap(takePrograms).join('\n')}
${parts.map(({ name, kept }) => noteSenders(name, kept)).join('\n')}
${images.length === 0 ? '' : packImages(images)}
tar --create --record-size=256K --file=${assembledPath} --directory=root ${names.join(' ')}`;
  return { script, input: [...within('root', small), ...within('images', layOut(images))] };
}

const noteSenders = (name: string, kept: readonly SharedFile[]): string =>
  `sort -u ${kept.map(senderPath).join(' ')} | sed 's/^/via=/' >>root/${originFolder}/${name}`;

const within = (folder: string, files: readonly SmallFile[]): readonly SmallFile[] =>
  files.map((file) => ({ ...file, name: `${folder}/${file.name}` }));

function takePrograms(file: Ingredients['files'][number]): readonly string[] {
  const members = Object.values(file.paths).filter((member) => member !== '');
  const unpack = `mkdir ${file.name}; tar --extract --gzip --no-same-owner --file=${keptPath(file)} --directory=${file.name}`;
  return [
    ...(members.length === 0 ? [] : [`${unpack} ${members.map(quote).join(' ')}`]),
    ...Object.entries(file.paths).map(([path, member]) => `place ${member === '' ? keptPath(file) : `${file.name}/${member}`} ${path}`),
  ];
}

function packImages(images: Ingredients['images']): string {
  const blobs = new Set(images.flatMap((image) => image.blobs.map(keptPath)));
  return `ln ${[...blobs].join(' ')} images/blobs/sha256/
mkdir -p root${hostFolder}
tar --create --record-size=256K --file=root/${imagesArchive} --directory=images oci-layout index.json blobs`;
}

/** Returns an OCI image layout without configurations and layers. Each image also has its digest as a name, which Pods then show. */
function layOut(images: Ingredients['images']): readonly SmallFile[] {
  const manifests = images.flatMap(({ name, digest, index, indexBytes }) =>
    [name, name.replace(/:[^:]*$/, `@sha256:${digest}`)].map((each) => ({
      mediaType: /application\/vnd\.docker\.distribution\.manifest\.list\.v2\+json/.exec(index)?.[0] ?? ociIndex,
      digest: `sha256:${digest}`,
      size: indexBytes,
      annotations: { 'io.containerd.image.name': each },
    })),
  );
  return [
    { name: 'oci-layout', content: JSON.stringify({ imageLayoutVersion: '1.0.0' }) },
    { name: 'index.json', content: JSON.stringify({ schemaVersion: 2, manifests }) },
    ...images.flatMap(({ digest, index, manifestDigest, manifest }) => [
      { name: `blobs/sha256/${digest}`, content: index },
      { name: `blobs/sha256/${manifestDigest}`, content: manifest },
    ]),
  ];
}

const ociIndex = 'application/vnd.oci.image.index.v1+json';

function describeParts(parts: readonly { readonly name: string; readonly address: string; readonly digest: string }[]): SmallFile {
  const components = parts.map(({ name, address, digest }) => ({
    type: 'application',
    name,
    hashes: [{ alg: 'SHA-256', content: digest }],
    externalReferences: [{ type: 'distribution', url: address }],
  }));
  return { name: 'opt/slipway/sbom.cdx.json', content: JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.6', components }) };
}
