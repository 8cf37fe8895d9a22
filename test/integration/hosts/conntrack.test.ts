import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { installScript, readyScript, sizeConntrack } from '../../../domain/hosts/install-script.ts';

/** Runs the script with shell functions in place of the host's programs and files. Returns the lines that it wrote to files. */
function run({ cores = 32, isContainer = false, max = 262_144, buckets = 262_144, isWritable = true }): readonly string[] {
  const host = `set -eu
detect_virt() { ${isContainer}; }
modprobe() { :; }
getconf() { echo ${cores}; }
sysctl() { case "$*" in *--values*_max) echo ${max} ;; *--values*_buckets) echo ${buckets} ;; *) ${isWritable} ;; esac; }`;
  const script = sizeConntrack.replace('systemd-detect-virt', 'detect_virt').replaceAll(/ >"?\/etc\/\S+/g, '');
  return execFileSync('sh', ['-c', `${host}\n${script}`], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes('='));
}

const [max, buckets] = ['net.netfilter.nf_conntrack_max', 'net.netfilter.nf_conntrack_buckets'];

test.for([
  ['gets 32768 entries for each core', { cores: 16 }, [`${max}=524288`]],
  ['gets at most 1048576 entries', { cores: 128 }, [`${max}=1048576`]],
  [
    'gets at least 131072 entries, and a bucket for every four',
    { cores: 1, max: 8192, buckets: 8192 },
    [`${max}=131072`, `${buckets}=32768`],
  ],
  ['keeps a limit that is higher', { max: 2_000_000 }, []],
  ['is left alone in a container', { isContainer: true }, []],
  ['is left alone if the kernel refuses the change', { isWritable: false }, []],
] as const)("a host's conntrack table %s", ([, host, written]) => {
  expect(run(host)).toEqual(written);
});

test('a host sizes its conntrack table when it becomes a Machine and when it is upgraded in place', () => {
  expect(readyScript).toContain(sizeConntrack);
  expect(installScript()).toContain(sizeConntrack);
});
