import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { networkPoliciesImage, releaseOf, versions } from '../../../api/versions.mjs';
import { findSoftwareFiles, nameSoftwareFile } from '../../../config/software-files.mjs';
import { platformOf, softwareDir } from '../../../config/tool-paths.mjs';
import { writeTar } from '../../../setup/tar-files.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { useOwnSoftware } from '../../e2e/harness/own-software.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { kubeadmSpec, startHomeLab } from './home-lab.ts';

/** The day of a CVE, in a fleet of two clusters on three hosts. The tests build on each other. */

const installed = useInstallation('runtime');
const slowly = { timeout: 40 * 60_000 };
const clusters = { 'e2e-runtime-staging': 1, 'e2e-runtime-prod': 0 };
const [staging = '', prod = ''] = Object.keys(clusters);
/** A containerd that is newer than Slipway, and a runc and CNI plugins that are older. */
const named = { containerd: 'v2.4.2', runc: 'v1.5.2', cniPlugins: 'v1.9.1' };
const defaults = { containerd: versions.containerd, runc: versions.runc, cniPlugins: versions.cniPlugins };
const architecture = platformOf('linux').replace('linux-', '');
let lab: Awaited<ReturnType<typeof startHomeLab>>;

let registry: Awaited<ReturnType<typeof startRegistry>>;

const onAll = (script: string) => Promise.all(lab.hosts.map(({ name }) => readInside(name, script)));
const describe = (cluster: string) => installed().succeed(['describe', 'cluster', cluster]);

async function write(runtime: object, version = releaseBefore): Promise<readonly string[]> {
  const folder = join(installed().home.root, 'fleet');
  await mkdir(folder, { recursive: true });
  for (const [name, workers] of Object.entries(clusters)) {
    const flags = ['--infrastructure', 'ssh', '--kubernetes-version', name === staging ? version : releaseBefore];
    const safeguards = {
      apiVersion: 'slipway.dev/v1alpha1',
      kind: 'ClusterSafeguards',
      metadata: { name },
      spec: { clusterName: name, firewall: false, runtime },
    };
    const edits = {
      'MachineDeployment spec.replicas': workers,
      'Cluster metadata.labels': { stage: name },
      ...(name === prod && {
        [`${kubeadmSpec}.clusterConfiguration`]: {
          imageRepository: 'localhost:5000/k8s',
          etcd: { local: { imageTag: releaseOf(releaseBefore).etcdImageTag } },
        },
      }),
    };
    const [, , file = ''] = await lab.write(
      await installed().succeed(['generate', 'cluster', '--long', name, ...flags]),
      edits,
      safeguards,
    );
    await rename(file, join(folder, `${name}.yaml`));
  }
  const waves = [{ name: 'staging', clusterSelector: { matchLabels: { stage: staging } } }, { name: 'production' }];
  await writeFile(
    join(folder, 'fleet.yaml'),
    JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'Fleet', metadata: { name: 'all' }, spec: { waves } }),
  );
  return ['apply', '-f', folder, '--yes', '--on-failure', 'block'];
}

async function getSoftware() {
  const texts = z.record(z.string(), z.string());
  const list = z.object({ items: z.array(z.object({ cluster: z.string(), machine: z.string(), running: texts, wanted: texts })) });
  return list.parse(JSON.parse(await installed().succeed(['get', 'software', '-o', 'json']))).items;
}

async function expectRunning(runtime: object): Promise<void> {
  const each = { running: { ...defaults, ...runtime }, wanted: { ...defaults, ...runtime } };
  expect(await getSoftware()).toMatchObject([each, each, each]);
}

