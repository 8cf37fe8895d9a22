import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { egressFolder, proxyVariablesPath } from '../../../domain/hosts/system/proxy.ts';
import { docker } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';

const packages = [
  'systemd,systemd-sysv,dbus,openssh-server,sudo,ca-certificates,procps,iproute2,iptables,nftables,curl,libatomic1',
  'dnf,zypper,rpm,createrepo-c,firewalld,rust-coreutils,sudo-rs',
].join(',');

/** The variable lets systemd 257 start on an engine with cgroup v1. */
const build = `set -euo pipefail
mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include=${packages} trixie - |
  docker import --change 'ENV SYSTEMD_PROC_CMDLINE=SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1' - "$0"`;

/** Returns an image of Debian 13 with firewalld, and with the programs that distinguish other systems from it. Builds it if it is absent. */
export async function ensureDebian13(): Promise<string> {
  const image = `slipway/test-host:${createHash('sha256').update(build).digest('hex').slice(0, 12)}`;
  if ((await docker.listImages({ filters: { reference: [image] } })).length > 0) return image;
  note(`building ${image}, which needs root and mmdebstrap`);
  await promisify(execFile)('bash', ['-c', build, image]);
  return image;
}

/**
 * Returns a script that leaves a host with only this package manager. Its source is /srv/rpms, which it reaches only through the proxy of a
 * ClusterEgress: a web server that finds a request's whole URL as a path.
 */
export function useOnlyRpms(packageManager: string): string {
  return `set -eu
rm /usr/bin/apt-get /usr/bin/${packageManager === 'dnf' ? 'zypper' : 'dnf'}
mkdir -p /etc/rpm /srv/rpms /srv/proxy/http: /etc/yum.repos.d /etc/zypp/repos.d ${egressFolder}
echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
ln -s /srv/rpms /srv/proxy/http:/packages.test
systemd-run --quiet --unit=proxy python3 -m http.server --bind 127.0.0.1 --directory /srv/proxy 3128
echo "http_proxy='http://127.0.0.1:3128'" >${proxyVariablesPath}
printf '[lab]\\nname=lab\\nbaseurl=http://packages.test/\\nenabled=1\\nautorefresh=1\\ngpgcheck=0\\n' | tee /etc/yum.repos.d/lab.repo >/etc/zypp/repos.d/lab.repo`;
}

/** Returns a script that publishes a package in /srv/rpms. The package takes over `file`, which is removed from the host. */
export function publishRpm(name: string, version: number, { file = '', header = '' } = {}): string {
  return `set -eu
cat >/tmp/package.spec <<END
%global __os_install_post %nil
Name: ${name}
Version: ${version}
Release: 1
Summary: for a test
License: MIT
AutoReqProv: no
${header}
%description
%install
${file && `install -D ${file} %buildroot${file}`}
%files
${file}
END
rpmbuild --quiet -bb --define '_rpmdir /srv/rpms' /tmp/package.spec
rm -f ${file}
createrepo_c --quiet /srv/rpms`;
}
