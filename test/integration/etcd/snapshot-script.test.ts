import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { parseSnapshotFacts } from '../../../activities/etcd/snapshot-facts.ts';
import { takeSnapshotScript } from '../../../activities/etcd/snapshot-script.ts';
import { fakePrograms } from '../../fake-programs.ts';
import { scratchOfTest } from '../../scratch.ts';

let folder: string;
beforeEach(() => {
  folder = scratchOfTest();
  for (const name of ['programs', 'operations']) mkdirSync(join(folder, name));
});

/** Runs the script that takes an etcd snapshot, with fake programs of which the command `failing` fails. */
function take(failing = 'nothing') {
  const answer = (command: string, then: string): string =>
    `*"${command}"*) ${command === failing ? 'echo "it cannot be done" >&2; exit 1' : then} ;;`;
  const programs = {
    etcdctl: `for last; do :; done; case "$*" in ${answer('snapshot save', 'echo pages >"$last"')} ${answer('endpoint status', `echo '[{"Status":{"version":"3.6.5"}}]'`)} esac`,
    etcdutl: `case "$*" in ${answer('snapshot status', `echo '{"hash":255,"revision":61,"totalKey":60}'`)} esac`,
    sha256sum: `case ${failing} in sha256sum) exit 1 ;; esac; exec /usr/bin/sha256sum`,
  };
  const script = takeSnapshotScript({ id: 'b', files: [join(folder, 'programs')] }).replaceAll('/var/lib/slipway', folder);
  const { status, stdout } = spawnSync('sh', { input: script, encoding: 'utf8', env: fakePrograms(programs, join(folder, 'programs')) });
  return { ended: status === 0 ? 'well' : 'badly', taken: parseSnapshotFacts(stdout, 'cp-1') };
}

test('an etcd snapshot is taken once, and a repeated request returns the same one', () => {
  const first = take();
  expect(first).toMatchObject({
    ended: 'well',
    taken: { etcd: { version: '3.6.5', machine: 'cp-1', revision: 61, hash: '000000ff', totalKeys: 60, bytes: 6 } },
  });
  expect(take('snapshot save')).toEqual(first);
});

test.for(['snapshot save', 'endpoint status', 'snapshot status', 'sha256sum'])(
  'if "%s" fails, the whole etcd snapshot fails and the next attempt starts again',
  (command) => {
    expect(take(command)).toEqual({ ended: 'badly', taken: undefined });
    expect(take()).toMatchObject({ ended: 'well', taken: { etcd: { revision: 61 } } });
  },
);
