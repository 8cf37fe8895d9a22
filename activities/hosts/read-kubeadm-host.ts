import { isUtf8 } from 'node:buffer';
import { hash, X509Certificate } from 'node:crypto';
import { basename } from 'node:path/posix';
import { parse as parseToml } from 'smol-toml';
import { defined } from '../../api/defined.ts';
import { SAFEGUARD_NAMES, type SafeguardName } from '../../api/safeguards.ts';
import { parseNetworks } from '../../domain/hosts/firewall.ts';
import { readNamedValues } from '../../domain/hosts/host-facts.ts';
import { readSecretsKeys, renderEncryptionConfig, writingKey } from '../../domain/kubeadm/encryption-config.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { partsOfSafeguard } from '../../domain/recovery/adopt-kubeadm/safeguards.ts';
import { readYaml } from '../../api/read/encryption-rules.ts';
import { flagsOf, manifestPath } from '../../domain/recovery/adopt-kubeadm/pod-fields.ts';
import { staticPods } from '../../domain/rollout/template-parts.ts';
import { readKubelet } from './read-kubelet.ts';
import type { HostFile, SeenContainerd, SeenControlPlane, SeenHost } from '../../domain/recovery/adopt-kubeadm/facts.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';

/** Finds the Node's name in the subject of a kubelet's certificate. */
const nodeUser = /^CN=system:node:(.+)$/m;

export type ReadHost = {
  readonly seen: SeenHost;
  /** PEM certificate of the cluster's authority, with which the API server's certificate is checked. */
  readonly caCertificate?: string;
};

/** Parses the output of lookForKubeadmScript. Returns undefined if the script did not finish. */
export function readKubeadmHost(stdout: string): ReadHost | undefined {
  const all = readNamedValues(stdout);
  if (!all('end').includes('yes')) return undefined;
  const certificates = all('certificate').flatMap(readCertificate);
  const authority = certificates.find(({ name }) => name === 'authority')?.certificate;
  // Takes the Node's name from the last kubelet certificate in the output, because the script prints the renewed one last.
  const node = certificates
    .flatMap(({ name, certificate }) => (name === 'kubelet' ? (nodeUser.exec(certificate.subject)?.[1] ?? []) : []))
    .at(-1);
  const own = certificates.filter(({ name }) => name !== 'kubelet' && name !== 'authority');
  const files = (name: string): readonly HostFile[] => all(name).map(readFile);
  const manifests = files('manifest');
  const controlPlane: SeenControlPlane | undefined = all('control-plane').includes('yes')
    ? {
        hasEtcd: all('etcd').includes('yes'),
        certificates: own.map(({ name, certificate }) => ({ name, expiresAt: certificate.validToDate.getTime() })),
        missingKeys: all('missing-key'),
        flags: readFlags(manifests),
        serviceAccounts: all('service-accounts')[0] ?? '',
        ...(all('endpoint').length > 0 && { holdsEndpoint: true }),
        ...withoutEmpty({
          rendered: Object.fromEntries(files('rendered').map(({ path, content = '' }) => [basename(path, '.yaml'), readYaml(content)])),
          unrendered: all('unrendered')[0],
          routerIDs: Object.fromEntries(
            all('virtual-address')
              .map((line) => line.split(' '))
              .map(([address = '', id]) => [address, Number(id)]),
          ),
        }),
        ...defined({ released: readReleased(all('released')[0], all('file')) }),
        ...withoutEmpty({ firewall: parseNetworks(Buffer.from(all('firewall')[0] ?? '', 'base64').toString()) }),
      }
    : undefined;
  return {
    seen: {
      otherTools: all('tool'),
      ...readKubelet(Buffer.from(all('kubelet-command')[0] ?? '', 'base64').toString(), files),
      ...withoutEmpty({ manifests, defaultInterface: all('interface')[0] }),
      ...defined({ node, authority: authority === undefined ? undefined : hashKey(authority), controlPlane }),
      ...(all('containerd').length > 0 && { containerd: readContainerd(all) }),
    },
    ...defined({ caCertificate: authority?.toString() }),
  };
}

function readContainerd(all: (name: string) => readonly string[]): SeenContainerd {
  const read = (name: string) => {
    try {
      return parseToml(Buffer.from(all(name)[0] ?? '', 'base64').toString());
    } catch {
      // The parser's error quotes lines of the file, which may have a registry's login.
      return {};
    }
  };
  return {
    used: read('containerd'),
    defaults: read('containerd-defaults'),
    registries: all('containerd-registry'),
    unitSettings: all('containerd-unit'),
    ...(all('container').length > 0 && { isInContainer: true }),
  };
}

/** Parses the output of readFilesScript. Returns undefined if the script did not finish. */
export function readUsedFiles(stdout: string): readonly HostFile[] | undefined {
  const all = readNamedValues(stdout);
  return all('end').includes('yes') ? [...new Set(all('used'))].map(readFile) : undefined;
}

/** Parses a line "644 0:0 YTogMQo= /etc/example.yaml". */
function readFile(line: string): HostFile {
  const [mode = '', owner = '', encoded = '', ...path] = line.split(' ');
  const bytes = Buffer.from(encoded, 'base64');
  const content = encoded !== '-' && isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
  return { path: path.join(' '), permissions: mode.padStart(4, '0'), ...defined({ content, owner: owner === '0:0' ? undefined : owner }) };
}

/** Parses the note of `slipway release`, and lines with a file's path and base64 content. The result has no keys. */
function readReleased(note: string | undefined, lines: readonly string[]): SeenControlPlane['released'] {
  if (note === undefined) return undefined;
  const files = new Map(
    lines.map((line) => line.split(' ')).map(([path, content = '']) => [path, Buffer.from(content, 'base64').toString()]),
  );
  const encryption = files.get(encryptionConfigPath) ?? '';
  const secretsKey = writingKey(encryption);
  const isUnchanged = (name: SafeguardName): boolean =>
    name === 'secretsEncryption'
      ? encryption === renderEncryptionConfig(readSecretsKeys(encryption), secretsKey)
      : partsOfSafeguard(name).files.every(({ path, content }) => files.get(path) === content);
  return { safeguards: SAFEGUARD_NAMES.filter((name) => note.split(' ').includes(name) && isUnchanged(name)), secretsKey };
}

/** Parses a line "apiserver LS0tLS1…". An invalid certificate counts as missing. */
function readCertificate(text: string): readonly { readonly name: string; readonly certificate: X509Certificate }[] {
  const [name = '', encoded = ''] = text.split(' ');
  try {
    return [{ name, certificate: new X509Certificate(Buffer.from(encoded, 'base64')) }];
  } catch {
    return [];
  }
}

function hashKey({ publicKey }: X509Certificate): string {
  return `sha256:${hash('sha256', publicKey.export({ format: 'der', type: 'spki' }))}`;
}

function readFlags(manifests: readonly HostFile[]): SeenControlPlane['flags'] {
  const flags = staticPods.map((name) => {
    const pod = readYaml(manifests.find(({ path }) => path === manifestPath(name))?.content ?? '');
    return [name, Object.fromEntries([...flagsOf(pod)].map(([flag, values]) => [flag, values.at(-1) ?? '']))] as const;
  });
  return Object.fromEntries(flags);
}
