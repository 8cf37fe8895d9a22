/** The security settings that a new cluster has by default, each with its description for the generated documentation. */
export const SAFEGUARDS = {
  auditLog: 'The API server logs who did what to /var/log/kubernetes/audit, and rotates the log.',
  secretsEncryption: 'The API server encrypts Secrets before it stores them in etcd. Cannot be switched off once the cluster has it.',
  noProfiling: 'API server, controller manager and scheduler run with `profiling=false`.',
  podSecurity: 'Pods outside kube-system must meet the Pod Security level `baseline`, unless their Namespace has another label.',
  tenantPools: 'The admission plugins PodNodeSelector and PodTolerationRestriction keep the Pods of a tenant on its pool.',
  kubeletServingCertificates: "Kubelets serve with certificates of the cluster's authority, and the API server checks them.",
  privateFiles: "Only root can read certificates and the kubelet's configuration.",
  nodeLimits: 'Kubelets limit processes, evict Pods before memory runs out and, on hosts, reserve memory and CPU for the system.',
  networkPolicies: "Slipway's network add-on enforces NetworkPolicies.",
} as const;

export type SafeguardName = keyof typeof SAFEGUARDS;

export const SAFEGUARD_NAMES = Object.keys(SAFEGUARDS).filter((name): name is SafeguardName => name in SAFEGUARDS);

/** Which security settings of a cluster are on. An omitted setting means "not chosen" in a manifest, and "off" in a stored cluster. */
export type Safeguards = { readonly [Name in SafeguardName]?: boolean };

/** True if the API server's arguments name both an audit policy and a place for the log. It logs nothing with only one of them. */
export const hasOwnAuditLog = (args: Readonly<Record<string, unknown>>): boolean =>
  'audit-policy-file' in args && ('audit-log-path' in args || 'audit-webhook-config-file' in args);

/** True if a file of the manifest is named like a kubeadm patch for the kubelet's configuration. */
export const isKubeletPatch = ({ path }: { readonly path: string }): boolean => /\/kubeletconfiguration[^/]*$/.test(path);

/** The safeguard of hosts' ports. It is not part of a Machine's template. A stored cluster that lacks it has not chosen yet. */
export type Firewall = {
  readonly isOff?: true;
  readonly trustedNetworks?: readonly string[];
  /** Undefined: the API answers everybody. */
  readonly apiNetworks?: readonly string[];
};

export const hasFirewall = (firewall: Firewall | undefined): firewall is Firewall & { readonly isOff?: never } =>
  firewall !== undefined && firewall.isOff !== true;
