import { execFile } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { shellScripts } from '../../../../cli/completion/scripts.ts';
import { listen } from '../../../listen.ts';
import { scratchOfFile } from '../../../scratch.ts';

const run = promisify(execFile);
const scratch = scratchOfFile();
const bin = fileURLToPath(new URL('../../../../cli/bin.mjs', import.meta.url));

const command = join(scratch, 'slipway');
writeFileSync(command, `#!/bin/sh\nexec '${process.execPath}' '${bin}' "$@"\n`);
chmodSync(command, 0o755);
writeFileSync(join(scratch, 'completion.bash'), shellScripts.bash);

/** Returns what bash suggests for TAB after these words, with the script loaded. */
async function bash(
  words: readonly string[],
  facts: { readonly address?: string; readonly after?: string } = {},
): Promise<readonly string[]> {
  const quoted = words.map((word) => `'${word}'`).join(' ');
  const script = `
    source completion.bash
    COMP_WORDS=(slipway ${quoted}); COMP_CWORD=${words.length}
    _slipway slipway '${words.at(-1) ?? ''}' '' 2>stderr
    ${facts.after ?? ''}
    printf '%s\\n' "\${COMPREPLY[@]}"
    cat stderr`;
  const env = {
    ...process.env,
    PATH: `${scratch}:${process.env['PATH']}`,
    SLIPWAY_HOME: scratch,
    TEMPORAL_ADDRESS: facts.address ?? '127.0.0.1:1',
  };
  const { stdout } = await run('bash', ['--norc', '-c', script], { cwd: scratch, env });
  return stdout.split('\n').filter((line) => line !== '');
}

describe('the shell completion script', () => {
  it.each(Object.entries(shellScripts))('the completion script for %s matches its golden file', async (shell, script) => {
    await expect(script).toMatchFileSnapshot(`../../../golden/cli/completion/slipway.${shell}`);
  });
});

describe('completion in bash', () => {
  it('bash completion is registered for the slipway command', async () => {
    const { stdout } = await run('bash', ['--norc', '-c', 'source completion.bash; complete -p slipway'], { cwd: scratch });
    expect(stdout).toBe('complete -F _slipway slipway\n');
  });

  it.each([
    [['g'], ['generate', 'get']],
    [['get', 'o'], ['operations']],
    [['get', 'clusters', '--out'], ['--output']],
    [['get', 'clusters', '--output', '=', 'ya'], ['yaml']],
    [
      ['get', 'clusters', '-o', ''],
      ['table', 'wide', 'json', 'yaml', 'name'],
    ],
    [['completion', 'z'], ['zsh']],
    [['get', 'pods', 'x'], []],
    [[''], expect.arrayContaining(['up', 'get', 'help'])],
  ])('for the typed words %j, bash completion suggests %j', async (words, expected) => {
    expect(await bash(words)).toEqual(expected);
  });

  it('the completion script leaves file names to bash', async () => {
    // Outside an interactive shell compopt fails, so the completion script falls back to listing the file names itself.
    const replies = await bash(['get', 'kubeconfig', 'demo', '-f', 'comp']);
    expect(replies.filter((line) => !line.includes('compopt'))).toEqual(['completion.bash']);
  });

  it('the completion script suggests nothing if Temporal does not answer, or not in time', async () => {
    expect(await bash(['describe', 'cluster', ''])).toEqual([]);
    const server = createServer();
    const address = `127.0.0.1:${await listen(server)}`;
    try {
      expect(await bash(['describe', 'cluster', ''], { address })).toEqual([]);
    } finally {
      server.close();
    }
  });
});
