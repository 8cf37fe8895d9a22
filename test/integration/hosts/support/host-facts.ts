const usual = {
  'kernel-name': 'Linux',
  'system-id': 'debian',
  'system-version': '12',
  'system-name': 'Debian GNU/Linux 12 (bookworm)',
  systemd: 'yes',
  architecture: process.arch === 'arm64' ? 'aarch64' : 'x86_64',
  kernel: '6.1.0-32-amd64',
  cpus: '4',
  'memory-kib': '8388608',
  'swap-kib': '0',
  'disk-kib': '52428800',
  'run-kib': '1048576',
  'cgroup-version': '2',
  'cgroup-controllers': 'cpuset cpu io memory hugetlb pids rdma misc',
  forwarding: '1',
  'host-name': 'rack',
  'host-name-resolves': 'yes',
};

/** Returns what a mocked host answers to Slipway's check. Hosts with different numbers have different identities and addresses. */
export function factsOf(number: number, change: Readonly<Record<string, string>> = {}): string {
  const own = {
    'machine-id': String(number).padStart(32, '0'),
    link: `2: eth0 inet 192.0.2.${number}/24 scope global eth0`,
    'default-route': `198.51.100.1 via 192.0.2.254 dev eth0 src 192.0.2.${number}`,
  };
  return Object.entries({ ...usual, ...own, ...change })
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}
