import type { Command } from 'commander';

export type Verb = {
  readonly verb: string;
  readonly summary: string;
  /** Loads the command's module, whose `register` adds description, arguments, flags and action. */
  readonly load: () => Promise<{ readonly register: (command: Command) => void }>;
};

/** All commands, in the order of `slipway help`. */
export const verbs: readonly Verb[] = [
  { verb: 'setup', summary: 'install or build what this host lacks: Docker, images, tools', load: () => import('./commands/setup.ts') },
  { verb: 'up', summary: "start Temporal's dev server and a worker here", load: () => import('./commands/up.ts') },
  { verb: 'down', summary: 'stop what `up` started', load: () => import('./commands/down.ts') },
  { verb: 'status', summary: 'show what runs and whether it answers', load: () => import('./commands/status.ts') },
  { verb: 'plan', summary: 'show what an apply would do, step by step', load: () => import('./commands/plan.ts') },
  { verb: 'apply', summary: 'create or change the cluster of a manifest, or go on with it', load: () => import('./commands/apply.ts') },
  { verb: 'create', summary: 'create a cluster from flags: generate and apply in one', load: () => import('./commands/create.ts') },
  { verb: 'generate', summary: 'print the manifest of a cluster, or of how it is repaired', load: () => import('./commands/generate.ts') },
  { verb: 'get', summary: 'list clusters, machines, operations; print a kubeconfig', load: () => import('./commands/get.ts') },
  { verb: 'describe', summary: 'show a cluster as a tree with its conditions', load: () => import('./commands/describe.ts') },
  { verb: 'watch', summary: 'follow what a cluster is doing', load: () => import('./commands/watch.ts') },
  { verb: 'recover', summary: 'bring a cluster back from a backup', load: () => import('./commands/recover.ts') },
  {
    verb: 'scale',
    summary: 'set the number of replicas of a control plane or a MachineDeployment',
    load: () => import('./commands/scale.ts'),
  },
  {
    verb: 'autoscaler',
    summary: 'show how MachineDeployments grow and shrink by themselves, and why',
    load: () => import('./commands/autoscaler.ts'),
  },
  { verb: 'annotate', summary: 'mark a machine, so that it goes first when one has to', load: () => import('./commands/annotate.ts') },
  { verb: 'remediate', summary: 'repair a machine now: restart, reprovision or breakfix', load: () => import('./commands/remediate.ts') },
  { verb: 'breakfix', summary: 'say what becomes of a machine that waits for a person', load: () => import('./commands/breakfix.ts') },
  {
    verb: 'rollout',
    summary: 'show and steer how Machines are replaced: status, pause, resume, restart, history, undo',
    load: () => import('./commands/rollout.ts'),
  },
  { verb: 'approve', summary: 'let a rollout pass a gate that its cluster asks for', load: () => import('./commands/approve.ts') },
  { verb: 'pause', summary: 'have a cluster start nothing new', load: () => import('./commands/pause.ts') },
  {
    verb: 'resume',
    summary: 'let a paused cluster go on, or decide about a Blocked operation',
    load: () => import('./commands/resume.ts'),
  },
  { verb: 'history', summary: 'show what has been done with a cluster, also a deleted one', load: () => import('./commands/history.ts') },
  { verb: 'cancel', summary: 'stop an operation', load: () => import('./commands/cancel.ts') },
  { verb: 'delete', summary: 'delete a cluster and all that belongs to it', load: () => import('./commands/delete.ts') },
  {
    verb: 'host',
    summary: 'lend machines that you own: add, import, list, check, drain, remove',
    load: () => import('./commands/host.ts'),
  },
  {
    verb: 'backup',
    summary: 'take, list, verify and schedule backups of a cluster; export their key',
    load: () => import('./commands/backup.ts'),
  },
  {
    verb: 'store',
    summary: 'copy the store between a directory and PostgreSQL; generate its key',
    load: () => import('./commands/store.ts'),
  },
  {
    verb: 'adopt',
    summary: 'bring a cluster under management: one that was lost, or was made with kubeadm',
    load: () => import('./commands/adopt.ts'),
  },
  { verb: 'logs', summary: "print a machine's journal", load: () => import('./commands/logs.ts') },
  { verb: 'ssh', summary: 'log in to a machine, or run a command on it', load: () => import('./commands/ssh.ts') },
  {
    verb: 'support-bundle',
    summary: 'write an archive for who is to find out what is wrong with a cluster',
    load: () => import('./commands/support-bundle.ts'),
  },
  {
    verb: 'codec-server',
    summary: "let Temporal's Web UI show compressed and encrypted payloads",
    load: () => import('./commands/codec-server.ts'),
  },
  { verb: 'demo', summary: 'create the demo cluster and prove that it works', load: () => import('./commands/demo.ts') },
  { verb: 'completion', summary: 'print the completion script of a shell', load: () => import('./commands/completion.ts') },
  { verb: 'version', summary: 'print versions', load: () => import('./commands/version.ts') },
];
