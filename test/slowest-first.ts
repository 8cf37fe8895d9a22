import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * Test files that take longest on two cores, the slowest of each project first. If they began last, the run would have
 * to wait for each of them alone.
 */
const slowest = [
  'test/e2e/life',
  'test/e2e/hosts',
  'test/e2e/secrets',
  'test/e2e/in-memory',
  'test/workflow/blocked',
  'test/workflow/adopt',
  'test/workflow/fleet',
  'test/workflow/scale',
  'test/workflow/remediation',
  'test/workflow/backups',
  'test/workflow/simulated',
  'test/workflow/rollout-words',
  'test/workflow/create',
  // These test files mostly wait for other processes, so they run well beside files that use the CPU.
  'test/integration/ssh/command-runner',
  'test/integration/simulator/seams',
  'test/integration/hosts/restart',
  'test/integration/setup/circumstances',
  'test/unit/cli/command-line',
  'test/unit/api/yaml-documents',
  'test/unit/api/fields-in-all-versions',
  'test/unit/domain/rollout/rollout.properties',
];

/** Sorts the slowest files first. Vitest itself sorts by earlier durations, which a new checkout does not have. */
export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // Keeps Vitest's order of projects, and of all other files within them.
    const byProject = Map.groupBy(await super.sort(files), ({ project }) => project.name);
    return [...byProject.values()].flatMap((ofOne) => ofOne.toSorted((a, b) => rank(a) - rank(b)));
  }
}

function rank({ moduleId }: TestSpecification): number {
  const place = slowest.findIndex((file) => moduleId.endsWith(`/${file}.test.ts`));
  return place < 0 ? slowest.length : place;
}
