/** Why a step stopped, as people see it. Contains no secrets and about twenty lines at most. */
export type Evidence = {
  /** Step and phase that failed, for example "cluster/demo/machine/demo-cp-x2f9k/init: kubeadm init". */
  readonly at: string;
  /** ID of the step that failed. */
  readonly step?: string;
  readonly phase?: string;
  /** Class of the error, for example "KubeadmFailedError". */
  readonly error: string;
  readonly message: string;
  readonly attempts: number;
  /** True if a ClusterCheck has not passed in time. */
  readonly ofCheck?: true;
};
