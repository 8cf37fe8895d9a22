import { setTimeout as delay } from 'node:timers/promises';
import { GeneralError } from '../../client/errors.ts';
import type { Kubectl } from './kubectl.ts';

const namespace = 'slipway-demo';
const serviceName = 'probe.slipway-demo.svc.cluster.local';
const PROOF_TIMEOUT_MS = 120_000;

export type NetworkProof = {
  readonly service: string;
  readonly requests: number;
  /** The Pod that sent the demo's test requests, and the name of its Node. */
  readonly from: { readonly pod: string; readonly node: string };
  /** Names of the machines whose Pods answered the demo's requests. */
  readonly answeredBy: readonly string[];
};

/**
 * Tests the demo cluster's DNS, Services and traffic between Nodes. Deploys a workload, and calls its Service by DNS name from one Pod
 * until Pods on both Nodes have answered.
 * @throws GeneralError if that does not happen within two minutes
 */
export async function proveNetwork(kubectl: Kubectl, workload: string): Promise<NetworkProof> {
  await kubectl(['apply', '-f', workload]);
  await kubectl(['-n', namespace, 'rollout', 'status', 'deployment/probe', '--timeout=180s'], 190_000);
  const pods = await listPods(kubectl);
  const [asker] = pods;
  const nodes = new Set(pods.map(({ node }) => node));
  if (asker === undefined || nodes.size < 2) {
    throw new GeneralError({ what: `the demo's Pods run on ${nodes.size} machines, not on two`, where: `namespace ${namespace}` });
  }
  const answered = new Set<string>();
  const deadline = Date.now() + PROOF_TIMEOUT_MS;
  let lastError: unknown;
  for (let requests = 1; Date.now() < deadline; requests += 1) {
    try {
      answered.add(await askOnce(kubectl, asker.pod));
    } catch (error) {
      // Retries the request to the demo Service, because CoreDNS may still be starting.
      lastError = error;
      await delay(500);
    }
    if (answered.size >= nodes.size) return { service: serviceName, requests, from: asker, answeredBy: [...answered].sort() };
  }
  throw new GeneralError({
    what: `requests to ${serviceName} were answered from only ${answered.size} of ${nodes.size} machines`,
    where: `Pod ${asker.pod} on ${asker.node}`,
    evidence: lastError instanceof GeneralError ? lastError.facts.evidence : undefined,
  });
}

/** Sends one request to the Service, and returns the name of the machine whose Pod answered. */
async function askOnce(kubectl: Kubectl, pod: string): Promise<string> {
  const answer: unknown = JSON.parse(
    await kubectl(['-n', namespace, 'exec', pod, '--', '/probe', 'fetch', `http://${serviceName}/`], 20_000),
  );
  if (typeof answer === 'object' && answer !== null && 'node' in answer && typeof answer.node === 'string') return answer.node;
  throw new GeneralError({ what: "the demo's Pod answered without the name of its Node" });
}

async function listPods(kubectl: Kubectl): Promise<readonly { readonly pod: string; readonly node: string }[]> {
  const columns = 'custom-columns=POD:.metadata.name,NODE:.spec.nodeName';
  const running = ['-l', 'app=probe', '--field-selector=status.phase=Running'];
  const lines = await kubectl(['-n', namespace, 'get', 'pods', ...running, '--no-headers', '-o', columns]);
  return Array.from(lines.matchAll(/^(\S+) +(\S+)/gm), ([, pod = '', node = '']) => ({ pod, node }));
}
