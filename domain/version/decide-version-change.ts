import { compareVersions, type KubernetesVersion } from '../../api/validation/versions.ts';
import { newestOf, unknownReason, type KnownVersions } from './known-versions.ts';
import { describeMinor, minorsBetween, readVersion } from './minors.ts';

/**
 * keep       nothing to do
 * upgrade    to a later patch release, or to the next minor version
 * chain      over several minor versions, one after the other
 * downgrade  to an older version, requested by an undo
 * refuse     the change is not possible
 */
export type VersionChange = {
  readonly action: 'keep' | 'upgrade' | 'chain' | 'downgrade' | 'refuse';
  /** The Kubernetes versions that the control plane passes through, ending with the target. Empty if the version is kept or refused. */
  readonly hops: readonly string[];
  readonly reasons: readonly string[];
};

export type VersionRequest = {
  readonly current: string;
  readonly wanted: string;
  readonly known: KnownVersions;
  /** True if a user asked for an older version with `undo`. Otherwise, an older version is refused. */
  readonly undo?: boolean;
};

/**
 * Decides how a control plane changes from one version to another. It goes through every minor version, because its API
 * servers may differ by at most one, and etcd and kubeadm cannot skip any (kubernetes.io/releases/version-skew-policy).
 * `noWayBack` checks whether a downgrade is still possible.
 */
export function decideVersionChange(request: VersionRequest): VersionChange {
  const { current, wanted, known } = request;
  if (current === wanted) return { action: 'keep', hops: [], reasons: [`the version is ${wanted}`] };
  const unknown = unknownReason(wanted, known);
  if (unknown !== undefined) return refuse(unknown);
  const [from, to] = [readVersion(current), readVersion(wanted)];
  if (from.major !== to.major) return refuse(`${current} → ${wanted} is another major version, which cannot be reached by an upgrade`);
  const minors = minorsBetween(from, to);
  if (compareVersions(to, from) < 0) return decideDowngrade(request, -minors);
  if (minors === 0) return { action: 'upgrade', hops: [wanted], reasons: [`${current} → ${wanted} is a patch upgrade`] };
  if (minors === 1) {
    return { action: 'upgrade', hops: [wanted], reasons: [`${current} → ${wanted} is an upgrade to the next minor version`] };
  }
  const between = Array.from({ length: minors - 1 }, (_, index) => ({ ...from, minor: from.minor + 1 + index }));
  return decideChain(request, between);
}

function decideDowngrade({ current, wanted, undo = false }: VersionRequest, minors: number): VersionChange {
  if (!undo) {
    return refuse(
      `${wanted} is older than ${current}: a control plane can be downgraded only with slipway rollout undo, to an earlier revision. To keep its version, write ${current}`,
    );
  }
  if (minors > 1) return refuse(`${current} → ${wanted} is more than one minor version back: undo the last one first`);
  return { action: 'downgrade', hops: [wanted], reasons: [`${current} → ${wanted} goes back, as asked`] };
}

function decideChain({ current, wanted, known }: VersionRequest, between: readonly KubernetesVersion[]): VersionChange {
  const missing = between.filter((minor) => newestOf(minor, known) === undefined);
  if (missing.length > 0) {
    return refuse(
      `${current} → ${wanted} passes through ${missing.map(describeMinor).join(' and ')}, for which Slipway knows no release: a control plane cannot skip a minor version`,
    );
  }
  const hops = [...between.flatMap((minor) => newestOf(minor, known) ?? []), wanted];
  return {
    action: 'chain',
    hops,
    reasons: [`one minor version at a time, each for the whole control plane: ${[current, ...hops].join(' → ')}`],
  };
}

function refuse(reason: string): VersionChange {
  return { action: 'refuse', hops: [], reasons: [reason] };
}
