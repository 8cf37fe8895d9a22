import type { FrameLocator, Locator, Page } from 'playwright-core';
import { searchAttributes } from '../../../client/temporal/search-attributes.ts';

const columns = ['Status', 'Workflow ID', 'Type', ...Object.keys(searchAttributes)];

/** Temporal's Web UI, with Slipway's columns added to the list of workflows. */
export type WebUi = {
  /** Returns the rows that a query finds by workflow ID, each with its cells by column; an empty cell is "-". */
  readonly list: (query: string, count: number) => Promise<ReadonlyMap<string, Readonly<Record<string, string>>>>;
  /** Opens the page of a workflow's newest run, on its history or another tab. */
  readonly open: (workflowId: string, tab?: 'history' | 'user-metadata') => Promise<void>;
  /** Returns the frame with the Markdown below this title in the user-metadata tab. */
  readonly metadata: (title: 'Summary' | 'Details' | 'Current Details') => FrameLocator;
};

export function webUi({ page, address, namespace }: { readonly page: Page; readonly address: string; readonly namespace: string }): WebUi {
  const workflows = `${address}/namespaces/${namespace}/workflows`;
  return {
    async list(query, count) {
      const shown = JSON.stringify({ [namespace]: columns.map((label) => ({ label })) });
      await page.addInitScript((value) => localStorage.setItem('namespace-workflow-table-columns', value), shown);
      const rows = page.locator('table tbody tr', { has: page.getByRole('link') });
      await load(page, `${workflows}?query=${encodeURIComponent(query)}`, rows.nth(count - 1));
      const header = await page.locator('table thead th').allInnerTexts();
      const cells = await Promise.all((await rows.all()).map((row) => row.locator('td').allInnerTexts()));
      const named = cells.map((row) => Object.fromEntries(header.map((label, index) => [label.trim(), row[index]?.trim() ?? ''])));
      return new Map(named.map((row) => [row['Workflow ID'] ?? '', row]));
    },
    async open(workflowId, tab = 'history') {
      await load(page, `${workflows}/${encodeURIComponent(workflowId)}`, page.getByRole('heading', { name: workflowId }));
      if (tab === 'user-metadata') await page.getByRole('tab', { name: 'User Metadata' }).click();
    },
    metadata: (title) => page.frameLocator(`xpath=//*[normalize-space(text())='${title}']/following::iframe[1]`),
  };
}

/** Opens a page again if the Web UI reports a timeout, which happens on a busy machine. */
async function load(page: Page, url: string, shown: Locator): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    await page.goto(url);
    try {
      return await shown.waitFor({ timeout: 20_000 });
    } catch (error) {
      if (attempt === 3) throw error;
    }
  }
}
