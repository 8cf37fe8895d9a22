import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rename, writeFile } from 'node:fs/promises';
import { getPriority } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { versions } from '../../../api/versions.mjs';
import { cacheDir } from '../../../config/tool-paths.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';
import { startTestHosts } from './test-hosts.ts';

const execute = promisify(execFile);
const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 12);

const dockerfile = `FROM slipway/base:${versions.debian}
RUN apt-get update && DEBIAN_FRONTEND=noninteractive nice -n 15 apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \\
  libvirt-daemon-system qemu-system-x86 qemu-utils dnsmasq-base netcat-openbsd`;

export type Hypervisor = Awaited<ReturnType<typeof startHypervisor>>;

/**
 * Starts libvirt in a container, and writes the SSH key for it into `folder`. Its network "default" is bridged to the container's Docker
 * network and has libvirt's DHCP; "bridged" is a second bridge to it, for which libvirt has no leases. Its pool "default" has the disk
 * as cloud.img. The second of `hosts` is free for other use.
 */
export async function startHypervisor(folder: string, ensureDisk = ensureCloudImage) {
  await execute('sh', ['-ec', '[ "$(id -u)" = 0 ]; command -v virsh; command -v xorriso; command -v mmdebstrap']).catch(
    (cause: unknown) => {
      throw new Error('the hypervisor needs root, and: apt-get install libvirt-clients xorriso mmdebstrap', { cause });
    },
  );
  const [image, disk] = await Promise.all([ensureContainerImage(), ensureDisk()]);
  const lent = await startTestHosts({ count: 2, label: 'libvirt', image });
  const { name = '', address = '' } = lent.hosts[0] ?? {};
  const run = (script: string): Promise<string> => readInside(name, `set -eu\n${script}`);
  try {
    await execute('docker', ['cp', disk, `${name}:/var/lib/libvirt/images/cloud.img`]);
    await run(setUpScript(address));
    await writeFile(join(folder, 'key'), lent.key.privateKey, { mode: 0o600 });
  } catch (error) {
    await lent.remove();
    throw error;
  }
  // The test made this server a moment ago, so its host key is not verified.
  const uri = `qemu+ssh://${lent.user}@${address}/system?keyfile=${join(folder, 'key')}&no_verify=1`;
  return { ...lent, uri, run };
}

function setUpScript(address: string): string {
  const at = (last: number): string => address.replace(/\d+$/, String(last));
  return `read -r gateway prefix <<END
$(ip -4 route show default | cut -d ' ' -f 3) $(ip -4 -o address show eth0 | sed 's|.*/\\([0-9]*\\) .*|\\1|')
END
[ -e /dev/net/tun ] || { mkdir -p /dev/net; mknod -m 666 /dev/net/tun c 10 200; }
printf '%s\\n' 'security_driver = "none"' 'namespaces = []' 'cgroup_controllers = []' 'remember_owner = 0' >>/etc/libvirt/qemu.conf
printf '%s\\n' 'auth_unix_rw = "none"' >>/etc/libvirt/libvirtd.conf
mkdir -p /etc/systemd/system/libvirtd.service.d
printf '[Service]\\nNice=${Math.max(5, getPriority())}\\nLimitMEMLOCK=\\nTimeoutStartSec=600\\n' >/etc/systemd/system/libvirtd.service.d/test.conf
usermod --append --groups libvirt lender
systemctl daemon-reload
systemctl restart libvirtd
virsh net-undefine default
ip address flush eth0
virsh net-create /dev/stdin <<END
<network xmlns:dnsmasq="http://libvirt.org/schemas/network/dnsmasq/1.0">
  <name>default</name><forward mode="open"/><bridge name="lab" stp="off"/>
  <ip address="${address}" prefix="$prefix"><dhcp><range start="${at(200)}" end="${at(220)}"/></dhcp></ip>
  <!-- A machine keeps its address when a new system gives it another client ID. -->
  <dnsmasq:options><dnsmasq:option value="dhcp-option=option:router,$gateway"/><dnsmasq:option value="dhcp-ignore-clid"/></dnsmasq:options>
</network>
END
ip link set eth0 master lab
ip route add default via "$gateway"
ip link add lan type bridge
ip link add to-lan type veth peer name to-lab
ip link set to-lan master lab up
ip link set to-lab master lan up
ip link set lan up
echo '<network><name>bridged</name><forward mode="bridge"/><bridge name="lan"/></network>' | virsh net-create /dev/stdin
virsh pool-create-as default dir --target /var/lib/libvirt/images`;
}

async function ensureContainerImage(): Promise<string> {
  const image = `slipway/test-hypervisor:${digest(dockerfile)}`;
  if ((await docker.listImages({ filters: { reference: [image] } })).length > 0) return image;
  note(`building ${image}`);
  const building = execute('docker', ['build', '--quiet', '--force-rm', '--tag', image, '-']);
  building.child.stdin?.end(dockerfile);
  await building;
  return image;
}

/** Returns a folder in set-up's cache with what a script builds. Runs the script if it or its arguments have changed. */
async function ensureBuilt(script: string, argument: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  const path = fileURLToPath(new URL(script, import.meta.url));
  const folder = join(cacheDir(), `guest-image-${digest(JSON.stringify([await readFile(path, 'utf8'), argument, env]))}`);
  if (!existsSync(folder)) {
    note(`building ${folder}`);
    const work = await mkdtemp(`${folder}.part-`);
    await execute('nice', ['bash', path, work, argument], { maxBuffer: 16 * 1024 * 1024, env: { ...process.env, ...env } });
    await rename(work, folder);
  }
  return folder;
}

export async function ensureCloudImage(): Promise<string> {
  return join(await ensureBuilt('cloud-image.sh', versions.debian), 'disk.img');
}

/** Returns the folder with the disk.qcow2 and the ostree repository of examples/host-image, adapted to an emulated processor. */
export function ensureHostImage(): Promise<string> {
  return ensureBuilt(
    '../../../examples/host-image/build.sh',
    'echo KUBELET_EXTRA_ARGS=--runtime-request-timeout=15m >/etc/default/kubelet; systemctl mask getty.target',
    { KERNEL_ARGUMENTS: 'no_timer_check tsc=reliable mitigations=off norandmaps systemd.default_timeout_start_sec=900' },
  );
}
