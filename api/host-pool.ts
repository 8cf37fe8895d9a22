import type { KnownParameters } from './desired-cluster.ts';
import type { SecretValue } from './secrets/secret-value.ts';

/**
 * Commands that switch a host on and off, for example through IPMI, Redfish, a hypervisor or a cloud. The worker runs
 * them without a shell.
 */
export type HostPower = {
  readonly on: readonly string[];
  readonly off?: readonly string[];
  /** Command that prints whether the host is on. */
  readonly status?: readonly string[];
};

/** A program that installs a host's system anew. `timeoutMs` is for the program and the host's first answer together. */
export type HostReinstall = { readonly command: readonly string[]; readonly timeoutMs: number };

/** Package repository that apt uses instead of the host's own sources. */
export type PackageRepository = {
  readonly uri: string;
  /** Suites of the apt source; undefined: the codename of the host's release. A suite that ends with "/" names a flat repository. */
  readonly suites?: readonly string[];
  readonly components?: readonly string[];
  /** Armoured OpenPGP public keys; undefined: the keys that apt on the host trusts. */
  readonly signingKey?: string;
};

/** An SSH server through which the worker reaches a host, as with ssh's ProxyJump. */
export type JumpHost = {
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** Its pinned public host key, "ssh-ed25519 AAAA…". */
  readonly hostKey: string;
};

/** A jump host with the content of its user's OpenSSH private key file. */
export type JumpLogin = JumpHost & { readonly privateKey: string };

/** A jump host as `slipway ssh` gets it. Without `privateKey`, the user's own keys log in there. */
export type JumpAccess = JumpHost & { readonly privateKey?: string };

/** A host as described by an SSHHostPool. Slipway has not connected to it yet, so its host key may be unknown. */
export type WantedHost = {
  /** Name of the SSHHostPool that lists the host. */
  readonly pool: string;
  /** Name of the host, unique in the file. Its address if the pool gives it no name. */
  readonly name: string;
  /** Address of the host: an IP address, or a DNS name in lower case. */
  readonly address: string;
  readonly port: number;
  readonly user: string;
  /** The host's `nodeAddress`, or else its pool's `nodeNetwork`. */
  readonly nodeAddress?: string;
  /** The host's public SSH key without a comment, for example "ssh-ed25519 AAAA…". */
  readonly hostKey?: string;
  /**
   * Fingerprint of the host's SSH key, for example "SHA256:…", without padding. Never set together with hostKey. If both are
   * undefined, the user has to confirm the key at the first connection.
   */
  readonly hostKeyFingerprint?: string;
  readonly failureDomain?: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Commands that power the host on and off. Their placeholders are already replaced by the host's name and address. */
  readonly power?: HostPower;
  /** Its placeholders are replaced like those of `power`. */
  readonly reinstall?: HostReinstall;
  /** Package repository of the host's SSHHostPool. */
  readonly packageRepository?: PackageRepository;
  readonly reuseForControlPlane?: false;
  /** Content of an OpenSSH private key file; undefined if the manifest names no key. */
  readonly privateKey: SecretValue | undefined;
  /** Jump host of the host's SSHHostPool. `hostKey` may be a fingerprint. */
  readonly jumpHost?: Omit<JumpHost, 'hostKey'> & Partial<Pick<JumpLogin, 'hostKey' | 'privateKey'>>;
};

/** The external program that creates and deletes the machines of a host pool, with its machine counts and timeouts. */
export type Provisioner = {
  readonly command: string;
  readonly args: readonly string[];
  /** Environment variables of the program. `isSecret`: the value comes from a Secret and is removed from messages. */
  readonly env: readonly { readonly name: string; readonly value: string; readonly isSecret?: true }[];
  readonly parameters: KnownParameters;
  /** Parameters of the bastion that each cluster of the pool gets. Each overrides the same key of `parameters`. Undefined: no bastion. */
  readonly bastion?: KnownParameters;
  /** Smallest number of machines, idle ones included, that the pool keeps for each cluster that uses it. */
  readonly minMachines: number;
  /** Largest number of machines in the pool, over all clusters. */
  readonly maxMachines: number;
  readonly idleTimeoutMs: number;
  /** Timeout for one call of the program, and for a new machine to answer SSH. */
  readonly timeoutMs: number;
};

/** An SSHHostPool that has a provisioner. It holds secrets, so it leaves a process only encrypted. */
export type ProvisionedPool = {
  readonly name: string;
  /** SSH user that cloud-init's user data creates on each machine of the pool. */
  readonly user: string;
  readonly port: number;
  readonly packageRepository?: PackageRepository;
  readonly jumpHost?: JumpLogin;
  /** Network in CIDR notation in which each new machine has the address for its Node. */
  readonly nodeNetwork?: string;
  readonly provisioner: Provisioner;
};

/** Kubernetes' type of Secrets that hold an SSH private key, and the name of the key's entry in the Secret. */
export const SSH_KEY_SECRET = { type: 'kubernetes.io/ssh-auth', key: 'ssh-privatekey' } as const;

/** Returns the name that a host has in its SSHHostPool, or its address if it has no name. */
export const nameHost = ({ name, address }: { readonly name?: string | undefined; readonly address: string }): string =>
  name ?? address.toLowerCase();
