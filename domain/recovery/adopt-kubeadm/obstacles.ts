import { checkSkew, compareVersions } from '../../../api/validation/versions.ts';
import { describeAddress } from '../../network/reach.ts';
import { describeFault, isSound } from '../../quorum/etcd-member.ts';
import type { ClusterIdentity } from '../../state/identity.ts';
import { unknownReason } from '../../version/known-versions.ts';
import { readVersion } from '../../version/minors.ts';
import { endpointOf, partOf } from './endpoint.ts';
import type { KubeadmCluster, KubeadmFacts, KubeadmHost, KubeadmNode, SeenHost } from './facts.ts';

/** Why a cluster cannot be adopted in its current state, and how its owner can solve it. */
export type Obstacle = { readonly message: string; readonly next: string };

export type Installation = {
  /**
   * Kubernetes versions that Machines can be created with here, for example "v1.34.4". Other patch releases of these
   * minor versions can be built.
   */
  readonly versions: readonly string[];
  /** UID of the cluster for which an interrupted adoption has claimed hosts. Undefined: there was none. */
  readonly uid?: ClusterIdentity['uid'];
};

const standardFolders: Readonly<Record<'certificatesDir' | 'dataDir', string>> = {
  certificatesDir: '/etc/kubernetes/pki',
  dataDir: '/var/lib/etcd',
};

/** Returns all obstacles at once. Empty: the cluster can be adopted. */
export function findObstacles(facts: KubeadmFacts, installation: Installation): readonly Obstacle[] {
  const { hosts, cluster } = facts;
  const ofHosts = [...hosts.flatMap((host) => hostObstacles(host, installation)), ...mixedClusters(hosts)];
  if (cluster === undefined) return [...ofHosts, ...explainSilence(facts, ofHosts)];
  return [
    ...ofHosts,
    ...nodeObstacles(cluster, hosts),
    ...controlPlaneObstacles(cluster, hosts),
    ...etcdObstacles(cluster, hosts),
    ...versionObstacles(cluster, installation),
    ...endpointObstacles(facts, cluster),
  ];
}

function hostObstacles({ name, claim, seen }: KubeadmHost, { uid }: Installation): readonly Obstacle[] {
  if ('failure' in seen) return [{ message: `host ${name}: ${seen.failure.message}`, next: seen.failure.next }];
  const isOwn = claim !== undefined && claim.cluster.uid === uid;
  const tools = seen.otherTools.filter((tool) => !isOwn || tool !== 'another Slipway');
  return [
    ...(claim === undefined || isOwn
      ? []
      : [
          {
            message: `host ${name} is ${claim.machine === undefined ? 'the endpoint' : `Machine ${claim.machine}`} of cluster ${claim.cluster.name}, which is under management`,
            next: `slipway describe cluster ${claim.cluster.name}`,
          },
        ]),
    ...(tools.length === 0
      ? []
      : [
          {
            message: `host ${name} is managed by ${tools.join(' and ')}: two would change it`,
            next: `Name hosts of a plain kubeadm cluster, or uninstall ${tools.join(' and ')} there if it is only a leftover.`,
          },
        ]),
    ...(seen.node === undefined && tools.length === 0
      ? [
          {
            message: `host ${name} belongs to no cluster: there is no kubelet with a certificate`,
            next: 'Leave the host out; it stays free for a new Machine.',
          },
        ]
      : []),
  ];
}

function mixedClusters(hosts: readonly KubeadmHost[]): readonly Obstacle[] {
  const known = hosts.flatMap(({ name, seen }) =>
    'failure' in seen || seen.authority === undefined ? [] : [{ name, authority: seen.authority }],
  );
  const clusters = [...Map.groupBy(known, ({ authority }) => authority).values()].map((own) => own.map(({ name }) => name).join(', '));
  return clusters.length < 2
    ? []
    : [
        {
          message: `the hosts belong to ${clusters.length} clusters with different certificate authorities: ${clusters.join(' | ')}`,
          next: 'Take the clusters over one after the other.',
        },
      ];
}

