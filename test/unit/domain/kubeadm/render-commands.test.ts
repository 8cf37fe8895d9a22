import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { renderCommands } from '../../../../domain/kubeadm/render-commands.ts';
import { scratchOfTest } from '../../../scratch.ts';

let folder = '';
beforeEach(() => void (folder = scratchOfTest()));

/** Renders a manifest's commands into the script that a Machine would run, and runs it locally with `shell`. */
function run(commands: readonly string[], { shell = 'sh', hash = 'a' } = {}) {
  const script = renderCommands(commands, { state: join(folder, 'state'), hash });
  const { status, stdout, stderr } = spawnSync(shell, ['-eu'], { input: script, encoding: 'utf8', cwd: folder });
  return { status, said: `${stdout}${stderr}` };
}
const log = () => readFileSync(join(folder, 'log'), 'utf8');
/** A command that fails the first time it runs. */
const network = 'test -e network || { touch network; echo "mirror.example.com cannot be reached"; false; }';

describe.each(['sh', 'bash'])('preKubeadmCommands and postKubeadmCommands in %s', (shell) => {
  test("a retry of the manifest's commands continues at the failed one, with the variables and folder that earlier ones had set", () => {
    const commands = [
      'mkdir mirror; cd mirror',
      'A="it\'s\nso"; export B=b',
      'echo appended >>../log; cd ..',
      network,
      'echo "$A $B $(pwd)"',
    ];
    expect(run(commands, { shell })).toEqual({ status: 1, said: 'mirror.example.com cannot be reached\n' });
    expect(run(commands, { shell })).toEqual({ status: 0, said: `it's\nso b ${folder}\n` });
    expect(run(commands, { shell })).toEqual({ status: 0, said: '' });
    expect(log()).toBe('appended\n');
  });

  test.each([
    ['an if statement', ['if true; then', 'echo yes >>log', 'fi']],
    ['a here-document', ['cat >>log <<END', 'yes', 'END']],
    ['a line continued with a backslash', ['echo \\', 'yes >>log']],
  ])('command lines of a manifest that only make sense together run as one command: %s', (_what, commands) => {
    expect(run(commands, { shell })).toEqual({ status: 0, said: '' });
    expect(log()).toBe('yes\n');
  });
});

test("a manifest's kubeadm commands start again from the first one if they have changed", () => {
  run(['echo one >>log', 'false']);
  run(['echo two >>log', 'true'], { hash: 'b' });
  expect(log()).toBe('one\ntwo\n');
});

test('quotes in a preKubeadmCommand or postKubeadmCommand do not let the script run other text', () => {
  expect(run([`echo '$(touch "stolen")' "it's"`]).said).toBe(`$(touch "stolen") it's\n`);
  expect(existsSync(join(folder, 'stolen'))).toBe(false);
});
