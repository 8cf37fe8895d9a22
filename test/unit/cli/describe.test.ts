import pc from 'picocolors';
import { describe, expect, it } from 'vitest';
import { renderDescription } from '../../../cli/render/describe.ts';
import { renderClusters } from '../../../cli/render/listings.ts';
import { paintLines } from '../../../cli/render/text.ts';
import { renderWaits } from '../../../cli/render/waits.ts';
import { viewCluster } from '../../../domain/status/cluster-view.ts';
import { viewDescription } from '../../../cli/views/description-view.ts';
import { clusterConditions } from '../../../domain/status/cluster-conditions.ts';
import { condition } from '../../../domain/state/conditions.ts';
import { findWaits } from '../../../domain/status/waits.ts';
import { unknownObservation, type ClusterObservation } from '../../../domain/state/observation.ts';
import { at, creatingState, goodObservation, runningState, sampleDesired, sampleMachine } from './support/sample-cluster.ts';
import { blockNewest } from '../domain/support/newest-operation.ts';

const plain = pc.createColors(false);

function describeText(state: ReturnType<typeof runningState>, observation: ClusterObservation, show: string, grouping = true): string {
  const lines = renderDescription({ name: 'demo', conditions: clusterConditions(state, observation), show, grouping, now: at(3600) });
  return `${paintLines(lines, plain)}\n`;
}

const running = runningState();
const good = goodObservation(running);
const oneNodeDown = withNodeDown(good);
const fiveWorkers = {
  ...running,
  desired: sampleDesired(5),
  machines: [
    ...running.machines,
    ...['ccccc', 'ddddd', 'eeeee'].map((suffix, index) => sampleMachine(`demo-md-0-${suffix}`, 'Running', { phaseSince: at(40 + index) })),
  ],
};

const heldUp = {
  ...running,
  holdUps: [
    {
      subject: 'demo-control-plane',
      since: at(3500),
      reasons: ['EtcdMemberHealthy: demo-control-plane-x2f9k: its etcd member does not answer'],
      checks: [
        { ...condition('NoMachineDeleting', 'True', { reason: 'NoMachineDeleting' }), since: at(3000) },
        {
          ...condition('EtcdMemberHealthy', 'False', {
            reason: 'NotHealthy',
            message: 'demo-control-plane-x2f9k: its etcd member does not answer',
          }),
          since: at(3500),
        },
      ],
    },
  ],
};

function withNodeDown(observation: ClusterObservation): ClusterObservation {
  const nodes = observation.nodes.known ? observation.nodes.value : [];
  const down = { ready: 'False', reason: 'KubeletNotReady', message: 'container runtime network not ready', readySince: at(50) } as const;
  const value = nodes.map((node) => (node.name === 'demo-md-0-aaaaa' ? { ...node, ...down } : node));
  return { ...observation, nodes: { known: true, at: at(60), value } };
}

describe('the output of slipway describe', () => {
  it('slipway describe warns of certificates that expire soon, without needing a flag', () => {
    const certificates = [{ kind: 'authority', name: 'kubernetes', endsAt: Date.UTC(2027, 2, 30) }] as const;
    const text = describeText({ ...running, health: { lost: [], expiring: { certificates, since: at(3000) } } }, good, 'none');
    expect(text).toMatch(/CertificatesCurrent +False +ExpireSoon +10m +the certificate authority "kubernetes" expires on 2027-03-30/);
  });

  it.each([
    ['describe-running', describeText(running, good, 'none')],
    ['describe-not-grouped', describeText(running, good, 'none', false)],
    ['describe-five-workers', describeText(fiveWorkers, withNodeDown(goodObservation(fiveWorkers)), 'none')],
    ['describe-one-of-a-group', describeText(fiveWorkers, goodObservation(fiveWorkers), 'Machine/demo-md-0-ccccc')],
    ['describe-all-conditions', describeText(running, good, 'all')],
    ['describe-one-node-down', describeText(running, oneNodeDown, 'Machine/demo-md-0-aaaaa')],
    ['describe-unknown', describeText(running, unknownObservation('the worker did not answer in time', at(60)), 'none')],
    ['describe-held-up', describeText(heldUp, goodObservation(heldUp), 'none')],
    ['describe-held-up-checks', describeText(heldUp, goodObservation(heldUp), 'KubeadmControlPlane/demo-control-plane')],
    ['describe-creating', describeText(creatingState(), goodObservation(creatingState()), 'none')],
  ])('slipway describe matches the golden file %s', async (name, text) => {
    await expect(text).toMatchFileSnapshot(`../../golden/cli/${name}.txt`);
  });
});

const node = (name: string) => ({ machine: name, signal: 'Ready=False', message: `Node ${name}: Ready is False`, since: at(3400) });
const waits = (state: ReturnType<typeof runningState>): string =>
  `${renderWaits(findWaits({ state }, at(3600)), { now: at(3600), colors: plain })}\n`;

describe("the CLI's list of what a cluster waits for", () => {
  const held = {
    ...running,
    health: { lost: [], nodes: [node('demo-md-0-aaaaa'), node('demo-md-0-bbbbb')] },
    paused: { actor: 'ada@laptop', at: at(1800), reason: 'the shop opens at nine' },
  };
  it.each([
    ['waits-paused', waits(held)],
    ['waits-time', waits({ ...running, health: held.health })],
    ['waits-blocked', waits(blockNewest(creatingState(), { at: 'step', error: 'SomeError', message: 'a\nb\nc', attempts: 1 }))],
  ])('the list of what a cluster waits for matches the golden file %s', async (name, text) => {
    await expect(text).toMatchFileSnapshot(`../../golden/cli/${name}.txt`);
  });
});

describe('a paused cluster', () => {
  const paused = { ...running, paused: { actor: 'ada@laptop', at: at(1800), reason: 'the shop opens at nine' } };
  const message = 'paused by ada@laptop: the shop opens at nine. To resume: slipway resume cluster demo';

  it("slipway describe shows a cluster's pause while no operation is running", () => {
    expect(describeText(paused, good, 'none')).toMatch(
      new RegExp(`Paused +True +Paused +30m +${message.replace('slipway', 'npx slipway')}$`, 'm'),
    );
    expect(renderClusters([viewCluster(paused)], { wide: false, now: at(3600) })).toContain('Provisioned (Paused)');
  });

  it('slipway describe shows the same availability for a paused cluster as before the pause, also in JSON', () => {
    const since = new Date(at(1800)).toISOString();
    expect(viewDescription(paused, clusterConditions(paused, good))).toMatchObject({
      paused: { actor: 'ada@laptop', reason: 'the shop opens at nine', since },
      conditions: expect.arrayContaining([
        expect.objectContaining({ type: 'Available', status: 'True' }),
        { type: 'Paused', status: 'True', reason: 'Paused', message, since },
      ]),
    });
    expect(clusterConditions(running, good).conditions.map(({ type }) => type)).not.toContain('Paused');
  });
});

describe('slipway describe with -o json', () => {
  it('the JSON output of slipway describe has stable keys and ISO times', async () => {
    const value = viewDescription(running, clusterConditions(running, good));
    await expect(`${JSON.stringify(value, undefined, 2)}\n`).toMatchFileSnapshot('../../golden/cli/describe.json');
  });
});