/** Returns the obstacle to adoption if no control plane has reported facts about the cluster. */
function explainSilence({ hosts, unanswered }: KubeadmFacts, known: readonly Obstacle[]): readonly Obstacle[] {
  if (unanswered !== undefined) {
    return [
      {
        message: `the API server does not answer: ${unanswered}`,
        next: 'On that host: sudo kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes. What has expired there: sudo kubeadm certs check-expiration',
      },
    ];
  }
  return known.length >= hosts.length
    ? []
    : [
        {
          message: "none of the hosts is a control plane, and only a control plane has the cluster's configuration",
          next: 'Name a control plane as well: --host NAME',
        },
      ];
}

function nodeObstacles({ nodes }: KubeadmCluster, hosts: readonly KubeadmHost[]): readonly Obstacle[] {
  const lent = new Set(hosts.flatMap(({ seen }) => ('failure' in seen ? [] : (seen.node ?? []))));
  const unlent = nodes.filter(({ name }) => !lent.has(name));
  const managers = [...new Set(nodes.flatMap(({ clusterApi }) => clusterApi ?? []))];
  return [
    ...unlent.map(({ name, address = '' }) => ({
      message: `Node ${name} (${address || 'without an address'}) is on no host of the inventory`,
      next: `slipway host add ${address || 'ADDRESS'}`,
    })),
    ...nodes
      .filter(({ address }) => address === undefined)
      .map(({ name }) => ({ message: `Node ${name} has no IPv4 address`, next: 'IPv6-only clusters cannot be taken over.' })),
    ...nodes
      .filter(({ isReady }) => !isReady)
      .map(({ name }) => ({
        message: `Node ${name} is not ready: it would be remediated as soon as the cluster is taken over`,
        next: `Bring the Node back, or delete it. To see why it is not ready: kubectl describe node ${name}`,
      })),
    ...managers.map((name) => ({
      message: `Cluster API manages its Nodes, as cluster ${name}, and would conflict with Slipway`,
      next: 'Keep managing the cluster with Cluster API, or detach it from there first.',
    })),
  ];
}

function controlPlaneObstacles(
  { nodes, configuration, hasAdministrators }: KubeadmCluster,
  hosts: readonly KubeadmHost[],
): readonly Obstacle[] {
  const seen = controlPlanesOf(hosts);
  const count = nodes.filter(({ isControlPlane }) => isControlPlane).length;
  const missing = seen.flatMap(({ name, controlPlane: { missingKeys } }) =>
    missingKeys.length === 0 ? [] : [`host ${name} lacks ${missingKeys.join(', ')}`],
  );
  const accounts = new Set(seen.map(({ controlPlane: { serviceAccounts } }) => serviceAccounts));
  const { certificatesDir } = configuration;
  return [
    ...(Object.keys(configuration).length === 0
      ? [
          {
            message:
              'its configuration is not in the cluster (ConfigMap kube-system/kubeadm-config), from which kubeadm makes each new Machine',
            next: 'On a control plane, with the file that it was made from: sudo kubeadm init phase upload-config all --config FILE',
          },
        ]
      : []),
    ...(missing.length === 0
      ? []
      : [
          {
            message: `keys of its certificate authorities are missing, and no Machine can join without them: ${missing.join('; ')}`,
            next: 'Copy the keys to /etc/kubernetes/pki on that host.',
          },
        ]),
    ...(accounts.size > 1
      ? [
          {
            message: 'its control planes have different service-account keys (sa.pub)',
            next: 'Give all of them the same sa.key and sa.pub.',
          },
        ]
      : []),
    ...(count > 0 && count % 2 === 0
      ? [
          {
            message: `it has ${count} control planes: an even number tolerates no more failures than the odd number below it`,
            next: `Add one (kubeadm join --control-plane), or remove one.`,
          },
        ]
      : []),
    ...(hasAdministrators
      ? []
      : [
          {
            message: 'the group kubeadm:cluster-admins, which Slipway uses to access the cluster, has no permissions',
            next: 'kubectl create clusterrolebinding kubeadm:cluster-admins --clusterrole=cluster-admin --group=kubeadm:cluster-admins',
          },
        ]),
    ...otherFolder('certificatesDir', certificatesDir),
  ];
}