/** Writes a software file, as a person copies one to a worker without internet access. */
async function copyBroken(program: string): Promise<void> {
  const [software, file] = [{ version: `${program}-v9.9.9`, architecture }, join(softwareDir(), 'broken.tgz')];
  const from = join(installed().home.root, program);
  await writeFile(from, `#!/bin/sh\necho "${program} needs a newer kernel" >&2; exit 1\n`, { mode: 0o755 });
  await writeTar(file, [{ name: `opt/slipway/bin/${program}`, from }]);
  const path = join(softwareDir(), await nameSoftwareFile(software, file));
  await rename(file, path);
  onTestFinished(() => rm(path));
}

/** Serves the images of a software file under k8s/NAME, as a registry with copies of upstream's would. */
async function startRegistry(address: string) {
  const [folder, pulled] = [installed().home.root, new Set<string>()];
  const [file = ''] = findSoftwareFiles({ version: releaseBefore, architecture }, softwareDir());
  await promisify(execFile)('sh', ['-c', 'tar -xzOf "$1" var/lib/slipway/host/images.tar | tar -x', 'sh', file], { cwd: folder });
  const index = z.object({
    manifests: z.array(z.object({ digest: z.string(), mediaType: z.string(), annotations: z.record(z.string(), z.string()) })),
  });
  const { manifests } = index.parse(JSON.parse(await readFile(join(folder, 'index.json'), 'utf8')));
  const server = createServer((request, response) => {
    const [, name = '', kind, reference = ''] = /^\/v2\/k8s\/(.+)\/(manifests|blobs)\/([\w.:-]+)/.exec(request.url ?? '') ?? [];
    const tagged = manifests.find(({ annotations }) => annotations['io.containerd.image.name']?.endsWith(`/${name}:${reference}`));
    const digest = tagged?.digest ?? reference;
    pulled.add(name);
    const headers = { 'Docker-Content-Digest': digest, ...(kind === 'manifests' && { 'Content-Type': manifests[0]?.mediaType }) };
    readFile(join(folder, 'blobs', digest.replace(':', '/'))).then(
      (blob) => response.writeHead(200, { ...headers, 'Content-Length': blob.length }).end(blob),
      () => response.writeHead(404).end(),
    );
  });
  await once(server.listen(0, address), 'listening');
  return { port: z.object({ port: z.number() }).parse(server.address()).port, pulled, close: () => server[Symbol.asyncDispose]() };
}

beforeAll(async () => {
  await installed().succeed(['setup', '--only', 'hosts', '--kubernetes-version', releaseBefore]);
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'runtime' });
  registry = await startRegistry(lab.freeAddress(1));
  await onAll(`systemd-run socat TCP-LISTEN:5000,bind=127.0.0.1,fork TCP:${lab.freeAddress(1)}:${registry.port}`);
  await installed().succeed(lab.importHosts);
  await installed().succeed(await write({}));
  await (
    await kubectlFor(installed(), prod)
  )('--namespace', 'kube-system', 'rollout', 'status', 'deployment/coredns');
  await onAll("echo '# by the owner' >>/etc/containerd/config.toml");
}, 30 * 60_000);
afterAll(() => Promise.all([lab[Symbol.asyncDispose](), registry.close()]));

test('one command lists what runs beside what is wanted', async () => {
  note(await installed().succeed(['get', 'software']));
  const { running: { kernel, ...running } = {}, wanted } = (await getSoftware()).find(({ cluster }) => cluster === prod) ?? {};
  expect([kernel, running]).toEqual([(await readFile('/proc/sys/kernel/osrelease', 'utf8')).trim(), wanted]);
  expect(await describe(prod)).not.toContain('SoftwareCurrent');
});

