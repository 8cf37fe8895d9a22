import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { joinRegistrationOf } from './node-registration.ts';
import { staticPods } from '../rollout/template-parts.ts';
import { KUBELET_FLAGS } from '../../api/kubelet-settings.ts';
import type { Component } from '../../api/validation/arguments.ts';
import { findDifferences } from '../../api/compare/find-differences.ts';

/** What a changed argument does to a running cluster, besides restarting its program. */

/** An argument's name, and its consequence. One without a consequence only tunes its program. The first match counts. */
type Effect = readonly [name: RegExp, consequence?: string];

const ofAll: readonly Effect[] = [
  [/^(v|vmodule|logging-format|log-.*|(contention-)?profiling|kube-api-(qps|burst)|leader-elect-.*-(duration|deadline|period))$/],
  [/^(tls-(min-version|cipher-suites)|cipher-suites)$/, 'clients that lack these versions or ciphers can no longer connect'],
  [/^feature-gates$/, 'Slipway does not know what each gate does to running Pods; objects keep the fields of a gate that is switched off'],
];

const nextTime = 'running Pods stay, but may be refused when they are made again';
const effects: Readonly<Record<Component, readonly Effect[]>> = {
  'kube-apiserver': [
    [/^(audit-.*|event-ttl|max-.*requests-inflight|(min-)?request-timeout|goaway-chance|watch-cache.*|shutdown-.*|tracing-config-file)$/],
    [/^(etcd-(prefix|servers-overrides)|encryption-provider-config.*)$/, 'stored objects stay as they are until they are written again'],
    [/^(service-account-issuer|api-audiences)$/, 'tokens that name only a removed value stop working; Pods get new ones within an hour'],
    [/^service-account-.*expiration$/, 'issued tokens keep their lifetime'],
    [/^((en|dis)able-admission-plugins|admission-control.*|allow-privileged)$/, nextTime],
    [/^default-.*-toleration-seconds$/, 'running Pods keep their tolerations'],
    [/^(oidc-.*|authentication-.*|token-auth-file)$/, 'people may have to log in again, and bindings do not follow changed names'],
    [/^authorization-.*$/, 'the rights of all users and Pods change at once'],
    [/^runtime-config$/, 'the objects of an API that is switched off stay stored, but can be neither read nor deleted'],
    [/^service-node-port-range$/, 'Services keep their node ports, also outside the range'],
    [/^(requestheader-.*|proxy-client-.*|enable-aggregator-routing)$/, 'aggregated APIs such as metrics-server may stop answering'],
    [/^(kubelet-.*|egress-selector-config-file)$/, 'kubectl logs and exec fail if the API server no longer reaches or trusts the kubelets'],
    [/^bind-address$/, 'the endpoint and Pods reach the API server only at that address'],
  ],
  'kube-controller-manager': [
    [/^(bind-address|concurrent-.*|horizontal-pod-autoscaler-.*)$/],
    [/^node-cidr-mask-size/, 'running Nodes ignore it, and keep their part of the Pod network'],
    [/^cluster-signing-duration$/, 'issued certificates keep their lifetime'],
    [/^terminated-pod-gc-threshold$/, 'ended Pods beyond that number are deleted with their logs'],
    [/^node-(monitor|startup)-/, 'Nodes count as lost, and lose their Pods, sooner or later than before'],
    [/^controllers$/, 'the objects of a controller that is switched off are no longer looked after'],
  ],
  'kube-scheduler': [[/^bind-address$/], [/^config$/, 'running Pods stay on their Nodes']],
  etcd: [
    [/^(listen-metrics-urls|metrics|snapshot-count|heartbeat-interval|election-timeout|max-(snapshots|wals)|auto-compaction-.*)$/],
    [/^quota-backend-bytes$/, 'etcd refuses all writes while its database is larger than that'],
    [/^max-request-bytes$/, 'larger objects can no longer be changed'],
  ],
  kubelet: [
    [/^(container-log-.*|image-(gc-.*|maximum-gc-age)|registry-.*|event-(qps|burst)|serialize-image-pulls|image-credential-.*)$/],
    [
      /^(max-pods|pods-per-core|(kube|system)-reserved|allowed-unsafe-sysctls|topology-manager-.*)$/,
      'the restarted kubelet ends Pods that no longer fit',
    ],
    [/^eviction-/, 'Pods are evicted at once if a Node is beyond a new threshold'],
    [/^(cluster-dns|resolv-conf|seccomp-default|pod-max-pids|cpu-cfs-quota.*)$/, 'running Pods ignore it until they are made again'],
    [
      /^(reserved-(cpus|memory)|cpu-manager-policy-options)$/,
      'a kubelet with a static policy may not start again; its Machine must then be replaced',
    ],
    [/^(read-only-port|anonymous-auth|authorization-mode|rotate-server-certificates)$/, 'monitoring may lose its access to the kubelet'],
    // These need a new Machine, or count only for one. The plan says so.
    [/^(node-labels|register-.*|(root|cert)-dir|(cpu|memory)-manager-policy|cloud-provider)$/],
  ],
};

