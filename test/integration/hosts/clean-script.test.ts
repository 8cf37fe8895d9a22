import { describe, expect, test } from 'vitest';
import { cleanMark, cleanScript } from '../../../domain/hosts/clean-script.ts';
import { readyScript, saveKubeletFlags, unpackScript } from '../../../domain/hosts/install-script.ts';
import { occupantScript, readOccupant } from '../../../domain/hosts/occupant.ts';
import { auditLogFolder, auditSavedPath } from '../../../domain/kubeadm/paths.ts';
import { createTestRoot, hasTestRoots } from './support/test-root.ts';

const clean = cleanScript({ user: 'root' });
const lock = '/var/lib/slipway/host/clean.lock';
const auditLog = `${auditLogFolder}/audit.log`;
const setAside: unknown = expect.stringMatching(/\/audit-until-\d{8}T\d{6}Z\/audit\.log$/);
const mount = (folder: string, point: string): string => `mkdir -p '${point}' && mount --bind ${folder} '${point}' || exit`;
const ofMachine = [
  '/etc/kubernetes/kubelet.conf',
  '/etc/kubernetes/pki/ca.key',
  '/var/lib/kubelet/.hidden',
  '/var/lib/kubelet/pods/a/etc-hosts',
  '/var/lib/etcd/member/snap/db',
  '/var/lib/slipway/bootstrap/kubeadm.yaml',
  '/var/lib/slipway/operations/join/log',
  '/var/lib/slipway/had-pod-network',
  '/var/lib/slipway/host/files/software',
];
/** Like the real one, `kubeadm reset` empties its folders through mounts. */
const kubeadm = 'rm -rf /etc/kubernetes/pki/* /var/lib/kubelet/*';
const hostWith = (files: readonly string[], programs = {}) =>
  createTestRoot(Object.fromEntries([...ofMachine, ...files].map((path) => [path, 'x'])), { kubeadm, ...programs });

describe.runIf(hasTestRoots)('cleaning a host', () => {
  test('deletes what a Machine wrote and its saved audit log, and keeps backups and unknown folders', () => {
    const others = [
      '/var/lib/slipway/backups/prod/uid/1.slipway-backup',
      '/var/lib/slipway/host/copies/.slipway-backups',
      '/var/lib/slipway/host/copies/prod/notes',
      '/var/lib/slipway/photos/a.jpg',
      '/var/lib/slipway/upgrade/uid/1.slipway-backup',
      '/var/lib/etcd/default/db',
    ];
    const host = hostWith([...others, auditLog]);
    expect(host.run(`touch ${auditSavedPath}\n${clean}`).stdout).toContain(cleanMark);
    expect([...host.list('/etc'), ...host.list('/var')]).toEqual([...others, lock].toSorted());
  });

  test('deletes nothing through a mount that stays, and names those that a next Machine would meet', () => {
    const points = [
      '/var/lib/kubelet/pods/a/volumes/my data',
      '/etc/kubernetes/pki/vault',
      '/var/lib/etcd/member/wal',
      '/var/lib/slipway/restore',
      '/var/lib/slipway/host/files/nas',
      '/var/lib/slipway/nas',
      '/var/lib/cni/networks/nas',
      auditLogFolder,
    ];
    const host = hostWith(['/data/audit.log', '/data/table/rows', auditSavedPath], { umount: 'exit 1' });
    expect(host.run([...points.map((point) => mount('/data', point)), clean].join('\n')).stdout).toBe(
      'left: mounts below /var/lib/kubelet\nleft: /etc/kubernetes\nleft: /var/lib/etcd/member\nleft: /var/lib/kubelet\n',
    );
    expect(host.list('/data')).toEqual(['/data/audit.log', '/data/table/rows']);
    expect([...host.list('/etc'), ...host.list('/var')]).toEqual([lock]);
  });

  test("unmounts a Pod's volume, empties a disk of the kubelet's own, and sets an unsaved audit log aside", () => {
    const host = hostWith(['/data/rows', '/disk/config.yaml', auditLog]);
    const script = [mount('/disk', '/var/lib/kubelet'), mount('/data', '/var/lib/kubelet/pods/b/my data'), clean].join('\n');
    expect(host.run(script).stdout).toContain(cleanMark);
    expect([...host.list('/data'), ...host.list('/disk'), ...host.list('/var/log')]).toEqual(['/data/rows', setAside]);
  });

  test("keeps backups in the kubelet's folder, and an audit log that has grown since it was saved", () => {
    const backups = ['/var/lib/kubelet/backups/.slipway-backups', '/var/lib/kubelet/backups/prod/1'];
    const host = hostWith([...backups, auditLog]);
    expect(host.run(`touch -d @1 ${auditSavedPath}\n${clean}`).stdout).toBe('left: /var/lib/kubelet\n');
    expect([...host.list('/var/lib/kubelet'), ...host.list('/var/log')]).toEqual([...backups, setAside]);
  });
});

describe.runIf(hasTestRoots)("the kubelet's files of flags", () => {
  const files = ['/etc/default/kubelet', '/etc/sysconfig/kubelet'];
  const show = `cat ${files.join(' ')} 2>/dev/null`;

  test.for([
    ['are set aside if they belong to a former kubelet', { kubelet: 'true' }, ''],
    ["stay if the host's owner wrote them for Slipway", {}, 'xx'],
  ] as const)('%s', ([, programs, expected]) => {
    const host = hostWith(files, { tar: 'true', ...programs });
    // The test's /usr is this computer's, which may have a kubelet.
    const command = `command() { [ -e "/fake/$2" ]; }`;
    expect(host.run(`${command}\n(${unpackScript({ id: 'a', archive: 'a' })})\n${show}`).stdout).toBe(expected);
    expect(host.list('/etc').filter((path) => path.includes('/kubelet.before-slipway'))).toHaveLength(expected === '' ? 2 : 0);
  });

  test('are as before the Machine after a clean, also if its set-up ran twice', () => {
    const host = hostWith(files.slice(0, 1));
    const byMachine = `mkdir /etc/sysconfig; echo flag | tee ${files.join(' ')}`;
    expect(readyScript).toContain(saveKubeletFlags);
    // A login's folder is not the root, which `cp --parents` of coreutils 9.1 needs.
    host.run(['set -e; cd /etc', saveKubeletFlags, 'set +e', byMachine, saveKubeletFlags, clean].join('\n'));
    host.run(clean);
    expect(host.run(show).stdout).toBe('x');
  });
});

test.runIf(hasTestRoots)('a host tells which Node it runs', () => {
  const files = {
    '/var/lib/kubelet/kubeadm-flags.env': 'KUBELET_KUBEADM_ARGS="--hostname-override=db-1 --node-ip=192.0.2.1"\n',
    '/etc/kubernetes/pki/ca.crt': '-----BEGIN CERTIFICATE-----\nMIID\nabcd\n-----END CERTIFICATE-----\n',
  };
  const { stdout } = createTestRoot(files, { systemctl: '[ "$3" = k3s ]' }).run(occupantScript);
  expect(readOccupant(stdout)).toEqual({ node: 'db-1', authorities: ['MIIDabcd'], hasKubelet: true });
  expect(createTestRoot({}).run(occupantScript)).toMatchObject({ status: 0, stdout: '' });
});
