import type { Command } from 'commander';

export type Verb = {
  readonly verb: string;
  readonly summary: string;
  /** Loads the command's module, whose `register` adds description, arguments, flags and action. */
  readonly load: () => Promise<{ readonly register: (command: Command) => void }>;
};

/** All commands by their heading, in the order of `slipway help`. */
export const verbGroups: Readonly<Record<string, readonly Verb[]>> = {
  'Getting started': [
    { verb: 'demo', summary: 'create a demo cluster, real or simulated, and show that it works', load: () => import('./commands/demo.ts') },
    { verb: 'setup', summary: 'install or build what this host lacks: Docker, images, tools', load: () => import('./commands/setup.ts') },
    { verb: 'up', summary: "start Temporal's server and a worker here", load: () => import('./commands/up.ts') },
    { verb: 'user', summary: 'let another user of this computer in, also to read only', load: () => import('./commands/user.ts') },
    { verb: 'down', summary: 'stop what `up` started', load: () => import('./commands/down.ts') },
    { verb: 'move', summary: 'hand the installation to a host that stays on, or bring it back', load: () => import('./commands/move.ts') },
    {
      verb: 'status',
      summary: 'show whether Temporal, the worker and Docker are running; or a fleet',
      load: () => import('./commands/status.ts'),
    },
  ],
  'Creating and changing clusters': [
    {
      verb: 'generate',
      summary: 'print the manifest of a cluster, add-on, tenant or remediation policy',
      load: () => import('./commands/generate.ts'),
    },
    { verb: 'validate', summary: 'check manifests, without an installation', load: () => import('./commands/validate.ts') },
    { verb: 'plan', summary: 'show what an apply would do, step by step', load: () => import('./commands/plan.ts') },
    {
      verb: 'apply',
      summary: 'create or change the cluster of a manifest, or many clusters in waves',
      load: () => import('./commands/apply.ts'),
    },
    { verb: 'create', summary: 'create a cluster from flags: generate and apply in one', load: () => import('./commands/create.ts') },
    {
      verb: 'scale',
      summary: 'set the number of replicas of a control plane or a MachineDeployment',
      load: () => import('./commands/scale.ts'),
    },
    {
      verb: 'adopt',
      summary: 'manage a cluster whose workflow was lost, or one made with kubeadm',
      load: () => import('./commands/adopt.ts'),
    },
    { verb: 'release', summary: 'stop managing a cluster, and leave it running', load: () => import('./commands/release.ts') },
    { verb: 'delete', summary: 'delete a cluster and all that belongs to it', load: () => import('./commands/delete.ts') },
  ],
  'Looking at clusters': [
    {
      verb: 'get',
      summary: 'list clusters, machines, operations; print a kubeconfig or manifest',
      load: () => import('./commands/get.ts'),
    },
    { verb: 'describe', summary: 'show a cluster as a tree with its conditions', load: () => import('./commands/describe.ts') },
    { verb: 'watch', summary: 'follow what a cluster is doing', load: () => import('./commands/watch.ts') },
    { verb: 'history', summary: 'show the history of a cluster, even of a deleted one', load: () => import('./commands/history.ts') },
    { verb: 'ui', summary: "print a link that logs a browser in to Temporal's Web UI", load: () => import('./commands/ui.ts') },
    {
      verb: 'autoscaler',
      summary: 'show what the autoscaler does, and why',
      load: () => import('./commands/autoscaler.ts'),
    },
  ],
  'Controlling operations': [
    {
      verb: 'rollout',
      summary: 'show and control rollouts: status, pause, resume, restart, history, undo',
      load: () => import('./commands/rollout.ts'),
    },
    { verb: 'approve', summary: 'approve a rollout that waits at a gate', load: () => import('./commands/approve.ts') },
    { verb: 'pause', summary: 'pause a cluster, so that it starts no new steps', load: () => import('./commands/pause.ts') },
    {
      verb: 'resume',
      summary: 'resume a paused cluster, or retry, skip or abort a Blocked operation',
      load: () => import('./commands/resume.ts'),
    },
    { verb: 'cancel', summary: 'stop an operation', load: () => import('./commands/cancel.ts') },
  ],
  'Machines and hosts': [
    {
      verb: 'host',
      summary: 'manage your own machines: add, import, list, check, drain, remove',
      load: () => import('./commands/host.ts'),
    },
    { verb: 'image', summary: 'load local container images into the machines of a cluster', load: () => import('./commands/image.ts') },
    { verb: 'annotate', summary: 'mark a machine to be removed first in a scale-down', load: () => import('./commands/annotate.ts') },
    {
      verb: 'remediate',
      summary: 'remediate a machine now: restart, reprovision or breakfix',
      load: () => import('./commands/remediate.ts'),
    },
    { verb: 'fence', summary: 'vouch that a silent machine is off, so that its Pods move', load: () => import('./commands/fence.ts') },
    {
      verb: 'breakfix',
      summary: 'resolve, return or retire a machine that was kept for inspection',
      load: () => import('./commands/breakfix.ts'),
    },
  ],
  'Backups and maintenance': [
    {
      verb: 'backup',
      summary: 'take, list, verify and schedule backups of a cluster; export their key',
      load: () => import('./commands/backup.ts'),
    },
    { verb: 'recover', summary: 'bring a cluster back from a backup', load: () => import('./commands/recover.ts') },
    { verb: 'certs', summary: "renew the certificates of a cluster's control plane", load: () => import('./commands/certs.ts') },
    { verb: 'access', summary: 'list and revoke the kubeconfigs of a cluster', load: () => import('./commands/access.ts') },
    { verb: 'etcd', summary: "free space in a cluster's etcd", load: () => import('./commands/etcd.ts') },
    {
      verb: 'store',
      summary: 'copy the store between a directory and PostgreSQL; generate its key',
      load: () => import('./commands/store.ts'),
    },
  ],
  Troubleshooting: [
    { verb: 'logs', summary: "print a machine's journal", load: () => import('./commands/logs.ts') },
    { verb: 'ssh', summary: 'log in to a machine, or run a command on it', load: () => import('./commands/ssh.ts') },
    {
      verb: 'support-bundle',
      summary: "write an archive with a cluster's state and logs, for troubleshooting",
      load: () => import('./commands/support-bundle.ts'),
    },
  ],
  'Other commands': [
    {
      verb: 'codec-server',
      summary: "let Temporal's Web UI show compressed and encrypted payloads",
      load: () => import('./commands/codec-server.ts'),
    },
    { verb: 'completion', summary: 'print the completion script of a shell', load: () => import('./commands/completion.ts') },
    { verb: 'version', summary: 'print versions', load: () => import('./commands/version.ts') },
  ],
};

export const verbs: readonly Verb[] = Object.values(verbGroups).flat();
