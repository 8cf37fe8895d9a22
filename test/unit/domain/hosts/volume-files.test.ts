import { expect, test } from 'vitest';
import { chooseHosts, whyUnavailable } from '../../../../domain/hosts/choose-hosts.ts';
import { stateOfHost } from '../../../../domain/hosts/host-state.ts';
import type { HostEntry } from '../../../../domain/hosts/host.ts';
import { withFolders } from '../../../../domain/hosts/volume-files.ts';
import { projectHosts, withComingHosts } from '../../../../domain/plan/project-hosts.ts';

const cluster = { installation: 'i', name: 'prod', uid: 'own' };
const request = { machine: 'w', role: 'worker', requirements: {} } as const;
const advice = 'slipway host free a --wipe, or --keep-files';

function hostWith(...folders: readonly string[]): HostEntry {
  const [{ host } = expect.unreachable()] = withComingHosts([], [{ name: 'a', pool: 'default', labels: {} }]);
  return { host: { ...host, volumeFiles: { cluster, folders, heirs: ['heir'] } } };
}

test.for([
  ['own', ['/data'], true],
  ['heir', ['/data'], true],
  ['other', ['/data'], false],
  ['other', [], true],
] as const)('the %s cluster gets a host with files in %j: %s', ([clusterUid, folders, gets]) => {
  const entry = hostWith(...folders);
  expect([chooseHosts([{ ...request, clusterUid }], [entry]).chosen.has('w'), whyUnavailable(entry, clusterUid) === undefined]).toEqual([
    gets,
    gets,
  ]);
});

test('the state of such a host, a plan and a failed allocation name the command that frees it', () => {
  const [entry, other] = [hostWith('/data'), { ...cluster, uid: 'other' }];
  expect([
    stateOfHost(entry).reason,
    ...projectHosts(other, [{ taking: [request], leaving: [] }], [entry]).warnings.slice(0, 1),
    chooseHosts([{ ...request, clusterUid: other.uid }], [entry]).without[0]?.reason,
  ]).toEqual(Array(3).fill(expect.stringContaining(advice)));
});

test.for([
  ['/mnt//disk/', ['/mnt/disk']],
  ['/tmp/data', ['/tmp/data']],
  ['/opt/local-path-provisioner/pvc-1', []],
  ...['/', '/home', '/var/lib', '/etc/ssl', '/dev/sdb', '/data/..', '/a\nb', 'data'].map((path) => [path, []] as const),
] as const)('a volume at %j adds the folders %j', ([path, added]) => {
  const usual = withFolders(undefined, cluster, []).folders;
  expect(withFolders(undefined, cluster, [path]).folders).toEqual([...usual, ...added].toSorted());
});
