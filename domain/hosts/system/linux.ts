import type { PackageRepository } from '../../../api/host-pool.ts';
import { quote } from '../../kubeadm/quote.ts';
import { noSourcesExitCode } from '../system-updates.ts';
import { debian } from './debian.ts';
import type { HostSystem } from './host-system.ts';
import { useProxy } from './proxy.ts';
import { isUsrReadOnly } from './read-only-usr.ts';
import { redHat, suse } from './rpm-systems.ts';

/** Scripts for any Linux. They choose the package manager on the host, so the inventory need not know it. */

const systems = [debian, suse, redHat];
export const packageManagers = 'apt, dnf or zypper';

/** Returns a script that runs the branch for the host's package manager, or `otherwise` if it has none of them or a read-only /usr. */
function bySystem(branch: (system: HostSystem) => string | undefined, otherwise = ':'): string {
  const branches = systems.map((system) => `if ! ${isUsrReadOnly} && ${system.isPresent}; then\n${branch(system) || ':'}\nel`);
  return `${branches.join('')}se\n${otherwise}\nfi`;
}

const nameOf = (tool: string): string => tool.slice(tool.lastIndexOf('/') + 1);

function packagesOf({ packages }: HostSystem, tools: readonly string[]): readonly string[] {
  return [...new Set(tools.map(nameOf).map((name) => packages[name] ?? name))];
}

/** Prints the command of the host's package manager, or nothing. */
export const namePackageManager = bySystem(({ packageManager }) => `echo ${packageManager}`);

/** Returns the system whose package manager `namePackageManager` has printed. */
export function findSystem(packageManager: string | undefined): HostSystem | undefined {
  return systems.find((system) => system.packageManager === packageManager);
}

/** Returns the command with which a person installs tools, for advice. */
export function installByHand(system: HostSystem, tools: readonly string[]): string {
  return `${system.packageManager} install ${packagesOf(system, tools).join(' ')}`;
}

/** Prints "missing=NAME" for each tool, given by name or path, that `installTools` must install. */
export function lookForTools(tools: readonly string[]): string {
  return `PATH=$PATH:/usr/sbin:/sbin
for tool in ${tools.join(' ')}; do command -v "$tool" >/dev/null 2>&1 || echo "missing=\${tool##*/}"; done
# A package that an installation has left half-way has its command already.
${bySystem((system) => system.listHalfInstalled?.(packagesOf(system, tools)))}`;
}

/** Installs the packages that have these tools. `repository` replaces the host's own package sources. */
export function installTools(tools: readonly string[], repository?: PackageRepository): string {
  const refuse = (reason: string): string =>
    `echo ${quote(`${reason}. Nothing was installed. Install there: ${tools.join(', ')}`)}; exit 1`;
  const install = (system: HostSystem): string =>
    repository === undefined
      ? system.install(packagesOf(system, tools))
      : (system.installFrom?.(packagesOf(system, tools), repository) ??
        refuse(`${system.packageManager} cannot read the packageRepository of the host's pool, which is for apt`));
  return `set -eu
exec 2>&1
${useProxy}
${bySystem(install, refuse(`The host has no ${packageManagers}, or its /usr is read-only`))}
`;
}

const updatesScript = (part: keyof HostSystem['updates']): string => `set -eu
${useProxy}
export LC_ALL=C
${bySystem(({ updates }) => updates[part], `exit ${noSourcesExitCode}`)}`;

export const findUpdatesScript = updatesScript('find');
export const installUpdatesScript = updatesScript('install');

/** Writes the `updateGuards` of the host's system. */
export const guardAgainstUpdates = bySystem(({ updateGuards }) =>
  Object.entries(updateGuards)
    .map(([path, line]) => writeLines(path, [line]))
    .join('\n'),
);

export const removeUpdateGuards = `rm -f ${systems.flatMap(({ updateGuards }) => Object.keys(updateGuards)).join(' ')}`;

/** Returns a command that writes a file that all may read. Avoids `install /dev/stdin`, which fails with Ubuntu's Rust coreutils. */
export function writeLines(path: string, lines: readonly string[]): string {
  return `mkdir -p ${path.slice(0, path.lastIndexOf('/'))}; printf '%s\\n' ${lines.map(quote).join(' ')} >${path}; chmod 0644 ${path}`;
}

/**
 * Sets $anchor to a file for further certificate authorities, and $refresh_trust to the command that makes programs trust its content.
 * The three cases are Red Hat's, SUSE's and Debian's.
 */
export const findTrustStore = `refresh_trust=/usr/sbin/update-ca-certificates
if command -v update-ca-trust >/dev/null; then anchor=/etc/pki/ca-trust/source/anchors/slipway.crt refresh_trust=update-ca-trust
elif [ -d /usr/lib/ca-certificates/update.d ]; then anchor=/etc/pki/trust/anchors/slipway.crt
else anchor=/usr/local/share/ca-certificates/slipway.crt; fi`;
