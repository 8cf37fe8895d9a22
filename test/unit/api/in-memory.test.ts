import { describe, expect, test } from 'vitest';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { readExample } from './support/edit-manifest.ts';

const example = readExample('in-memory.yaml');

describe("the simulator's backend inMemory in a manifest", () => {
  test("the simulator's startup durations are read from a manifest in milliseconds, and unset ones are left out", () => {
    const { cluster, warnings } = parseGood(example);
    const { controlPlane, machineDeployments } = cluster;
    expect(controlPlane.infrastructure).toEqual({
      extraMounts: [],
      inMemory: {
        vm: { startupMilliseconds: 2000, startupJitter: 0.2 },
        etcd: { startupMilliseconds: 1000, startupJitter: 0 },
        apiServer: { startupMilliseconds: 2000, startupJitter: 0 },
        node: { startupMilliseconds: 1000, startupJitter: 0 },
      },
    });
    expect(machineDeployments[0]?.infrastructure).toEqual({ extraMounts: [], inMemory: {} });
    expect(warnings).toEqual([]);
  });

  test("the simulator's backend inMemory is accepted in v1beta1 as well", () => {
    const infrastructure = example.replaceAll('infrastructure.cluster.x-k8s.io/v1beta2', 'infrastructure.cluster.x-k8s.io/v1beta1');
    expect(parseManifest(infrastructure)).toMatchObject({ ok: true });
  });

  const vm = 'spec.template.spec.backend.inMemory.vm.provisioning';
  test.each([
    [
      'a startupDuration with a space before its unit',
      'startupDuration: 2s\n              startupJitter',
      'startupDuration: 2 s\n              startupJitter',
      `${vm}.startupDuration`,
    ],
    ['a startupJitter that is not a string', 'startupJitter: "0.2"', 'startupJitter: 0.2', `${vm}.startupJitter`],
    ['a negative startupJitter', 'startupJitter: "0.2"', 'startupJitter: "-1"', `${vm}.startupJitter`],
    ['a mistyped field name', 'startupJitter: "0.2"', 'startupJiter: "0.2"', `${vm}.startupJiter`],
    ['an unknown component', 'vm: #', 'machine: #', 'spec.template.spec.backend.inMemory.machine'],
    ['a Docker machine template in a simulated cluster', 'inMemory: {} # at once', 'docker: {}', 'spec.template.spec.backend.docker'],
    ['simulated machine templates in a Docker cluster', 'inMemory: {} # and', 'docker: {} # and', 'spec.template.spec.backend.inMemory'],
  ])('the inMemory backend refuses %s, and names the field', (_what, from, to, path) => {
    expect(example).toContain(from);
    expect(problemsIn(example.replace(from, to)).map((problem) => problem.path)).toContain(path);
  });

  test('the error for a field in a section that allows no fields advises leaving it out', () => {
    expect(problemsIn(example.replace('inMemory: {} #', 'inMemory: {failureDomains: [a]} #'))).toMatchObject([
      { path: 'spec.backend.inMemory.failureDomains', expected: 'leave it out: nothing can be set here' },
    ]);
  });

  test('refuses simulated and Docker machines in one cluster, and says what to do', () => {
    const docker =
      'apiVersion: infrastructure.cluster.x-k8s.io/v1beta2\nkind: DockerMachineTemplate\nmetadata:\n  name: in-memory-md-0\nspec:\n  template:\n    spec: {}\n';
    const documents = example.split('---\n').map((document) => (document.includes('# at once') ? docker : document));
    const mixed = documents
      .join('---\n')
      .replace('kind: DevMachineTemplate\n        name: in-memory-md-0', 'kind: DockerMachineTemplate\n        name: in-memory-md-0');
    expect(problemsIn(mixed)).toMatchObject([{ path: 'kind', expected: 'use one backend for the whole cluster' }]);
  });
});
