import { readFile } from 'node:fs/promises';
import { runCommand } from './run-command.ts';
import type { Scene } from './scene.ts';

/** Commands that this benchmark leaves out. They need real machines, a fault or a terminal, or have a benchmark of their own. */
export const untimed: readonly string[] = [
  'demo',
  'setup',
  'down',
  'move',
  'user',
  'store',
  'codec-server',
  'create',
  'adopt',
  'release',
  'recover',
  'approve',
  'cancel',
  'image',
  'remediate',
  'fence',
  'breakfix',
  'certs',
  'etcd',
  'logs',
  'ssh',
  'autoscaler',
  'support-bundle',
];

/** Returns a function for each timed call, which returns its seconds. Together they leave the cluster as it was. */
export async function timedCalls({
  root,
  cluster,
  manifest,
  typed,
  time,
  plan,
  createAndDelete,
}: Scene): Promise<Record<string, () => Promise<number>>> {
  const [pool, { replicas = 0 } = {}] = [`${cluster}-md-0`, (await typed.get(cluster))?.machineDeployments[0]];
  const commands = [
    ['version'],
    ['completion', 'bash'],
    ['generate', 'cluster', 'lab'],
    ['validate', '-f', manifest],
    ['up'],
    ['status'],
    ['ui'],
    ...['clusters', 'machinedeployments', 'machines', 'operations', 'remediations', 'software', 'hosts', 'backups'].map((kind) => [
      'get',
      kind,
    ]),
    ['get', 'manifest', cluster],
    ['get', 'kubeconfig', cluster],
    ['describe', 'cluster', cluster],
    ['watch', 'cluster', cluster],
    ['history'],
    ['history', cluster],
    ['rollout', 'status', `cluster/${cluster}`],
    ['rollout', 'history', `cluster/${cluster}`],
    ['access', 'list', cluster],
    ['backup', 'list', cluster],
    ['host', 'list'],
    ['plan', '-f', manifest],
    ['apply', '-f', manifest],
    ['scale', `md/${pool}`, '--replicas', String(replicas), '--yes'],
    ['annotate', `cluster/${cluster}`, 'slipway.dev/deletion-protection-'],
    ['pause', 'cluster', cluster],
    ['resume', 'cluster', cluster],
  ];
  const nameOf = (words: readonly string[]): string =>
    words
      .filter((word) => !word.startsWith(root))
      .join(' ')
      .replace(/ -f|--replicas.*/, '')
      .trim();
  return {
    node: async () => (await runCommand(process.execPath, ['--eval', ''])).seconds,
    ...Object.fromEntries(commands.map((words) => [nameOf(words), () => time(...words)])),
    'plan a rollout': plan,
    'delete cluster': createAndDelete,
    'client.get': timing(() => typed.get(cluster)),
    'client.apply and follow': timing(async () => typed.follow(await typed.apply(await readFile(manifest, 'utf8')))),
    'client.scale': timing(() => typed.scale({ cluster, machineDeployment: pool }, replicas)),
  };
}

const timing = (call: () => Promise<unknown>) => async (): Promise<number> => {
  const startedAt = performance.now();
  await call();
  return (performance.now() - startedAt) / 1000;
};
