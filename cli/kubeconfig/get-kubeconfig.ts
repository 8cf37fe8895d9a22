import { DEFAULT_HOST } from '../../api/defaults.ts';
import { defined } from '../../api/defined.ts';
import { createSealingKeyPair, unseal } from '../../api/secrets/sealed-box.ts';
import { TENANT_NAME_LENGTH, tenantAdmin } from '../../api/tenant.ts';
import { checkName } from '../../api/validation/names.ts';
import { currentCaller } from '../../client/actor.ts';
import { ConflictError, UsageError } from '../../client/errors.ts';
import { askInventory } from '../../client/hosts/ask-inventory.ts';
import { shellWord } from '../../client/shell-word.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { lackingIsolation } from '../../domain/access/isolation.ts';
import { describeJumpHost, findApiHosts } from '../../domain/hosts/jump-host.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { hasSecondNetwork } from '../../domain/hosts/node-address.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import { findIdentityProblem, findLifetimeProblem, type ClientIdentity } from '../../domain/state/client-identity.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { ClusterAccessReference } from '../../workflows/contracts/request-contracts.ts';
import { writeData, writeStory } from '../terminal.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { withTemporal } from '../with-temporal.ts';
import { findMergedFiles, kubeconfigFiles } from './files.ts';
import { mergeKubeconfig } from './merge.ts';
import { refuseOverwrite, writePrivateFile } from './private-file.ts';
import { entryName } from './remove.ts';
import { isKubeconfigOf } from './renewable.ts';

export type KubeconfigFlags = {
  readonly filename?: string;
  readonly merge?: true;
  readonly keepContext?: true;
  readonly user?: string;
  readonly group?: readonly string[];
  readonly tenant?: string;
  readonly ttl?: number;
  readonly oidc?: true;
};

/** User and lifetime of a kubeconfig's certificate. Without `identity` and `tenant`, it is for a cluster administrator. */
export type KubeconfigHolder = { readonly identity?: ClientIdentity; readonly tenant?: string; readonly ttlMs?: number };

/** Writes a kubeconfig to standard output, to a file that only the user can read, or into the user's own kubeconfig. */
export async function writeKubeconfig(names: readonly string[], flags: KubeconfigFlags): Promise<void> {
  const [name, ...more] = names;
  if (name === undefined || more.length > 0) throw new UsageError({ what: 'name one cluster: slipway get kubeconfig NAME' });
  const holder = holderOf(flags);
  const { filename, merge, keepContext } = flags;
  if (keepContext === true && merge !== true) throw new UsageError({ what: '--keep-context needs --merge' });
  if (filename !== undefined && merge !== true) {
    const isOwn = isKubeconfigOf((entry) => entry === entryName(name));
    refuseOverwrite(filename, isOwn, ['or add --merge, to add the cluster to a kubeconfig']);
  }
  const files = filename === undefined ? kubeconfigFiles() : [filename];
  const issued = await withTemporal(async (session) => {
    const state = await fetchCluster(session, name);
    if (flags.oidc !== true || state.desired.oidc?.clientSecret !== undefined) {
      for (const file of merge === true ? findMergedFiles(files, entryName(name)) : [filename]) await keepOutOfGit(file);
    }
    const lacking = holder.tenant === undefined ? [] : lackingIsolation(state.desired);
    if (lacking.length > 0) {
      writeStory(`Warning: tenants of cluster ${name} lack ${lacking.join(' and ')} until you apply its manifest again`);
    }
    const asked = flags.oidc === true ? fetchOidcKubeconfig(session, state) : issueKubeconfig(session, state, holder);
    const [kubeconfig] = await Promise.all([asked, tellWayToApi(session, state)]);
    return kubeconfig;
  });
  if (merge === true) {
    return tellMerged(await mergeKubeconfig({ issued, files, keepContext: keepContext === true }), keepContext === true);
  }
  if (filename === undefined) return writeData(issued);
  writePrivateFile(filename, issued);
  return writeStory(`wrote ${filename} (mode 0600)`);
}

