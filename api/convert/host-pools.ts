import { DEFAULT_HOST, DEFAULT_PROVISIONER } from '../defaults.ts';
import { defined } from '../defined.ts';
import type { SecretValue } from '../desired-cluster.ts';
import {
  nameHost,
  SSH_KEY_SECRET,
  type HostPower,
  type PackageRepository,
  type ProvisionedPool,
  type Provisioner,
  type WantedHost,
} from '../host-pool.ts';
import { readSigningKey } from '../read/openpgp-key.ts';
import { decodeText, readSecretData } from '../read/provided-data.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { readHostKey } from '../validation/hosts.ts';
import { normalizePrivateKey } from '../validation/ssh-private-keys.ts';
import { parseDuration } from '../validation/durations.ts';
import { withOpenStackPool } from './openstack.ts';
import type { Manifests } from '../schema/manifests.ts';

/** Returns the hosts of all SSHHostPools in checked documents, in the order of the file. */
export const convertHostPools = (resources: readonly Resource[]): readonly WantedHost[] =>
  ofKind(resources, 'SSHHostPool').flatMap(({ name: pool, manifest }) => {
    if (manifest === undefined) return [];
    const { hosts = [], user = DEFAULT_HOST.user, port = DEFAULT_HOST.port, sshKeySecretRef, power } = manifest.spec;
    const packageRepository = convertRepository(manifest.spec.packageRepository);
    return hosts.map((host): WantedHost => ({
      pool,
      name: nameHost(host),
      address: host.address.toLowerCase(),
      port: host.port ?? port,
      user: host.user ?? user,
      ...defined({
        hostKey: host.hostKey === undefined ? undefined : readHostKey(host.hostKey),
        hostKeyFingerprint: host.hostKeyFingerprint?.replace(/=$/, ''),
        failureDomain: host.failureDomain,
        power: powerOf(host, host.power ?? power),
        packageRepository,
      }),
      labels: host.labels ?? {},
      privateKey: findKey(resources, (host.sshKeySecretRef ?? sshKeySecretRef)?.name),
    }));
  });

/** Returns the pools in checked documents that have a provisioner: SSHHostPools, and that of an OpenStackCluster. */
export const convertProvisionedPools = (resources: readonly Resource[]): readonly ProvisionedPool[] => {
  const pools = ofKind(resources, 'SSHHostPool').flatMap(({ name, manifest }): readonly ProvisionedPool[] => {
    if (manifest?.spec.provisioner === undefined) return [];
    const { user = DEFAULT_HOST.user, port = DEFAULT_HOST.port } = manifest.spec;
    const provisioner = convertProvisioner(resources, manifest.spec.provisioner);
    return [{ name, user, port, ...defined({ packageRepository: convertRepository(manifest.spec.packageRepository) }), provisioner }];
  });
  return withOpenStackPool(resources, pools, (given) => convertProvisioner(resources, given));
};

const convertProvisioner = (
  resources: readonly Resource[],
  given: NonNullable<Manifests['SSHHostPool']['spec']['provisioner']>,
): Provisioner => ({
  command: given.command,
  args: given.args ?? [],
  env: (given.env ?? []).map(({ name, value = '', valueFrom }) =>
    valueFrom === undefined ? { name, value } : { name, value: findText(resources, valueFrom.secretKeyRef) ?? '', isSecret: true },
  ),
  parameters: given.parameters ?? {},
  minMachines: given.minMachines ?? DEFAULT_PROVISIONER.minMachines,
  maxMachines: given.maxMachines ?? DEFAULT_PROVISIONER.maxMachines,
  idleTimeoutMs: parseDuration(given.idleTimeout ?? DEFAULT_PROVISIONER.idleTimeout) ?? 0,
  timeoutMs: parseDuration(given.timeout ?? DEFAULT_PROVISIONER.timeout) ?? 0,
});

const findText = (resources: readonly Resource[], { name, key }: { readonly name: string | undefined; readonly key: string }) => {
  const secret = ofKind(resources, 'Secret').find((resource) => resource.name === name)?.manifest;
  const bytes = secret === undefined ? undefined : readSecretData(secret).get(key);
  return bytes === undefined ? undefined : decodeText(bytes);
};

const findKey = (resources: readonly Resource[], name: string | undefined): SecretValue | undefined => {
  const key = findText(resources, { name, key: SSH_KEY_SECRET.key });
  return key === undefined ? undefined : { plain: normalizePrivateKey(key) };
};

type Commands = {
  readonly on: readonly string[];
  readonly off?: readonly string[] | undefined;
  readonly status?: readonly string[] | undefined;
};

const powerOf = (
  host: { readonly name?: string | undefined; readonly address: string },
  commands: Commands | undefined,
): HostPower | undefined => {
  if (commands === undefined) return undefined;
  const fill = (words: readonly string[] | undefined): readonly string[] | undefined =>
    words?.map((word) => word.replaceAll('{name}', nameHost(host)).replaceAll('{address}', host.address));
  return { on: fill(commands.on) ?? [], ...defined({ off: fill(commands.off), status: fill(commands.status) }) };
};

/** Returns a package repository in one canonical form, because the inventory of hosts is compared with it. */
const convertRepository = (repository: Manifests['SSHHostPool']['spec']['packageRepository']): PackageRepository | undefined => {
  if (repository === undefined) return undefined;
  const { uri, suites, components, signingKey } = repository;
  return {
    uri: new URL(uri).href,
    ...defined({ suites, components, signingKey: signingKey === undefined ? undefined : readSigningKey(signingKey) }),
  };
};
