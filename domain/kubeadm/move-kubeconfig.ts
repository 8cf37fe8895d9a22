import { parse, stringify } from 'yaml';
import { isMap } from '../../api/read/manifest-document.ts';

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
