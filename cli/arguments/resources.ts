import { UsageError } from '../../client/errors.ts';

export type ResourceKind = keyof typeof spellings;

export function pluralOf(kind: ResourceKind): string {
  return ['kubeconfig', 'manifest', 'breakfix', 'software'].includes(kind) ? kind : `${kind}s`;
}

export type ResourceArgument<Kind extends ResourceKind> = { readonly kind: Kind; readonly names: readonly string[] };

/**
 * Names by which the command line accepts each kind of object. As in kubectl: singular, plural, Cluster API's short names and full group
 * names.
 */
const spellings = {
  cluster: ['cluster', 'clusters', 'cl', 'clusters.cluster.x-k8s.io'],
  machine: ['machine', 'machines', 'ma', 'machines.cluster.x-k8s.io'],
  machinedeployment: ['machinedeployment', 'machinedeployments', 'md', 'pool', 'pools'],
  kubeadmcontrolplane: ['kubeadmcontrolplane', 'kubeadmcontrolplanes', 'kcp'],
  operation: ['operation', 'operations', 'op'],
  remediation: ['remediation', 'remediations'],
  breakfix: ['breakfix', 'breakfixes'],
  kubeconfig: ['kubeconfig'],
  manifest: ['manifest', 'manifests'],
  software: ['software'],
  fleet: ['fleet', 'fleets'],
};

/** Returns the kind that a command-line word such as "machines" or "ma" stands for; undefined if it is not among `kinds`. */
export function kindNamed<Kind extends ResourceKind>(word: string, kinds: readonly Kind[]): Kind | undefined {
  return kinds.find((kind) => spellings[kind].includes(word.toLowerCase()));
}

/**
 * Parses kubectl-style arguments: `clusters`, `cluster NAME`, `cluster/NAME` or `cluster/A cluster/B`.
 * @throws UsageError that names the kinds that the command accepts
 */
export function parseResources<Kind extends ResourceKind>(args: readonly string[], allowed: readonly Kind[]): ResourceArgument<Kind> {
  const [first = '', ...rest] = args;
  if (!first.includes('/')) return { kind: resolveKind(first, allowed), names: rest.map(requireName) };
  const pairs = args.map((arg) => {
    const [kind = '', name, ...more] = arg.split('/');
    if (name === undefined || more.length > 0) {
      throw new UsageError({ what: `"${arg}" is not KIND/NAME; if one argument has that form, all of them must be KIND/NAME` });
    }
    return { kind: resolveKind(kind, allowed), name: requireName(name) };
  });
  const kinds = new Set(pairs.map(({ kind }) => kind));
  const [kind] = kinds;
  if (kind === undefined || kinds.size > 1) throw new UsageError({ what: 'name only one kind of resource' });
  return { kind, names: pairs.map(({ name }) => name) };
}

/**
 * Parses `cluster NAME` or `cluster/NAME` for commands that need exactly one name.
 * @throws UsageError
 */
export function parseOneResource(
  args: readonly string[],
  allowed: readonly ResourceKind[],
): { readonly kind: ResourceKind; readonly name: string } {
  const { kind, names } = parseResources(args, allowed);
  const [name, ...more] = names;
  if (name === undefined || more.length > 0) {
    throw new UsageError({ what: `name one ${kind}: ${kind} NAME or ${kind}/NAME` });
  }
  return { kind, name };
}

/** Parses `NAME`, `cluster NAME` or `cluster/NAME` for a command that accepts only this kind. */
export function parseNameOf(kind: ResourceKind, args: readonly string[]): string {
  return parseNameOrResource(args, [kind]).name;
}

/** Parses `NAME`, `KIND NAME` or `KIND/NAME` for a command that accepts several kinds. A bare name gets the first kind in `allowed`. */
export function parseNameOrResource(
  args: readonly string[],
  allowed: readonly [ResourceKind, ...ResourceKind[]],
): { readonly kind: ResourceKind; readonly name: string } {
  const [only, ...more] = args;
  if (only !== undefined && more.length === 0 && !only.includes('/')) return { kind: allowed[0], name: requireName(only) };
  return parseOneResource(args, allowed);
}

function resolveKind<Kind extends ResourceKind>(text: string, allowed: readonly Kind[]): Kind {
  const kind = kindNamed(text, allowed);
  if (kind !== undefined) return kind;
  throw new UsageError({
    what: `this command does not take the kind "${text}"`,
    next: [`use one of: ${allowed.map(pluralOf).join(', ')}`],
  });
}

/** Refuses a name that is not valid for a Kubernetes object, because names become part of workflow IDs. */
export function requireName(name: string): string {
  if (/^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/.test(name)) return name;
  throw new UsageError({ what: `"${name}" is not a valid name: use only lower-case letters, digits, "-" and "."` });
}

/**
 * Parses NAME or host/NAME.
 * @throws UsageError
 */
export function parseHost(text: string): string {
  return requireName(text.replace(/^hosts?\//, ''));
}

/**
 * Returns the name of the cluster in the ID of an operation, such as "demo-create-1".
 * @throws UsageError
 */
export function clusterOfOperation(operationId: string): string {
  const name = /^(.+)-[a-z]+-\d+$/.exec(operationId)?.[1];
  if (name !== undefined) return name;
  throw new UsageError({
    what: `"${operationId}" is not an operation ID, such as demo-create-1`,
    next: ['slipway get operations', `slipway get operations --cluster ${operationId}   (if that is a cluster's name)`],
  });
}
