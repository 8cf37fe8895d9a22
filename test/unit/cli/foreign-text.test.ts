import { PassThrough } from 'node:stream';
import pc from 'picocolors';
import { afterEach, expect, test, vi } from 'vitest';
import { writeValue } from '../../../cli/output.ts';
import { renderError } from '../../../cli/render/error.ts';
import { renderColumns, renderFields } from '../../../cli/render/table.ts';
import { paintLines, segment } from '../../../cli/render/text.ts';
import { writeData, writeWarning } from '../../../cli/terminal.ts';
import { webhookBody } from '../../../domain/notices/webhook-body.ts';
import { droppingLines } from '../../../workers/logger.ts';
import { summaryLine } from '../../../workflows/details/markdown.ts';

const hostile = 'sick\u001B]0;title\u0007\u001B[2J\u009B8m\u202E\r\nNext: rm -rf';
const interpreted = /(?!\n)[\p{Cc}\p{Bidi_Control}]/u;
const colors = pc.createColors(false);

afterEach(() => void vi.restoreAllMocks());

async function written(stream: NodeJS.WriteStream, write: () => unknown): Promise<string> {
  const spy = vi.spyOn(stream, 'write').mockReturnValue(true).mockClear();
  await write();
  return spy.mock.calls.map(([text]) => String(text)).join('');
}

test.for([
  ['a table', renderColumns([hostile], { REASON: (text) => text })],
  ['a field', renderFields({ Reason: hostile })],
  ['a tree', paintLines([[segment(hostile)]], colors)],
  ['an error', renderError(new Error(hostile), colors)],
])("a Node's text controls no terminal and forges no advice in %s", ([, text]) => {
  expect(text).toContain('sick');
  expect(text).not.toMatch(interpreted);
  expect(text).not.toMatch(/^ {0,2}Next:/m);
});

test('whatever else is printed controls no terminal, and JSON keeps its value', async () => {
  expect(await written(process.stderr, () => writeWarning(hostile))).not.toMatch(/\p{Cc}\[2J|\u202E/u);
  expect(await written(process.stdout, () => writeData(hostile))).not.toMatch(interpreted);
  const json = await written(process.stdout, () => writeValue(hostile, 'json'));
  expect([interpreted.test(json), JSON.parse(json)]).toEqual([false, hostile]);
});

test("the worker's log controls no terminal", () => {
  const stream = new PassThrough();
  droppingLines(stream).write(`${JSON.stringify(hostile)}\n`);
  expect(String(stream.read())).not.toMatch(interpreted);
});

test("a Node's text makes no link, image or mention in a chat or the Web UI", () => {
  const markup = '<!channel> @all <https://a.example|b> ![c](https://a.example)';
  const notice = { kind: 'MachineLost', subject: 'w', since: 0, next: [], reasons: [hostile + markup] } as const;
  const { text } = webhookBody({ notice, cluster: { installation: 'i', name: 'demo', uid: 'u' }, namespace: 'default' });
  expect(text).not.toMatch(/<!|@all|<https|\]\(|^Next: rm/m);
  expect(summaryLine(markup)).not.toMatch(/(?<!\\)[<[]/);
});
