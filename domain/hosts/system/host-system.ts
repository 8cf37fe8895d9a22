import type { PackageRepository } from '../../../api/host-pool.ts';

/** What differs between the package managers of hosts. Scripts are POSIX shell, and run as root. `linux.ts` chooses on the host. */
export type HostSystem = {
  /** The package manager's command. */
  readonly packageManager: string;
  /** Succeeds if this package manager manages the host. */
  readonly isPresent: string;
  /** Packages that are not called like their tool, by the tool's name. */
  readonly packages: Readonly<Record<string, string>>;
  /** Prints "missing=NAME" for each of these packages whose installation was interrupted. Only dpkg has such a state. */
  readonly listHalfInstalled?: (packages: readonly string[]) => string;
  /** Installs packages from the host's own sources, and removes none. */
  readonly install: (packages: readonly string[]) => string;
  /** Like `install`, but only from `repository`. Undefined if the package manager cannot read apt's format. */
  readonly installFrom?: (packages: readonly string[], repository: PackageRepository) => string;
  /** Files that keep automatic updates from restarting the container runtime on many Nodes at once, by path. */
  readonly updateGuards: Readonly<Record<string, string>>;
  /** Both scripts end with the lines that `readUpdates` parses. */
  readonly updates: {
    /** Downloads the updates, so that the Node is drained only for their installation. May exit with `noSourcesExitCode`. */
    readonly find: string;
    /** Installs them, except for Kubernetes' own packages. */
    readonly install: string;
  };
};
