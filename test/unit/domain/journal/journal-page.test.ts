import { describe, expect, test } from 'vitest';
import { pageOf } from '../../../../domain/journal/journal-page.ts';
import { sampleEntry } from '../../../integration/store/sample-records.ts';

const journal = Array.from({ length: 10 }, (_, index) =>
  sampleEntry(`e${index}`, { operation: index < 4 ? 'demo-create-1' : 'demo-delete-2' }),
);
const ids = (page: { readonly entries: readonly { readonly id: string }[] }): string => page.entries.map(({ id }) => id).join(' ');

describe("paging through a cluster's journal", () => {
  test.each([
    ['returns the newest entries, oldest first', { limit: 3 }, 'e7 e8 e9', 7],
    ['returns the entries before a given page', { limit: 3, before: 7 }, 'e4 e5 e6', 4],
    ['returns all entries if there are fewer than requested', { limit: 50 }, 'e0 e1 e2 e3 e4 e5 e6 e7 e8 e9', 0],
    ['returns nothing before the first entry', { limit: 3, before: 0 }, '', 0],
    ['returns no more entries than exist, whatever is requested', { limit: 2, before: 99 }, 'e8 e9', 8],
    ['returns and counts only the entries of one operation', { limit: 2, operation: 'demo-create-1' }, 'e2 e3', 2],
    ['returns nothing for an unknown operation', { limit: 2, operation: 'demo-create-9' }, '', 0],
  ])('a journal page %s', (_, wanted, expected, from) => {
    const page = pageOf(journal, wanted);
    expect([ids(page), page.from]).toEqual([expected, from]);
  });

  test("consecutive pages contain a cluster's whole journal, and none exceeds Temporal's payload limit", () => {
    const large = Array.from({ length: 120 }, (_, index) => sampleEntry(`e${index}`, { evidence: 'ä'.repeat(7_900) }));
    const seen: string[] = [];
    let before: number | undefined;
    do {
      const page = pageOf(large, { limit: 1000, ...(before === undefined ? {} : { before }) });
      expect(Buffer.byteLength(JSON.stringify(page))).toBeLessThan(900_000);
      seen.unshift(...page.entries.map(({ id }) => id));
      before = page.from;
    } while (before > 0);
    expect(seen).toEqual(large.map(({ id }) => id));
  });

  test('a journal page cuts texts longer than 8,000 characters', () => {
    const [entry] = pageOf([sampleEntry('e', { reason: 'r'.repeat(3_000_000), evidence: 'short' })], { limit: 1 }).entries;
    expect([entry?.reason.length, entry?.evidence]).toEqual([8_002, 'short']);
  });
});
