import type { Taint } from '../../../../api/taint.ts';
import type { PodClass, Toleration } from '../../pod-class.ts';
import type { Refusal } from '../../refusal.ts';

/** Returns the first taint that a Pod does not tolerate. Ignores PreferNoSchedule, which excludes no Pod. */
export function refuseTaints({ tolerations = [] }: PodClass, taints: readonly Taint[]): Refusal | undefined {
  const taint = taints.find((each) => each.effect !== 'PreferNoSchedule' && !tolerations.some((toleration) => tolerates(toleration, each)));
  return taint && { code: 'Taint', taint: `${taint.key}${taint.value === undefined ? '' : `=${taint.value}`}:${taint.effect}` };
}

function tolerates({ key = '', operator = 'Equal', value = '', effect = '' }: Toleration, taint: Taint): boolean {
  if (effect !== '' && effect !== taint.effect) return false;
  if (key !== '' && key !== taint.key) return false;
  return operator === 'Exists' || value === (taint.value ?? '');
}
