import { issuedCertificates, issuedKubeconfigs } from './certificate-scripts.ts';
import { stagedKubeadmPath as kubeadm } from './paths.ts';
import { quote } from './quote.ts';
import { changeOrRestore, manifestOf, settingsFolder, settingsPaths } from './settings-script.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { criSocket } from './node-registration.ts';
import { staticPods } from '../rollout/template-parts.ts';

export type ControlPlaneToUpgrade = { readonly desired: DesiredCluster; readonly machine: Machine };

const etcdPki = '/etc/kubernetes/pki/etcd';
const etcdAnswers = `curl --silent --fail --max-time 3 --cacert ${etcdPki}/ca.crt --cert ${etcdPki}/peer.crt --key ${etcdPki}/peer.key https://127.0.0.1:2379/version >/dev/null`;

/** Writes the configuration that `kubeadm upgrade node` would put together, so that both render the same manifests. */
const writeConfig = ({ name }: Machine): string => `node=${quote(name)}
own=$(sed -n 's/.*advertise-address.endpoint: //p' ${manifestOf('kube-apiserver')})
shared=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout=20s --namespace kube-system get configmap/kubeadm-config --output 'jsonpath={.data.ClusterConfiguration}')
install -d -m 0700 ${settingsFolder}
cat >${settingsPaths.config} <<END
$shared
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "\${own%:*}", bindPort: \${own##*:}}
nodeRegistration: {name: "$node", criSocket: "${criSocket}"}
patches:
  directory: |-
    $patches
END`;

/**
 * Returns commands that restart all static Pods of a control plane at once, with new certificates and the manifests of `version`. They
 * read the folder of patches from $patches. `kubeadm upgrade node` then finds nothing to restart (ADR 56).
 */
export function upgradeStaticPods(on: ControlPlaneToUpgrade, version: string): readonly string[] {
  const [config, etcd] = [`--config ${settingsPaths.config}`, manifestOf('etcd')];
  const change = changeOrRestore(on, {
    restarted: staticPods,
    touched: [
      ...staticPods.map(manifestOf),
      ...issuedCertificates.flatMap((name) => [`/etc/kubernetes/pki/${name}.crt`, `/etc/kubernetes/pki/${name}.key`]),
      ...issuedKubeconfigs.map((name) => `/etc/kubernetes/${name}.conf`),
    ],
    handsOver: true,
    notes: ['rm -f started-etcd.yaml'],
    files: [
      `${kubeadm} certs renew all ${config}`,
      `${kubeadm} init phase control-plane all ${config}`,
      `${kubeadm} init phase etcd local ${config}`,
      // Like kubeadm, this keeps an etcd that is newer than the wanted one.
      `sed -n 's/@.*//; s/^    image: .*:v\\?//p' before/files${etcd} ${etcd} | sort -VC || put before/files${etcd} ${etcd}`,
    ],
    whileDown: [`cp -p ${etcd} started-etcd.yaml`],
    // An etcd that has served may have changed the format of its data, so it stays when another Pod fails.
    afterPutBack: [`if [ -e started-etcd.yaml ] && ${etcdAnswers}; then put started-etcd.yaml ${etcd}; fi`],
    afterwards: [],
  });
  const isUpgraded = `grep -qF ${quote(`kube-apiserver:${version}`)} ${manifestOf('kube-apiserver')}`;
  return [`if [ -d ${settingsFolder}/before ] || ! ${isUpgraded}; then (`, writeConfig(on.machine), change, ') fi'];
}
