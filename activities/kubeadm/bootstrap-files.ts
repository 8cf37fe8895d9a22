import { createHash } from 'node:crypto';
import { fillHostName } from '../../api/cloud-init.ts';
import type { BootstrapFile, BootstrapSpec, BootstrapUser, DesiredCluster } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { findOwner } from '../../domain/state/owner.ts';
import {
  bootCommandsPath,
  bootstrapFolder,
  bootUnitPath,
  postKubeadmPath,
  postKubeadmState,
  preKubeadmPath,
  preKubeadmState,
  usersPath,
} from '../../domain/kubeadm/paths.ts';
import { renderCommands } from '../../domain/kubeadm/render-commands.ts';
import { bootUnit, renderMounts, startBootCommands } from '../../domain/kubeadm/render-machine.ts';
import { renderUsers } from '../../domain/kubeadm/render-users.ts';
import type { RemoteFile } from '../seams/command-runner.ts';

/**
 * Returns the files that the manifest defines for a Machine: its own files, and scripts for users, mounts and commands.
 * Resolves secrets and puts them only into files. Commands run from a script file, so that the process list does not
 * show them.
 */
export async function userFiles(request: {
  readonly desired: DesiredCluster;
  readonly machine: Machine;
  readonly resolve: (ref: string) => Promise<string>;
}): Promise<readonly RemoteFile[]> {
  const { resolve, machine } = request;
  const spec = bootstrapSpec(request.desired, machine);
  const files = await Promise.all(spec.files.map((file) => writtenFile(file, machine, resolve)));
  const revealAll = (values: readonly SecretValue[]): Promise<readonly string[]> =>
    Promise.all(values.map(async (value) => fillHostName(await reveal(value, resolve), machine.name)));
  const [pre = [], post = [], boot = []] = await Promise.all(
    [spec.preKubeadmCommands, spec.postKubeadmCommands, spec.bootCommands ?? []].map(revealAll),
  );
  const passwords = await revealPasswords(spec.users, resolve);
  const setUp = [
    ...(boot.length === 0 ? [] : [startBootCommands]),
    // With a diskSetup, the activity setUpDisks has mounted everything already.
    ...(spec.mounts === undefined || spec.diskSetup !== undefined ? [] : [renderMounts(spec.mounts)]),
    ...(spec.users.length === 0 ? [] : [renderUsers(spec.users, passwords, { login: { user: machine.ssh?.user ?? 'root' } })]),
  ];
  return [
    ...script(bootCommandsPath, boot),
    ...(boot.length === 0 ? [] : [{ path: bootUnitPath, content: bootUnit, mode: '0644' }]),
    ...script(usersPath, setUp),
    ...commandScript(preKubeadmPath, pre, preKubeadmState),
    ...commandScript(postKubeadmPath, post, postKubeadmState),
    ...files,
  ];
}

/** Returns the password hash of each user. */
export function revealPasswords(users: readonly BootstrapUser[], resolve: (ref: string) => Promise<string>) {
  return Promise.all(users.map(async ({ passwd }) => passwd && reveal(passwd, resolve)));
}

async function writtenFile(file: BootstrapFile, { name }: Machine, resolve: (ref: string) => Promise<string>): Promise<RemoteFile> {
  const { path, permissions: mode, owner, append, binary } = file;
  const text = await reveal(file.content, resolve);
  return { path, content: binary === true ? Buffer.from(text, 'base64') : fillHostName(text, name), mode, owner, append, once: true };
}

function bootstrapSpec(desired: DesiredCluster, machine: Machine): BootstrapSpec {
  const owner = findOwner(desired, machine);
  if (owner === undefined) {
    throw new Error(`Machine ${machine.name} belongs to MachineDeployment ${machine.owner}, which the manifest lacks`);
  }
  return owner.bootstrap;
}

function script(path: string, commands: readonly string[]): readonly RemoteFile[] {
  return commands.length === 0 ? [] : [{ path, content: `${commands.join('\n')}\n`, mode: '0700' }];
}

function commandScript(path: string, commands: readonly string[], state: string): readonly RemoteFile[] {
  if (commands.length === 0) return [];
  const hash = createHash('sha256').update(JSON.stringify(commands)).digest('hex');
  return [{ path, content: renderCommands(commands, { state, hash }), mode: '0700' }];
}

async function reveal(value: SecretValue, resolve: (ref: string) => Promise<string>): Promise<string> {
  if ('ref' in value) return resolve(value.ref);
  // Cannot happen, because admitCluster replaces every secret by a reference before a workflow sees it.
  throw new Error(
    `a value under ${bootstrapFolder} was not replaced with a reference to a stored secret: it is ${'sealed' in value ? 'still sealed' : 'in plain text'}`,
  );
}
