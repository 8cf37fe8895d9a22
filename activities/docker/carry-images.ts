import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type Dockerode from 'dockerode';
import { imagesToCarry } from '../../domain/node/images-to-carry.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { MachineReference } from '../seams/machines.ts';
import { callEngine } from './engine.ts';
import { DockerRequestError } from './errors.ts';
import { execInContainer } from './exec.ts';
import { findMachineContainer } from './find-machine-container.ts';
import { imagesCommand, importImages, lastText } from './import-images.ts';
import { takeOutput } from './take-output.ts';

/**
 * Prints the images that its arguments name as an OCI archive. It reads containerd's files, because `ctr images export`
 * asks containerd for every 32 KiB, which takes half a minute on a busy host. Blobs of other platforms are left out.
 */
const exportScript = `cd /var/lib/containerd/io.containerd.content.v1.content
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
list_blobs() {
  [ -f "blobs/sha256/$1" ] || return 0
  echo "blobs/sha256/$1"
  [ "$(head -c 1 "blobs/sha256/$1")" = '{' ] || return 0
  for part in $(grep -oP 'sha256:\\K[0-9a-f]{64}' "blobs/sha256/$1"); do list_blobs "$part"; done
}
for image; do
  set -- $(${imagesCommand.join(' ')} list "name==$image" | tail -n +2)
  size=$(stat -L -c %s "blobs/sha256/\${3#*:}")
  printf '{"mediaType":"%s","digest":"%s","size":%s,"annotations":{"io.containerd.image.name":"%s"}}\\n' "$2" "$3" "$size" "$1" >>"$work/manifests"
  list_blobs "\${3#*:}" >>"$work/blobs"
done
echo '{"imageLayoutVersion":"1.0.0"}' >"$work/oci-layout"
printf '{"schemaVersion":2,"manifests":[%s]}' "$(paste -s -d , "$work/manifests")" >"$work/index.json"
tar --create --dereference --blocking-factor=512 $(sort -u "$work/blobs") --directory="$work" oci-layout index.json`;

/** Streams container images from one Machine's containerd to another's, without storing them in between. */
export async function carryImages(request: {
  readonly docker: Dockerode;
  readonly cluster: ClusterIdentity;
  readonly from: MachineReference;
  readonly to: MachineReference;
  readonly repositories: readonly string[];
  readonly signal: AbortSignal;
}): Promise<readonly string[]> {
  const { docker, cluster, from, to, repositories, signal } = request;
  const source = await findMachineContainer({ docker, cluster, ...from, signal });
  const target = await findMachineContainer({ docker, cluster, ...to, signal });
  if (!target.isRunning) return [];
  const list = async (container: Dockerode.Container, machine: string): Promise<readonly string[]> => {
    const command = [...imagesCommand, 'list', '--quiet'];
    return (await execInContainer({ docker, container, what: `list the images of ${machine}`, command, variables: {}, signal })).split(
      '\n',
    );
  };
  const [there, here] = await Promise.all([list(source.container, from.machine), list(target.container, to.machine)]);
  const missing = imagesToCarry({ there, here, repositories });
  const what = `carry ${missing.join(', ')} from ${from.machine} to ${to.machine}`;
  if (missing.length > 0) await carry({ docker, source: source.container, target: target.container, images: missing, what, signal });
  return missing;
}

async function carry(request: {
  readonly docker: Dockerode;
  readonly source: Dockerode.Container;
  readonly target: Dockerode.Container;
  readonly images: readonly string[];
  readonly what: string;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { docker, source, target, images, what, signal } = request;
  const exec = await callEngine(what, signal, (options) =>
    source.exec({ Cmd: ['sh', '-ec', exportScript, 'export', ...images], AttachStdout: true, AttachStderr: true, ...options }),
  );
  const attached = await callEngine(what, signal, async (options) => exec.start({ hijack: true, stdin: false, ...options }));
  const stop = (): void => {
    attached.destroy();
  };
  signal.addEventListener('abort', stop, { once: true });
  try {
    const problems = new PassThrough();
    const told = lastText(problems);
    const saved = takeOutput({ what, onProblem: (said) => problems.write(said) });
    await Promise.all([
      importImages({ docker, container: target, saved, what, signal }),
      pipeline(attached, saved).finally(() => problems.end()),
    ]);
    const { ExitCode } = await callEngine(what, signal, (options) => exec.inspect(options));
    if (ExitCode !== 0) {
      throw new DockerRequestError(`${what}: containerd failed to export the images: ${(await told).trim().slice(-1000)}`, {});
    }
  } finally {
    signal.removeEventListener('abort', stop);
    // Ends the export's connection, because an export whose output is not read never ends.
    stop();
  }
}
