import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { apiVersionOf } from '../../api/kinds.ts';
import { labelsOfCluster } from '../../api/machine-labels.ts';
import type { HostAndPort } from '../network/reach.ts';

export type TemplateData = string | number | readonly TemplateData[] | { readonly [key: string]: TemplateData };

/** Returns what a valuesTemplate sees: the fields of Cluster API's objects that Slipway keeps. */
export function valuesData(desired: DesiredCluster, controlPlaneEndpoint: HostAndPort): TemplateData {
  const { name, namespace, network, controlPlane } = desired;
  const { podCIDR, serviceCIDR, serviceDomain, apiServerPort } = network;
  const clusterNetwork = { pods: { cidrBlocks: [podCIDR] }, services: { cidrBlocks: [serviceCIDR] }, serviceDomain, apiServerPort };
  return {
    Cluster: {
      apiVersion: apiVersionOf('Cluster', 'v1beta2'),
      kind: 'Cluster',
      metadata: { name, namespace, annotations: desired.metadata.annotations, labels: labelsOfCluster({ name, ...desired.metadata }) },
      spec: { clusterNetwork, controlPlaneEndpoint, controlPlaneRef: { kind: 'KubeadmControlPlane', name: controlPlane.name } },
    },
    ControlPlane: {
      apiVersion: apiVersionOf('KubeadmControlPlane', 'v1beta2'),
      kind: 'KubeadmControlPlane',
      metadata: { name: controlPlane.name, namespace, labels: {}, annotations: {}, ...controlPlane.metadata },
      spec: { version: controlPlane.version, replicas: controlPlane.replicas },
    },
    InfraCluster: { spec: { controlPlaneEndpoint } },
  };
}

/** Writes data as an expression of a Go template. As helm's values, whole numbers would become floats, which `eq` cannot compare. */
export function toGoExpression(data: TemplateData): string {
  if (typeof data !== 'object') return JSON.stringify(data);
  const isList = Array.isArray(data);
  const parts: readonly TemplateData[] = isList ? Object.values(data) : Object.entries(data).flatMap(([key, value]) => [key, value]);
  return `(${[isList ? 'list' : 'dict', ...parts.map(toGoExpression)].join(' ')})`;
}
