import { quote } from '../kubeadm/quote.ts';

const flags = '/var/lib/kubelet/kubeadm-flags.env';

/**
 * Makes the kubelet report a new address of its host to the cluster. Can be run repeatedly.
 * @param address IPv4
 */
export function moveNodeScript(address: string, file: string = flags): string {
  return `set -eu
if grep -q -e '--node-ip=' ${file} 2>/dev/null && ! grep -qE -e ${quote(`--node-ip=${address.replaceAll('.', '[.]')}([ "]|$)`)} ${file}; then
  sed -i -E ${quote(`s/--node-ip=[^ "]+/--node-ip=${address}/`)} ${file}
  systemctl restart kubelet
  # flannel reads the address only when it starts.
  pkill --ns 1 --nslist net -x flanneld || true
fi
`;
}
