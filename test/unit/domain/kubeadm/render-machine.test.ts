import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { bootUnit, renderMounts, startBootCommands } from '../../../../domain/kubeadm/render-machine.ts';

const mounts = [
  ['tmpfs', '/scratch', 'tmpfs', 'size=16m', '0', '0'],
  ['LABEL=data', '/data'],
  ['/dev/$(id)', "/it's", 'auto', 'defaults'],
];

/** Runs a Machine's setup script with stubs for mount, systemctl and others, and returns each call with its arguments. */
function play(script: string): string {
  const commands = ['mkdir', 'mount', 'systemctl', 'sed'].map((name) => `${name}() { printf '${name}'; printf ' [%s]' "$@"; echo; }`);
  const answers = ['mountpoint() { return 1; }', 'grep() { return 0; }'];
  return execFileSync('sh', ['-eu'], { encoding: 'utf8', input: [...commands, ...answers, script].join('\n') });
}

describe('mounts and boot commands of a Machine', () => {
  test('the script for mounts matches its golden file', async () => {
    await expect(`${renderMounts(mounts)}\n`).toMatchFileSnapshot('../../../golden/kubeadm/mounts.sh');
  });

  test('the mount script creates and mounts each folder, even with special characters in its path', () => {
    expect(play(renderMounts(mounts))).toBe(
      ['mkdir [-p] [/scratch]', 'mount [/scratch]', 'mkdir [-p] [/data]', 'mount [/data]', "mkdir [-p] [/it's]", "mount [/it's]", ''].join(
        '\n',
      ),
    );
  });

  test.each([
    [['tmpfs', '/a', 'tmpfs', 'defaults'], 32],
    [['tmpfs', '/a'], 0],
    [['tmpfs', '/a', 'tmpfs', 'ro,nofail'], 0],
  ])('a failed mount stops the bootstrap unless it has no options or nofail (fstab entry %j, exit code %i)', (fields, status) => {
    const commands = 'mkdir() { :; }; mountpoint() { return 1; }; grep() { return 0; }; mount() { return 32; }';
    expect(spawnSync('sh', ['-eu'], { input: `${commands}\n${renderMounts([fields])}` }).status).toBe(status);
  });

  test('boot commands run at once and at every boot', () => {
    expect(bootUnit).toContain('ExecStart=/bin/sh -eu /var/lib/slipway/bootstrap/boot.sh');
    expect(play(startBootCommands)).toBe(
      'systemctl [daemon-reload]\nsystemctl [enable] [--quiet] [--now] [slipway-boot-commands.service]\n',
    );
  });
});
