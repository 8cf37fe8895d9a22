import { text } from 'node:stream/consumers';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createNoticeActivities } from '../../../activities/entry/notice-activities.ts';
import type { Webhook } from '../../../activities/webhook/webhook.ts';
import type { Notice } from '../../../domain/state/notice.ts';
import { readWorkerConfig } from '../../../workers/config.ts';
import { listen } from '../../listen.ts';
import { scratchOfFile } from '../../scratch.ts';

const scratch = scratchOfFile();

/** Starts a local server that gives these answers one by one and records its requests. */
async function startReceiver(...answers: readonly ((response: ServerResponse) => void)[]) {
  const received: (Pick<IncomingMessage, 'method' | 'url' | 'headers'> & { readonly body: string })[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      answers[received.length]?.(response);
      received.push({ method: request.method, url: request.url, headers: request.headers, body });
      return response.end();
    });
  });
  onTestFinished(() => void server.close());
  return { server, received, url: `http://127.0.0.1:${await listen(server)}/hooks/T0P-S3CRET` };
}

const status =
  (code: number, headers: Readonly<Record<string, string>> = {}) =>
  (response: ServerResponse) =>
    void response.writeHead(code, headers);

const refuseText = (response: ServerResponse) => void response.writeHead(400).write('no_text\nfor T0P-S3CRET');

const notice: Notice = {
  kind: 'Blocked',
  subject: 'demo-scale-2',
  operation: { id: 'demo-scale-2', verb: 'scale', actor: 'ada@laptop' },
  since: Date.UTC(2026, 10, 20, 12),
  reasons: ['at cluster/demo/machine/demo-md-0-x/remove: drain', 'password: hunter2hunter2'],
  next: ['slipway resume cluster demo --retry   (tries again)'],
};
const cluster = { installation: 'inst-1', name: 'demo', uid: 'uid-demo' };

function send(webhook: Webhook | undefined) {
  const counted: string[] = [];
  const activities = createNoticeActivities({
    namespace: 'default',
    webUi: 'http://127.0.0.1:8233',
    count: (kind, outcome) => counted.push(`${kind} ${outcome}`),
    ...(webhook === undefined ? {} : { webhook }),
  });
  return { counted, result: new MockActivityEnvironment().run(() => activities.sendNotice({ cluster, notice })) };
}

describe('the webhook for notifications', () => {
  test('the notification webhook receives what happened, where, since when, and a link, but no secret', async () => {
    const { url, received } = await startReceiver(status(204));
    const tokenFile = join(scratch, 'token');
    writeFileSync(tokenFile, 'abc123\n');
    const { result, counted } = send({ url, tokenFile });
    expect(await result).toEqual({ delivery: 'delivered' });
    expect(counted).toEqual(['Blocked delivered']);
    const [got] = received;
    const headers = { authorization: 'Bearer abc123', 'content-type': 'application/json' };
    expect(got).toMatchObject({ method: 'POST', url: '/hooks/T0P-S3CRET', headers });
    expect(JSON.parse(got?.body ?? '')).toEqual({
      schemaVersion: 1,
      text: expect.stringMatching(
        /^Slipway, cluster demo: operation demo-scale-2 is Blocked .*\nat cluster.*drain\n.*\nNext: slipway resume cluster demo --retry/,
      ),
      kind: 'Blocked',
      cluster: { name: 'demo', uid: 'uid-demo', installation: 'inst-1' },
      operation: { id: 'demo-scale-2', verb: 'scale', actor: 'ada@laptop' },
      since: '2026-11-20T12:00:00.000Z',
      reasons: ['at cluster/demo/machine/demo-md-0-x/remove: drain', expect.any(String)],
      link: 'http://127.0.0.1:8233/namespaces/default/workflows/cluster%2Fdemo',
      next: ['slipway resume cluster demo --retry   (tries again)', 'slipway describe cluster demo'],
    });
    expect(got?.body).not.toContain('hunter2');
  });

  test('the notification webhook is not called if none is configured', async () => {
    const { result, counted } = send(undefined);
    expect(await result).toEqual({ delivery: 'off' });
    expect(counted).toEqual(['Blocked off']);
  });

  test.each([
    ['a retryable', 500, 'WebhookFailedError'],
    ['a retryable', 429, 'WebhookFailedError'],
    ['a non-retryable', 404, 'WebhookRefusedError'],
    ['a non-retryable', 401, 'WebhookRefusedError'],
  ])('a notification causes %s error if the webhook answers HTTP %i, and the error hides its address', async (_what, code, name) => {
    const { url } = await startReceiver(status(code));
    const { result, counted } = send({ url });
    const error = await result.catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name, message: expect.stringContaining(`answered ${code}`) });
    expect(String(error)).not.toContain('T0P-S3CRET');
    expect(counted).toEqual(['Blocked failed']);
  });

  test('a chat webhook that refuses unknown JSON fields is called again with the text alone', async () => {
    const { url, received } = await startReceiver(status(400), status(200));
    expect(await send({ url }).result).toEqual({ delivery: 'delivered' });
    expect(received.map(({ body }) => body.includes('schemaVersion'))).toEqual([true, false]);
    expect(JSON.parse(received[1]?.body ?? '')).toEqual({ text: expect.stringContaining('demo-scale-2 is Blocked') });
  });

  test('if the webhook refuses a notice, the error has its reason but not its address', async () => {
    const { url } = await startReceiver(refuseText, refuseText);
    await expect(send({ url }).result).rejects.toThrow(/answered 400: no_text for …\. The notice was not delivered/);
  });

  test("a webhook's redirect is not followed, because the other address would receive the token", async () => {
    const other = await startReceiver(status(200));
    const { url } = await startReceiver(status(307, { location: other.url }));
    await expect(send({ url }).result).rejects.toMatchObject({ name: 'WebhookRefusedError' });
    expect(other.received).toEqual([]);
  });

  test("a webhook that cannot be reached causes an error with the network's error code", async () => {
    const { url, server } = await startReceiver();
    await new Promise((resolve) => server.close(resolve));
    await expect(send({ url }).result).rejects.toMatchObject({
      name: 'WebhookFailedError',
      message: expect.stringMatching(/^the webhook at http:\/\/127.0.0.1:\d+ did not answer: ECONNREFUSED\./),
    });
  });

  test('the webhook is not called if its token cannot be read', async () => {
    const { url, received } = await startReceiver(status(200));
    await expect(send({ url, tokenFile: join(scratch, 'missing') }).result).rejects.toThrow(/token could not be read from .*missing/);
    expect(received).toEqual([]);
  });
});

describe("the worker's webhook settings", () => {
  const env = { SLIPWAY_HOME: scratch };

  test("the worker's webhook settings accept an address and a token file", () => {
    expect(
      readWorkerConfig({
        ...env,
        SLIPWAY_WEBHOOK_URL: 'https://example.com/hook',
        SLIPWAY_WEBHOOK_TOKEN_FILE: '/run/token',
        SLIPWAY_WEB_UI: 'http://127.0.0.1:8233/',
      }),
    ).toMatchObject({
      webhook: { url: 'https://example.com/hook', tokenFile: '/run/token' },
      webUi: 'http://127.0.0.1:8233',
    });
    expect(readWorkerConfig(env)).not.toHaveProperty('webhook');
  });

  test.each(['ftp://example.com/', 'example.com/hook', 'https://ada:secret@example.com/'])('refuses the webhook address %s', (url) => {
    expect(() => readWorkerConfig({ ...env, SLIPWAY_WEBHOOK_URL: url })).toThrow(/SLIPWAY_WEBHOOK_URL/);
  });
});
