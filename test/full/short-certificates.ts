import { z } from 'zod';
import { readInside } from '../e2e/harness/docker.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import type { Kubectl } from '../e2e/harness/kubectl.ts';
import { until } from '../e2e/harness/until.ts';

/** Gives a control plane certificates that last some seconds, and restarts its static Pods, so that they use them. */
export async function shortenCertificates(container: string, seconds: number): Promise<void> {
  const config = `{"apiVersion":"kubeadm.k8s.io/v1beta4","kind":"ClusterConfiguration","encryptionAlgorithm":"ECDSA-P256","certificateValidityPeriod":"${seconds}s","kubernetesVersion":"'$(kubeadm version -o short)'"}`;
  await readInside(container, `echo '${config}' >/tmp/short.yaml && kubeadm certs renew all --config /tmp/short.yaml`);
  await readInside(container, "pkill -KILL -x 'etcd|kube-apiserver|kube-controller|kube-scheduler'; systemctl restart kubelet");
}

/** Replaces the client certificate of a Node's kubelet by one that has expired. `controlPlane` is a container with the authority's key. */
export async function expireKubelet(controlPlane: string, { container, node }: { readonly container: string; readonly node: string }) {
  const kubeconfig = await readInside(
    controlPlane,
    `kubeadm kubeconfig user --config /tmp/short.yaml --client-name system:node:${node} --org system:nodes --validity-period 1s`,
  );
  const parts = [...kubeconfig.matchAll(/client-(?:certificate|key)-data: (\S+)/g)].map(([, data]) => `echo ${data} | base64 -d`);
  await readInside(container, `{ ${parts.join('; ')}; } >/var/lib/kubelet/pki/kubelet-client-current.pem; systemctl restart kubelet`);
}

/** Returns the days for which the certificate that the server at this port of the container presents is still valid. */
export async function servedDays(container: string, port: number): Promise<number> {
  const end = await readInside(
    container,
    `openssl s_client -connect 127.0.0.1:${port} </dev/null 2>/dev/null | openssl x509 -noout -enddate`,
  );
  return Math.round((Date.parse(end.replace('notAfter=', '')) - Date.now()) / 86_400_000);
}

/** Waits until a new Deployment has a scheduled Pod, which needs API server, etcd, controller manager and scheduler. */
export async function untilScheduled(kubectl: Kubectl, name: string): Promise<void> {
  const spec = { template: { spec: { tolerations: [{ operator: 'Exists' }] } } };
  await until('the API server', () => kubectl('create', 'deployment', name, '--image=unused.invalid/none'));
  await kubectl('patch', 'deployment', name, '-p', JSON.stringify({ spec }));
  await until(
    `a Pod of ${name} to be scheduled`,
    async () => (await kubectl('get', 'pods', '-l', `app=${name}`, '-o', 'jsonpath={.items[*].spec.nodeName}')).trim() || undefined,
  );
  await kubectl('delete', 'deployment', name, '--wait=false');
}

const operations = z.object({ items: z.array(z.object({ id: z.string(), verb: z.string(), phase: z.string(), actor: z.string() })) });

export async function listOperations(installation: Installation, cluster: string, verb: string) {
  const { items } = operations.parse(JSON.parse(await installation.succeed(['get', 'operations', '--cluster', cluster, '-o', 'json'])));
  return items.filter((operation) => operation.verb === verb);
}

/** Waits until this many operations of a kind have ended or are Blocked, and returns them. */
export function untilOperations(installation: Installation, cluster: string, verb: string, count: number) {
  const look = async () => {
    const found = await listOperations(installation, cluster, verb);
    return found.filter(({ phase }) => phase !== 'Running').length >= count ? found : undefined;
  };
  return until(`${count} operations ${verb}`, look, { everyMs: 3000 });
}
