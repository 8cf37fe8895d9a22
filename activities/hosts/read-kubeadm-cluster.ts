import { parse } from 'yaml';
import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import { isMap } from '../../api/read/manifest-document.ts';
import { partMark } from '../../domain/hosts/kubeadm-look-scripts.ts';
import type { KubeadmCluster, KubeadmNode, Workload } from '../../domain/recovery/adopt-kubeadm/facts.ts';
import type { EtcdMember } from '../../domain/quorum/etcd-member.ts';
import { parseAnswering, parseMembers, parseStatuses } from '../etcd/etcdctl-output.ts';

const effects = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'] as const;

const nodeList = z.object({
  items: z.array(
    z.object({
      metadata: z.object({
        name: z.string(),
        uid: z.string(),
        creationTimestamp: z.string(),
        labels: z.record(z.string(), z.string()).default({}),
        annotations: z.record(z.string(), z.string()).default({}),
      }),
      spec: z.object({ taints: z.array(z.object({ key: z.string(), value: z.string().optional(), effect: z.enum(effects) })).default([]) }),
      status: z.object({
        addresses: z.array(z.object({ type: z.string(), address: z.string() })).default([]),
        conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
        nodeInfo: z.object({ kubeletVersion: z.string(), containerRuntimeVersion: z.string() }),
      }),
    }),
  ),
});
const configMap = z.object({ data: z.record(z.string(), z.string()).default({}) });

/** Parses the output of readClusterScript. Returns undefined if the script did not finish. */
export function readKubeadmCluster(stdout: string): Omit<KubeadmCluster, 'toldBy'> | undefined {
  const parts = splitParts(stdout);
  if (!parts.has('end')) return undefined;
  const part = (name: string): string => parts.get(name) ?? '';
  const { mode } = readConfiguration(part('proxy'), 'config.conf');
  return {
    // The ConfigMap may have outlived its DaemonSet.
    ...(part('proxy-pod').trim() !== '' && { proxy: { pod: JSON.parse(part('proxy-pod')), ...(typeof mode === 'string' && { mode }) } }),
    configuration: readConfiguration(part('kubeadm'), 'ClusterConfiguration'),
    kubelet: readConfiguration(part('kubelet'), 'kubelet'),
    nodes: nodeList.parse(JSON.parse(part('nodes'))).items.map(readNode),
    members: readMembers(part),
    workloads: part('workloads').split('\n').flatMap(readWorkload),
    hasAdministrators: part('administrators').trim() !== '',
  };
}

function splitParts(stdout: string): ReadonlyMap<string, string> {
  const [, ...parts] = `\n${stdout}`.split(`\n${partMark}`);
  return new Map(parts.map((part) => [part.slice(0, part.indexOf('\n')), part.slice(part.indexOf('\n') + 1)]));
}

/** Reads a kubeadm configuration file from a ConfigMap. Returns {} if there is none. */
function readConfiguration(json: string, key: string): Readonly<Record<string, unknown>> {
  if (json.trim() === '') return {};
  const value: unknown = parse(configMap.parse(JSON.parse(json)).data[key] ?? '');
  return isMap(value) ? value : {};
}

type Item = z.output<typeof nodeList>['items'][number];

function readNode({ metadata, spec, status }: Item): KubeadmNode {
  const { name, uid, creationTimestamp, labels, annotations } = metadata;
  const address = status.addresses.find(({ type, address: text }) => type === 'InternalIP' && /^[\d.]+$/.test(text))?.address;
  return {
    name,
    uid,
    version: status.nodeInfo.kubeletVersion,
    createdAt: new Date(creationTimestamp).getTime(),
    isControlPlane: 'node-role.kubernetes.io/control-plane' in labels,
    isReady: status.conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True'),
    runtime: status.nodeInfo.containerRuntimeVersion,
    labels,
    taints: spec.taints.map(({ key, value, effect }) => ({ key, ...defined({ value }), effect })),
    ...defined({ address, clusterApi: annotations['cluster.x-k8s.io/cluster-name'] }),
  };
}

function readMembers(part: (name: string) => string): readonly EtcdMember[] {
  if (part('members').trim() === '') return [];
  const [answering, statuses] = [parseAnswering(part('health')), parseStatuses(part('status'))];
  return parseMembers(part('members')).map(({ clientUrls, ...member }) => ({
    ...member,
    healthy: clientUrls.some((url) => answering.has(url)),
    ...defined({ version: statuses.get(member.id)?.version }),
  }));
}

/** Parses a line like "DaemonSet   kube-system   kube-proxy   registry.k8s.io/kube-proxy:v1.34.4". */
function readWorkload(line: string): readonly Workload[] {
  const [kind, namespace, name, images = ''] = line.trim().split(/\s+/);
  return kind === undefined || namespace === undefined || name === undefined ? [] : [{ kind, namespace, name, images: images.split(',') }];
}
