import type { HostPower, HostReinstall, PackageRepository } from '../../../api/host-pool.ts';

/** Fields of a host that an imported CSV file or Ansible inventory can set. */
export type HostField =
  | 'address'
  | 'nodeAddress'
  | 'port'
  | 'user'
  | 'name'
  | 'pool'
  | 'failureDomain'
  | 'labels'
  | 'keyFile'
  | 'hostKey'
  | 'jumpHost'
  | 'jumpKeyFile'
  | 'jumpHostKey';

/** A value as the user wrote it, and its line in the file. */
export type Written = { readonly text: string; readonly line: number };
export type WrittenHost = Readonly<Partial<Record<HostField, Written>>>;

/** A host from an imported CSV file or Ansible inventory. Omitted fields keep their stored values, or get defaults if the host is new. */
export type ListedHost = {
  readonly address: string;
  /** IPv4 address for the host's Node, or a network (CIDR) that contains it. "none" removes it from a known host. */
  readonly nodeAddress?: string;
  readonly port?: number;
  readonly user?: string;
  readonly name?: string;
  readonly pool?: string;
  readonly failureDomain?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly power?: HostPower;
  readonly reinstall?: HostReinstall;
  readonly packageRepository?: PackageRepository;
  readonly reuseForControlPlane?: false;
  /** Path of the private SSH key file, as the user wrote it in the list of hosts. */
  readonly keyFile?: string;
  /** Fingerprint ("SHA256:…") or public host key ("ssh-ed25519 AAAA…"). */
  readonly hostKey?: string;
  /** "none" removes the jump host of a known host. */
  readonly jumpHost?: ListedJumpHost | 'none';
  /** Path of the private SSH key for the jump host. Undefined: Slipway uses `keyFile` there too. */
  readonly jumpKeyFile?: string;
  /** The jump host's expected host key, or its fingerprint. */
  readonly jumpHostKey?: string;
};

/** A jump host as the user named it. Without `user`, Slipway logs in there as the host's user. */
export type ListedJumpHost = { readonly address: string; readonly port: number; readonly user?: string };

export type ListProblem = {
  readonly line: number;
  readonly message: string;
  /** How the user can correct the line. */ readonly expected: string;
};

/** Result of parsing a CSV file or an Ansible inventory: its hosts in file order, or all of its problems. */
export type HostList =
  | {
      readonly hosts: readonly (ListedHost & { readonly line: number })[];
      /** Columns and entries of the list that Slipway does not use. */ readonly unused?: readonly string[];
    }
  | { readonly problems: readonly ListProblem[] };
