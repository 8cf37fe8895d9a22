import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { findOwner } from '../state/owner.ts';
import type { FixedPhase } from '../state/phase.ts';
import { removeEmptySuperAdmin } from './kube-vip.ts';
import { ignoredPreflightErrors, joinRegistrationOf } from './node-registration.ts';
import {
  addonsConfigPath,
  kubeadmConfigPath,
  patchesFolder,
  stagedFolder,
  stagedInstallPath,
  stagedKubeadmPath,
  uploadConfigPath,
  uploadKubeconfigPath,
  nextKubeadmPath,
} from './paths.ts';
import { makePrivate, privatePaths } from './private-files.ts';
import { quote } from './quote.ts';
import { type ControlPlaneToUpgrade, upgradeStaticPods } from './upgrade-static-pods.ts';

/**
 * A kubeadm task that runs on one Machine after a change of version or configuration. `node` upgrades that Machine in place, and
 * `node-preflight` checks it first. `upload-config` and `addons` update the whole cluster.
 */
export type UpgradePart = 'upload-config' | 'addons' | 'node-preflight' | 'node';

/** Display names of kubeadm's upgrade tasks, for timings, the CLI's progress tree and errors. */
export const upgradePartNames: Readonly<Record<UpgradePart, FixedPhase>> = {
  'upload-config': 'kubeadm configuration',
  addons: 'kubeadm add-ons',
  'node-preflight': 'kubeadm preflight',
  node: 'kubeadm upgrade',
};

/** Name of the upgrade phase that waits until Kubernetes has replaced the Pods of CoreDNS, kube-proxy and flannel. */
export const addonsRolledOut = 'add-ons rolled out';

export type UpgradeRequest = {
  readonly part: UpgradePart;
  /** The add-on to upgrade if the cluster has only one of CoreDNS and kube-proxy; undefined upgrades both. */
  readonly addon?: string;
  /** Options for `kubeadm upgrade node` and its preflight. */
  readonly node?: NodeOptions;
  readonly controlPlane?: ControlPlaneToUpgrade;
  readonly version: string;
  /** Log level of kubeadm, its flag -v. */
  readonly verbosity?: number;
};

/** Settings that a Machine was bootstrapped with, and that `kubeadm upgrade node` must get again. */
export type NodeOptions = {
  readonly ignorePreflightErrors: readonly string[];
  /** Folders of patches for a Machine that ran `kubeadm init`, and for one that joined. */
  readonly patches: { readonly init?: string; readonly join?: string };
  readonly privatePaths?: readonly string[];
};

export function nodeOptions(desired: DesiredCluster, machine: Pick<Machine, 'role' | 'owner'>): NodeOptions {
  const owner = findOwner(desired, machine) ?? desired.controlPlane;
  return {
    ...defined({ privatePaths: privatePaths(desired) }),
    ignorePreflightErrors: ignoredPreflightErrors(joinRegistrationOf(owner)),
    patches:
      'nodeRegistration' in owner
        ? defined({ join: owner.join?.patches })
        : { init: owner.init?.patches ?? owner.join?.patches ?? patchesFolder, join: owner.join?.patches ?? patchesFolder },
  };
}

/** Returns the script that runs on the Machine as a transient unit. It contains only file names, no secrets. */
export function upgradeScript(request: UpgradeRequest): string {
  const { part, verbosity } = request;
  const detail = verbosity === undefined ? '' : ` -v=${verbosity}`;
  return ['set -eu', ...commands[part](detail, request), ''].join('\n');
}

/**
 * ClusterRoleBinding that lets the API server call kubelets for `kubectl logs`, `exec` and `port-forward`. Since 1.35.11, 1.36.1 and
 * 1.37.1, kubeadm gives the API server's client certificate no admin rights. kubeadm creates the binding only in `init` and `upgrade`, so a
 * cluster that is upgraded by replacing Machines would lack it.
 */
const kubeletAccess = JSON.stringify({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: 'kubeadm:apiserver-kubelet-client' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:kubelet-api-admin' },
  subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'kube-apiserver-kubelet-client' }],
});

