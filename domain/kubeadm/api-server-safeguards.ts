import type { ControlPlaneComponent, DesiredControlPlane, ExtraArgs, HostPathMount } from '../../api/desired-cluster.ts';
import { hasOwnAuditLog } from '../../api/safeguards.ts';
import { auditLogFolder, encryptionConfigPath } from './paths.ts';
import { renderDocuments } from './render-documents.ts';

const policies: HostPathMount = {
  name: 'slipway-policies',
  hostPath: '/etc/kubernetes/slipway',
  mountPath: '/etc/kubernetes/slipway',
  readOnly: true,
  pathType: 'DirectoryOrCreate',
};
const logs: HostPathMount = {
  name: 'slipway-audit-log',
  hostPath: auditLogFolder,
  mountPath: auditLogFolder,
  pathType: 'DirectoryOrCreate',
};
const auditPolicyPath = `${policies.mountPath}/audit-policy.yaml`;
const admissionPath = `${policies.mountPath}/admission.yaml`;

/**
 * The API server's audit policy. It logs who did what, but no bodies, because they may hold secrets. It leaves out heartbeats and the reads
 * of Kubernetes' own components, which make up most requests.
 */
const auditPolicy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [
    { level: 'Metadata', resources: [{ group: '', resources: ['secrets', 'serviceaccounts/token'] }] },
    { level: 'None', nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', '/version', '/api*', '/openapi/*'] },
    {
      level: 'None',
      resources: [
        { group: 'coordination.k8s.io', resources: ['leases'] },
        { group: '', resources: ['events'] },
        { group: 'events.k8s.io', resources: ['events'] },
      ],
    },
    { level: 'None', users: ['system:apiserver'] },
    { level: 'None', verbs: ['get', 'list', 'watch'], users: ['system:kube-controller-manager', 'system:kube-scheduler'] },
    { level: 'None', verbs: ['get', 'list', 'watch'], userGroups: ['system:nodes', 'system:serviceaccounts:kube-system'] },
    { level: 'Metadata' },
  ],
};

/** Default Pod Security levels. `warn` makes kubectl print a warning for a Deployment whose Pods would be refused. */
const admission = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'AdmissionConfiguration',
  plugins: [
    {
      name: 'PodSecurity',
      configuration: {
        apiVersion: 'pod-security.admission.config.k8s.io/v1',
        kind: 'PodSecurityConfiguration',
        defaults: { enforce: 'baseline', warn: 'baseline', audit: 'restricted' },
        exemptions: { namespaces: ['kube-system'] },
      },
    },
  ],
};

const auditArgs: ExtraArgs = {
  'audit-policy-file': auditPolicyPath,
  'audit-log-path': `${logs.mountPath}/audit.log`,
  'audit-log-maxage': '30',
  'audit-log-maxbackup': '10',
  'audit-log-maxsize': '100',
};

type Guarded = Pick<DesiredControlPlane, 'safeguards'> & { readonly clusterConfiguration: { readonly apiServer: ControlPlaneComponent } };

/**
 * Returns the manifest's API server arguments and mounts plus those for Slipway's safeguards, and the files that the safeguards need. The
 * manifest's arguments take precedence. If the manifest has a whole audit log or its own admission file, Slipway adds none.
 */
export function guardApiServer({ safeguards = {}, clusterConfiguration: { apiServer } }: Guarded): {
  readonly extraArgs: ExtraArgs;
  readonly extraVolumes: readonly HostPathMount[];
  readonly files: readonly { readonly path: string; readonly content: string }[];
} {
  const { extraArgs: own, extraVolumes } = apiServer;
  const audits = safeguards.auditLog === true && !hasOwnAuditLog(own);
  const admits = safeguards.podSecurity === true && !('admission-control-config-file' in own);
  const files = [
    ...(audits ? [{ path: auditPolicyPath, content: renderDocuments([auditPolicy]) }] : []),
    ...(admits ? [{ path: admissionPath, content: renderDocuments([admission]) }] : []),
  ];
  const mounts = [...(files.length > 0 ? [policies] : []), ...(audits ? [logs] : [])];
  return {
    files,
    extraVolumes: [...extraVolumes, ...mounts.filter(({ mountPath }) => !extraVolumes.some((given) => given.mountPath === mountPath))],
    extraArgs: {
      ...(audits && auditArgs),
      ...(admits && { 'admission-control-config-file': admissionPath }),
      ...(safeguards.secretsEncryption === true && {
        'encryption-provider-config': encryptionConfigPath,
        'encryption-provider-config-automatic-reload': 'true',
      }),
      ...(safeguards.kubeletServingCertificates === true && { 'kubelet-certificate-authority': '/etc/kubernetes/pki/ca.crt' }),
      ...own,
      ...(safeguards.tenantPools === true && withPoolPlugins(own)),
    },
  };
}

/**
 * Enables the admission plugins of the safeguard tenantPools in addition to the manifest's or kubeadm's. Skips a plugin that the manifest
 * disables, because the API server refuses a plugin that is both enabled and disabled.
 */
function withPoolPlugins(own: ExtraArgs): ExtraArgs {
  const listed = (flag: string, usual: readonly string[]) => [own[flag] ?? usual].flat().flatMap((names) => names.split(','));
  const disabled = listed('disable-admission-plugins', []);
  const added = ['PodNodeSelector', 'PodTolerationRestriction'].filter((name) => !disabled.includes(name));
  const enabled = new Set([...listed('enable-admission-plugins', ['NodeRestriction']), ...added]);
  return { 'enable-admission-plugins': [...enabled].filter((name) => name !== '').join(',') };
}
