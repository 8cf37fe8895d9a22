import { z } from 'zod';
import type { EvictionAnswer } from '../../domain/drain/drain-pod.ts';
import { parseJson } from '../store/store-json.ts';

const statusSchema = z.object({
  message: z.string().default(''),
  details: z
    .object({ causes: z.array(z.object({ reason: z.string().optional(), message: z.string().optional() })).default([]) })
    .optional(),
});

/**
 * Interprets a refused eviction. If a budget allows no disruption, the API server answers 429 with the cause
 * DisruptionBudget and a message "The disruption budget NAME needs …". If two budgets match the Pod, it answers 500
 * (kubernetes pkg/registry/core/pod/storage/eviction.go).
 */
export function readEvictionRefusal(code: number, body: unknown): EvictionAnswer {
  const status = statusSchema.safeParse(typeof body === 'string' ? parseJson(body) : body);
  const message = status.success ? status.data.message : `status ${code}`;
  if (code === 429) {
    const causes = status.success ? (status.data.details?.causes ?? []) : [];
    const texts = [message, ...causes.map((cause) => cause.message ?? '')];
    const budgets = new Set(texts.flatMap((text) => [...text.matchAll(/disruption budget (\S+)/g)].map(([, name = '']) => name)));
    // HTTP 429 without a PodDisruptionBudget as its cause means that the API server is overloaded.
    return budgets.size === 0 ? { kind: 'failed', message: `${code}: ${message}` } : { kind: 'refused', budgets: [...budgets], message };
  }
  if (code === 500 && message.includes('more than one PodDisruptionBudget')) return { kind: 'several', message };
  return { kind: 'failed', message: `${code}: ${message}` };
}