/** Issues an administrator's kubeconfig. It passes through Temporal encrypted to a key that only this process has. */
export async function fetchKubeconfig(session: TemporalSession, name: string, reason: string): Promise<string> {
  return issueKubeconfig(session, await fetchCluster(session, name), { reason });
}

/**
 * Issues an administrator's kubeconfig that needs nothing more from Slipway.
 * @throws ConflictError if the API server has not accepted its rights
 */
export async function fetchGrantedKubeconfig(session: TemporalSession, state: ClusterState): Promise<string> {
  const { name } = state.identity;
  await tellWayToApi(session, state);
  return issueKubeconfig(session, state, {}, (_id, why) => {
    throw new ConflictError({
      what: `cluster ${name} has not accepted the rights of a new kubeconfig: ${why}`,
      unchanged: 'Slipway still manages the cluster, and no file was written',
      next: [`slipway describe cluster ${name}`],
    });
  });
}

/** Says how kubectl reaches an API server in another network. The kubeconfig names no proxy, because its user may need none. */
async function tellWayToApi(session: TemporalSession, state: ClusterState): Promise<void> {
  const { identity, machines } = state;
  if (machines.every(({ ssh }) => ssh === undefined)) return;
  const entries = await askInventory(session, 'listHosts', {});
  const [jumpHost] = findApiHosts(entries, identity).flatMap((host) => host.jumpHost ?? []);
  const isBastion = entries.some(({ host }) => host.ordered?.isBastion === true && host.hostKey === jumpHost?.hostKey);
  const controlPlane = findApiHosts(
    entries.filter(({ claim }) => claim?.machine !== undefined),
    identity,
  ).find(hasSecondNetwork);
  if (controlPlane !== undefined && !isBastion) return tellWayThroughHost(state, controlPlane);
  if (jumpHost === undefined) return;
  writeStory(
    isBastion
      ? "If kubectl cannot reach the endpoint, open a tunnel through the bastion, as its image's default user with the key of its sshKeyName:"
      : `The API server is behind jump host ${describeJumpHost(jumpHost)}. From outside its network, open a tunnel for kubectl:`,
  );
  tellTunnel(identity.name, isBastion ? { ...jumpHost, user: 'USER' } : jumpHost);
}

function tellWayThroughHost({ identity, desired }: ClusterState, host: Host): void {
  // Only Slipway has the key of a provisioner's user.
  const [user, as] = host.ordered === undefined ? [host.user, ''] : ['USER', ", as one of the manifest's users"];
  writeStory(`If kubectl cannot reach the endpoint in the Nodes' network, open a tunnel through a control plane${as}:`);
  tellTunnel(identity.name, { ...host, user });
  if (host.jumpHost !== undefined) return;
  const server = shellWord(`https://${describeAddress({ host: host.address, port: desired.network.apiServerPort })}`);
  writeStory("Or, if the host's firewall allows it, use its API server directly:");
  writeStory(`  kubectl config set-cluster slipway-${identity.name} --server ${server} --tls-server-name kubernetes`);
}

function tellTunnel(cluster: string, { address, port, user, jumpHost }: Pick<Host, 'address' | 'port' | 'user' | 'jumpHost'>): void {
  const jump = jumpHost === undefined ? '' : `-J ${shellWord(describeJumpHost(jumpHost))} `;
  writeStory(`  ssh -fN -D 1080 ${jump}${port === DEFAULT_HOST.port ? '' : `-p ${port} `}${user}@${address}`);
  writeStory(`  kubectl config set-cluster slipway-${cluster} --proxy-url socks5://localhost:1080`);
}

async function issueKubeconfig(
  session: TemporalSession,
  state: ClusterState,
  holder: KubeconfigHolder & { readonly reason?: string },
  onPending = (id: string, why: string) =>
    writeStory(`Warning: kubeconfig ${id} gets its rights later, when the API server accepts them: ${why}`),
): Promise<string> {
  const { publicKey: recipient, privateKey } = createSealingKeyPair();
  const { sealed, id, pending } = await runWorkflow(session, {
    type: 'issueKubeconfig',
    idPrefix: `${clusterWorkflowId(state.identity.name)}/kubeconfig`,
    input: { cluster: accessTo(state), recipient, ...currentCaller(), ...holder },
  });
  if (pending !== undefined) onPending(id, pending);
  return Buffer.from(unseal(privateKey, sealed, 'kubeconfig')).toString('utf8');
}

