import { describe, expect, it } from 'vitest';
import { type Completion, planCompletion } from '../../../../cli/completion/plan-completion.ts';
import { buildProgram } from '../../../../cli/program.ts';
import { verbs } from '../../../../cli/verbs.ts';

async function plan(...words: readonly string[]): Promise<Completion> {
  return planCompletion(await buildProgram(words.slice(0, -1)), words);
}

async function values(...words: readonly string[]): Promise<readonly string[]> {
  return (await plan(...words)).candidates.map(({ value }) => value);
}

describe('shell completion from the command tree', () => {
  it('shell completion suggests every command with its summary', async () => {
    const { candidates } = await plan('');
    expect(candidates).toEqual([
      ...verbs.map(({ verb, summary }) => ({ value: verb, description: summary })),
      expect.objectContaining({ value: 'help' }),
    ]);
  });

  const kinds = ['clusters', 'machinedeployments', 'machines', 'operations', 'hosts', 'backups', 'kubeconfig', 'manifest'];
  const formats = ['table', 'wide', 'json', 'yaml', 'name'];
  it.each([
    ['get ', kinds],
    ['rollout ', ['status', 'pause', 'resume', 'restart', 'history', 'undo']],
    ['adopt ', ['kubeadm', 'cluster']],
    ['approve cluster demo --gate ', ['control-plane', 'after-canary', 'old-keys']],
    ['generate ', expect.arrayContaining(['cluster', 'remediation-policy'])],
    ['generate addon me', expect.arrayContaining(['metallb', 'metrics-server'])],
    ['completion ', ['bash', 'zsh', 'fish']],
    ['completion bash ', []],
    ['get clusters -o ', formats],
    ['get clusters --output j', formats],
    ['get clusters --output=j', formats.map((format) => `--output=${format}`)],
    ['get clusters --output =', formats],
    ['get clusters --output = js', formats],
    ['get --cluster demo ', kinds],
    ['-v describe ', ['cluster']],
    ['describe cluster --grouping ', ['true', 'false']],
    ['get clusters --timeout ', []],
    ['frobnicate ', []],
    ['get clusters -- -', []],
  ])('after the typed text %j, shell completion suggests exactly the words that may follow, if any', async (typed, expected) => {
    expect(await values(...typed.split(' '))).toEqual(expected);
  });

  it('shell completion suggests the flags of a command and the global flags', async () => {
    const flags = await values('get', 'clusters', '-');
    expect(flags).toEqual(expect.arrayContaining(['--output', '--watch', '--merge', '--verbose', '--quiet', '--help']));
    expect(flags).not.toContain('--version');
    expect(await values('--')).toEqual(['--version', '--verbose', '--quiet', '--help']);
  });

  it('shell completion suggests commands and the topic exit-codes after "help"', async () => {
    expect(await values('help', '')).toEqual([...verbs.map(({ verb }) => verb), 'exit-codes']);
  });

  it('shell completion suggests files where a flag takes a file', async () => {
    expect(await plan('get', 'kubeconfig', 'demo', '-f', '')).toEqual({ candidates: [], files: true });
  });
});

describe('shell completion of names, for which Temporal is asked', () => {
  it.each([
    [['get', 'clusters', ''], { kind: 'cluster', prefix: '' }],
    [['rollout', 'status', ''], { kind: 'target', prefix: '' }],
    [['rollout', 'undo', '--cluster', 'demo', 'm'], { kind: 'target', prefix: '', cluster: 'demo' }],
    [['rollout', 'pause', ''], { kind: 'owner', prefix: '' }],
    [['get', 'kubeconfig', 'd'], { kind: 'cluster', prefix: '' }],
    [['get', 'ma', ''], { kind: 'machine', prefix: '' }],
    [['get', 'machines', '--cluster', 'demo', 'one', ''], { kind: 'machine', prefix: '', cluster: 'demo' }],
    [['get', 'operations', '--cluster=demo', ''], { kind: 'operation', prefix: '', cluster: 'demo' }],
    [['get', 'machine/'], { kind: 'machine', prefix: 'machine/' }],
    [['get', 'machine/one', 'machine/t'], { kind: 'machine', prefix: 'machine/' }],
    [['get', 'clusters', '--cluster', ''], { kind: 'cluster', prefix: '' }],
    [['get', 'clusters', '--cluster='], { kind: 'cluster', prefix: '--cluster=' }],
    [['get', 'clusters', '--cluster', '=', 'd'], { kind: 'cluster', prefix: '' }],
    [['describe', 'cluster', ''], { kind: 'cluster', prefix: '' }],
    [['describe', 'cluster/d'], { kind: 'cluster', prefix: 'cluster/' }],
    [['logs', ''], { kind: 'machine', prefix: '' }],
    [['logs', 'machine', ''], { kind: 'machine', prefix: '' }],
    [['ssh', ''], { kind: 'machine', prefix: '' }],
    [['host', 'drain', ''], { kind: 'host', prefix: '' }],
    [['host', 'check', 'one', 't'], { kind: 'host', prefix: '' }],
    [['cancel', ''], { kind: 'operation', prefix: '' }],
  ])('after the words %j, shell completion looks up names of the kind that the command takes', async (words, names) => {
    expect((await plan(...words)).names).toEqual(names);
  });

  it.each([[['describe', 'cluster', 'demo', '']], [['ssh', 'one', '']], [['get', 'pods', '']]])(
    'after the words %j, shell completion looks up no names',
    async (words) => {
      expect(await plan(...words)).toEqual({ candidates: [], files: false });
    },
  );
});
