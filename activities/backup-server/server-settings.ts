import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { z } from 'zod';
import { providersOf, readEncryptionRules, readYaml } from '../../api/read/encryption-rules.ts';
import { chooseApiServerFlags, readFlags, chooseEtcdFlags } from '../../domain/backup/temporary-flags.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type ExtraArg, extraArgs } from '../../domain/kubeadm/extra-args.ts';
import { withoutSeeds } from '../store/cluster-secrets.ts';
import { type ReadBackup, specificationToRestore } from '../backup/read-backup.ts';
import { defined } from '../../api/defined.ts';
import { encryptionConfigPath } from '../../domain/kubeadm/paths.ts';
import { findHostPath } from '../../domain/kubeadm/storage-arguments.ts';
import { guardApiServer } from '../../domain/kubeadm/api-server-safeguards.ts';
import { isMap } from '../../api/read/manifest-document.ts';
import { renderEncryptionConfig } from '../../domain/kubeadm/encryption-config.ts';

/** Texts by their path on a control plane. */
export type Files = ReadonlyMap<string, string>;

/** What a temporary etcd and API server get of a cluster's settings. */
export type ServerSettings = {
  readonly etcdFlags: readonly string[];
  readonly flags: readonly string[];
  /** Texts by the flag that names their file. */
  readonly files: Readonly<Record<string, string>>;
  /** Returns why the server may lack the key of a resource, although the backup is sound. */
  readonly whyNoKey: (resource: string) => string | undefined;
};

type Configured = { readonly flags: readonly ExtraArg[]; readonly volumes: Parameters<typeof findHostPath>[1]; readonly files: Files };

/** Bytes that are kept of one file and of all. kubeadm leaves whole copies of etcd among the files. */
const limits = { file: 1024 * 1024, all: 32 * 1024 * 1024 };

export async function readFiles(archive: AsyncIterable<Buffer>): Promise<Files> {
  const [entries, files] = [extract(), new Map<string, string>()];
  const keep = async (): Promise<void> => {
    let bytes = 0;
    for await (const entry of entries) {
      const { name, type, size } = entry.header;
      if (type !== 'file' || size > limits.file || (bytes += size + 512) > limits.all) entry.resume();
      else files.set(name.replace(/^\/?/, '/'), await text(entry));
    }
  };
  await Promise.all([pipeline(archive, entries), keep()]);
  return files;
}

const podSchema = z.object({
  spec: z.object({
    containers: z.array(
      z.object({
        command: z.array(z.string()).default([]),
        args: z.array(z.string()).default([]),
        volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })).default([]),
      }),
    ),
    volumes: z.array(z.object({ name: z.string(), hostPath: z.object({ path: z.string() }).optional() })).default([]),
  }),
});

/** Returns the settings that ran when the backup was taken. They are read from the static Pod, because the manifest may have been ahead. */
export function settingsOfBackup(backup: ReadBackup, stored: Files): ServerSettings {
  const files = withKeys(stored, backup);
  const pod = podSchema.safeParse(readYaml(files.get('/etc/kubernetes/manifests/kube-apiserver.yaml') ?? '')).data?.spec;
  const configured = { ...(pod === undefined ? ofManifest(specificationToRestore(backup)) : ofPod(pod)), files };
  return { etcdFlags: [], flags: chooseApiServerFlags(configured.flags, 'reading'), ...findKeys(configured) };
}

function ofPod({ containers, volumes }: z.infer<typeof podSchema>['spec']): Omit<Configured, 'files'> {
  const {
    command = [],
    args = [],
    volumeMounts = [],
  } = containers.find((each) => each.command[0] === 'kube-apiserver') ?? containers[0] ?? {};
  return {
    flags: readFlags([...command, ...args]),
    volumes: volumeMounts.map(({ name, mountPath }) => ({
      mountPath,
      hostPath: volumes.find((each) => each.name === name)?.hostPath?.path ?? '',
    })),
  };
}

function ofManifest({ controlPlane, network }: DesiredCluster): Omit<Configured, 'files'> {
  const guarded = guardApiServer(controlPlane);
  return { flags: extraArgs({ 'service-cluster-ip-range': network.serviceCIDR }, guarded.extraArgs), volumes: guarded.extraVolumes };
}

/** Returns a manifest's settings. `stored` must have the manifest's own files. */
export function settingsOfManifest(desired: DesiredCluster, backup: ReadBackup, stored: Files): ServerSettings {
  const { controlPlane } = desired;
  const guards = guardApiServer(controlPlane).files.map(({ path, content }) => [path, content] as const);
  const configured = { ...ofManifest(desired), files: new Map([...withKeys(stored, backup), ...guards]) };
  const { files: keys, whyNoKey } = findKeys(configured);
  const admission = findFile(configured, 'admission-control-config-file')?.content;
  const policies = defined({
    'audit-policy-file': findFile(configured, 'audit-policy-file')?.content,
    'admission-control-config-file': namesOtherFiles(admission) ? undefined : admission,
  });
  return {
    etcdFlags: chooseEtcdFlags(extraArgs(controlPlane.clusterConfiguration.etcd.extraArgs)),
    flags: chooseApiServerFlags(configured.flags, 'rehearsal'),
    files: { ...keys, ...policies },
    whyNoKey,
  };
}

/** The API server would look for such files on the worker's host. */
function namesOtherFiles(admission = ''): boolean {
  return /"path":"[^"]/.test(JSON.stringify(readYaml(admission) ?? ''));
}

/** Takes Slipway's keys of Secrets from where a recovery takes them. */
function withKeys(files: Files, { secrets }: ReadBackup): Files {
  const keys = withoutSeeds(secrets.secretsKeys ?? {});
  return new Map([...files, [encryptionConfigPath, renderEncryptionConfig(keys, 0)]]);
}

function findFile({ flags, volumes, files }: Configured, flag: string) {
  const inPod = flags.findLast(({ name }) => name === flag)?.value ?? '';
  const path = findHostPath(inPod, volumes) ?? inPod;
  return inPod === '' ? undefined : { path, content: files.get(path) };
}

/** Leaves out KMS providers, because their sockets are on the Machines. */
function findKeys(configured: Configured): Pick<ServerSettings, 'files' | 'whyNoKey'> {
  const { path, content } = findFile(configured, 'encryption-provider-config') ?? {};
  const rules = content === undefined ? undefined : readEncryptionRules(content);
  if (rules === undefined) return { files: {}, whyNoKey: () => path && `the backup has no readable ${path}` };
  const withoutKms = JSON.stringify(readYaml(content ?? ''), (_key, value: unknown) =>
    isMap(value) && isMap(value['kms']) ? { identity: {} } : value,
  );
  return {
    files: { 'encryption-provider-config': withoutKms },
    whyNoKey: (resource) =>
      providersOf(rules, resource).some(({ prefix }) => prefix.startsWith('kms:')) ? 'their key is in a KMS' : undefined,
  };
}
