import type { KubeadmCommand } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { patchesFolder } from './paths.ts';
import { quote } from './quote.ts';
import { defaultWaitSeconds } from './time-limits.ts';
import { staticPods } from '../rollout/template-parts.ts';

/**
 * Returns kubeadm patches that make the kubelet probe a starting static Pod every second. By default it waits 10 s and then probes every 10
 * s, so a Pod is Ready up to 20 s late, which delays the next control-plane change. The total start-up timeout stays the same.
 * @returns no patches if the manifest names its own patch folder, because kubeadm reads only one
 */
export function startupProbePatches(
  { patches, timeouts }: KubeadmCommand = {},
  waitSeconds = defaultWaitSeconds,
): readonly {
  readonly path: string;
  readonly content: string;
}[] {
  if (patches !== undefined) return [];
  const failureThreshold = timeouts?.controlPlaneComponentHealthCheck ?? waitSeconds;
  return staticPods.map((name) => ({
    path: `${patchesFolder}/${name}+strategic.json`,
    content: JSON.stringify({
      spec: { containers: [{ name, startupProbe: { initialDelaySeconds: 0, periodSeconds: 1, failureThreshold } }] },
    }),
  }));
}

/**
 * Returns a command that waits up to 15 s for a Machine's static Pods to be Ready. It always succeeds, because the preflight check before
 * the next Machine removal reports Pods that are still not Ready.
 */
export function waitForStaticPods({ name }: Pick<Machine, 'name'>): string {
  const pods = staticPods.map((pod) => quote(`pod/${pod}-${name}`)).join(' ');
  const wait = (what: string): string =>
    `kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system wait --for=${what} ${pods}`;
  return `timeout 15 sh -c ${quote(`${wait('create')} && ${wait('condition=Ready')}`)} >/dev/null 2>&1 || true`;
}
