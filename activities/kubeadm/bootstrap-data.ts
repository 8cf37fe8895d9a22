import { randomBytes } from 'node:crypto';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster, NodeRegistration } from '../../api/desired-cluster.ts';
import { dnsPatch } from '../../domain/kubeadm/dns-patch.ts';
import { joinRegistrationOf } from '../../domain/kubeadm/node-registration.ts';
import { discoveryPath, encryptionConfigPath, kubeadmConfigPath } from '../../domain/kubeadm/paths.ts';
import { renderInitConfig, renderJoinConfig } from '../../domain/kubeadm/render-config.ts';
import type { BootstrapRole } from '../../domain/kubeadm/scripts.ts';
import { startupProbePatches } from '../../domain/kubeadm/static-pods.ts';
import { longestWaitSeconds } from '../../domain/kubeadm/time-limits.ts';
import { clusterEndpoint } from '../../domain/network/reach.ts';
import type { MachineTask } from '../seams/cluster-scope.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import type { ClusterPki } from '../pki/cluster-pki.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Bootstrapper } from '../seams/bootstrapper.ts';
import type { RemoteFile } from '../seams/command-runner.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { userFiles } from './bootstrap-files.ts';
import { guardApiServer } from '../../domain/kubeadm/api-server-safeguards.ts';
import { authenticationFile } from '../../domain/kubeadm/authentication-config.ts';
import { renderEncryptionConfig } from '../../domain/kubeadm/encryption-config.ts';
import { dependsOnSize, renderDropIn } from '../../domain/kubeadm/kubelet-drop-in.ts';
import { findOwner } from '../../domain/state/owner.ts';

export type BootstrapData = MachineTask & { readonly role: BootstrapRole; readonly desired: DesiredCluster };

export type BootstrapDataSources = {
  readonly bootstrapper: Bootstrapper;
  readonly secrets: ClusterSecrets;
  readonly credentials: ClusterCredentials;
  /** Returns the etcd image tag for a Kubernetes version; undefined uses kubeadm's default. */
  readonly etcdImageTag: (kubernetesVersion: string) => string | undefined;
};

export const credentialMinutes = 20;

/**
 * Returns a function that writes configuration, certificates and the manifest's files to a Machine. Nothing else passes
 * a cluster's secrets to Machines.
 */
export function createBootstrapDataWriter({ bootstrapper, secrets, credentials, ...deps }: BootstrapDataSources) {
  return async (task: BootstrapData): Promise<void> => {
    const { cluster, allocation, machine, desired, role } = task;
    const files: RemoteFile[] = [...(await userFiles({ desired, machine, resolve: (ref) => secrets.resolveSecret(ref) }))];
    if (role !== 'join-worker') {
      files.push(...certificateFiles(await secrets.loadPki(cluster.uid)));
      const { init, join } = desired.controlPlane;
      const patches =
        role === 'init' ? [...startupProbePatches(init), dnsPatch] : startupProbePatches(join, longestWaitSeconds(desired, machine));
      files.push(...patches.map((patch) => ({ ...patch, mode: '0600' })));
    }
    const owner = findOwner(desired, machine) ?? desired.controlPlane;
    const registration = role === 'init' ? desired.controlPlane.initNodeRegistration : joinRegistrationOf(owner);
    files.push(...(await safeguardFiles({ ...task, registration }, { bootstrapper, secrets })));
    const etcdImageTag = deps.etcdImageTag(machine.version);
    const config =
      role === 'init'
        ? renderInitConfig({ desired, allocation, machine, unusedToken: unusedToken(), ...defined({ etcdImageTag }) })
        : renderJoinConfig({ desired, allocation, machine });
    files.push({ path: kubeadmConfigPath, content: config, mode: '0600' });
    if (role !== 'init') {
      const server = `https://${clusterEndpoint(allocation, desired.network.apiServerPort)}`;
      const content = await credentials.bootstrapKubeconfig(cluster.uid, { server, node: machine.name, ttlMinutes: credentialMinutes });
      files.push({ path: discoveryPath, content, mode: '0600' });
    }
    await bootstrapper.writeBootstrapData(sshTarget(task), { role, files }, cancellationSignal());
  };
}

/** Returns the kubelet's drop-in file and, for a control plane, the API server's policy and configuration files. */
export async function safeguardFiles(
  task: Omit<BootstrapData, 'role'> & { readonly registration: NodeRegistration },
  { bootstrapper, secrets }: Pick<BootstrapDataSources, 'bootstrapper' | 'secrets'>,
): Promise<readonly RemoteFile[]> {
  const { cluster, machine, desired, registration } = task;
  const { controlPlane } = desired;
  const owner = findOwner(desired, machine) ?? controlPlane;
  const size = dependsOnSize(owner) ? await bootstrapper.readSize(sshTarget(task), cancellationSignal()) : undefined;
  const files = [...renderDropIn(owner, { registration, size })];
  if (machine.role !== 'worker') files.push(...guardApiServer(controlPlane).files, authenticationFile(desired.oidc, machine.version));
  if (machine.role !== 'worker' && controlPlane.secretsKey !== undefined) {
    const keys = await secrets.ensureSecretsKeys(cluster.uid, controlPlane.secretsKey);
    files.push({ path: encryptionConfigPath, content: renderEncryptionConfig(keys, controlPlane.secretsKey) });
  }
  return files.map((file) => ({ ...file, mode: '0600' }));
}

/** Random token for kubeadm's configuration, which requires one. It is never used. */
function unusedToken(): string {
  const hex = randomBytes(11).toString('hex');
  return `${hex.slice(0, 6)}.${hex.slice(6, 22)}`;
}

/**
 * Returns the files of the cluster's certificate authorities. kubeadm finds them on each control plane and signs the
 * Machine's certificates itself, so that no Machine has to upload or download them.
 */
function certificateFiles(pki: ClusterPki): readonly RemoteFile[] {
  const folder = '/etc/kubernetes/pki';
  return [
    { path: `${folder}/ca.crt`, content: pki.ca.certificatePem, mode: '0644' },
    { path: `${folder}/ca.key`, content: pki.ca.privateKeyPem, mode: '0600' },
    { path: `${folder}/front-proxy-ca.crt`, content: pki.frontProxyCa.certificatePem, mode: '0644' },
    { path: `${folder}/front-proxy-ca.key`, content: pki.frontProxyCa.privateKeyPem, mode: '0600' },
    { path: `${folder}/etcd/ca.crt`, content: pki.etcdCa.certificatePem, mode: '0644' },
    { path: `${folder}/etcd/ca.key`, content: pki.etcdCa.privateKeyPem, mode: '0600' },
    { path: `${folder}/sa.pub`, content: pki.serviceAccount.publicKeyPem, mode: '0644' },
    { path: `${folder}/sa.key`, content: pki.serviceAccount.privateKeyPem, mode: '0600' },
  ];
}
