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
