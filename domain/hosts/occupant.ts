/** What a host shows of the Kubernetes that it runs. */
export type Occupant = {
  /** The Node's name. Undefined if the host has no Node of kubeadm, or if the Node has the host's own name. */
  readonly node?: string;
  /** The authorities that the host trusts, from `nameAuthorities`. */
  readonly authorities: readonly string[];
  /** True if a kubelet listens, or if a distribution without kubeadm, such as k3s, starts at boot. */
  readonly hasKubelet: boolean;
};

const otherUnits = ['k3s', 'k3s-agent', 'rke2-server', 'rke2-agent', 'k0scontroller', 'k0sworker', 'snap.microk8s.daemon-kubelite'];

/** Prints what `readOccupant` reads. Changes nothing. 280A is the kubelet's port, and 0A the state of a socket that listens. */
export const occupantScript = `sed -n 's/.*--hostname-override=\\([^ "]*\\).*/occupant-node=\\1/p' /var/lib/kubelet/kubeadm-flags.env 2>/dev/null
! grep -qsE ':280A [0-9A-F]+:0000 0A' /proc/net/tcp /proc/net/tcp6 || echo occupant-kubelet
for unit in ${otherUnits.join(' ')}; do ! systemctl is-enabled --quiet "$unit" 2>/dev/null || echo occupant-kubelet; done
[ ! -e /etc/kubernetes/pki/ca.crt ] || sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p' /etc/kubernetes/pki/ca.crt`;

export function readOccupant(printed: string): Occupant {
  const node = /^occupant-node=(.+)$/m.exec(printed)?.[1];
  return { ...(node !== undefined && { node }), authorities: nameAuthorities(printed), hasKubelet: /^occupant-kubelet$/m.test(printed) };
}

/** Returns a short name for each certificate in a PEM text: the end of its signature. */
export function nameAuthorities(pem: string): readonly string[] {
  return [...pem.matchAll(/-----BEGIN CERTIFICATE-----([^-]+)/g)].map(([, body = '']) => body.replaceAll(/\s/g, '').slice(-40));
}
