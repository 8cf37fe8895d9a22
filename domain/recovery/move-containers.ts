type Container = { readonly name: string; readonly env?: readonly { readonly name: string; readonly value?: string }[] };
export type PodTemplateSpec = { readonly containers?: readonly Container[]; readonly initContainers?: readonly Container[] };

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
