import { z } from 'zod';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import { flag, lines, objectOf } from './parts.ts';

export const journalEntry = objectOf<JournalEntry>()({
  id: z.string().min(1),
  at: z.number(),
  kind: z.enum(['command', 'step', 'outage']),
  operation: z.string(),
  actor: z.string().exactOptional(),
  subject: z.string(),
  action: z.string(),
  reason: z.string(),
  changes: lines.exactOptional(),
  startedAt: z.number().exactOptional(),
  endedAt: z.number().exactOptional(),
  attempts: z.number().exactOptional(),
  outcome: z.enum(['failed', 'cancelled', 'done', 'blocked', 'accepted']),
  evidence: z.string().exactOptional(),
  phases: z
    .array(
      z.strictObject({
        name: z.string(),
        startedAt: z.number(),
        endedAt: z.number().exactOptional(),
        failed: flag,
        trouble: z.string().exactOptional(),
        gaveUp: lines.exactOptional(),
        warnings: lines.exactOptional(),
      }),
    )
    .exactOptional(),
});
