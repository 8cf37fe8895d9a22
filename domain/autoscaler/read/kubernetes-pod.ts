import type { LabelSelector } from '../../../api/label-selector.ts';
import type { NodeSelectorRequirement, Toleration } from '../pod-class.ts';
import type { Quantities } from './quantity.ts';

type Requirements = { readonly requests?: Quantities; readonly limits?: Quantities };

export type KubernetesContainer = {
  readonly resources?: Requirements;
  readonly restartPolicy?: string;
  readonly ports?: readonly {
    readonly hostPort?: number;
    readonly containerPort?: number;
    readonly hostIP?: string;
    readonly protocol?: string;
  }[];
};

export type KubernetesAffinityTerm = {
  readonly topologyKey: string;
  readonly labelSelector?: LabelSelector;
  readonly namespaces?: readonly string[];
  readonly namespaceSelector?: LabelSelector;
  readonly matchLabelKeys?: readonly string[];
  readonly mismatchLabelKeys?: readonly string[];
};

export type KubernetesVolume = {
  readonly name: string;
  readonly hostPath?: object;
  readonly emptyDir?: { readonly medium?: string };
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly ephemeral?: object;
};

export type KubernetesNodeSelector = {
  readonly nodeSelectorTerms: readonly {
    readonly matchExpressions?: readonly NodeSelectorRequirement[];
    readonly matchFields?: readonly NodeSelectorRequirement[];
  }[];
};

type RequiredTerms = { readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly KubernetesAffinityTerm[] };

/** The fields of a Pod, in the API's JSON, on which scheduling and evicting it depend. */
export type KubernetesPod = {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly creationTimestamp: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly {
      readonly apiVersion?: string;
      readonly kind: string;
      readonly name: string;
      readonly uid: string;
      readonly controller?: boolean;
    }[];
  };
  readonly spec: {
    readonly containers: readonly KubernetesContainer[];
    readonly initContainers?: readonly KubernetesContainer[];
    readonly resources?: Requirements;
    readonly overhead?: Quantities;
    readonly nodeName?: string;
    readonly nodeSelector?: Readonly<Record<string, string>>;
    readonly hostNetwork?: boolean;
    readonly priority?: number;
    readonly tolerations?: readonly Toleration[];
    readonly resourceClaims?: readonly object[];
    readonly volumes?: readonly KubernetesVolume[];
    readonly affinity?: {
      readonly nodeAffinity?: { readonly requiredDuringSchedulingIgnoredDuringExecution?: KubernetesNodeSelector };
      readonly podAffinity?: RequiredTerms;
      readonly podAntiAffinity?: RequiredTerms;
    };
    readonly topologySpreadConstraints?: readonly {
      readonly topologyKey: string;
      readonly maxSkew: number;
      readonly whenUnsatisfiable: string;
      readonly minDomains?: number;
      readonly labelSelector?: LabelSelector;
      readonly matchLabelKeys?: readonly string[];
      readonly nodeAffinityPolicy?: string;
      readonly nodeTaintsPolicy?: string;
    }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly nominatedNodeName?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly reason?: string }[];
  };
};
