import type { DesiredCluster } from '../desired-cluster.ts';
import { problemAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, parseBoolean, splitItems } from '../read/program-arguments.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { hasOwnAuditLog, isKubeletPatch, type SafeguardName } from '../safeguards.ts';
import type { Component } from './arguments.ts';
import { notUsed } from './warning.ts';

type Cancel = readonly [safeguard: SafeguardName, program: Component, flag: string, cancels: (value: string) => boolean];

const isSet = (value: string): boolean => value !== '';
const isEmpty = (value: string): boolean => value === '';
const isTrue = (value: string): boolean => parseBoolean(value) === true;
const isFalse = (value: string): boolean => parseBoolean(value) === false;
const lists = (pattern: RegExp) => (value: string) => splitItems(value).some((item) => pattern.test(item));

/** Arguments that win over a safeguard, and the values with which they undo it. */
const CANCELS: readonly Cancel[] = [
  ['auditLog', 'kube-apiserver', 'audit-log-path', isEmpty],
  ['auditLog', 'kube-apiserver', 'audit-policy-file', isEmpty],
  ['secretsEncryption', 'kube-apiserver', 'encryption-provider-config-automatic-reload', isFalse],
  ['noProfiling', 'kube-apiserver', 'profiling', isTrue],
  ['noProfiling', 'kube-controller-manager', 'profiling', isTrue],
  ['noProfiling', 'kube-scheduler', 'profiling', isTrue],
  ['noProfiling', 'kube-scheduler', 'config', isSet],
  ['podSecurity', 'kube-apiserver', 'admission-control-config-file', () => true],
  ['podSecurity', 'kube-apiserver', 'disable-admission-plugins', lists(/^PodSecurity$/)],
  ['tenantPools', 'kube-apiserver', 'disable-admission-plugins', lists(/^Pod(NodeSelector|TolerationRestriction)$/)],
  ['kubeletServingCertificates', 'kube-apiserver', 'kubelet-certificate-authority', (value) => value !== '/etc/kubernetes/pki/ca.crt'],
  ['kubeletServingCertificates', 'kubelet', 'rotate-server-certificates', isFalse],
  ['kubeletServingCertificates', 'kubelet', 'tls-cert-file', isSet],
  ['kubeletServingCertificates', 'kubelet', 'feature-gates', lists(/^RotateKubeletServerCertificate=false$/i)],
  ['nodeLimits', 'kubelet', 'pod-max-pids', (value) => Number(value) <= 0],
  ['nodeLimits', 'kubelet', 'eviction-hard', (value) => !value.includes('memory.available')],
  ['nodeLimits', 'kubelet', 'kube-reserved', isEmpty],
];

/** Advice for arguments whose file can do what the safeguard does. */
const IN_OWN_FILE: Partial<Readonly<Record<string, string>>> = {
  'admission-control-config-file': 'configure the plugin PodSecurity in your file, and leave podSecurity out',
  config: 'set enableProfiling: false in your file, and leave noProfiling out',
};

/** Returns warnings for safeguards that the manifest switches on and also undoes, and for audit arguments that log nothing. */
export const findCancelledSafeguards = (resources: readonly Resource[], cluster: DesiredCluster): readonly ManifestProblem[] => {
  const document = findResource(resources, 'ClusterSafeguards')?.document;
  if (document === undefined) return [];
  const { safeguards = {}, clusterConfiguration } = cluster.controlPlane;
  const hasOwnLog = hasOwnAuditLog(clusterConfiguration.apiServer.extraArgs);
  const owners = [cluster.controlPlane, ...cluster.machineDeployments];
  const patched = owners.find(({ bootstrap }) => bootstrap.files.some(isKubeletPatch));
  const unlimited = owners.find(({ bootstrap }) => (bootstrap.kubeletConfiguration?.podPidsLimit ?? 1) <= 0);
  const cancelled = (name: SafeguardName, isCancelled: boolean, why: string): readonly ManifestProblem[] =>
    isCancelled && safeguards[name] === true ? [problemAt(document, ['spec', name], notUsed(why, 'leave out one of them'))] : [];
  const spec = findResource(resources, 'ClusterSafeguards')?.manifest?.spec;
  const isOnHosts = cluster.controlPlane.infrastructure.ssh !== undefined;
  const idle = (['firewall', 'trustedNetworks', 'apiNetworks'] as const).filter(
    (name) => spec?.[name] && (!isOnHosts || spec.firewall === false),
  );
  return [
    ...idle.map((name) =>
      problemAt(document, ['spec', name], notUsed(isOnHosts ? 'firewall is false' : 'only hosts have a firewall', 'leave it out')),
    ),
    ...(spec?.runtime === undefined || isOnHosts
      ? []
      : [problemAt(document, ['spec', 'runtime'], notUsed("Machines in Docker have their image's runtime", 'leave it out'))]),
    ...(spec?.podEncryption === true && (!isOnHosts || cluster.networkAddon === 'provided')
      ? [problemAt(document, ['spec', 'podEncryption'], notUsed("only Slipway's network add-on on hosts encrypts", 'leave it out'))]
      : []),
    ...cancelled('auditLog', hasOwnLog, "the API server's own audit arguments replace the policy and the log of this safeguard"),
    ...cancelled(
      'networkPolicies',
      cluster.networkAddon === 'provided',
      "the cluster's own network add-on decides whether NetworkPolicies are enforced",
    ),
    ...cancelled('nodeLimits', patched !== undefined, `a kubeadm patch of the kubelet in ${patched?.name} replaces these limits`),
    ...cancelled('nodeLimits', unlimited !== undefined, `podPidsLimit of ${unlimited?.name} ends the limit of processes`),
    ...judgeArguments(resources, ({ name, value }, { program }) => {
      if (safeguards.auditLog === false && !hasOwnLog && name.startsWith('audit-')) {
        const expected = 'set both audit-policy-file and audit-log-path, or auditLog: true';
        return notUsed('an API server logs nothing without both a policy and a place for the log', expected);
      }
      return CANCELS.filter(
        ([safeguard, of, flag, cancels]) => safeguards[safeguard] === true && of === program && flag === name && cancels(value),
      ).map(([safeguard]) =>
        notUsed(
          `this argument wins over ${safeguard}: true of the ClusterSafeguards, which then does not do what it says`,
          IN_OWN_FILE[name] ?? 'leave out one of them',
        ),
      );
    }),
  ];
};
