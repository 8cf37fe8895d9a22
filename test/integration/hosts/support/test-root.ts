import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fakePrograms } from '../../../fake-programs.ts';
import { scratchOfTest } from '../../../scratch.ts';

const namespaces = ['--map-root-user', '--mount', '--net', '--pid', '--fork'];

/** False on systems without user namespaces, such as macOS. */
export const hasTestRoots = spawnSync('unshare', [...namespaces, '--mount-proc', 'true']).status === 0;

/** A script sees nothing of this computer but its programs, read-only: not its files, processes or network. */
const enter = `cd "$1"
mkdir -p usr proc dev
for folder in bin sbin lib lib64 etc/alternatives; do
  if [ -L /$folder ]; then cp -P -n /$folder . || true; elif [ -d /$folder ]; then mkdir -p $folder; mount --bind -o ro /$folder $folder; fi
done
mount --bind -o ro /usr usr
mount -t proc proc proc
touch dev/null; mount --bind /dev/null dev/null
PATH=/fake:/usr/bin:/usr/sbin:/bin:/sbin exec chroot . sh -c "$2"`;

/** Creates the root folder of a host with these files, under which scripts for hosts can really run. Mounts last for one script. */
export function createTestRoot(files: Readonly<Record<string, string>>, programs: Readonly<Record<string, string>> = {}) {
  const root = scratchOfTest();
  for (const folder of ['fake', 'etc', 'var']) mkdirSync(join(root, folder));
  const absent = ['systemctl', 'ctr', 'iptables', 'ip6tables', 'nft'].map((name) => [name, 'exit 1'] as const);
  fakePrograms({ ...Object.fromEntries(absent), ...programs }, join(root, 'fake'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  return {
    run: (script: string) =>
      spawnSync('unshare', [...namespaces, 'sh', '-ec', `PATH=$PATH:/usr/sbin:/sbin; ${enter}`, 'sh', root, script], { encoding: 'utf8' }),
    /** Lists the files below a folder, with their paths on the host. */
    list: (folder: string): readonly string[] =>
      readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name).slice(root.length))
        .toSorted(),
  };
}
