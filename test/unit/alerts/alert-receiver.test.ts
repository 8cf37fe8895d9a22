import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { receiveAlerts } from '../../../activities/alerts/alert-receiver.ts';
import { createAlertTaker } from '../../../activities/alerts/take-alerts.ts';
import type { ClusterRecord } from '../../../stored/cluster-record.ts';
import { defined } from '../../../api/defined.ts';
import type { AlertReport, MachineAlert } from '../../../domain/state/alert.ts';
import { readWorkerConfig } from '../../../workers/config.ts';
import { scratchOfFile } from '../../scratch.ts';
import { wholeCluster } from '../domain/rollout/support/rolling.ts';

const scratch = scratchOfFile();
const tokenFile = join(scratch, 'token');
const startsAt = '2026-11-20T13:00:00.123456789+01:00';

type Sent = { readonly status?: 'firing' | 'resolved'; readonly startsAt?: string; readonly labels: Readonly<Record<string, string>> };

/** Returns an Alertmanager webhook message. Its top-level status is that of the whole alert group. */
function message(...alerts: readonly Sent[]): string {
  return messageWith({}, ...alerts);
}

function messageWith(more: Readonly<Record<string, unknown>>, ...alerts: readonly Sent[]): string {
  return JSON.stringify({
    receiver: 'slipway',
    status: 'firing',
    alerts: alerts.map(({ status = 'firing', labels, ...times }) => ({
      status,
      labels,
      annotations: { description: `${labels['node']} has been unready for more than 15 minutes.`, summary: 'Node is not ready.' },
      startsAt,
      endsAt: '0001-01-01T00:00:00Z',
      generatorURL: 'http://prometheus:9090/graph?g0.expr=up',
      fingerprint: `${labels['alertname']}-${labels['node']}`,
      ...times,
    })),
    groupLabels: { alertname: 'KubeNodeNotReady' },
    commonLabels: { severity: 'warning' },
    commonAnnotations: {},
    externalURL: 'http://alertmanager:9093',
    version: '4',
    groupKey: '{}:{}',
    truncatedAlerts: 0,
    ...more,
  });
}

async function listen(answers: { readonly tell?: () => Promise<'told' | 'absent'>; readonly alerts?: readonly MachineAlert[] } = {}) {
  const { identity, desired, machines } = wholeCluster(1, 3);
  const standing = defined({ alerts: answers.alerts?.map((alert) => ({ ...alert, heardAt: 0 })) });
  const record: ClusterRecord = { version: 1, revision: 1, createdAt: 0, identity, desired, machines, standing };
  const [told, logged, failures]: [(readonly [string, AlertReport])[], string[], string[]] = [[], [], []];
  const list = vi.fn<() => Promise<ClusterRecord[]>>(async () => [record]);
  const take = createAlertTaker({
    records: {
      list,
      listAlerted: async () => (answers.alerts === undefined ? [] : [record]),
      findByName: async (name) => (name === identity.name ? record : undefined),
      load: async () => record,
    },
    tell: async (cluster, report) => {
      const answer = await (answers.tell?.() ?? 'told');
      told.push([cluster, report]);
      return answer;
    },
    log: (what, { alertname }) => logged.push(`${what}: ${alertname}`),
  });
  writeFileSync(tokenFile, 's3cret-of-alerts\n');
  const server = await receiveAlerts(
    { address: { host: '127.0.0.1', port: 0 }, tokenFile },
    { take, failed: (reason) => failures.push(reason) },
  );
  onTestFinished(() => void server.close());
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  const url = `http://127.0.0.1:${address.port}/alerts`;
  const post = async (body: RequestInit['body'], authorization = 'Bearer s3cret-of-alerts'): Promise<number> =>
    (await fetch(url, { method: 'POST', headers: { authorization }, body: body ?? null, duplex: 'half' })).status;
  return { url, post, told, logged, failures, list };
}

const notReady = (node: string, more: Partial<Sent> = {}): Sent => ({ labels: { alertname: 'KubeNodeNotReady', node }, ...more });
const of = (cluster: string, node = 'w-1'): Sent => ({ labels: { ...notReady(node).labels, cluster } });

