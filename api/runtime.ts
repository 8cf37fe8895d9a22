/** The parts of a host's container runtime, each with its name in set-up and in software files. */
export const RUNTIME_PARTS = { containerd: 'containerd', runc: 'runc', cniPlugins: 'cni-plugins' } as const;

export type RuntimePart = keyof typeof RUNTIME_PARTS;

export const RUNTIME_PART_NAMES = Object.keys(RUNTIME_PARTS).filter((name): name is RuntimePart => name in RUNTIME_PARTS);

/** The releases that a manifest names. For the other parts a host keeps what came with its Kubernetes. */
export type Runtime = { readonly [Part in RuntimePart]?: string };

/** Returns a text such as "containerd v2.4.2, runc v1.5.3"; "" if no release is named. Machines record it. */
export function describeRuntime(runtime: Runtime = {}): string {
  return RUNTIME_PART_NAMES.flatMap((part) => (runtime[part] === undefined ? [] : `${part} ${runtime[part]}`)).join(', ');
}
