import { parse, stringify } from 'yaml';
import { isMap } from '../../api/read/manifest-document.ts';
import { describeAddress, urlAddress } from '../network/reach.ts';

/**
 * Returns a kubeconfig with another server address; undefined if it already has that address, or if the text is no
 * kubeconfig.
 */
export function moveKubeconfig(text: string, server: string): string | undefined {
  const config: unknown = parse(text);
  if (!isMap(config) || !Array.isArray(config['clusters'])) return undefined;
  const entries: readonly unknown[] = config['clusters'];
  const clusters = entries.map((entry) =>
    isMap(entry) && isMap(entry['cluster']) ? { ...entry, cluster: { ...entry['cluster'], server } } : entry,
  );
  const moved = { ...config, clusters };
  // Compares values instead of text, so that a file without changes keeps its formatting.
  return JSON.stringify(moved) === JSON.stringify(config) ? undefined : stringify(moved, { lineWidth: 0 });
}

/** Returns kubeadm's ClusterConfiguration with the endpoint at this URL; undefined if it has that one already. */
export function moveClusterConfiguration(text: string, server: string): string | undefined {
  const config: unknown = parse(text);
  const endpoint = urlAddress(server);
  const controlPlaneEndpoint = describeAddress(endpoint);
  if (!isMap(config) || config['controlPlaneEndpoint'] === controlPlaneEndpoint) return undefined;
  const apiServer = isMap(config['apiServer']) ? config['apiServer'] : {};
  const certSANs = [...new Set([apiServer['certSANs'] ?? [], endpoint.host].flat())];
  return stringify({ ...config, controlPlaneEndpoint, apiServer: { ...apiServer, certSANs } }, { lineWidth: 0, version: '1.1' });
}
