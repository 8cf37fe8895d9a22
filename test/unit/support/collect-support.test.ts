import { gunzipSync } from 'node:zlib';
import { MockActivityEnvironment } from '@temporalio/testing';
import { beforeEach, describe, expect, test } from 'vitest';
import { createSupportActivities } from '../../../activities/entry/support-activities.ts';
import type { CommandResult } from '../../../activities/seams/command-runner.ts';
import type { ClusterRecords } from '../../../activities/store/cluster-records.ts';
import type { ClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';
import { unknownObservation } from '../../../domain/state/observation.ts';
import type { SupportAnswer, SupportPart } from '../../../domain/status/support.ts';
import { createCanaries } from '../../e2e/harness/canaries.ts';
import { needle, pemLines, search, source } from '../../e2e/harness/secret-search.ts';
import { openTestStore } from '../../integration/store/open-store.ts';
import { sampleEntry, sampleMachine, sampleRecord } from '../../integration/store/sample-records.ts';
import { allocation } from '../domain/support/clusters.ts';

const allParts: readonly SupportPart[] = [
  { kind: 'store' },
  { kind: 'state' },
  { kind: 'kubernetes' },
  { kind: 'etcd' },
  { kind: 'machine', machine: 'demo-cp' },
  { kind: 'histories', from: 0, count: 10 },
];

let records: ClusterRecords;
let secrets: ClusterSecrets;
let uid = '';
let installation = '';

/** Opens a real store with cluster "demo", its keys and one secret of its manifest. */
beforeEach(async () => {
  const opened = await openTestStore();
  [records, secrets, installation] = [opened.records, opened.secrets, opened.store.id];
  uid = await records.reserveUid('demo');
  const machine = { ...sampleMachine('demo-cp'), role: 'control-plane' as const };
  await records.save({ ...sampleRecord({ installation, version: 1, uid }), machines: [machine], allocation });
});

type World = {
  /** Text that every fake data source of the support bundle returns, such as command output and workflow histories. */
  readonly says?: string;
  readonly run?: () => Promise<CommandResult>;
  readonly history?: unknown;
  readonly histories?: number;
};

async function collect(part: SupportPart, world: World = {}): Promise<SupportAnswer> {
  const { says = 'nothing', histories = 1, history = { events: [{ failure: { message: says } }] } } = world;
  const activities = createSupportActivities({
    records,
    secrets,
    runner: { run: world.run ?? (async () => ({ exitCode: 0, stdout: `${says}\n`, stderr: says })) },
    members: { list: async () => [{ id: '1', name: says, peerUrls: [], learner: false, healthy: true }] },
    tables: { list: async () => ({ columns: ['Name'], rows: [[says]] }) },
    histories: {
      list: async () =>
        Array.from({ length: histories }, (_, index) => ({
          workflowId: `cluster/demo/step-${index}`,
          runId: `run-${index}`,
          type: 'joinMachine',
          status: 'COMPLETED',
        })),
      fetch: async () => history,
      askCluster: async () => ({ evidence: says }),
    },
    observe: async () => unknownObservation(says, 0),
  });
  const { publicKey, privateKey } = createSealingKeyPair();
  const request = { name: 'demo', part, recipient: publicKey };
  const { sealed }: { sealed: string } = await new MockActivityEnvironment().run(() => activities.collectSupport(request));
  expect(Buffer.byteLength(sealed)).toBeLessThan(1_000_000);
  return JSON.parse(gunzipSync(unseal(privateKey, sealed, 'support')).toString('utf8'));
}

describe('secrets never reach a support bundle', () => {
  test('a support bundle removes secrets from machine output, tables, states and histories, plain or encoded', async () => {
    const canaries = createCanaries();
    const manifests = canaries.sentence('a secret text of the manifest');
    await secrets.internSecret(uid, `#!/bin/sh\n${manifests}\n`);
    await secrets.ensure({ installation, name: 'demo', uid });
    const { ca } = await secrets.loadPki(uid);
    const caLines = pemLines(ca.privateKeyPem).map((line, index) => needle(`line ${index + 1} of the CA's key`, line));
    const token = 'abcdef.0123456789abcdef';
    const says = [
      `marker-4711 sha256:${'ab'.repeat(32)}`,
      manifests,
      canaries.privateKey('a private key'),
      // Without its BEGIN and END lines, a piece of a private key can only be recognized by comparing it with the known secrets.
      pemLines(ca.privateKeyPem)[1] ?? '',
      `kubeadm join --token ${token}`,
      `password: ${canaries.word('a password')}`,
    ].join('\n');
    const payload = { metadata: { encoding: 'anNvbi9wbGFpbg==' }, data: Buffer.from(JSON.stringify({ output: says })).toString('base64') };
    const history = { events: [{ input: { payloads: [payload] }, failure: { message: says } }] };
    await records.appendJournal(uid, sampleEntry('e', { evidence: says }));

    const answers = await Promise.all(allParts.map((part) => collect(part, { says, history })));
    const sources = answers
      .flatMap(({ files }) => files)
      .flatMap(({ path, content }) => [source(path, content), ...decodedPayloads(path, content)]);
    expect(sources.length).toBeGreaterThan(18);
    const needles = [...canaries.needles(), ...caLines, needle('a bootstrap token', token)];
    expect(search(sources, needles)).toEqual([]);
    // Text that is no secret is still in the bundle, which proves that these sources were collected.
    expect(search([source('the original', says)], needles).length).toBeGreaterThan(4);
    const marked = sources.filter(({ bytes }) => bytes.includes('marker-4711')).map(({ name }) => name);
    expect(marked).toEqual(
      expect.arrayContaining([
        'state.json',
        'etcd-members.json',
        'kubernetes/pods.txt',
        'machines/demo-cp/kubelet.log',
        'store/journal.json',
        'histories/cluster_demo_step-0.run-0.json',
        'a payload in histories/cluster_demo_step-0.run-0.json',
      ]),
    );
    const reference = (await secrets.listInterned(uid)).length;
    expect(reference).toBe(1);
  });

  test('a support bundle removes secrets from the reasons for missing files', async () => {
    const canaries = createCanaries();
    const word = canaries.word('a token');
    const answer = await collect(
      { kind: 'machine', machine: 'demo-cp' },
      { run: async () => Promise.reject(new Error(`refused: token=${word}`)) },
    );
    expect(answer.missing).toEqual([{ path: 'machines/demo-cp/', reason: 'refused: token=[removed: credential]' }]);
  });
});

function decodedPayloads(path: string, content: string) {
  return [...content.matchAll(/"data": "([A-Za-z0-9+/=]+)"/g)].map(([, data]) =>
    source(`a payload in ${path}`, Buffer.from(data ?? '', 'base64')),
  );
}

describe('workflow histories in a bundle', () => {
  test('a workflow history without secrets keeps its exact payloads in a support bundle, so that it can be replayed', async () => {
    const data = Buffer.from('{"name": "demo",  "spaced": true}').toString('base64');
    const history = { events: [{ input: { payloads: [{ metadata: { encoding: 'anNvbi9wbGFpbg==' }, data }] } }] };
    const { files } = await collect({ kind: 'histories', from: 0, count: 5 }, { history });
    expect(JSON.parse(files.find(({ path }) => path.startsWith('histories/cluster'))?.content ?? '')).toEqual(history);
  });

  test('many workflow histories for a support bundle are returned in pages, each history once', async () => {
    const noise = Array.from({ length: 12_000 }, (_, index) => `${index.toString(36)}${(index * 7_919_317).toString(36)}`).join(' ');
    const seen: string[] = [];
    let from: number | undefined = 0;
    let pages = 0;
    for (; from !== undefined; pages += 1) {
      const answer: SupportAnswer = await collect({ kind: 'histories', from, count: 20 }, { histories: 20, history: { events: [noise] } });
      seen.push(...answer.files.map(({ path }) => path).filter((path) => path !== 'histories/index.json'));
      from = answer.next;
    }
    expect(pages).toBeGreaterThan(1);
    expect(new Set(seen).size).toBe(20);
    expect(seen).toHaveLength(20);
  });
});

describe('parts of a support bundle that cannot be collected are named, and the rest is returned', () => {
  test('a support bundle tries only once to reach a Machine that does not answer', async () => {
    let knocks = 0;
    const run = async (): Promise<CommandResult> => {
      knocks += 1;
      throw new Error('no route to host');
    };
    const { files, missing } = await collect({ kind: 'machine', machine: 'demo-cp' }, { run });
    expect({ knocks, files, missing }).toEqual({
      knocks: 1,
      files: [],
      missing: [{ path: 'machines/demo-cp/', reason: 'no route to host' }],
    });
  });

  test('a support bundle keeps the output of a command that fails', async () => {
    const { files, missing } = await collect(
      { kind: 'machine', machine: 'demo-cp' },
      { run: async () => ({ exitCode: 0, stdout: 'x\n', stderr: '' }) },
    );
    expect(files.map(({ path }) => path)).toEqual(expect.arrayContaining(['machines/demo-cp/kubelet.log', 'machines/demo-cp/etcd.txt']));
    expect(missing).toEqual([]);
    let first = true;
    const failing = await collect(
      { kind: 'machine', machine: 'demo-cp' },
      {
        run: async () => {
          const exitCode = first ? 0 : 1;
          first = false;
          return { exitCode, stdout: 'half\n', stderr: 'it broke\n' };
        },
      },
    );
    expect(failing.files.every(({ content }) => content === 'half\n')).toBe(true);
    expect(failing.missing[0]).toMatchObject({ reason: 'its command exited with 1: it broke' });
  });

  test('the support bundle of a simulated cluster asks no API and no shell, and misses neither', async () => {
    const record = sampleRecord({ installation, version: 2, uid, machines: ['demo-cp'] });
    const { controlPlane } = record.desired;
    const simulated = { ...controlPlane, infrastructure: { ...controlPlane.infrastructure, inMemory: {} } };
    await records.save({ ...record, desired: { ...record.desired, controlPlane: simulated }, allocation });
    const answers = await Promise.all([collect({ kind: 'kubernetes' }), collect({ kind: 'machine', machine: 'demo-cp' })]);
    expect(answers.flatMap(({ files, missing }) => [...files, ...missing])).toEqual([]);
  });

  test('the support bundle of a deleted cluster has its record, journal and workflow histories', async () => {
    await records.markDeleted(uid, 7_000);
    const answer = await collect({ kind: 'store' });
    expect(answer).toMatchObject({ uid, deletedAt: 7_000, machines: [], missing: [] });
    expect(answer.files.map(({ path }) => path)).toEqual(['store/record.json', 'store/journal.json']);
  });
});
