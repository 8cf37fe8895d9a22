import { expect, test } from 'vitest';
import { runSteps } from '../../../setup/run-steps.mjs';

type Step = { readonly name: string; readonly after: readonly string[]; readonly run: () => Promise<void> };

const steps = (runs: Readonly<Record<string, readonly string[]>>, run: (name: string) => Promise<void>): Step[] =>
  Object.entries(runs).map(([name, after]) => ({ name, after, run: () => run(name) }));

const tick = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('a step of set-up begins as soon as all steps that it depends on are done', async () => {
  const told: string[] = [];
  const wanted = steps({ kubernetes: [], docker: [], base: ['docker'], image: ['kubernetes', 'base', 'there already'] }, async (name) => {
    told.push(`${name} begins`);
    await tick();
    told.push(`${name} ends`);
  });
  await runSteps(wanted, { run: ({ run }) => run(), endOthers: () => told.push('ended') });
  expect(told).toEqual([
    'kubernetes begins',
    'docker begins',
    'kubernetes ends',
    'docker ends',
    'base begins',
    'base ends',
    'image begins',
    'image ends',
  ]);
});

test('the first failure of a set-up step is reported, ends the running steps, and prevents further ones', async () => {
  const begun: string[] = [];
  const builds = Promise.withResolvers<void>();
  const wanted = steps({ builds: [], fails: [], later: ['fails'] }, (name) => {
    begun.push(name);
    return name === 'fails' ? Promise.reject(new Error('no disk')) : builds.promise;
  });
  const running = runSteps(wanted, { run: ({ run }) => run(), endOthers: () => builds.reject(new Error('ended by SIGTERM')) });
  await expect(running).rejects.toThrow('no disk');
  expect(begun).toEqual(['builds', 'fails']);
});
