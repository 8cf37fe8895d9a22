import type { BootstrapSpec, ClusterConfiguration, ExtraArgs, KubeadmCommand, NodeRegistration } from '../desired-cluster.ts';
import { DEFAULT_FILE } from '../defaults.ts';
import type { Fields } from './generated-forms.ts';
import { unless } from './without-empty.ts';
import type { WriteSecret } from './written.ts';

const writeArguments = (all: ExtraArgs): readonly Fields[] =>
  Object.entries(all).flatMap(([name, values]) => [values].flat().map((value) => ({ name, value })));

const withArguments = (component: { readonly extraArgs: ExtraArgs }): Fields => ({
  ...component,
  extraArgs: writeArguments(component.extraArgs),
});

export const writeClusterConfiguration = ({ apiServer, controllerManager, scheduler, etcd, ...rest }: ClusterConfiguration): Fields => ({
  apiServer: withArguments(apiServer),
  controllerManager: withArguments(controllerManager),
  scheduler: withArguments(scheduler),
  etcd: { local: withArguments(etcd) },
  ...rest,
});

/** Writes an initConfiguration or a joinConfiguration. */
export const writeCommand = (registration: NodeRegistration, { skipPhases, patches, timeouts = {} }: KubeadmCommand = {}): Fields => ({
  nodeRegistration: { ...registration, kubeletExtraArgs: writeArguments(registration.kubeletExtraArgs) },
  skipPhases,
  patches: { directory: patches },
  timeouts: Object.fromEntries(Object.entries(timeouts).map(([name, seconds]) => [`${name}Seconds`, seconds])),
});

export const writeBootstrap = (bootstrap: BootstrapSpec, secret: WriteSecret): Fields => {
  const { files, users, preKubeadmCommands, postKubeadmCommands, bootCommands, diskSetup, ntp, ...rest } = bootstrap;
  return {
    files: files.map(({ path, owner, permissions, content, binary, append }) => ({
      path,
      owner: unless<string>(DEFAULT_FILE.owner, owner),
      permissions: unless<string>(DEFAULT_FILE.permissions, permissions),
      append: unless(false, append),
      encoding: binary && 'base64',
      content: secret(content),
    })),
    users: users.map(({ passwd, ...user }) => ({ ...user, passwd: passwd && secret(passwd) })),
    bootCommands: bootCommands?.map((command) => secret(command)),
    preKubeadmCommands: preKubeadmCommands.map((command) => secret(command)),
    postKubeadmCommands: postKubeadmCommands.map((command) => secret(command)),
    diskSetup: diskSetup && {
      partitions: diskSetup.partitions.map((partition) => ({ ...partition, layout: partition.diskLayout === undefined || undefined })),
      filesystems: diskSetup.filesystems.map((filesystem) => ({ ...filesystem, label: filesystem.label || 'None' })),
    },
    ntp: ntp && { enabled: true, ...ntp },
    ...rest,
  };
};
