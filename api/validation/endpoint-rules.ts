import { DEFAULT_REPLICAS } from '../defaults.ts';
import { numberAt, problemAt, valueAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { FAILS_WITH_MACHINE } from '../own-endpoint.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { isUnset } from '../schema/fields.ts';

const hasNone = ({ document }: Resource): boolean =>
  ['controlPlaneEndpoint', 'loadBalancer'].every((field) => isUnset(valueAt(document, ['spec', field])));

/**
 * Requires an API endpoint for a cluster on SSH hosts with several control-plane Machines. Without one, all clients would depend on a
 * single Machine's address, because Slipway runs a load balancer for SSH hosts only if the manifest asks for one.
 */
export const checkEndpoint = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const replicas = numberAt(findResource(resources, 'KubeadmControlPlane')?.document, ['spec', 'replicas']) ?? DEFAULT_REPLICAS;
  if (replicas <= 1) return [];
  return ofKind(resources, 'SSHCluster')
    .filter(hasNone)
    .map(({ document }) =>
      problemAt(document, ['spec', 'controlPlaneEndpoint'], {
        reason: 'Required value',
        message: `is missing: with ${replicas} control planes ${FAILS_WITH_MACHINE}`,
        expected:
          'write host and port of a load balancer, or an unused address and the hosts that share it (loadBalancer); or use 1 control plane',
      }),
    );
};

/**
 * Warns if a cluster of SSH hosts has no API endpoint, because its control-plane Machine can then never be replaced. The user would
 * otherwise learn that only when first changing the control plane's settings.
 */
export const findFixedControlPlanes = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'SSHCluster')
    .filter(hasNone)
    .map(({ document }) =>
      problemAt(document, ['spec', 'controlPlaneEndpoint'], {
        reason: 'Permanent',
        message:
          'without an endpoint, clients use the address of the only control plane, which then can never be replaced: only its version can change',
        expected: 'set an endpoint now, with loadBalancer if Slipway should run it: it cannot be added later',
      }),
    );
