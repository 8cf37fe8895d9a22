import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type Dockerode from 'dockerode';
import { extract } from 'tar-stream';
import { hostPrograms } from '../../domain/hosts/install-script.ts';
import { nodeImage } from '../../api/versions.mjs';
import { findImage, refuseDemoImage, requireNft } from '../docker/check-images.ts';
import { callEngine, repeatUntil } from '../docker/engine.ts';
import { DockerRequestError, VersionNotAvailableError } from '../docker/errors.ts';
import { label } from '../docker/labels.ts';
import { createEngineImages, type EngineImages } from './engine-images.ts';
import { createPackedFiles } from './packed-files.ts';

/** Timeout for extracting Kubernetes' software from the Machine image. That takes about a minute on two slow, busy cores. */
const timeoutMs = 8 * 60_000;

/** Provides the software of a Kubernetes version for hosts: a tar of programs, systemd units and container images. */
export type HostSoftware = {
  /**
   * Returns an ID that changes whenever the software of this Kubernetes version does.
   * @throws VersionNotAvailableError
   */
  identify(version: string, needs?: { readonly needsNft: boolean }): Promise<string>;
  /** @throws VersionNotAvailableError */
  read(version: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>>;
} & EngineImages;

/**
 * Takes the software out of the Machine image that `slipway setup` built. Does this once per version and keeps the
 * result in a file.
 */
export function createImageSoftware({ docker, folder }: { readonly docker: Dockerode; readonly folder: string }): HostSoftware {
  const packed = createPackedFiles(folder);

  const identify: HostSoftware['identify'] = async (version, needs) => {
    const image = nodeImage(version);
    const found = await findImage(docker, image);
    if (found === undefined) {
      throw new VersionNotAvailableError(
        `Kubernetes ${version}: the software for hosts comes from the image ${image}, which is missing. Nothing was changed. Run: slipway setup --kubernetes-version ${version}`,
      );
    }
    refuseDemoImage(found, version, 'belongs to the software for hosts');
    if (needs?.needsNft === true) requireNft(found, { version });
    return `${version}-${found.Id.replace(/^sha256:/, '').slice(0, 12)}`;
  };

  return {
    identify,
    async read(version, signal) {
      const id = (await identify(version)).slice(version.length + 1);
      const pack = (path: string, limited: AbortSignal): Promise<void> => packInto(docker, nodeImage(version), path, limited);
      return packed({ subject: version, id, ending: '.tgz', pack }, signal);
    },
    ...createEngineImages({ docker, packed }),
  };
}

const packedPath = '/software.tgz';

/**
 * The image contains containerd's own store with unpacked layers. The script exports it as an archive that every
 * containerd can import.
 */
const packScript = `set -eu -o pipefail
cp -a /usr/lib/slipway/containerd/state /var/slipway-store
containerd --config /dev/null --log-level error --root /var/slipway-store --state /run/slipway-containerd --address /run/slipway-containerd.sock >&2 &
export CONTAINERD_ADDRESS=/run/slipway-containerd.sock CONTAINERD_NAMESPACE=k8s.io
for _ in $(seq 300); do ctr version >/dev/null 2>&1 && break; sleep 0.1; done
mkdir -p /var/lib/slipway/host
ctr images export /var/lib/slipway/host/images.tar $(ctr images list --quiet | grep -v '^sha256:')
tar -C / -cf - ${hostPrograms.join(' ')} var/lib/slipway/host/images.tar | gzip -1 >${packedPath}`;

/**
 * Packs Kubernetes' software in a temporary container and copies the archive out as a file. Standard output would not work, because Docker
 * drops output that is not read within two seconds of the container's end.
 */
async function packInto(docker: Dockerode, image: string, path: string, signal: AbortSignal): Promise<void> {
  const what = `copy the software for hosts out of ${image}`;
  const container = await callEngine(what, signal, (options) =>
    docker.createContainer({
      Image: image,
      Entrypoint: ['/bin/bash', '-c', packScript],
      Cmd: [],
      Tty: true,
      HostConfig: { NetworkMode: 'none', LogConfig: { Type: 'json-file', Config: {} } },
      Labels: { [label.role]: 'probe' },
      ...options,
    }),
  );
  try {
    await callEngine(what, signal, (options) => container.start(options));
    // Polls for the container's end, because a single wait request would exceed the timeout of Docker requests.
    const isOver = async (): Promise<boolean> => !(await callEngine(what, signal, (options) => container.inspect(options))).State.Running;
    await repeatUntil({ what, timeoutMs, signal }, isOver);
    const { ExitCode } = (await callEngine(what, signal, (options) => container.inspect(options))).State;
    if (ExitCode !== 0) {
      const log = await callEngine(what, signal, (options) => container.logs({ stdout: true, stderr: true, follow: false, ...options }));
      throw new DockerRequestError(`${what}: it ended with status ${ExitCode}: ${log.toString('utf8').trim().slice(-2000)}`);
    }
    const archive = await callEngine(what, signal, () => container.getArchive({ path: packedPath }));
    const unpacked = extract();
    const copying = pipeline(archive, unpacked, { signal });
    for await (const entry of unpacked) await pipeline(entry, createWriteStream(path), { signal });
    await copying;
  } finally {
    await callEngine('remove a temporary container', undefined, () => container.remove({ force: true, v: true }));
  }
}
