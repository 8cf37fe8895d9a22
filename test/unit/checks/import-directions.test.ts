import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { scratchOfFile } from '../../scratch.ts';

/** Runs the import check and its lint rule on a source tree that breaks every rule, to show that they find each fault. */

const checkout = fileURLToPath(new URL('../../..', import.meta.url));
const folders = ['api', 'domain', 'workflows', 'activities', 'simulator', 'workers', 'cli', 'client'];

/** Each row has a source file, an import that is forbidden there, and the rule that must report it. */
const wrong: readonly (readonly [string, string, string])[] = [
  ['api/sees-domain.ts', '../domain/machine.ts', 'api-stands-alone'],
  ['api/makes-keys.ts', 'node:crypto', 'api-knows-few-builtins'],
  ['api/talks-to-docker.ts', 'dockerode', 'api-has-few-packages'],
  ['domain/has-effects.ts', '../activities/store.ts', 'domain-is-pure'],
  ['domain/reads-files.ts', 'node:fs', 'pure-has-no-builtins'],
  ['domain/checks-input.ts', 'zod', 'domain-has-few-packages'],
  ['domain/logs.ts', '@temporalio/workflow', 'pure-has-no-temporal'],
  ['workflows/sees-helper.ts', '../activities/store.ts', 'workflows-see-domain'],
  ['workflows/reads-yaml.ts', 'yaml', 'workflows-have-few-packages'],
  ['activities/orchestrates.ts', '../workflows/contracts/messages.ts', 'activities-see-domain'],
  ['cli/has-effects.ts', '../activities/store.ts', 'cli-is-thin'],
  ['cli/runs-workflows.ts', '../workflows/cluster/cluster.ts', 'cli-is-thin'],
  ['cli/connects.ts', '@temporalio/client', 'cli-has-no-temporal'],
  ['cli/reads-failures.ts', '@temporalio/common', 'cli-has-no-temporal'],
  ['client/sees-cli.ts', '../cli/main.ts', 'client-is-below-cli'],
  ['client/has-effects.ts', '../activities/store.ts', 'cli-is-thin'],
  ['client/paints.ts', 'picocolors', 'client-has-no-terminal'],
  ['client/asks.ts', 'node:readline', 'client-has-no-terminal'],
  ['workers/sees-client.ts', '../client/client.ts', 'workers-do-not-see-cli'],
  ['simulator/acts.ts', '../activities/store.ts', 'simulator-stands-alone'],
  ['simulator/rules/reads-clock.ts', 'node:timers', 'pure-has-no-builtins'],
  ['activities/simulates.ts', '../simulator/rules.ts', 'activities-see-domain'],
  ['workers/has-terminal.ts', '../cli/main.ts', 'workers-do-not-see-cli'],
  ['activities/store/sees-hosts.ts', '../hosts/inventory.ts', 'activities-have-an-order'],
  ['activities/unplaced/new.ts', '../hosts/inventory.ts', 'activities-have-an-order'],
  ['domain/cycle-a.ts', './cycle-b.ts', 'no-cycles'],
];
const right = [
  'domain/machine.ts',
  'simulator/rules.ts',
  'activities/store.ts',
  'activities/hosts/inventory.ts',
  'workflows/contracts/messages.ts',
  'workflows/cluster/cluster.ts',
  'cli/main.ts',
  'client/client.ts',
];
/** Sample source files in which two folders import from each other, although no files form an import cycle. */
const rooms = {
  'domain/low/a.ts': '../high/b.ts',
  'domain/high/c.ts': '../low/d.ts',
  'domain/high/b.ts': undefined,
  'domain/low/d.ts': undefined,
};

const reportSchema = z.object({
  summary: z.object({ violations: z.array(z.object({ from: z.string(), rule: z.object({ name: z.string() }) })) }),
});

const tree = scratchOfFile();

const write = (file: string, content: string): void => {
  mkdirSync(dirname(join(tree, file)), { recursive: true });
  writeFileSync(join(tree, file), content);
};

beforeAll(() => {
  for (const [file, imported] of wrong) write(file, `import * as it from '${imported}';\nexport const used = it;\n`);
  for (const file of right) write(file, 'export const used = 1;\n');
  for (const [file, imported] of Object.entries(rooms)) {
    write(file, imported === undefined ? 'export const used = 1;\n' : `export * from '${imported}';\n`);
  }
  write('domain/cycle-b.ts', "export * from './cycle-a.ts';\n");
  for (const file of ['node_modules', 'tsconfig.json', 'package.json']) symlinkSync(join(checkout, file), join(tree, file));
  // oxlint resolves folders relative to its configuration file, so the sample tree needs its own copy.
  copyFileSync(join(checkout, '.oxlintrc.json'), join(tree, '.oxlintrc.json'));
});

const bin = (name: string): string => join(checkout, 'node_modules', '.bin', name);
const lint = (file: string) => spawnSync(bin('oxlint'), [file], { cwd: tree, encoding: 'utf8' });

test('the import check reports a violation of each of its rules', () => {
  const config = join(checkout, '.dependency-cruiser.mjs');
  const { stdout } = spawnSync(bin('depcruise'), ['--config', config, '--output-type', 'json', ...folders], {
    cwd: tree,
    encoding: 'utf8',
  });
  const { violations } = reportSchema.parse(JSON.parse(stdout)).summary;
  const found = violations.map(({ from, rule }) => `${from}: ${rule.name}`);
  expect(found).toEqual(
    expect.arrayContaining([...wrong.map(([file, , rule]) => `${file}: ${rule}`), 'domain/low: no-cycles-between-folders']),
  );
});

test('the lint rule reports a workflow that imports more than types from an activity', () => {
  const activity = 'record-activities.ts';
  writeFileSync(join(tree, 'activities', activity), 'export const create = () => 1;\nexport type It = 1;\n');
  writeFileSync(join(tree, 'workflows', 'effect.ts'), `import { create } from '../activities/${activity}';\nexport const it = create();\n`);
  writeFileSync(join(tree, 'workflows', 'type.ts'), `import type { It } from '../activities/${activity}';\nexport const it: It = 1;\n`);
  expect(lint('workflows/effect.ts')).toMatchObject({ status: 1, stdout: expect.stringContaining('no-restricted-imports') });
  expect(lint('workflows/type.ts')).toMatchObject({ status: 0 });
});

test.each([
  ['cli/queries.ts', 'session.client.list()', 'no-restricted-properties'],
  ['client/prints.ts', "process.stderr.write('text')", 'no-restricted-properties'],
  ['client/logs.ts', "console.log('text')", 'no-console'],
])('the lint rules report %s, which calls %s', (file, call, rule) => {
  write(file, `export const it = ${call};\n`);
  expect(lint(file)).toMatchObject({ status: 1, stdout: expect.stringContaining(rule) });
});