describe('webhook messages from Alertmanager', () => {
  test("each firing or resolved alert is forwarded once to its cluster's workflow", async () => {
    const { post, told } = await listen();
    const first = { machine: 'w-1', signal: 'alert/KubeNodeNotReady', id: 'KubeNodeNotReady-w-1' };
    expect(await post(message(notReady('w-1'), notReady('w-2')))).toBe(200);
    const since = Date.UTC(2026, 10, 20, 12, 0, 0, 123);
    const firing = [
      { ...first, since, message: 'alert KubeNodeNotReady: w-1 has been unready for more than 15 minutes.' },
      { machine: 'w-2' },
    ];
    expect(told).toMatchObject([['demo', { uid: 'uid-demo', firing, resolved: [] }]]);
    expect(await post(message(notReady('w-1', { status: 'resolved' }), notReady('w-2')))).toBe(200);
    expect(told[1]).toEqual(['demo', { uid: 'uid-demo', firing: [], resolved: [first] }]);
    expect(await post(message(notReady('w-1', { status: 'resolved' }), notReady('w-2')))).toBe(200);
    expect(told).toHaveLength(2);
    expect(await post(message(notReady('w-1', { startsAt: '2026-11-20T15:00:00Z' })))).toBe(200);
    expect(told[2]?.[1].firing).toHaveLength(1);
  });

  test("an alert that Alertmanager repeats hours later is forwarded again, so that it does not expire in the cluster's workflow", async () => {
    const { post, told } = await listen();
    await post(message(notReady('w-1')));
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 4 * 3_600_000 });
    onTestFinished(() => void vi.useRealTimers());
    await post(message(notReady('w-1')));
    expect(told.map(([, { firing }]) => firing.length)).toEqual([1, 1]);
  });

  test('an alert counts as resolved if the next complete message of its alert group no longer lists it', async () => {
    const { post, told } = await listen();
    await post(message(notReady('w-1'), notReady('w-2')));
    await post(messageWith({ groupKey: '{}:{another}' }, notReady('w-3')));
    await post(messageWith({ truncatedAlerts: 1 }, notReady('w-2')));
    expect(told.flatMap(([, { resolved }]) => resolved)).toEqual([]);
    await post(message(notReady('w-2')));
    expect(told.at(-1)?.[1]).toMatchObject({ firing: [], resolved: [{ machine: 'w-1', id: 'KubeNodeNotReady-w-1' }] });
    await post(message(notReady('w-2')));
    expect(told).toHaveLength(3);
  });

  test('an alert that a message no longer lists is resolved even if another Temporal worker received it', async () => {
    const before = await listen();
    await before.post(message(notReady('w-1'), notReady('w-2')));
    const { post, told } = await listen({ alerts: before.told[0]?.[1].firing ?? [] });
    await post(message(notReady('w-2')));
    expect(told).toMatchObject([['demo', { firing: [{ machine: 'w-2' }], resolved: [{ machine: 'w-1' }] }]]);
  });

  test("a cluster's alerts are resolved when their alert group's next message lists only another cluster's alerts", async () => {
    const before = await listen();
    await before.post(message(of('demo'), of('No/Name'), { labels: { alertname: 'Watchdog' } }));
    const after = await listen({ alerts: before.told[0]?.[1].firing ?? [] });
    for (const { post, told, list } of [before, after]) {
      expect(await post(message(of('other', 'theirs')))).toBe(200);
      expect(told.at(-1)).toMatchObject(['demo', { resolved: [{ machine: 'w-1' }] }]);
      expect(list).not.toHaveBeenCalled();
    }
  });

  test('the alert receiver accepts alerts for unknown clusters, and logs each name once', async () => {
    const { post, told, logged } = await listen();
    const others = message(
      notReady('theirs'),
      notReady('w-1'),
      { labels: { alertname: 'Watchdog' } },
      { labels: { alertname: 'KubeletTooManyPods', node: 'w-1' } },
    );
    expect([await post(others), await post(others)]).toEqual([200, 200]);
    expect(told).toHaveLength(1);
    expect(logged).toEqual([
      expect.stringMatching(/no Machine.*: KubeNodeNotReady/),
      expect.stringMatching(/no Machine.*: Watchdog/),
      expect.stringMatching(/no remediation rule.*: KubeletTooManyPods/),
    ]);
  });

  test('the alert receiver asks Alertmanager to repeat a message if Temporal is unavailable', async () => {
    const tell = vi.fn<() => Promise<'told' | 'absent'>>(async () => 'told');
    tell.mockRejectedValueOnce(new Error('14 UNAVAILABLE: password: hunter2hunter2')).mockResolvedValueOnce('absent');
    const { post, told, failures } = await listen({ tell });
    for (const status of [503, 200, 200, 200]) expect(await post(message(notReady('w-1')))).toBe(status);
    expect(told).toHaveLength(2);
    expect(failures).toEqual([expect.stringMatching(/^14 UNAVAILABLE: (?!.*hunter2)/)]);
  });
});