test('images can come from a registry, and say what they are', async () => {
  expect([...registry.pulled]).toEqual(expect.arrayContaining(['etcd', 'kube-apiserver', 'kube-proxy', 'coredns']));
  const users = (await onAll('ps -C coredns,pause -o uid=,comm=')).join('\n').replaceAll(/ +/g, ' ');
  expect(users).toMatch(/65532 coredns[^]*65535 pause|65535 pause[^]*65532 coredns/);
  const said = String(
    await onAll(`crictl inspecti ${networkPoliciesImage}; find /var/lib/containerd -name coredns -type f | xargs -r getcap
    find /var/lib/containerd -path '*/status.d/iptables' | xargs grep -h ^Package; cat /opt/slipway/sbom.cdx.json`),
  );
  for (const part of ['kubernetes-sigs/kube-network-policies', 'compiled with changes', 'cap_net_bind_service=ep', 'Package: iptables']) {
    expect(said).toContain(part);
  }
  for (const part of [`pkg:golang/k8s.io/kubernetes@${releaseBefore}`, 'pkg:deb/debian/iptables@']) expect(said).toContain(part);
});

test.for(['runc', 'containerd'])('a %s that does not start is taken back, and no other host gets it', slowly, async (program) => {
  await copyBroken(program);
  await installed().succeed([...(await write({ runc: 'default', [program]: 'v9.9.9' })), '--detach']);
  const words = new RegExp(`Blocked[^]*md-0-\\w+ has its former runtime again[^]*${program} needs a newer kernel`);
  await untilTrue('the block', async () => words.test(await describe(staging)), { everyMs: 3000, timeoutMs: 5 * 60_000 });
  note(await describe(staging));
  expect((await getSoftware()).map(({ running }) => running)).toMatchObject([defaults, defaults, defaults]);
  expect(await describe(prod)).not.toContain('-apply-');
});

test('one line brings other releases to all hosts, although the worker is killed', slowly, async () => {
  const before = (await getSoftware()).map(({ machine }) => machine);
  await installed().succeed([...(await write(named)), '--detach']);
  const isSwitching = async () =>
    (await onAll('ls /var/lib/slipway/host/runtime/ 2>/dev/null || true')).some((said) => said.includes('containerd'));
  await untilTrue('the first switch', isSwitching, { everyMs: 300, timeoutMs: 30 * 60_000 });
  await killProcess(requireProcess(installed().home, 'worker'));
  await installed().up();
  await installed().succeed(['watch', 'fleet', 'all']);
  await expectRunning(named);
  expect((await getSoftware()).map(({ machine }) => machine)).toEqual(before);
  const shims = await onAll('for pid in $(pgrep containerd-shim); do readlink /proc/$pid/exe; done | sort -u');
  expect(new Set(shims.map((said) => said.trim()))).toEqual(new Set(['/opt/slipway/bin/containerd-shim-runc-v2']));
  expect(await describe(prod)).toContain(`runc ${named.runc} is older than ${versions.runc}`);
});

test("the releases and the owner's settings survive an upgrade, and a new Machine starts with them", slowly, async () => {
  await installed().succeed(await write({}, versions.kubernetes));
  await expectRunning(named);
  expect(await onAll('tail -n 1 /etc/containerd/config.toml')).toEqual(lab.hosts.map(() => expect.stringContaining('# by the owner')));
  const scale = (replicas: number) =>
    installed().succeed(['scale', `machinedeployment/${staging}-md-0`, `--replicas=${replicas}`, '--yes']);
  await scale(0);
  expect(await scale(1)).not.toContain('update runtime');
  await expectRunning(named);
});

test("`default` goes back to Slipway's release", slowly, async () => {
  await installed().succeed(await write({ runc: 'default', cniPlugins: 'default' }, versions.kubernetes));
  await expectRunning({ containerd: named.containerd });
  expect(await describe(prod)).not.toContain('SoftwareCurrent');
});

test('set-up writes into a software folder that is on another file system than its cache', slowly, async () => {
  const [folder, env] = [await mkdtemp('/dev/shm/slipway-software-'), {}];
  onTestFinished(() => rm(folder, { recursive: true }));
  await useOwnSoftware({ home: installed().home, env }, folder);
  await installed().succeed(['setup', '--only', 'hosts', '--runtime', `runc-${named.runc}`], { env });
  expect(await readdir(folder)).toEqual([expect.stringContaining(`runc-${named.runc}`)]);
});
