import type { NodeTaint } from './node-update.ts';

/** Taint on the Node of a Machine that was taken out of service and waits for a person. */
export const breakfixTaint = { key: 'slipway.dev/breakfix', effect: 'NoSchedule' } as const satisfies NodeTaint;

export function hasBreakfixTaint(taints: readonly { readonly key: string }[] = []): boolean {
  return taints.some(({ key }) => key === breakfixTaint.key);
}
