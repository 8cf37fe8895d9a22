import { stringify } from 'yaml';
import type { DesiredCluster, ExtraArgs, HostPathMount } from '../api/desired-cluster.ts';
import type { SecretValue } from '../api/secrets/secret-value.ts';

export const identity = { identity: {} };

/** Returns an aescbc provider with one key. `fill` makes the key's 32 bytes. */
export const aescbc = (name: string, fill = name) => ({ aescbc: { keys: [{ name, secret: Buffer.alloc(32, fill).toString('base64') }] } });

/** Returns an EncryptionConfiguration with one rule for each resource. */
export function encryptionFile(rules: Readonly<Record<string, readonly object[]>>): string {
  const resources = Object.entries(rules).map(([resource, providers]) => ({ resources: [resource], providers }));
  return stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources });
}

export function withApiServer(desired: DesiredCluster, extraArgs: ExtraArgs, extraVolumes: readonly HostPathMount[] = []): DesiredCluster {
  const { controlPlane } = desired;
  const apiServer = { ...controlPlane.clusterConfiguration.apiServer, extraArgs, extraVolumes };
  return { ...desired, controlPlane: { ...controlPlane, clusterConfiguration: { ...controlPlane.clusterConfiguration, apiServer } } };
}

/**
 * Gives the API server the argument encryption-provider-config. Without `content`, the manifest lacks the file. `file` and `volume` are
 * folders on the Machine; `volume: false` mounts nothing.
 */
export function withOwnEncryption(
  desired: DesiredCluster,
  content: SecretValue | undefined,
  { file = '/etc/enc', volume = '/etc/enc' }: { readonly file?: string; readonly volume?: string | false } = {},
): DesiredCluster {
  const volumes = volume === false ? [] : [{ name: 'enc', hostPath: volume, mountPath: '/enc' }];
  const { controlPlane } = withApiServer(desired, { 'encryption-provider-config': '/enc/enc.yaml' }, volumes);
  const files =
    content === undefined ? [] : [{ path: `${file}/enc.yaml`, owner: 'root:root', permissions: '0600', append: false, content }];
  return { ...desired, controlPlane: { ...controlPlane, bootstrap: { ...controlPlane.bootstrap, files } } };
}