/** @throws ConflictError if the cluster has no ClusterLogin */
async function fetchOidcKubeconfig(session: TemporalSession, state: ClusterState): Promise<string> {
  const { name, oidc } = state.desired;
  if (oidc === undefined) {
    throw new ConflictError({
      what: `cluster ${name} has no login by OIDC`,
      next: ['add a ClusterLogin to its manifest (docs/access.md)'],
    });
  }
  const [idPrefix, input] = [`${clusterWorkflowId(name)}/kubeconfig`, { cluster: accessTo(state), oidc }];
  const unchanged = 'nothing was changed';
  if (oidc.clientSecret === undefined) return runWorkflow(session, { type: 'renderOidcKubeconfig', idPrefix, input, unchanged });
  const { publicKey: recipient, privateKey } = createSealingKeyPair();
  const sealed = await runWorkflow(session, { type: 'sealOidcKubeconfig', idPrefix, input: { ...input, recipient }, unchanged });
  return Buffer.from(unseal(privateKey, sealed, 'kubeconfig')).toString('utf8');
}

/**
 * Returns a cluster's identity and network addresses, which the worker needs to reach its API server.
 * @throws ConflictError if the cluster has no network yet
 */
export function accessTo(state: ClusterState): ClusterAccessReference {
  const { identity, allocation } = state;
  if (allocation !== undefined) return { identity, allocation };
  throw new ConflictError({
    what: `cluster ${identity.name} has no network yet: it is ${state.phase}`,
    next: [`slipway watch cluster ${identity.name}`],
  });
}

/**
 * Returns the user for whom to make a certificate.
 * @throws UsageError for a user or group that is not allowed; the worker refuses it as well
 */
function holderOf(flags: KubeconfigFlags): KubeconfigHolder {
  const { tenant, group = [], ttl } = flags;
  const ofCertificate = (['user', 'group', 'tenant', 'ttl'] as const).find((flag) => flags[flag] !== undefined);
  if (flags.oidc === true && ofCertificate !== undefined) {
    throw new UsageError({ what: `--${ofCertificate} does not apply to --oidc, because the identity provider decides that` });
  }
  const wrong = tenant === undefined ? undefined : checkName(TENANT_NAME_LENGTH)(tenant);
  if (wrong !== undefined) {
    throw new UsageError({ what: `--tenant: ${wrong.message}`, unchanged: 'no certificate was issued', next: [wrong.expected] });
  }
  const user = flags.user ?? (tenant !== undefined && group.length > 0 ? tenantAdmin(tenant) : undefined);
  if (user === undefined && group.length > 0) {
    throw new UsageError({ what: '--group needs --user, because a certificate is issued to a user' });
  }
  const identity = user === undefined ? undefined : { user, groups: [...new Set(group)] };
  const problem = identity === undefined ? undefined : findIdentityProblem(identity);
  if (problem !== undefined) {
    throw new UsageError({
      what: problem,
      unchanged: 'no certificate was issued',
      next: [
        'leave out --user and --group for an administrator of the cluster',
        'if RBAC itself is broken: /etc/kubernetes/super-admin.conf on a control-plane machine (slipway ssh MACHINE)',
      ],
    });
  }
  const tooLong = ttl === undefined ? undefined : findLifetimeProblem(ttl);
  if (tooLong !== undefined) throw new UsageError({ what: `--ttl: ${tooLong}`, unchanged: 'no certificate was issued' });
  return defined({ identity, tenant, ttlMs: ttl });
}

function tellMerged({ files, context }: { readonly files: readonly string[]; readonly context: string }, keptContext: boolean): void {
  writeStory(`merged context ${context} into ${files.join(', ')} (mode 0600)`);
  writeStory(
    keptContext ? `current-context is unchanged; to use this cluster: kubectl --context ${context}` : `current-context is ${context}`,
  );
}
