import { listEntries, nameOfEntry, parseKubeconfig } from './document.ts';

/** First line of the kubeconfig of a released cluster. No command replaces that file, because Slipway cannot issue another. */
export const releasedNote = '# Keep this file: Slipway has released this cluster, and cannot issue another kubeconfig for it.\n';

/** Returns a check for `refuseOverwrite`: the text is one kubeconfig that Slipway has issued, with a cluster entry of this name. */
export function isKubeconfigOf(entry: (name: string) => boolean): (text: string) => boolean {
  return (text) => {
    const kubeconfig = parseKubeconfig('the file', text);
    const [cluster, ...others] = listEntries(kubeconfig, 'clusters').map(nameOfEntry);
    const isAlone = others.length === 0 && listEntries(kubeconfig, 'users').length <= 1;
    return isAlone && cluster !== undefined && entry(cluster) && !text.startsWith(releasedNote);
  };
}
