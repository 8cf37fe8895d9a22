import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { renderPlist, renderUnit } from '../../../cli/service/render-service.ts';
import { compareVariables, mergeVariables } from '../../../cli/service/service-settings.ts';
import { exemptThisHost } from '../../../client/temporal/proxies.ts';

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
  expect(compareVariables(saved, shell)).toEqual({ conflicts: ['SLIPWAY_STORE'], others: ['AWS_PROFILE'] });
});
