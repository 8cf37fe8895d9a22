/** All phases of `kubeadm init`, in kubeadm's order (cmd/kubeadm/app/cmd/init.go). */
export const initPhases = [
  'preflight',
  'certs',
  'kubeconfig',
  'etcd',
  'control-plane/apiserver',
  'control-plane/controller-manager',
  'control-plane/scheduler',
  'kubelet-start',
  'wait-control-plane',
  'upload-config',
  'upload-certs',
  'mark-control-plane',
  'bootstrap-token',
  'kubelet-finalize',
  'addon',
  'show-join-command',
] as const;

type InitPhase = (typeof initPhases)[number];

/** Phases of the first of three `kubeadm init` runs: only what the API server needs, because its clients would slow down its start. */
const start: readonly InitPhase[] = ['preflight', 'certs', 'kubeconfig', 'etcd', 'control-plane/apiserver', 'kubelet-start'];

/** Slipway splits `kubeadm init` into three runs. The last run only waits until the control plane is healthy. */
const check: readonly InitPhase[] = ['wait-control-plane'];

/** Phases of `kubeadm init` that Slipway's script performs itself, because kubeadm would restart the kubelet for them. */
const own: readonly InitPhase[] = ['kubelet-finalize'];

/** Phases that each of the three `kubeadm init` runs skips, for --skip-phases. */
export const initRuns: Readonly<Record<'start' | 'configure' | 'check', readonly InitPhase[]>> = {
  start: initPhases.filter((phase) => !start.includes(phase)),
  configure: initPhases.filter((phase) => [...start, ...check, ...own].includes(phase)),
  check: initPhases.filter((phase) => !check.includes(phase)),
};
