import { stripVTControlCharacters } from 'node:util';
import pc from 'picocolors';
import { describe, expect, it } from 'vitest';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { ConflictError } from '../../../client/errors.ts';
import { renderStatus } from '../../../cli/commands/status.ts';
import { renderError } from '../../../cli/render/error.ts';
import { renderClusters, renderMachines, renderOperations } from '../../../cli/render/listings.ts';
import { renderMachine } from '../../../cli/render/machine.ts';
import { renderProblems } from '../../../cli/render/problems.ts';
import { renderTable } from '../../../cli/render/table.ts';
import { renderTimings } from '../../../cli/render/timings.ts';
import { viewCluster, viewMachine, viewOperation } from '../../../domain/status/cluster-view.ts';
import { machineConditions } from '../../../domain/status/machine-conditions.ts';
import { at, creatingState, goodObservation, runningState, sampleMachine, sampleOperation, sampleStep } from './support/sample-cluster.ts';

const plain = pc.createColors(false);
const coloured = pc.createColors(true);
const golden = (name: string): string => `../../golden/cli/${name}.txt`;

describe('rendering a table in the CLI', () => {
  it('a CLI table aligns columns by visible text without colour codes, and leaves no trailing spaces', () => {
    const text = renderTable({
      header: ['NAME', 'STATE', 'NOTE'],
      rows: [
        ['a', { text: 'yes', paint: coloured.green }, ''],
        ['longer-name', 'no', 'why'],
      ],
    });
    expect(stripVTControlCharacters(text)).toBe('NAME          STATE   NOTE\na             yes\nlonger-name   no      why\n');
  });
});

describe('tables of slipway get', () => {
  const state = runningState();
  const views = [viewCluster(state), { ...viewCluster(creatingState()), name: 'a-cluster-with-a-long-name' }];

  it.each([false, true])('the table of clusters matches its golden file (-o wide: %s)', async (wide) => {
    await expect(renderClusters(views, { wide, now: at(3600) })).toMatchFileSnapshot(golden(`clusters${wide ? '-wide' : ''}`));
  });

  it.each([false, true])('the table of machines matches its golden file (-o wide: %s)', async (wide) => {
    const machines = state.machines.map((machine) => viewMachine(state, machine));
    await expect(renderMachines(machines, { wide, now: at(3600) })).toMatchFileSnapshot(golden(`machines${wide ? '-wide' : ''}`));
  });

  it.each([false, true])('the table of operations matches its golden file (-o wide: %s)', async (wide) => {
    const evidence = {
      at: 'cluster/demo/infrastructure: network',
      error: 'AddressPoolError',
      message: 'no subnet is free\nmore',
      attempts: 5,
    };
    const operations = [
      sampleOperation({ phase: 'Succeeded', endedAt: at(34.2) }),
      sampleOperation({ id: 'demo-create-2', phase: 'Blocked', reason: 'trying', evidence, startedAt: at(100) }),
    ].map((operation) => viewOperation('demo', operation));
    await expect(renderOperations(operations, { wide, now: at(3600) })).toMatchFileSnapshot(golden(`operations${wide ? '-wide' : ''}`));
  });
});

describe('describing a Machine in the CLI', () => {
  it("slipway describe shows a Machine's facts, annotations and conditions", async () => {
    const machine = sampleMachine('demo-md-0-aaaaa', 'Running', {
      failureDomain: 'a',
      annotations: { 'cluster.x-k8s.io/delete-machine': 'yes' },
    });
    const described = machineConditions(machine, goodObservation(runningState()));
    await expect(
      `${renderMachine({ cluster: 'demo', described, claims: ['shop/data-db-0'], work: [], now: at(3600) })}\n`,
    ).toMatchFileSnapshot(golden('machine'));
    const work = ['remove: drain · waits for Pod default/web-1: PodDisruptionBudget web'];
    expect(renderMachine({ cluster: 'demo', described, claims: null, work, now: at(3600) })).toMatch(
      /^Work: +remove: drain · waits for Pod default\/web-1: PodDisruptionBudget web$/m,
    );
  });
});

describe("the CLI's table of step timings", () => {
  it("an operation's timing table lists only its own steps and phases, ordered by start time", async () => {
    const { steps } = creatingState();
    const other = sampleStep({ id: 'cluster/demo/addons', kind: 'InstallAddons', operation: 'demo-create-0' });
    const text = renderTimings({ operation: sampleOperation(), steps: [...steps.toReversed(), other], now: at(12) });
    await expect(text).toMatchFileSnapshot(golden('timings'));
  });
});

describe('printing the problems of a manifest', () => {
  it('the CLI shows each problem of a manifest with its position, object, path, value and the correct form', async () => {
    const manifest = generateManifest({ name: 'demo', kubernetesVersion: 'v1.34.4', controlPlaneMachineCount: 3, workerMachineCount: 1 })
      .replace('  replicas: 3\n', '  replicas: 2\n')
      .replace('kind: KubeadmConfigTemplate\n', 'kind: KubeadmConfigTemplate\nnonsense: 1\n');
    const result = parseManifest(manifest, { source: 'demo.yaml' });
    if (result.ok) throw new Error('the manifest should have problems');
    await expect(renderProblems(result.problems, plain)).toMatchFileSnapshot(golden('problems'));
  });
});

describe('printing an error in the CLI', () => {
  it('a CLI error says what failed, where, what stayed unchanged, the evidence and what to do next', async () => {
    const error = new ConflictError({
      what: 'cluster demo is being deleted',
      where: 'cluster demo',
      unchanged: 'nothing was created',
      evidence: 'line one\nline two\n',
      next: ['wait', 'slipway apply -f demo.yaml'],
    });
    await expect(renderError(error, plain)).toMatchFileSnapshot(golden('error'));
  });

  it('the CLI says only once that nothing was changed', () => {
    const error = new ConflictError({ what: 'pool prod would lock Slipway out. Nothing was changed.', unchanged: 'nothing was changed' });
    expect(renderError(error, plain).match(/nothing was changed/gi)).toHaveLength(1);
  });

  it('the CLI shows an error from outside of Slipway as it is', () => {
    expect(renderError(new Error('boom'), plain)).toBe('Error: boom\n');
  });
});

describe('the output of slipway status', () => {
  it('slipway status shows which components run and which do not', async () => {
    const text = renderStatus(
      [
        {
          name: 'temporal',
          healthy: true,
          state: 'answers',
          pid: 12,
          address: '127.0.0.1:7233',
          version: '1.29.1',
          startedAt: new Date(at(0)).toISOString(),
        },
        { name: 'worker', healthy: false, state: 'no Slipway worker answers' },
      ],
      at(90),
      plain,
    );
    await expect(text).toMatchFileSnapshot(golden('status'));
  });
});