/**
 * Command that waits up to a minute for CoreDNS's rollout before kube-proxy is upgraded. A restarting kube-proxy cannot update its Node's
 * rules, so DNS queries would still go to stopped Pods. The command never fails; the activity `waitForAddons` reports a stuck rollout.
 */
const waitForDns =
  'timeout 60 kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace kube-system rollout status deployment/coredns || true';

function ignoring({ node }: UpgradeRequest): string {
  return `--ignore-preflight-errors=${quote(node?.ignorePreflightErrors.join(',') ?? '')}`;
}

/**
 * Returns shell lines that wait for an upgrade script which a terminated step has left running. They exit with 0 if that script has
 * succeeded, which shows in the kubelet's new version and in the removal of the staged software.
 */
function afterEarlierUpgrade({ version }: UpgradeRequest): readonly string[] {
  return [
    `if [ -d ${stagedFolder} ]; then exec 9<${stagedFolder}; flock 9; fi`,
    `if [ ! -e ${stagedKubeadmPath} ] && [ "$(kubelet --version)" = ${quote(`Kubernetes ${version}`)} ]; then exit 0; fi`,
  ];
}

const commands: Readonly<Record<UpgradePart, (detail: string, request: UpgradeRequest) => readonly string[]>> = {
  'upload-config': (detail) => [
    `trap 'rm -f ${uploadKubeconfigPath}' EXIT`,
    `kubeadm init phase upload-config all --config ${uploadConfigPath} --kubeconfig ${uploadKubeconfigPath}${detail}`,
    `printf '%s' ${quote(kubeletAccess)} | kubectl --kubeconfig ${uploadKubeconfigPath} apply -f -`,
  ],
  addons: (detail, { addon }) => [
    'upgrade() {',
    `  said=$(kubeadm upgrade apply phase addon "$1" --config ${addonsConfigPath}${detail} 2>&1) && status=0 || status=$?`,
    `  printf '%s\\n' "$said"`,
    // Fails if kubeadm has skipped the add-on because a control plane has another version. kubeadm itself reports success then.
    `  case "$said" in *'Skipping upgrade of addons'*) exit 3 ;; esac`,
    '  return "$status"',
    '}',
    ...(addon === undefined ? ['upgrade coredns', waitForDns, 'upgrade kube-proxy'] : [`upgrade ${quote(addon)}`]),
  ],
  'node-preflight': (detail, request) => [
    ...afterEarlierUpgrade(request),
    `${stagedKubeadmPath} upgrade node phase preflight ${ignoring(request)}${detail}`,
  ],
  // The old kubelet runs until the API server is upgraded, because a kubelet must never be newer than its API server.
  node: (detail, request) => [
    ...afterEarlierUpgrade(request),
    `patches=${quote(request.node?.patches.join ?? '')}`,
    `if grep -qsx 'kind: InitConfiguration' ${kubeadmConfigPath}; then patches=${quote(request.node?.patches.init ?? '')}; fi`,
    '[ -d "$patches" ] || patches=',
    removeEmptySuperAdmin,
    ...(request.controlPlane === undefined ? [] : upgradeStaticPods(request.controlPlane, request.version)),
    `${stagedKubeadmPath} upgrade node --skip-phases=addon --patches="$patches" ${ignoring(request)}${detail}`,
    // Installing the new version stops the kubelet, which must run again even if the installation fails.
    `trap 'systemctl start kubelet' EXIT`,
    `sh ${stagedInstallPath}`,
    ...makePrivate(request.node?.privatePaths),
    'systemctl restart kubelet',
    'systemctl try-restart node-problem-detector',
    `rm -rf ${stagedFolder} ${nextKubeadmPath}`,
  ],
};

/** Prints which deprecated APIs were asked of this Machine's own API server since it started. */
export const deprecatedUseScript = `own=$(sed -n 's/.*advertise-address.endpoint: //p' /etc/kubernetes/manifests/kube-apiserver.yaml)
kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$own" get --raw /metrics | grep '^apiserver_requested_deprecated_apis'`;
