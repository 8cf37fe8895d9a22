import { Context } from '@temporalio/activity';

export const stuckOn = 'Pod shop/web-1: PodDisruptionBudget web allows no disruption now';

/** A fake drain that times out at once if a drain timeout is set, and otherwise hangs. */
export async function stuckDrain({ drainTimeoutMs }: { readonly drainTimeoutMs: number }) {
  if (drainTimeoutMs > 0) return { outcome: 'timeout', left: [stuckOn] };
  for (;;) {
    Context.current().heartbeat();
    await Context.current().sleep(50);
  }
}
