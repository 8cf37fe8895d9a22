import { z } from 'zod';
import { probeImage } from '../../../api/versions.mjs';
import { quote } from '../../../domain/kubeadm/quote.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import type { Kubectl } from '../../e2e/harness/kubectl.ts';
import { until } from '../../e2e/harness/until.ts';

/**
 * Measures what Pods notice of a lost host. Uses only kubectl and Docker, so it works with a cluster of any release. Requests start in the
 * hosts' containers and need no API server. All times are epoch milliseconds of this computer, whose clock the containers share.
 */

/** A Node, and the container that is its host. */
export type NodeHost = { readonly node: string; readonly container: string };

/** Finds each Node's container by its address. */
export async function findNodeHosts(
  kubectl: Kubectl,
  hosts: readonly { readonly name: string; readonly address: string }[],
): Promise<readonly NodeHost[]> {
  const columns = '{range .items[*]}{.metadata.name} {.status.addresses[?(@.type=="InternalIP")].address}{"\\n"}{end}';
  const lines = (await kubectl('get', 'nodes', '-o', `jsonpath=${columns}`)).trim().split('\n');
  return lines.map((line) => {
    const [node = '', address] = line.split(' ');
    const container = hosts.find((host) => host.address === address)?.name;
    if (container === undefined) throw new Error(`no host has the address ${address} of Node ${node}`);
    return { node, container };
  });
}

/** `answer` is undefined if the request failed. */
type Request = { readonly at: number; readonly answer?: string };

const answerWithinSeconds = 2;

/** Requests a URL from a host four times a second, for 15 minutes at most. A request that hangs does not delay the next. */
async function startRequests(container: string, name: string, url: string) {
  const [log, flag] = [`/tmp/${name}.log`, `/tmp/${name}.on`];
  const curl = `curl --silent --fail --noproxy '*' --max-time ${answerWithinSeconds} ${quote(url)}`;
  const loop = `for _ in $(seq 3600); do [ -e ${flag} ] || break; echo "\${EPOCHREALTIME/,/.} $(${curl})" >>${log} & sleep 0.25; done`;
  await readInside(container, `: >${log}; touch ${flag}; setsid bash -c ${quote(loop)} >/dev/null 2>&1 &`);
  return {
    read: async (): Promise<readonly Request[]> => {
      const lines = (await readInside(container, `sort -n ${log}`)).split('\n').filter((line) => line !== '');
      return lines.map((line) => {
        const [seconds, answer = ''] = line.split(' ');
        return { at: Math.round(Number(seconds) * 1000), ...(answer !== '' && { answer }) };
      });
    },
    stop: () => readInside(container, `rm -f ${flag}`),
  };
}

/** `failedAt` has the start of each lookup that got no answer. */
export type DnsReport = { readonly node: string; readonly asked: number; readonly failedAt: readonly number[] };

/** Starts a Pod on each of these Nodes that looks up a Service's name, with no retry. Leave out the Node that will be lost. */
export async function startDnsProbers(kubectl: Kubectl, nodes: readonly NodeHost[]) {
  // The resolver waits longer than curl, so a lookup fails if either of its two queries is lost.
  const options = [
    { name: 'attempts', value: '1' },
    { name: 'timeout', value: String(answerWithinSeconds + 1) },
  ];
  const start = async ({ node, container }: NodeHost) => {
    const pod = `dns-prober-${node}`;
    const spec = { nodeName: node, terminationGracePeriodSeconds: 1, tolerations: [{ operator: 'Exists' }], dnsConfig: { options } };
    await kubectl('run', pod, `--image=${probeImage}`, `--overrides=${JSON.stringify({ spec })}`);
    await until(`Pod ${pod}`, () => kubectl('wait', `pod/${pod}`, '--for=condition=Ready'), { timeoutMs: 180_000 });
    const address = await kubectl('get', 'pod', pod, '-o', 'jsonpath={.status.podIP}');
    const requests = await startRequests(container, pod, `http://${address}:8080/resolve?name=kubernetes.default.svc.cluster.local.`);
    await until(`DNS on ${node}`, async () => (await requests.read()).at(-1)?.answer, { everyMs: 1000, timeoutMs: 120_000 });
    return { node, pod, ...requests };
  };
  const probers = await Promise.all(nodes.map(start));
  return {
    /** Reports the lookups that began after `since` and have ended. */
    report: (since: number): Promise<readonly DnsReport[]> =>
      Promise.all(
        probers.map(async ({ node, read }) => {
          const requests = (await read()).filter(({ at }) => at >= since);
          return { node, asked: requests.length, failedAt: requests.filter(({ answer }) => answer === undefined).map(({ at }) => at) };
        }),
      ),
    async stop(): Promise<void> {
      await Promise.all(probers.map(({ stop }) => stop()));
      await kubectl('delete', 'pods', ...probers.map(({ pod }) => pod));
    },
  };
}

const identity = z.object({ hostname: z.string() });

/** Starts a Deployment whose only Pod runs on Node `on`, and requests its Service from the host of another Node. */
export async function startOnlyPod(
  kubectl: Kubectl,
  { on, from, name = 'only-pod' }: { readonly on: string; readonly from: NodeHost; readonly name?: string },
) {
  await kubectl('create', 'deployment', name, `--image=${probeImage}`, '--port=8080', '--replicas=0');
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [on] }] };
  const affinity = { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] } };
  await kubectl('patch', 'deployment', name, '--patch', JSON.stringify({ spec: { replicas: 1, template: { spec: { affinity } } } }));
  await kubectl('expose', 'deployment', name);
  const address = await kubectl('get', 'service', name, '-o', 'jsonpath={.spec.clusterIP}');
  const requests = await startRequests(from.container, name, `http://${address}:8080/`);
  const findAnswer = async (isWanted: (pod: string) => boolean) =>
    (await requests.read())
      .flatMap(({ at, answer }) => (answer === undefined ? [] : { at, pod: identity.parse(JSON.parse(answer)).hostname }))
      .find(({ pod }) => isWanted(pod));
  const first = await until(`Deployment ${name}`, () => findAnswer(() => true), { everyMs: 1000, timeoutMs: 180_000 });
  const node = await kubectl('get', 'pod', first.pod, '-o', 'jsonpath={.spec.nodeName}');
  if (node !== on) throw new Error(`the scheduler has put Pod ${first.pod} on ${node}, not on ${on}`);
  return {
    /** Waits until another Pod of the Deployment answers, and returns the start of the first request that it answered. */
    async servesAgainAt(timeoutMs = 600_000): Promise<number> {
      return (await until(`another Pod of ${name}`, () => findAnswer((pod) => pod !== first.pod), { everyMs: 2000, timeoutMs })).at;
    },
    async stop(): Promise<void> {
      await requests.stop();
      await kubectl('delete', `deployment/${name}`, `service/${name}`, '--wait=false');
    },
  };
}
