import type { HostPower, PackageRepository } from '../../../api/host-pool.ts';

/** Fields of a host that a list can contain. */
export type HostField = 'address' | 'port' | 'user' | 'name' | 'pool' | 'failureDomain' | 'labels' | 'keyFile' | 'hostKey';

/** A value as the user wrote it, and its line in the file. */
export type Written = { readonly text: string; readonly line: number };
export type WrittenHost = Readonly<Partial<Record<HostField, Written>>>;

/** A host as a list describes it. For a known host, missing fields keep their values; for a new host, defaults apply. */
export type ListedHost = {
  readonly address: string;
  readonly port?: number;
  readonly user?: string;
  readonly name?: string;
  readonly pool?: string;
  readonly failureDomain?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly power?: HostPower;
  readonly packageRepository?: PackageRepository;
  /** Path of the private SSH key file, as the user wrote it in the list of hosts. */
  readonly keyFile?: string;
  /** Fingerprint ("SHA256:…") or public host key ("ssh-ed25519 AAAA…"). */
  readonly hostKey?: string;
};

export type ListProblem = {
  readonly line: number;
  readonly message: string;
  /** How the user can correct the line. */ readonly expected: string;
};

/** The hosts of a list in its order, or all problems of the list. */
export type HostList =
  | {
      readonly hosts: readonly (ListedHost & { readonly line: number })[];
      /** Columns of the list that Slipway does not use. */ readonly unused?: readonly string[];
    }
  | { readonly problems: readonly ListProblem[] };
