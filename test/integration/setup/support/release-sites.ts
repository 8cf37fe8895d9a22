import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { copyFile, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { releaseOf, versions } from '../../../../api/versions.mjs';
import { sha256File } from '../../../../config/software-files.mjs';

type Release = {
  /** The file's URL without the scheme. */
  readonly path: string;
  /** Name of the checksum file beside it, or its ending if it begins with a dot. */
  readonly sums: string;
  /** True if the checksum file has a digest without a name. */
  readonly isBare?: true;
  /** Paths in the archive; undefined if the file is the program. */
  readonly members?: readonly string[];
};

const github = (project: string, version: string): string => `github.com/${project}/releases/download/${version}`;

/** Lists what the projects publish for a platform. It repeats nothing from set-up's own tables, so that it can contradict them. */
function listReleases(platform: string, version?: string): Readonly<Record<string, readonly Release[]>> {
  const [os, arch] = platform.split('-');
  const { kubernetes, etcd, coredns } = releaseOf(version);
  const { temporal, temporalServer, temporalUi, helm, containerd, go } = versions;
  const servers = ['kubeadm', 'kubelet', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'];
  return {
    go: [{ path: `dl.google.com/go/go${go}.${platform}.tar.gz`, sums: '.sha256', isBare: true, members: ['go'] }],
    kubernetes: ['kubectl', ...(os === 'linux' ? servers : [])].map((name) => ({
      path: `dl.k8s.io/release/${kubernetes}/bin/${os}/${arch}/${name}`,
      sums: '.sha256',
      isBare: true,
    })),
    etcd: [
      {
        path: `${github('etcd-io/etcd', etcd)}/etcd-${etcd}-${platform}.${os === 'linux' ? 'tar.gz' : 'zip'}`,
        sums: 'SHA256SUMS',
        members: ['etcd', 'etcdctl', 'etcdutl'].map((name) => `etcd-${etcd}-${platform}/${name}`),
      },
    ],
    coredns: [
      {
        path: `${github('coredns/coredns', coredns)}/coredns_${coredns.slice(1)}_${os}_${arch}.tgz`,
        sums: '.sha256',
        members: ['coredns'],
      },
    ],
    containerd: [
      {
        path: `${github('containerd/containerd', containerd)}/containerd-static-${containerd.slice(1)}-${platform}.tar.gz`,
        sums: '.sha256sum',
        members: ['bin/containerd', 'bin/containerd-shim-runc-v2', 'bin/ctr'],
      },
    ],
    runc: [{ path: `${github('opencontainers/runc', versions.runc)}/runc.${arch}`, sums: 'runc.sha256sum' }],
    crictl: [
      {
        path: `${github('kubernetes-sigs/cri-tools', versions.crictl)}/crictl-${versions.crictl}-${platform}.tar.gz`,
        sums: '.sha256',
        isBare: true,
        members: ['crictl'],
      },
    ],
    'cni-plugins': [
      {
        path: `${github('containernetworking/plugins', versions.cniPlugins)}/cni-plugins-${platform}-${versions.cniPlugins}.tgz`,
        sums: '.sha256',
        members:
          'bandwidth bridge dhcp dummy firewall host-device host-local ipvlan loopback macvlan portmap ptp sbr static tap tuning vlan vrf'
            .split(' ')
            .map((name) => `./${name}`),
      },
    ],
    temporal: [
      {
        path: `${github('temporalio/cli', temporal)}/temporal_cli_${temporal.slice(1)}_${os}_${arch}.tar.gz`,
        sums: 'checksums.txt',
        members: ['temporal'],
      },
    ],
    server: [
      {
        path: `${github('temporalio/temporal', temporalServer)}/temporal_${temporalServer.slice(1)}_${os}_${arch}.tar.gz`,
        sums: 'checksums.txt',
        members: ['temporal-server'],
      },
      {
        path: `${github('temporalio/ui-server', temporalUi)}/ui-server_${temporalUi.slice(1)}_${os}_${arch}.tar.gz`,
        sums: `ui-server_${temporalUi.slice(1)}_checksums.txt`,
        members: ['ui-server'],
      },
    ],
    helm: [{ path: `get.helm.sh/helm-${helm}-${platform}.tar.gz`, sums: '.sha256sum', members: [`${platform}/helm`] }],
  };
}

/**
 * Writes releases with their checksum files into a folder, as FOLDER/SITE/PATH.
 * @param find returns the file of a program, and for "go" the folder of a Go installation
 */
export async function publish(
  folder: string,
  platform: string,
  projects: readonly string[],
  find: (program: string) => string,
  version?: string,
) {
  const releases = listReleases(platform, version);
  for (const { path, sums, isBare, members } of projects.flatMap((project) => releases[project] ?? [])) {
    const [file, name] = [join(folder, path), basename(path)];
    await mkdir(dirname(file), { recursive: true });
    await (members === undefined ? copyFile(find(name.replace(/\..*/, '')), file) : pack(file, members, find));
    const digest = await sha256File(file);
    await writeFile(sums.startsWith('.') ? `${file}${sums}` : join(dirname(file), sums), isBare ? digest : `${digest}  ${name}\n`);
  }
}

async function pack(file: string, members: readonly string[], find: (program: string) => string): Promise<void> {
  const cwd = await mkdtemp(`${file}-`);
  for (const member of members) {
    await mkdir(dirname(join(cwd, member)), { recursive: true });
    await symlink(find(basename(member)), join(cwd, member));
  }
  const run = promisify(execFile);
  await (file.endsWith('.zip')
    ? run('python3', ['-m', 'zipfile', '-c', file, ...new Set(members.map(dirname))], { cwd })
    : run('tar', ['--use-compress-program=gzip -1', '--hard-dereference', '-chf', file, ...members], { cwd }));
  await rm(cwd, { recursive: true });
}

/** Stores content under its digest, and returns its descriptor. */
async function store(folder: string, mediaType: string, content: string | Buffer) {
  const digest = `sha256:${hash('sha256', content)}`;
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, digest), content);
  return { mediaType: `application/vnd.oci.image.${mediaType}`, digest, size: Buffer.byteLength(content) };
}

/**
 * Writes an image into a folder, as FOLDER/REGISTRY/v2/…. Like upstream's, its index lists architectures whose content no host fetches,
 * and etcd's tag is not kubeadm's.
 */
export async function publishImage(
  folder: string,
  name: string,
  image: { architecture: string; config: string; layers: readonly Buffer[] },
) {
  const [, registry = '', repository = '', tag = ''] = /^([^/]+)\/(.+):(.+)$/.exec(name.replace(/etcd:(.+)-0$/, 'etcd:v$1')) ?? [];
  const [blobs, manifests] = [join(folder, registry, 'v2', repository, 'blobs'), join(folder, registry, 'v2', repository, 'manifests')];
  const manifest = {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: await store(blobs, 'config.v1+json', image.config),
    layers: await Promise.all(image.layers.map((layer) => store(blobs, 'layer.v1.tar+gzip', layer))),
  };
  const own = await store(manifests, 'manifest.v1+json', JSON.stringify(manifest));
  const listed = ['386', 'arm', image.architecture, 'unknown'].map((architecture) => ({
    ...own,
    ...(architecture !== image.architecture && { digest: `sha256:${hash('sha256', architecture)}` }),
    platform: { os: 'linux', architecture },
  }));
  const index = JSON.stringify({ schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests: listed });
  await writeFile(join(manifests, tag), index);
  await writeFile(join(folder, registry, 'token'), '{"token":"everybody"}');
  return (await store(manifests, 'index.v1+json', index)).digest;
}
