import { patchesFolder } from './paths.ts';

/**
 * kubeadm patch that makes a stopping CoreDNS Pod unready within 2 s instead of 30 s. CoreDNS answers for only 5 s more, and while its Pod is
 * ready, kube-proxy keeps sending it the queries that reuse a source port. The long timeout keeps a busy Pod ready. kubeadm does not read
 * the patch if the manifest names its own patch folder.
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
