type Texts = Readonly<Record<string, string>>;

/** The fields of Kubernetes' KubeletConfiguration that a manifest may set for a control plane or MachineDeployment. */
export type KubeletSettings = {
  readonly kubeReserved?: Texts;
  readonly systemReserved?: Texts;
  readonly evictionHard?: Texts;
  readonly evictionSoft?: Texts;
  readonly evictionSoftGracePeriod?: Texts;
  readonly imageGCHighThresholdPercent?: number;
  readonly imageGCLowThresholdPercent?: number;
  readonly imageMaximumGCAge?: string;
  readonly containerLogMaxSize?: string;
  readonly containerLogMaxFiles?: number;
  readonly podPidsLimit?: number;
  readonly maxPods?: number;
  readonly seccompDefault?: boolean;
};

/** Maps fields of a KubeletConfiguration to the equivalent kubelet flags. */
export const KUBELET_FLAGS: Texts = {
  containerLogMaxFiles: 'container-log-max-files',
  containerLogMaxSize: 'container-log-max-size',
  cpuManagerPolicy: 'cpu-manager-policy',
  eventBurst: 'event-burst',
  eventRecordQPS: 'event-qps',
  evictionHard: 'eviction-hard',
  evictionSoft: 'eviction-soft',
  evictionSoftGracePeriod: 'eviction-soft-grace-period',
  imageGCHighThresholdPercent: 'image-gc-high-threshold',
  imageGCLowThresholdPercent: 'image-gc-low-threshold',
  kubeAPIBurst: 'kube-api-burst',
  kubeAPIQPS: 'kube-api-qps',
  kubeReserved: 'kube-reserved',
  maxOpenFiles: 'max-open-files',
  maxPods: 'max-pods',
  podPidsLimit: 'pod-max-pids',
  podsPerCore: 'pods-per-core',
  protectKernelDefaults: 'protect-kernel-defaults',
  registryBurst: 'registry-burst',
  registryPullQPS: 'registry-qps',
  serializeImagePulls: 'serialize-image-pulls',
  systemReserved: 'system-reserved',
  topologyManagerPolicy: 'topology-manager-policy',
};

/** Advice for a setting of the kubelet that the field kubeletConfiguration does not have. */
export const KUBELET_DROP_IN =
  'add a KubeletConfiguration with its apiVersion and kind to files, with a path such as /etc/kubernetes/kubelet.conf.d/50-own.conf';

/** Matches the fields after whose change a kubelet that has run does not start again. */
const FIXED_KUBELET_FIELD = /\b(cpu|memory)ManagerPolicy\b/;

/** Returns advice for such a field. Slipway sees its change only in an argument, because it does not read files. */
export function adviseFixedField(text: string): string | undefined {
  const [, manager] = FIXED_KUBELET_FIELD.exec(text) ?? [];
  return manager && `set ${manager}-manager-policy in kubeletExtraArgs instead: Slipway then replaces the Machines when it changes`;
}