function etcdObstacles({ configuration, nodes, members }: KubeadmCluster, hosts: readonly KubeadmHost[]): readonly Obstacle[] {
  const etcd = partOf(configuration, 'etcd');
  const elsewhere = controlPlanesOf(hosts).filter(({ controlPlane }) => !controlPlane.hasEtcd);
  if ('external' in etcd || elsewhere.length > 0) {
    return [
      {
        message: 'its etcd is not on its control planes: Slipway would neither back it up nor remediate it',
        next: 'Only clusters whose control planes have an etcd member each can be taken over.',
      },
    ];
  }
  const strangers = members.filter((member) => !nodes.some(({ name, isControlPlane }) => isControlPlane && name === member.name));
  return [
    ...otherFolder('dataDir', partOf(etcd, 'local')['dataDir']),
    ...members
      .filter((member) => !isSound(member) && !strangers.includes(member))
      .map((member) => ({
        message: `etcd's ${describeFault(member)}`,
        next: 'Restore that member first: without it, the next failure may cost etcd its majority.',
      })),
    ...strangers.map(({ name, id }) => ({
      message: `etcd has a member ${name || id} that belongs to none of the control planes`,
      next: `Remove it: etcdctl member remove ${id}`,
    })),
  ];
}

function otherFolder(field: keyof typeof standardFolders, folder: unknown): readonly Obstacle[] {
  const standard = standardFolders[field];
  return folder === undefined || folder === '' || folder === standard
    ? []
    : [
        {
          message: `its ${field} is ${typeof folder === 'string' ? folder : 'unknown'}: Slipway looks for it in ${standard}`,
          next: `Move it to ${standard}.`,
        },
      ];
}

function versionObstacles({ nodes }: KubeadmCluster, { versions }: Installation): readonly Obstacle[] {
  const ofRole = (isControlPlane: boolean): readonly KubeadmNode[] => nodes.filter((node) => node.isControlPlane === isControlPlane);
  const own = [...new Set(ofRole(true).map(({ version }) => version))].toSorted((a, b) => compareVersions(readVersion(a), readVersion(b)));
  const [controlPlane = '', ...more] = own;
  if (more.length > 0) {
    return [
      {
        message: `its control planes are at ${own.join(' and ')}: an upgrade has not been finished`,
        next: 'Finish the upgrade with kubeadm first.',
      },
    ];
  }
  const unknown = [...new Set(nodes.map(({ version }) => version))].flatMap((version) => unknownReason(version, versions) ?? []);
  return [
    ...unknown.map((message) => ({ message, next: 'First upgrade the cluster with kubeadm to one of these versions.' })),
    ...ofRole(false).flatMap(({ name, version }) => {
      const wrong = checkSkew({ controlPlane, workers: version });
      return wrong === undefined
        ? []
        : [{ message: `Node ${name} is at ${version}: it ${wrong.message}`, next: 'Upgrade the older Nodes with kubeadm.' }];
    }),
  ];
}

function endpointObstacles({ hosts, isReached }: KubeadmFacts, cluster: KubeadmCluster): readonly Obstacle[] {
  const endpoint = endpointOf({ cluster, hosts });
  const controlPlanes = cluster.nodes.filter(({ isControlPlane }) => isControlPlane);
  if (endpoint === undefined) {
    return [
      {
        message: `it has ${controlPlanes.length} control planes and no endpoint (controlPlaneEndpoint)`,
        next: 'Give the cluster an endpoint that reaches all control planes, and set it in ConfigMap kube-system/kubeadm-config.',
      },
    ];
  }
  const owner = controlPlanes.find(({ address }) => address === endpoint.host);
  return [
    ...(owner === undefined || controlPlanes.length < 2
      ? []
      : [
          {
            message: `its endpoint, ${describeAddress(endpoint)}, is the address of ${owner.name} only: if that fails, clients cannot reach the other control planes`,
            next: "Put a load balancer in front of all control planes, and use it as the cluster's controlPlaneEndpoint.",
          },
        ]),
    ...(isReached === true
      ? []
      : [
          {
            message: `its endpoint, ${describeAddress(endpoint)}, cannot be reached from the machine that runs Slipway's worker`,
            next: 'Allow that connection: Slipway reaches the API server at that address.',
          },
        ]),
  ];
}

function controlPlanesOf(
  hosts: readonly KubeadmHost[],
): readonly { readonly name: string; readonly controlPlane: NonNullable<SeenHost['controlPlane']> }[] {
  return hosts.flatMap(({ name, seen }) =>
    'failure' in seen || seen.controlPlane === undefined ? [] : [{ name, controlPlane: seen.controlPlane }],
  );
}
