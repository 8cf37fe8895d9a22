// @ts-check

/** @param {string} folder @returns {(...names: string[]) => string[]} A name is a test file, or a folder if it ends with a slash. */
const inFolder =
  (folder) =>
  (...names) =>
    names.map((name) => `${folder}/${name}${name.endsWith('/') ? '' : '.test.ts'}`);
const [full, matrix] = [inFolder('test/full'), inFolder('test/workflow/fault-matrix')];

/** The tests that only `npm run test:full` runs, in parts of at most 40 minutes on two cores. Each value lists paths. */
export const slowParts = {
  'long-workflows': ['test/workflow/full/'],
  stories: ['test/workflow/stories/'],
  'matrix-scale': matrix('workers', 'control-plane', 'autoscaler', 'pools'),
  'matrix-change': matrix('rollouts', 'remediation'),
  'matrix-recover': matrix('recovery', 'recover-onto'),
  programs: full(
    'backup-memory',
    'demo-simulated',
    'node-versions',
    'postgresql-versions',
    'program-options',
    'scheduler',
    'service',
    'temporal-upgrade',
    'ssh/',
  ),
  // Compiles Temporal's server if it is missing. The tests of test/e2e then use closed installations.
  closed: [...full('closed'), ...inFolder('test/e2e')('in-memory', 'take-over', 'life')],
  docker: full('docker/', 'seams', 'two-engines'),
  'first-run': full('first-run/'),
  clouds: full('alibaba-ecs', 'ec2', 'oss'),
  'openstack-oldest': full('openstack/oldest-client'),
  'openstack-ubuntu': full('openstack/ubuntu-client'),
  'openstack-newest': full('openstack/newest-client'),
  'openstack-cluster': full('openstack/cluster'),
  'compose-new': full('compose/compose', 'compose/roles'),
  'compose-upgrade': full('compose/upgrade', 'compose/deploy'),
  creates: full('create-under-faults', 'endings', 'manifest-fields'),
  kills: full('kill-worker', 'stopped-leader'),
  outages: full('outages'),
  scales: full('scale', 'autoscaler'),
  // Runs alone, because five control planes use all of two cores.
  'five-control-planes': full('scale-1-3-5-3-1'),
  upgrades: full('upgrade-3-2', 'side-by-side', 'flannel'),
  'last-release': full('from-last-release'),
  minors: full('upgrade-all-minors', 'fleet'),
  repairs: full('remediation', 'node-problems', 'maintenance'),
  mirror: full('mirror'),
  'open-backups': full('open-backup', 'look-into-backup'),
  backups: full('backup', 'backup-schedule', 'backup-survivor', 'which-backup', 'adopt', 'recover-refusals'),
  recoveries: full('recover-2-of-3', 'recover-from', 'recover-from-nothing', 'hosts/clone'),
  safeguards: full('safeguards', 'safeguards-later', 'own-encryption'),
  workloads: full('helm', 'data', 'access'),
  advice: full('next-commands', 'next-commands-docker', 'hosts/next-commands'),
  'hosts-cluster': full('hosts/cluster'),
  'hosts-software': full(
    'hosts/install',
    'hosts/disks',
    'hosts/provider',
    'hosts/package-managers',
    'hosts/other-systems',
    'hosts/read-only-usr',
  ),
  'hosts-upgrades': full('hosts/first-cluster', 'hosts/data'),
  'hosts-in-place': full('hosts/upgrade-in-place', 'hosts/settings', 'hosts/change-endpoint'),
  'hosts-grow': full('hosts/grow', 'hosts/no-spare-host'),
  'hosts-mishaps': full('hosts/own-mishaps'),
  'hosts-recovery': full('hosts/recover-one', 'hosts/recover-three'),
  'hosts-care': full('hosts/patch', 'hosts/certificates', 'hosts/probes', 'hosts/new-address', 'hosts/adopt-kubeadm'),
  'hosts-adopt': full('hosts/adopt-from-backup', 'hosts/release'),
  rotation: full('hosts/rotation', 'rotation'),
  'hosts-runtime': full('hosts/runtime'),
  'hosts-confined': full('hosts/confined'),
  'hosts-network': full('hosts/egress', 'hosts/jump-host', 'hosts/two-networks'),
  'hosts-endpoint': full('hosts/load-balancer', 'hosts/kube-vip', 'hosts/replace-load-balancer'),
  'hosts-pools': full('hosts/provisioner', 'hosts/recover-pool', 'hosts/autoscaler', 'hosts/cloud-controller'),
  'vm-server': full('hosts/server'),
  'vm-arm64': full('hosts/arm64'),
  'vm-libvirt': full('hosts/libvirt'),
  'vm-image': full('hosts/immutable'),
  'vm-bad-image': full('hosts/bad-image'),
  'vm-reinstall': full('hosts/reinstall'),
};
