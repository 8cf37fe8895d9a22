import { type HostAndPort, describeAddress } from '../network/reach.ts';

type Named = { readonly name?: string };
type Container = {
  readonly name: string;
  readonly env?: readonly { readonly name: string; readonly value?: string; readonly valueFrom?: { readonly configMapKeyRef?: Named } }[];
  readonly envFrom?: readonly { readonly configMapRef?: Named }[];
};
export type PodTemplateSpec = {
  readonly containers?: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes?: readonly { readonly configMap?: Named }[];
};

/** Changes of a Pod template as a strategic merge patch. It lists only the changed containers, by name. */
export type MovedContainers = {
  readonly [list in 'containers' | 'initContainers']?: readonly {
    readonly name: string;
    readonly env: readonly { readonly name: string; readonly value: string }[];
  }[];
};

/** Environment variable with the API server's address. Network add-ons set it, because they cannot use the Service's address. */
const variable = 'KUBERNETES_SERVICE_HOST';

/** The old and the new host of the API server. `port` is set if the port changes too. */
type Move = { readonly from: string; readonly to: string; readonly port?: number };

/** Returns a patch that replaces the old API server address in a Pod template's containers. Undefined if none uses it. */
export function moveContainers(spec: PodTemplateSpec, move: Move): MovedContainers | undefined {
  const [containers, initContainers] = [moveAll(spec.containers, move), moveAll(spec.initContainers, move)];
  if (containers.length + initContainers.length === 0) return undefined;
  return { ...(containers.length === 0 ? {} : { containers }), ...(initContainers.length === 0 ? {} : { initContainers }) };
}

function moveAll(containers: readonly Container[] = [], { from, to, port }: Move) {
  const ports = port === undefined ? [] : [{ name: 'KUBERNETES_SERVICE_PORT', value: String(port) }];
  return containers
    .filter(({ env = [] }) => env.some(({ name, value }) => name === variable && value === from))
    .map(({ name }) => ({ name, env: [{ name: variable, value: to }, ...ports] }));
}

/** Returns the names of the ConfigMaps that a Pod template reads or mounts. */
export function listConfigMaps({ containers = [], initContainers = [], volumes = [] }: PodTemplateSpec): readonly string[] {
  const read = [...containers, ...initContainers].flatMap(({ env = [], envFrom = [] }) => [
    ...env.map(({ valueFrom }) => valueFrom?.configMapKeyRef),
    ...envFrom.map(({ configMapRef }) => configMapRef),
  ]);
  return [...read, ...volumes.map(({ configMap }) => configMap)].flatMap((each) => each?.name ?? []);
}

/**
 * Replaces `from` by `to` in a ConfigMap's data, and returns only the changed entries. Replaces the URL in any value, and a bare host or
 * port only under keys such as KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT.
 */
export function moveEntries(data: Readonly<Record<string, string>>, from: HostAndPort, to: HostAndPort): Readonly<Record<string, string>> {
  const entries = Object.entries(data);
  const isHost = ([key, value]: readonly [string, string]): boolean => value === from.host && /(service|server|k8s|kube).?host$/i.test(key);
  const url = new RegExp(`https://${describeAddress(from).replaceAll('.', '[.]')}(?!\\d)`, 'g');
  const move = ([key, value]: readonly [string, string]): string => {
    if (isHost([key, value])) return to.host;
    const isPort = value === String(from.port) && entries.some((other) => isHost(other) && other[0].slice(0, -4) === key.slice(0, -4));
    return isPort ? String(to.port) : value.replace(url, `https://${describeAddress(to)}`);
  };
  return Object.fromEntries(entries.map((entry) => [entry[0], move(entry)] as const).filter(([key, value]) => value !== data[key]));
}