describe("the receiver of Alertmanager's webhook refuses a request", () => {
  test('the alert receiver refuses a request without the token, which can be replaced while the worker runs', async () => {
    const { url, post, told } = await listen();
    expect((await fetch(url, { method: 'POST', body: message(notReady('w-1')) })).status).toBe(401);
    expect([await post('{}', 'Bearer s3cret'), await post('{}', 'Basic s3cret-of-alerts'), await post('{}', 'Bearer ')]).toEqual([
      401, 401, 401,
    ]);
    writeFileSync(tokenFile, 'another');
    expect([await post(message(notReady('w-1'))), await post(message(notReady('w-1')), 'bearer another')]).toEqual([401, 200]);
    expect(told).toHaveLength(1);
  });

  test.each([
    ['a body that is not JSON', 'alerts!'],
    ['a body that is not UTF-8', new Uint8Array([0x22, 0xff, 0x22])],
    ['JSON that is not an Alertmanager message', '{"text":"hello"}'],
    ['an alert without a time', '{"alerts":[{"status":"firing","labels":{}}]}'],
  ])('the alert receiver refuses a request for %s', async (_what, body) => {
    expect(await (await listen()).post(body)).toBe(400);
  });

  test('the alert receiver refuses a request that is too long, with or without a Content-Length', async () => {
    const { post, url } = await listen();
    const long = 'x'.repeat(1024 * 1024 + 1);
    const pieces = new ReadableStream({ start: (stream) => (stream.enqueue(new TextEncoder().encode(long)), stream.close()) });
    expect([await post(long), await post(pieces), await post(message(notReady('w-1')).padEnd(1024 * 1024))]).toEqual([413, 413, 200]);
    const headers = { authorization: 'Bearer s3cret-of-alerts' };
    expect([(await fetch(url, { headers })).status, (await fetch(new URL('/', url), { method: 'POST', headers })).status]).toEqual([
      405, 404,
    ]);
  });
});

describe('the worker refuses to start its Alertmanager receiver', () => {
  const env = { SLIPWAY_HOME: scratch };

  test.each(['9095', '127.0.0.1', 'http://127.0.0.1:9095', '127.0.0.1:70000', ':9095'])('refuses the alert address %j', (address) => {
    expect(() => readWorkerConfig({ ...env, SLIPWAY_ALERTS_ADDRESS: address, SLIPWAY_ALERTS_TOKEN_FILE: tokenFile })).toThrow(
      /SLIPWAY_ALERTS_ADDRESS/,
    );
  });

  test('the alert receiver does not start with an address but no token file', () => {
    expect(() => readWorkerConfig({ ...env, SLIPWAY_ALERTS_ADDRESS: '127.0.0.1:9095' })).toThrow(/SLIPWAY_ALERTS_TOKEN_FILE is not/);
    expect(readWorkerConfig({ ...env, SLIPWAY_ALERTS_ADDRESS: '[::1]:9095', SLIPWAY_ALERTS_TOKEN_FILE: tokenFile }).alerts).toEqual({
      address: { host: '::1', port: 9095 },
      tokenFile,
    });
    expect(readWorkerConfig({ ...env, SLIPWAY_ALERTS_ADDRESS: '' })).not.toHaveProperty('alerts');
  });

  test('the alert receiver does not start with an empty token file, or if the port is in use', async () => {
    const { url } = await listen();
    const port = Number(new URL(url).port);
    const start = (file: string) =>
      receiveAlerts({ address: { host: '127.0.0.1', port }, tokenFile: file }, { take: async () => undefined, failed: () => undefined });
    await expect(start(tokenFile)).rejects.toThrow(new RegExp(`127.0.0.1:${port} \\(SLIPWAY_ALERTS_ADDRESS\\).*EADDRINUSE`));
    await expect(start(join(scratch, 'missing'))).rejects.toThrow(/missing \(SLIPWAY_ALERTS_TOKEN_FILE\)/);
    writeFileSync(join(scratch, 'empty'), '\n');
    await expect(start(join(scratch, 'empty'))).rejects.toThrow(/empty \(SLIPWAY_ALERTS_TOKEN_FILE\) is empty/);
  });
});
