import { versions } from '../../../api/versions.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';

export type TestRepository = {
  readonly uri: string;
  /** The repository's signing key as gpg exports it. */
  readonly signingKey: string;
  readonly remove: () => Promise<void>;
};

/**
 * Starts a package repository like those of users: some packages of the distribution, signed with its own key, on a
 * web server.
 */
export async function startPackageRepository({
  network,
  packages,
  change = '',
}: {
  readonly network: string;
  readonly packages: readonly string[];
  /** Script that changes or adds packages in the current folder before they are published. */
  readonly change?: string;
}): Promise<TestRepository> {
  const container = await docker.createContainer({
    name: `${network}-packages`,
    Image: `slipway/base:${versions.debian}`,
    Entrypoint: ['sleep', 'infinity'],
    Cmd: [],
    Labels: { [ownerLabel]: describeOwner() },
    HostConfig: { NetworkMode: network, Init: true },
  });
  const remove = (): Promise<void> => container.remove({ force: true, v: true });
  try {
    await container.start();
    const signingKey = await readInside(
      container.id,
      `set -eu
exec 3>&1 >&2
apt-get update
apt-get install --yes --no-install-recommends gnupg apt-utils busybox
. /etc/os-release
index=dists/$VERSION_CODENAME/main/binary-$(dpkg --print-architecture)
mkdir -p /srv/pool "/srv/$index"
cd /srv/pool
apt-get download ${packages.join(' ')}
${change}
cd /srv
apt-ftparchive packages pool >"$index/Packages"
apt-ftparchive -o APT::FTPArchive::Release::Codename="$VERSION_CODENAME" -o APT::FTPArchive::Release::Components=main release "dists/$VERSION_CODENAME" >/tmp/Release
gpg --batch --passphrase '' --quick-gen-key 'Lab packages' ed25519 sign never
gpg --batch --clearsign --output "dists/$VERSION_CODENAME/InRelease" /tmp/Release
busybox httpd -p 80 -h /srv
gpg --armor --export >&3`,
    );
    const { NetworkSettings } = await container.inspect();
    return { uri: `http://${NetworkSettings.Networks[network]?.IPAddress}/`, signingKey, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Returns a script that makes the repository a host's only package source. */
export function useOnly({ uri, signingKey }: TestRepository): string {
  return `echo '${signingKey}' >/etc/apt/trusted.gpg.d/lab.asc
rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
. /etc/os-release; echo "deb ${uri} $VERSION_CODENAME main" >/etc/apt/sources.list.d/lab.list`;
}

/**
 * Script that fakes package updates. It raises the versions of containerd and runc, changes containerd's configuration file, and makes
 * containerd depend on a fake kernel package. It also adds versions 1 and 2 of an empty kubectl package.
 */
export const asUpdates = `for name in containerd runc; do
  dpkg-deb --raw-extract $name*.deb /tmp/$name
  rm $name*.deb
  sed -i 's/^Version: .*/&+lab1/' /tmp/$name/DEBIAN/control
done
echo '# newer' >>/tmp/containerd/etc/containerd/config.toml
sed -i 's/^Depends: /&lab-kernel, /' /tmp/containerd/DEBIAN/control
describe() {
  mkdir -p /tmp/$1/DEBIAN
  printf 'Package: %s\\nVersion: %s\\nArchitecture: all\\nMaintainer: Lab <lab@example.com>\\nDescription: for a test\\n' $1 $2 >/tmp/$1/DEBIAN/control
}
describe lab-kernel 1
install -D /dev/null /tmp/lab-kernel/boot/vmlinuz-lab
for name in containerd runc lab-kernel; do dpkg-deb -Zzstd -z1 --build /tmp/$name .; done
for version in 1 2; do describe kubectl $version; dpkg-deb --build /tmp/kubectl .; done`;
