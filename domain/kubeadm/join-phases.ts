import { findDropped } from '../../api/validation/versions.ts';

/**
 * Phases of `kubeadm join` that change something, in kubeadm's order (cmd/kubeadm/app/cmd/join.go). `etcd-join` and
 * `control-plane-join/etcd` do the same; the feature gate ControlPlaneKubeletLocalMode decides which one runs.
 */
export const joinPhases = [
  'preflight',
  'control-plane-prepare/download-certs',
  'control-plane-prepare/certs',
  'control-plane-prepare/kubeconfig',
  'control-plane-prepare/control-plane',
  'check-etcd',
  'kubelet-start',
  'etcd-join',
  'kubelet-wait-bootstrap',
  'control-plane-join/etcd',
  'control-plane-join/mark-control-plane',
  'wait-control-plane',
] as const;

export type JoinPhase = (typeof joinPhases)[number];

/**
 * Returns the `--skip-phases` list that makes `kubeadm join` run only the phases in `kept`. Adds the manifest's skipped phases, because the
 * flag overrides the configuration file. Omits phases that this kubeadm version lacks, because kubeadm would reject them.
 */
export function skipAllBut(kept: readonly JoinPhase[], { version, alsoSkipped }: SkipRequest): readonly string[] {
  const skipped = joinPhases.filter(
    (phase) => !kept.includes(phase) && findDropped(version, ({ joinPhases: gone }) => gone, phase) === undefined,
  );
  return [...new Set([...skipped, ...alsoSkipped])];
}

type SkipRequest = { readonly version: string; readonly alsoSkipped: readonly string[] };
