import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { renderPlist, renderUnit } from '../../../cli/service/render-service.ts';
import { compareVariables, lastingVariables, mergeVariables } from '../../../cli/local/saved-variables.ts';
import { exemptThisHost } from '../../../config/proxy.mjs';

const command = ['/my tools/node', '/R&D/<new>/bin.mjs', 'up', '--supervise', '/100%h/$HOME/"a\\b"'];

test('the unit and the property list keep spaces and special characters in paths', async () => {
  await expect(renderUnit(command)).toMatchFileSnapshot('../../golden/cli/service-unit.txt');
  await expect(renderPlist('slipway-1a2b3c4d', command)).toMatchFileSnapshot('../../golden/cli/service-plist.txt');
});

test('the service saves the variables that Slipway reads, with absolute paths, and no others', () => {
  const read = { PATH: '/bin', AWS_PROFILE: 'a', PGPASSWORD: 'b', HTTPS_PROXY: 'c', TEMPORAL_API_KEY: 'd' };
  const shell = { ...read, SLIPWAY_STORE: 'store', SLIPWAY_HOME: '/h', GITHUB_TOKEN: 'e', SSH_AUTH_SOCK: '/s' };
  expect(mergeVariables({}, shell)).toEqual({ ...read, SLIPWAY_STORE: resolve('store') });
});

test('an update keeps saved variables that the shell lacks, and removes those that it sets to nothing', () => {
  const shell = { SLIPWAY_STORE: '', AWS_PROFILE: 'new' };
  exemptThisHost(shell);
  const kept = { SLIPWAY_BACKUPS: '/backups', no_proxy: 'corp.example' };
  expect(mergeVariables({ ...kept, SLIPWAY_STORE: '/store', AWS_PROFILE: 'old' }, shell)).toEqual({ ...kept, AWS_PROFILE: 'new' });
});

test("only a different value of one of Slipway's own variables conflicts with the service", () => {
  const saved = { SLIPWAY_BACKUPS: '/backups', SLIPWAY_HOST: 'a', PATH: '/bin' };
  const shell = { SLIPWAY_HOST: 'a', SLIPWAY_STORE: '/store', AWS_PROFILE: 'b', PATH: '/usr/bin' };
  expect(compareVariables(saved, mergeVariables(saved, shell))).toEqual({ conflicts: ['SLIPWAY_STORE'], others: ['AWS_PROFILE'] });
});

test('a credential in the shell replaces the saved one of another form', () => {
  const saved = { SLIPWAY_STORE_KEY_FILE: '/key', AWS_ACCESS_KEY_ID: 'old', AWS_SESSION_TOKEN: 'old' };
  const shell = { SLIPWAY_STORE_KEY_COMMAND: 'pass key', AWS_ACCESS_KEY_ID: 'new' };
  expect(mergeVariables(saved, shell)).toEqual(shell);
});

test.for<readonly [Record<string, string>, readonly string[]]>([
  [{ SLIPWAY_BACKUPS: '/nas', SLIPWAY_METRICS_ADDRESS: '127.0.0.1:9' }, []],
  [{ SLIPWAY_BACKUPS: 's3://bucket' }, ['AWS_PROFILE', 'HTTPS_PROXY']],
  [{ SLIPWAY_STORE: 'postgres://db/x' }, ['PGPASSWORD']],
  [{ TEMPORAL_ADDRESS: 'temporal:7233' }, ['HTTPS_PROXY', 'TEMPORAL_API_KEY']],
])('without a service, %j stays set with only what it needs: %j', ([own, needed]) => {
  const shell = { PATH: '/bin', AWS_PROFILE: 'a', PGPASSWORD: 'b', HTTPS_PROXY: 'c', TEMPORAL_API_KEY: 'd', SLIPWAY_REPLACE_ENGINE: 'e' };
  expect(Object.keys(lastingVariables({ ...own, ...shell }))).toEqual([...Object.keys(own), ...needed]);
});
