import { DEFAULT_HOST, DEFAULT_HOST_TIMEOUTS, DEFAULT_PROVISIONER } from '../defaults.ts';
import { defined } from '../defined.ts';
import type { SecretValue } from '../secrets/secret-value.ts';
import {
  nameHost,
  SSH_KEY_SECRET,
  type HostPower,
  type HostReinstall,
  type PackageRepository,
  type ProvisionedPool,
  type Provisioner,
  type WantedHost,
} from '../host-pool.ts';
import { isFilledIn, type ManifestDocument } from '../read/manifest-document.ts';
import { readSigningKey } from '../read/openpgp-key.ts';
import { readSecretText } from '../read/provided-data.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { readHostKey } from '../validation/hosts.ts';
import { normalizePrivateKey } from '../validation/ssh-private-keys.ts';
import { parseDuration } from '../validation/durations.ts';
import { withOpenStackPool } from './openstack.ts';
import type { Manifests } from '../schema/manifests.ts';
import { findManifest } from '../read/find-manifest.ts';
import type { HostImage, MachineInfrastructure } from '../desired-cluster.ts';

type PoolSpec = Manifests['SSHHostPool']['spec'];
type ListedHost = NonNullable<PoolSpec['hosts']>[number];

/** Returns the hosts of all SSHHostPools in checked documents, in the order of the file. */
export const convertHostPools = (resources: readonly Resource[]): readonly WantedHost[] =>
  ofKind(resources, 'SSHHostPool').flatMap(({ name: pool, manifest }) => {
    if (manifest === undefined) return [];
    const { hosts = [], user = DEFAULT_HOST.user, port = DEFAULT_HOST.port, sshKeySecretRef, power, reinstall } = manifest.spec;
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
        nodeAddress: host.nodeAddress ?? manifest.spec.nodeNetwork,
        failureDomain: host.failureDomain,
        power: powerOf(host, host.power ?? power),
        reinstall: reinstallOf(host, host.reinstall ?? reinstall),
        packageRepository,
        reuseForControlPlane: manifest.spec.reuseForControlPlane === false ? (false as const) : undefined,
        jumpHost: convertJumpHost(resources, manifest.spec),
      }),
      labels: host.labels ?? {},
      privateKey: findKey(resources, (host.sshKeySecretRef ?? sshKeySecretRef)?.name),
    }));
  });

/** Returns a manifest's host pools that have a provisioner, including the pool that Slipway derives from an OpenStackCluster. */
export const convertProvisionedPools = (resources: readonly Resource[]): readonly ProvisionedPool[] => {
  const pools = ofKind(resources, 'SSHHostPool').flatMap(({ name, manifest, document }): readonly ProvisionedPool[] => {
    if (manifest?.spec.provisioner === undefined) return [];
    const { user = DEFAULT_HOST.user, port = DEFAULT_HOST.port, nodeNetwork } = manifest.spec;
    const provisioner = convertProvisioner(resources, manifest.spec.provisioner, document);
    const jump = convertJumpHost(resources, manifest.spec);
    // The schema requires both keys of a provisioner's jump host.
    const jumpHost = jump && { hostKey: '', privateKey: '', ...jump };
    const packageRepository = convertRepository(manifest.spec.packageRepository);
    return [{ name, user, port, ...defined({ packageRepository, jumpHost, nodeNetwork }), provisioner }];
  });
  return withOpenStackPool(resources, pools, (given) => convertProvisioner(resources, given));
};

const convertProvisioner = (
  resources: readonly Resource[],
  given: NonNullable<PoolSpec['provisioner']>,
  pool?: ManifestDocument,
): Provisioner => ({
  command: given.command,
  args: given.args ?? [],
  env: (given.env ?? []).map(({ name, value = '', valueFrom }, index) => {
    if (valueFrom !== undefined) return { name, value: readText(resources, valueFrom.secretKeyRef), isSecret: true };
    return { name, value, ...(pool && isFilledIn(pool, ['spec', 'provisioner', 'env', index, 'value']) && { isSecret: true as const }) };
  }),
  parameters: given.parameters ?? {},
  minMachines: given.minMachines ?? DEFAULT_PROVISIONER.minMachines,
  maxMachines: given.maxMachines ?? DEFAULT_PROVISIONER.maxMachines,
  idleTimeoutMs: parseDuration(given.idleTimeout ?? DEFAULT_PROVISIONER.idleTimeout) ?? 0,
  timeoutMs: parseDuration(given.timeout ?? DEFAULT_PROVISIONER.timeout) ?? 0,
});

const readText = (resources: readonly Resource[], { name, key }: { readonly name: string; readonly key: string }): string =>
  readSecretText(findManifest(resources, 'Secret', name), key);

const readKey = (resources: readonly Resource[], name: string): string =>
  normalizePrivateKey(readText(resources, { name, key: SSH_KEY_SECRET.key }));

const findKey = (resources: readonly Resource[], name: string | undefined): SecretValue | undefined =>
  name === undefined ? undefined : { plain: readKey(resources, name) };

const convertJumpHost = (resources: readonly Resource[], { jumpHost, user = DEFAULT_HOST.user }: PoolSpec): WantedHost['jumpHost'] =>
  jumpHost && {
    address: jumpHost.address.toLowerCase(),
    port: jumpHost.port ?? DEFAULT_HOST.port,
    user: jumpHost.user ?? user,
    ...defined({
      hostKey: jumpHost.hostKey === undefined ? jumpHost.hostKeyFingerprint?.replace(/=$/, '') : readHostKey(jumpHost.hostKey),
      privateKey: jumpHost.sshKeySecretRef && readKey(resources, jumpHost.sshKeySecretRef.name),
    }),
  };

const fillIn = (host: ListedHost, words: readonly string[]): readonly string[] =>
  words.map((word) => word.replaceAll('{name}', nameHost(host)).replaceAll('{address}', host.address));

const powerOf = (host: ListedHost, power: PoolSpec['power']): HostPower | undefined =>
  power && {
    on: fillIn(host, power.on),
    ...defined({ off: power.off && fillIn(host, power.off), status: power.status && fillIn(host, power.status) }),
  };

const reinstallOf = (host: ListedHost, reinstall: PoolSpec['reinstall']): HostReinstall | undefined =>
  reinstall && {
    command: fillIn(host, reinstall.command),
    timeoutMs: parseDuration(reinstall.timeout ?? DEFAULT_HOST_TIMEOUTS.reinstall) ?? 0,
  };

/** Returns the image of the pool that a machine template names. It is kept with the template's owner, so that an undo covers it. */
export const convertHostImage = (resources: readonly Resource[], { ssh }: MachineInfrastructure): { readonly hostImage?: HostImage } => {
  const image = ofKind(resources, 'SSHHostPool').find(({ name }) => name === ssh?.pool)?.manifest?.spec.image;
  if (image === undefined) return {};
  const { url, commit, timeout = DEFAULT_HOST_TIMEOUTS.image } = image;
  return { hostImage: { url, commit, timeoutMs: parseDuration(timeout) ?? 0 } };
};

/** Returns a package repository in canonical form, so that another spelling does not differ from the one in the host inventory. */
const convertRepository = (repository: PoolSpec['packageRepository']): PackageRepository | undefined => {
  if (repository === undefined) return undefined;
  const { uri, suites, components, signingKey } = repository;
  return {
    uri: new URL(uri).href,
    ...defined({ suites, components, signingKey: signingKey === undefined ? undefined : readSigningKey(signingKey) }),
  };
};
