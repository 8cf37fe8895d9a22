import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Host } from '../../domain/hosts/host.ts';
import { readAuthoritiesScript } from '../../domain/hosts/kubeadm-look-scripts.ts';
import { readSecretsKeys, type SecretsKeys } from '../../domain/kubeadm/encryption-config.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { firstCertificate, type CertificateAndKey } from '../pki/certificate-authority.ts';
import type { ClusterPki } from '../pki/cluster-pki.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { PkiUnreadableError } from './errors.ts';
import { hostTarget } from './host-target.ts';

const readTimeoutMs = 30_000;

/**
 * Reads the certificate authorities and service account keys of a control plane that kubeadm created. Callers may only
 * pass them to the store. @throws PkiUnreadableError, which names files but not their content
 */
export async function readKubeadmPki(runner: Pick<CommandRunner, 'run'>, host: Host, signal: AbortSignal): Promise<ClusterPki> {
  const { exitCode, stdout } = await runner.run(hostTarget(host), readAuthoritiesScript, { signal, timeoutMs: readTimeoutMs });
  const files = new Map(
    stdout
      .split('\n')
      .map((line) => line.split(' '))
      .map(([name = '', content = '']) => [name, Buffer.from(content, 'base64').toString('utf8')]),
  );
  const read = (name: string): string => {
    const content = files.get(name) ?? '';
    if (exitCode !== 0 || content === '') throw new PkiUnreadableError(host.name, name, 'the file is missing or empty');
    return content;
  };
  const readPair = (name: string): CertificateAndKey => {
    const pair = { certificatePem: read(`${name}.crt`), privateKeyPem: read(`${name}.key`) };
    if (!belongTogether(pair)) throw new PkiUnreadableError(host.name, `${name}.key`, 'the key does not match its certificate');
    return pair;
  };
  return {
    ca: readPair('ca'),
    frontProxyCa: readPair('front-proxy-ca'),
    etcdCa: readPair('etcd/ca'),
    serviceAccount: { privateKeyPem: read('sa.key'), publicKeyPem: read('sa.pub') },
  };
}

/** Reads the keys for Secrets of a cluster that Slipway has released. Callers may only pass them to the store. @throws PkiUnreadableError */
export async function readKubeadmSecretsKeys(
  runner: Pick<CommandRunner, 'run'>,
  host: Host,
  writing: number,
  signal: AbortSignal,
): Promise<SecretsKeys> {
  const { exitCode, stdout } = await runner.run(hostTarget(host), `base64 ${encryptionConfigPath}`, { signal, timeoutMs: readTimeoutMs });
  const keys = readSecretsKeys(Buffer.from(stdout, 'base64').toString('utf8'));
  if (exitCode === 0 && (writing === 0 || writing in keys)) return keys;
  throw new PkiUnreadableError(host.name, 'encryption.yaml', 'the file is missing, or lacks the key of the other control planes');
}

function belongTogether({ certificatePem, privateKeyPem }: CertificateAndKey): boolean {
  try {
    return new X509Certificate(firstCertificate(certificatePem)).checkPrivateKey(createPrivateKey(privateKeyPem));
  } catch {
    return false;
  }
}
