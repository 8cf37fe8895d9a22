import { patchesFolder } from './paths.ts';

/**
 * kubeadm patch for CoreDNS's readiness probe: the kubelet marks a terminating Pod unready within 2 s instead of 30 s. CoreDNS exits 5 s
 * after SIGTERM, but kube-proxy keeps UDP connections to the Pod until it is unready, so queries on them would be lost. `timeoutSeconds` is
 * high so that a busy Pod stays ready. kubeadm does not read the patch if the manifest names its own patch folder.
 */
export const dnsPatch = {
  path: `${patchesFolder}/corednsdeployment+strategic.json`,
  content: JSON.stringify({
    spec: {
      template: {
        spec: { containers: [{ name: 'coredns', readinessProbe: { periodSeconds: 1, timeoutSeconds: 10, failureThreshold: 2 } }] },
      },
    },
  }),
};
