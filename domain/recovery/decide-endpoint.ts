import { defined } from '../../api/defined.ts';
import type { DesiredEndpoint } from '../../api/desired-cluster.ts';
import { defaultRouterID } from '../../api/own-endpoint.ts';
import type { CheckedSource } from './checked-backup.ts';

/** The values of --control-plane-endpoint and --load-balancer-host. The port defaults to that of the backed-up cluster. */
export type EndpointChoice = { readonly host: string; readonly port?: number; readonly loadBalancerHosts?: readonly string[] };

type EndpointRequest = { readonly checked: CheckedSource; readonly allowClone: boolean; readonly endpoint?: EndpointChoice };

export type EndpointDecision = {
  /** `allocate`: Slipway or a provisioner chooses a new address. `keep`: the new cluster takes over the other's endpoint. */
  readonly action: 'allocate' | 'keep' | 'change' | 'refuse';
  /** Undefined: as in the backup's specification. */
  readonly endpoint?: DesiredEndpoint;
  readonly reasons: readonly string[];
};

const flag = '--control-plane-endpoint';
const isAddress = (host: string): boolean => /^[\d.]+$/.test(host);
const refuse = (reason: string): EndpointDecision => ({ action: 'refuse', reasons: [reason] });

/**
 * Decides the endpoint of a cluster that is made from another's backup. It keeps the other's only as the replacement of a cluster that is
 * not managed here, because that cluster's workflow would otherwise reach and change the new one.
 */
export function decideEndpoint({ checked, allowClone, endpoint: choice }: EndpointRequest): EndpointDecision {
  const { backup, source } = checked;
  const { name } = backup.cluster;
  const old = backup.desired.endpoint;
  const mayKeep = !allowClone && source.standing === 'unknown';
  const keep = { action: 'keep', reasons: [`it takes over the endpoint ${source.endpoint} of cluster ${name}`] } as const;
  if (source.poolWithEndpoint !== undefined) {
    if (mayKeep && choice === undefined) return keep;
    return refuse(
      `pool ${source.poolWithEndpoint} gives every cluster the address of cluster ${name}: remove endpointFloatingIP and endpointFixedIP from its parameters with slipway host import -f FILE`,
    );
  }
  if (old?.host === undefined) {
    return choice === undefined
      ? { action: 'allocate', reasons: [] }
      : refuse(`cluster ${name} names no endpoint, so the new cluster gets its own address anyway: leave out ${flag}`);
  }
  if (choice === undefined) {
    if (mayKeep) return keep;
    const orDelete = allowClone
      ? ''
      : `. To take over the endpoint instead, first run slipway delete cluster ${name}, which keeps the backups`;
    return refuse(
      `the new cluster needs an endpoint of its own, because ${source.endpoint} belongs to cluster ${name}: ${advise(checked)}${orDelete}`,
    );
  }
  const { host, port = old.port, loadBalancerHosts: hosts } = choice;
  const problem = (mayKeep ? undefined : whyShared(checked, { host, port })) ?? whyUnusable(checked, { ...choice, port });
  if (problem !== undefined) return refuse(`${problem}: ${advise(checked)}`);
  // Two keepalived clusters in one network must not share a router ID.
  const usual = defaultRouterID(host);
  const virtualRouterID = !mayKeep && usual === (old.loadBalancer ?? old.onControlPlanes)?.virtualRouterID ? (usual % 255) + 1 : usual;
  return {
    action: 'change',
    endpoint: {
      host,
      port,
      ...defined({
        ordered: old.ordered,
        onControlPlanes: old.onControlPlanes && { virtualRouterID },
        loadBalancer: hosts && { hosts, virtualRouterID },
      }),
    },
    reasons: [
      `its endpoint is https://${host}:${port}, ${hosts === undefined ? describeServer(checked) : `on ${hosts.join(' and ')} with virtualRouterID ${virtualRouterID}`}`,
      `Helm values, ClusterResourceSets and other objects keep the addresses of cluster ${name}, so a DaemonSet of kube-vip or MetalLB would announce them`,
    ],
  };
}

/** Another port is enough only on a load balancer of the owner. Any other kind of endpoint would announce the address a second time. */
function whyShared({ backup, source }: CheckedSource, { host, port }: Required<Pick<EndpointChoice, 'host' | 'port'>>): string | undefined {
  const old = backup.desired.endpoint;
  const isAnnounced = (source.announced ?? old?.loadBalancer ?? old?.ordered) !== undefined;
  const isShared = host === source.announced?.address || (host === old?.host && (isAnnounced || port === old.port));
  return isShared ? `${host} is the endpoint of cluster ${backup.cluster.name}` : undefined;
}

function whyUnusable(
  { backup, source: { announced } }: CheckedSource,
  { host, port, loadBalancerHosts }: EndpointChoice,
): string | undefined {
  const old = backup.desired.endpoint;
  if (old?.loadBalancer !== undefined) {
    if (loadBalancerHosts === undefined) return "Slipway's load balancer needs hosts";
    return isAddress(host) ? undefined : "Slipway's load balancer cannot hold a DNS name";
  }
  if (loadBalancerHosts !== undefined) {
    return `cluster ${backup.cluster.name} has no loadBalancer.hosts, so --load-balancer-host does not apply`;
  }
  if (announced === undefined) return undefined;
  if (announced.address === undefined) return "Slipway cannot find kube-vip's address in the control plane's files";
  if (port !== old?.port) return `the control planes serve the endpoint themselves, on port ${old?.port}`;
  return isAddress(announced.address) && !isAddress(host) ? 'the control planes announce an address, not a DNS name' : undefined;
}

function advise({ backup, source: { announced } }: CheckedSource): string {
  const old = backup.desired.endpoint;
  const unused = `give ${flag} with an unused IPv4 address of the hosts' network`;
  if (old?.loadBalancer !== undefined) return `${unused}, and --load-balancer-host NAME for each free host that should hold it`;
  if (old?.ordered !== undefined) return `give ${flag} with another DNS name`;
  if (announced === undefined) return `give ${flag} HOST[:PORT] of a load balancer that leads only to the new control planes`;
  return announced.address === undefined ? `write the address into kube-vip's Pod, take a new backup, and ${unused}` : unused;
}

function describeServer({ backup, source: { announced } }: CheckedSource): string {
  if (backup.desired.endpoint?.onControlPlanes !== undefined) return 'which its control planes hold';
  if (announced !== undefined) return `and replaces ${announced.address} in the control plane's files and commands`;
  const pool = backup.desired.endpoint?.ordered?.pool;
  return `which you must point to ${pool === undefined ? 'the new control planes' : `the address that pool ${pool} makes`}`;
}
