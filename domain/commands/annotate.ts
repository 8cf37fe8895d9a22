import {
  type Annotations,
  MACHINE_ANNOTATIONS,
  ALLOW_DATA_LOSS_ANNOTATION,
  HOOK_PREFIXES,
  DELETION_PROTECTION_ANNOTATION,
  isMachineAnnotation,
  isProtected,
  checkAnnotationValue,
} from '../../api/annotations.ts';
import { compareDesired } from '../../api/compare/compare-desired.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { checkLabelKey } from '../../api/validation/labels.ts';
import { recordRolloutControl, accept, refuse, type Caller, type Decision } from './command.ts';
import { storedName } from './merge-apply.ts';
import { withAnnotations, annotationsOf, templateAnnotations } from '../state/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { changeMachine } from '../state/update-state.ts';

export type AnnotationChange = {
  /** Name of the Machine to annotate. Undefined: the cluster itself. */
  readonly machine?: string;
  readonly set: Annotations;
  readonly remove: readonly string[];
};

const longestValue = 256;

/** Sets or removes annotations on a Machine or the cluster. Only annotations that Slipway acts on are allowed. */
export function annotate(state: ClusterState, request: Caller & AnnotationChange, now: number): Decision {
  const { machine: name, set, remove, actor, reason } = request;
  const cluster = state.identity.name;
  const machine = state.machines.find((candidate) => candidate.name === name);
  if (name !== undefined && machine === undefined) return refuse('NotFound', `cluster ${cluster} has no Machine ${name}`);
  const problems = [...new Set([...Object.keys(set), ...remove])].flatMap((key) => problemWith(key, request));
  if (problems.length > 0) return refuse('Invalid', ...problems);

  const before = machine === undefined ? state.desired.metadata.annotations : annotationsOf(state, machine);
  const isNew = Object.entries(set).some(([key, value]) => before[key] !== value) || remove.some((key) => before[key] !== undefined);
  const what = name === undefined ? `cluster ${cluster}` : `Machine ${name}`;
  if (!isNew) return accept(state, 'unchanged', { message: `${what} already has these annotations` });

  const annotated =
    machine === undefined
      ? annotateCluster(state, request, now)
      : changeMachine(state, name, () => annotateMachine(state, machine, request));
  const changes = [...Object.keys(set), ...remove.map((key) => `${key}-`)];
  const saying = { actor, at: now, ...defined({ reason }), subject: name ?? `cluster/${cluster}`, action: `annotate ${changes.join(' ')}` };
  return accept(recordRolloutControl(annotated, { saying }), 'changed', { message: `${what} is annotated` });
}

function changed(annotations: Annotations, { set, remove }: AnnotationChange): Annotations {
  return { ...Object.fromEntries(Object.entries(annotations).filter(([key]) => !remove.includes(key))), ...set };
}

/** Changes the specification that an abort restores as well. Records who has protected the cluster, so that no older manifest ends that. */
function annotateCluster({ overrides = [], ...state }: ClusterState, change: Caller & AnnotationChange, at: number): ClusterState {
  const annotated = (desired: DesiredCluster): DesiredCluster => ({
    ...desired,
    metadata: { ...desired.metadata, annotations: changed(desired.metadata.annotations, change) },
  });
  const desired = annotated(state.desired);
  const fields = compareDesired(state.desired, desired).map(({ field }) => storedName(field));
  const set = isProtected(desired.metadata) ? fields.map((field) => ({ field, actor: change.actor, operation: 'annotate', at })) : [];
  return {
    ...state,
    desired,
    ...defined({ previous: state.previous && annotated(state.previous) }),
    ...withoutEmpty({ overrides: [...overrides.filter(({ field }) => !fields.includes(field)), ...set] }),
  };
}

/** Remembers which of the template's annotations are removed from the Machine, because the template still has them. */
function annotateMachine(state: ClusterState, machine: Machine, change: AnnotationChange): Machine {
  const { removedAnnotations: before = [], ...rest } = withAnnotations(machine, changed(machine.annotations ?? {}, change));
  const removedAnnotations = Object.keys(templateAnnotations(state, machine)).filter(
    (key) => before.includes(key) || change.remove.includes(key),
  );
  return { ...rest, ...withoutEmpty({ removedAnnotations }) };
}

const ofMachines = [
  ...Object.values(MACHINE_ANNOTATIONS),
  ALLOW_DATA_LOSS_ANNOTATION,
  ...Object.values(HOOK_PREFIXES).map((prefix) => `${prefix}/NAME`),
];

function problemWith(key: string, { machine, set, remove }: AnnotationChange): readonly string[] {
  const isKnown =
    machine === undefined ? key === DELETION_PROTECTION_ANNOTATION : isMachineAnnotation(key) && checkLabelKey(key) === undefined;
  const known = machine === undefined ? [DELETION_PROTECTION_ANNOTATION] : ofMachines;
  if (!isKnown) return [`annotation "${key}" is not known; known are: ${known.join(', ')}`];
  const value = set[key];
  if (value === undefined) return [];
  if (remove.includes(key)) return [`annotation ${key} cannot be set and removed at once`];
  if (value.length > longestValue || /\p{Cc}/u.test(value)) {
    return [`the value of annotation ${key} must be one line of at most ${longestValue} characters`];
  }
  const wrong = checkAnnotationValue(key)(value);
  return wrong === undefined ? [] : [`annotation ${key}: ${wrong.message}; ${wrong.expected}`];
}
