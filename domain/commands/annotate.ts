import { defined } from '../../api/defined.ts';
import { recordRolloutControl } from '../rollout/hold-rollout.ts';
import { knownAnnotations, withAnnotations } from '../scale/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { accept, refuse, type Caller, type Decision } from './command.ts';
import { changeMachine } from '../state/update-state.ts';

export type AnnotationChange = {
  readonly machine: string;
  readonly set: Readonly<Record<string, string>>;
  readonly remove: readonly string[];
};

const longestValue = 256;

/** Sets or removes annotations on a Machine. Only annotations that Slipway acts on are allowed. */
export function annotate(state: ClusterState, request: Caller & AnnotationChange, now: number): Decision {
  const { machine: name, set, remove, actor, reason } = request;
  const machine = state.machines.find((candidate) => candidate.name === name);
  if (machine === undefined) return refuse('NotFound', `cluster ${state.identity.name} has no Machine ${name}`);
  const problems = [...new Set([...Object.keys(set), ...remove])].flatMap((key) => problemWith(key, { set, remove }));
  if (problems.length > 0) return refuse('Invalid', ...problems);
  const { annotations = {} } = machine;
  const isNew =
    Object.entries(set).some(([key, value]) => annotations[key] !== value) || remove.some((key) => annotations[key] !== undefined);
  const message = isNew ? `Machine ${name} is annotated` : `Machine ${name} already has these annotations`;
  if (!isNew) return accept(state, 'unchanged', { message });
  const kept = Object.fromEntries(Object.entries(annotations).filter(([key]) => !remove.includes(key)));
  const annotated = changeMachine(state, name, (before) => withAnnotations(before, { ...kept, ...set }));
  const changes = [...Object.keys(set), ...remove.map((key) => `${key}-`)];
  const saying = { actor, at: now, ...defined({ reason }), subject: name, action: `annotate ${changes.join(' ')}` };
  return accept(recordRolloutControl(annotated, { saying }), 'changed', { message });
}

function problemWith(key: string, { set, remove }: Pick<AnnotationChange, 'set' | 'remove'>): readonly string[] {
  if (!knownAnnotations.includes(key)) return [`annotation "${key}" is not known; known are: ${knownAnnotations.join(', ')}`];
  const value = set[key];
  if (value !== undefined && remove.includes(key)) return [`annotation ${key} cannot be set and removed at once`];
  if (value !== undefined && (value.length > longestValue || /\p{Cc}/u.test(value))) {
    return [`the value of annotation ${key} must be one line of at most ${longestValue} characters`];
  }
  return [];
}
