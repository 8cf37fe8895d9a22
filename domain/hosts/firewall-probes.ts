import { quote } from '../kubeadm/quote.ts';
import { trialPath } from './firewall-scripts.ts';

/** Checks of a cluster's own connections, before and after a host gets other rules. Each opens a new connection. */

/** Whether each check has passed, by a statement such as "the API answers". A check that cannot be made now is left out. */
export type Findings = ReadonlyMap<string, boolean>;

export type ProbedNode = {
  readonly name: string;
  /** Address at which the API server asks the kubelet. */
  readonly address: string;
  readonly isControlPlane: boolean;
  /** Addresses at which the Node's member of etcd expects the others. */
  readonly etcd: readonly string[];
  /** A few addresses of the Pod network that lie on this Node. */
  readonly pods: readonly string[];
};

/** Passes if one of the addresses answers, be it with a refusal. A firewall that drops never answers. */
type Probe = { readonly says: string; readonly from: 'host' | 'pods'; readonly addresses: readonly string[]; readonly port: number };

/** Number of other workers that a worker probes, so that the probes do not grow with the square of the Nodes. */
const neighbours = 8;
/** Pods are not expected to listen here, so no application sees a probe. */
const discardPort = 9;

/** Returns what a Node probes: a control plane all other Nodes, and a worker the control planes and its neighbours. */
export function listProbes(own: ProbedNode, nodes: readonly ProbedNode[]): readonly Probe[] {
  const index = nodes.indexOf(own);
  const others = [...nodes.slice(index + 1), ...nodes.slice(0, index)];
  const targets = others.filter(({ isControlPlane }, place) => own.isControlPlane || isControlPlane || place < neighbours);
  const toKubelet = ({ name, address }: ProbedNode, from: Probe['from']): Probe => ({
    says: `${from === 'pods' ? 'Pods on ' : ''}${own.name} can reach the kubelet of ${name}`,
    from,
    addresses: [address],
    port: 10_250,
  });
  const probes = targets.flatMap((to): readonly Probe[] => [
    toKubelet(to, 'host'),
    toKubelet(to, 'pods'),
    { says: `${own.name} can reach Pods on ${to.name}`, from: 'host', addresses: to.pods, port: discardPort },
    { says: `Pods on ${own.name} can reach Pods on ${to.name}`, from: 'pods', addresses: to.pods, port: discardPort },
    { says: `${own.name} can reach etcd on ${to.name}`, from: 'host', addresses: own.isControlPlane ? to.etcd : [], port: 2380 },
  ]);
  return [toKubelet(own, 'pods'), ...probes].filter(({ addresses }) => addresses.length > 0);
}

/** Runs the probes, asks the API through the endpoint and the host's own etcd, and prolongs the trial of the host's rules. */
export function probeConnectionsScript(probes: readonly Probe[]): string {
  const connect = `said=$(timeout 3 nsenter --target "$1" --net bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$2" "$3" 2>&1) || echo "$said" | grep -q refused && echo "passed=$0"`;
  const lines = probes.flatMap(({ from, addresses, port }, index) => addresses.map((address) => `${index} ${from} ${address} ${port}`));
  return `# shellcheck disable=SC2016
export LC_ALL=C
[ ! -e ${trialPath} ] || { touch -c ${trialPath}; echo passed=trial; }
ask() { timeout 10 kubectl --request-timeout=5s "$@" >/dev/null 2>&1; }
ask --kubeconfig /etc/kubernetes/kubelet.conf get --raw /healthz && echo passed=api &
ask --kubeconfig /dev/null --server http://127.0.0.1:2381 get --raw /health && echo passed=etcd &
pods=$(for pid in $(pgrep -x pause); do [ "$(readlink "/proc/$pid/ns/net")" = "$(readlink /proc/$$/ns/net)" ] || echo "$pid"; done | head -n 2)
[ -z "$pods" ] || echo passed=pods
echo ${quote(lines.join('\n'))} | while read -r index from address port; do
  for pid in $(if [ "$from" = pods ]; then echo "$pods"; else echo $$; fi); do [ -z "$port" ] || echo "$index $pid $address $port"; done
done | xargs -r -P 100 -L 1 sh -c ${quote(connect)}
wait`;
}

/** Parses the output of `probeConnectionsScript` on a Node. */
export function parseProbed(node: string, probes: readonly Probe[], stdout: string) {
  const passed = new Set([...stdout.matchAll(/^passed=(\w+)$/gm)].map(([, name]) => name));
  const findings: Findings = new Map([
    [`${node} can reach the API through the endpoint`, passed.has('api')],
    [`etcd on ${node} is healthy`, passed.has('etcd')],
    ...probes.flatMap(({ says, from }, index) => (from === 'pods' && !passed.has('pods') ? [] : [[says, passed.has(`${index}`)] as const])),
  ]);
  return { findings, isOnTrial: passed.has('trial') };
}

/**
 * Returns the order in which hosts get other rules: workers in waves of 1, 4, 16 …, then the others one at a time, so that bad rules
 * cut off no more than one member of etcd or one load balancer.
 */
export function inWaves<T>(hosts: readonly T[], isWorker: (host: T) => boolean): readonly (readonly T[])[] {
  const [workers, waves]: [T[], T[][]] = [hosts.filter(isWorker), []];
  while (workers.length > 0) waves.push(workers.splice(0, 4 ** waves.length));
  return [...waves, ...hosts.filter((host) => !isWorker(host)).map((host) => [host])];
}
