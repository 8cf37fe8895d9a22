import { expect, test } from 'vitest';
import {
  decideInstall,
  decideUninstall,
  findForeignPending,
  uninstallFlags,
  upgradeFlags,
  type Revision,
} from '../../../../domain/helm/decide-helm.ts';

/** Reads "superseded deployed:a@2": revisions from 1, each with its status and the labels for fingerprint and revision. */
const revisions = (text: string): readonly Revision[] =>
  [...text.matchAll(/([\w-]+)(?::(\w+))?(?:@(\d))?/g)].map(([, status = '', fingerprint, labelled], index) => ({
    number: index + 1,
    status,
    ...(fingerprint && { fingerprint }),
    ...(labelled && { labelled: Number(labelled) }),
  }));

test.for([
  ['', false, 'upgrade'],
  ['deployed:new', false, 'none'],
  ['deployed:old', false, 'upgrade'],
  ['deployed', false, 'upgrade'],
  ['deployed', true, 'none'],
  ['failed:new', true, 'upgrade'],
  ['deployed:new failed:old', false, 'upgrade'],
  ['pending-install:new', false, 'discard'],
  ['deployed:old pending-rollback:old', false, 'discard'],
  ['uninstalling:new', false, 'finishUninstall'],
  ['uninstalled:new', false, 'upgrade'],
] as const)('the install of a release with the revisions "%s" (InstallOnce: %s): %s', ([text, once, action]) => {
  expect(decideInstall(revisions(text), { fingerprint: 'new', once }).action).toBe(action);
});

test.for([
  ['', true, { action: 'none' }],
  ['uninstalled:a', true, { action: 'none' }],
  ['superseded deployed:a', true, { action: 'uninstall' }],
  ['failed:a', false, { action: 'uninstall' }],
  ['uninstalled failed:a', false, { action: 'uninstall' }],
  ['deployed', false, { action: 'none' }],
  ['superseded failed:a@2 deployed:a@2', false, { action: 'none' }],
  ['superseded superseded deployed:a', false, { action: 'rollback', to: 2 }],
] as const)('the removal of a release with the revisions "%s" (completed by Slipway: %s): %j', ([text, completed, decision]) => {
  expect(decideUninstall(revisions(text), { completed })).toMatchObject(decision);
});

test("a HelmChartProxy's options become helm's flags", () => {
  expect(upgradeFlags({}).join(' ')).toBe('--server-side=false --history-max=10 --timeout=600s --create-namespace --reset-values');
  const options = {
    atomic: true,
    timeoutMs: 1500,
    install: { createNamespace: false },
    upgrade: { reuseValues: true, maxHistory: 0 },
  } as const;
  expect(upgradeFlags(options).join(' ')).toBe(
    '--server-side=false --history-max=0 --timeout=2s --wait=legacy --rollback-on-failure --reuse-values',
  );
  expect(uninstallFlags({ disableHooks: true, uninstall: { description: 'a b' } })).toEqual([
    '--timeout=600s',
    '--no-hooks',
    '--description=a b',
  ]);
});

test.for([
  ['deployed pending-upgrade', {}, true],
  ['deployed:a@1 pending-upgrade:a@1', {}, true],
  ['deployed:a pending-upgrade:a', {}, true],
  ['deployed:a pending-upgrade:b', {}, false],
  ['failed:a@1 pending-upgrade:a@2', {}, false],
  ['deployed:a@1 failed:b@2 pending-rollback:a@1', {}, true],
  ['deployed:a@1 failed:b@2 pending-rollback:a@1', { atomic: true }, false],
  ['superseded:a@1 deployed:b@2 pending-rollback:a@1', { atomic: true }, true],
  ['superseded:a@1 deployed:a@1', {}, false],
] as const)('with the revisions "%s" and the options %j, the helm of a person is at work: %s', ([text, options, isForeign]) => {
  expect(findForeignPending(revisions(text), options) !== undefined).toBe(isForeign);
});