const unknown = 'Slipway knows nothing of this argument, and promises nothing for running Pods';

/** Returns the arguments of each program, by its name and, for kubelets, their owner. Includes the fields of kubeletConfiguration. */
function listArguments({ controlPlane, machineDeployments }: DesiredCluster): ReadonlyMap<string, readonly [Component, object]> {
  const { apiServer, controllerManager, scheduler, etcd } = controlPlane.clusterConfiguration;
  const pods = { 'kube-apiserver': apiServer, 'kube-controller-manager': controllerManager, 'kube-scheduler': scheduler, etcd };
  const kubelets = [controlPlane, ...machineDeployments].map((owner) => {
    const fields = Object.entries(owner.bootstrap.kubeletConfiguration ?? {}).map(([field, value]) => [flagOf(field), value]);
    const args: object = { ...Object.fromEntries(fields), ...joinRegistrationOf(owner).kubeletExtraArgs };
    return [`the kubelets of ${owner.name}`, ['kubelet', args]] as const;
  });
  return new Map<string, readonly [Component, object]>([
    ...staticPods.map((pod) => [pod, [pod, pods[pod].extraArgs]] as const),
    ...kubelets,
  ]);
}

const flagOf = (field: string): string =>
  KUBELET_FLAGS[field] ?? field.replace('GC', 'Gc').replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** Returns the consequences of the arguments that differ. */
export function warnOfArguments(before: DesiredCluster, after: DesiredCluster): readonly string[] {
  const old = listArguments(before);
  return [...listArguments(after)].flatMap(([subject, [program, args]]) => {
    const changed = new Set(findDifferences(old.get(subject)?.[1] ?? args, args).map(({ path: [name = ''] }) => name));
    return [...changed].flatMap((name) => {
      const [, consequence] = [...ofAll, ...effects[program]].find(([pattern]) => pattern.test(name)) ?? [name, unknown];
      return consequence === undefined ? [] : `${name} of ${subject}: ${consequence}`;
    });
  });
}

/** Returns why API servers with the new arguments would lock out the Pods or Nodes of the running cluster. */
export function checkAccess(before: DesiredCluster, after: DesiredCluster): string | undefined {
  const [old, next] = [readAccess(before), readAccess(after)];
  const [issuer = ''] = old.issuers;
  if (!next.issuers.includes(issuer)) {
    return `the API server's service-account-issuer would void the tokens of all running Pods. Repeat the argument, with ${issuer} as its second value; that can go a day later`;
  }
  if (!old.audiences.some((audience) => next.audiences.includes(audience))) {
    return `the API server's api-audiences would void the tokens of all running Pods. Add ${old.audiences[0]} to it; that can go a day later`;
  }
  const lost = next.modes.includes('AlwaysAllow')
    ? []
    : ['Node', 'RBAC'].filter((mode) => old.modes.includes(mode) && !next.modes.includes(mode));
  return lost.length === 0
    ? undefined
    : `the API server's authorization-mode would take their rights from kubelets or Pods. It replaces kubeadm's list, so keep ${lost.join(' and ')} in it`;
}

function readAccess({ controlPlane, network }: DesiredCluster) {
  const { extraArgs: args } = controlPlane.clusterConfiguration.apiServer;
  const items = (name: string) => (args[name] === undefined ? undefined : [args[name]].flat().flatMap((value) => value.split(',')));
  const issuers = [args['service-account-issuer'] ?? `https://kubernetes.default.svc.${network.serviceDomain}`].flat();
  return { issuers, audiences: items('api-audiences') ?? issuers, modes: items('authorization-mode') ?? ['Node', 'RBAC'] };
}
