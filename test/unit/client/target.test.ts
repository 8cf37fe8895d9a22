import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { localHome, prepareHome, type LocalHome } from '../../../client/local/home.ts';
import { processIdentity } from '../../../config/process-identity.mjs';
import { writeRecord, type ProcessRecord } from '../../../client/local/process-record.ts';
import { resolveTarget } from '../../../client/temporal/target.ts';
import { scratchOfTest } from '../../scratch.ts';

let home: LocalHome;
const env = (): NodeJS.ProcessEnv => ({ SLIPWAY_HOME: home.root });
const record = (facts: Partial<ProcessRecord>): ProcessRecord => ({
  name: 'temporal',
  pid: process.pid,
  identity: processIdentity(process.pid) ?? '',
  startedAt: 0,
  log: '',
  address: '127.0.0.1:7300',
  version: '0.0.1',
  ...facts,
});
const gone = { identity: 'of a process that has ended' };

beforeEach(() => {
  // Removes the Temporal configuration of the machine that runs the test.
  for (const name of ['TEMPORAL_ADDRESS', 'TEMPORAL_NAMESPACE', 'TEMPORAL_PROFILE']) vi.stubEnv(name, undefined);
  vi.stubEnv('TEMPORAL_CONFIG_FILE', '/nowhere/temporal.toml');
  home = localHome({ SLIPWAY_HOME: scratchOfTest() });
  prepareHome(home);
});
afterEach(() => void vi.unstubAllEnvs());

function configure(text: string): void {
  const file = join(home.root, 'temporal.toml');
  writeFileSync(file, text);
  vi.stubEnv('TEMPORAL_CONFIG_FILE', file);
}

describe("Temporal's configuration file", () => {
  test.each([
    ['nothing', ''],
    ['only a comment', '# later\n'],
    ['only settings other than profiles', 'a = 1\n'],
    ['only profiles that were not requested', '[profile.prod]\naddress = "temporal.example:7233"\n'],
  ])('a Temporal configuration file with %s in it has the same effect as no file', (_what, text) => {
    configure(text);
    writeRecord(home, record({}));
    expect(resolveTarget(env())).toMatchObject({ address: '127.0.0.1:7300', origin: 'local' });
  });

  test.each(['', '[profile.prod]\n'])(
    'the Temporal configuration %j is refused, because it lacks the profile that TEMPORAL_PROFILE names',
    (text) => {
      configure(text);
      vi.stubEnv('TEMPORAL_PROFILE', 'staging');
      expect(() => resolveTarget(env())).toThrow(
        expect.objectContaining({ kind: 'setup', message: expect.stringContaining("Profile 'staging' not found") }),
      );
    },
  );
});

describe('the Temporal server that commands use', () => {
  test('commands use the Temporal server that this installation runs', () => {
    writeRecord(home, record({}));
    expect(resolveTarget(env())).toMatchObject({ address: '127.0.0.1:7300', origin: 'local' });
  });

  test('CLI commands connect to the same Temporal server as the locally started worker', () => {
    writeRecord(home, record({ name: 'worker', address: 'temporal.example:7233', namespace: 'clusters' }));
    expect(resolveTarget(env())).toMatchObject({ address: 'temporal.example:7233', namespace: 'clusters', origin: 'worker' });
  });

  test('CLI commands refuse to connect while the local Slipway installation is down, because another one may be using its Temporal port', () => {
    const down = expect.objectContaining({ kind: 'temporalUnreachable', message: expect.stringContaining('this installation is down') });
    expect(() => resolveTarget(env())).toThrow(down);
    writeRecord(home, record(gone));
    expect(() => resolveTarget(env())).toThrow(down);
    writeRecord(home, record({ name: 'worker', namespace: 'default' }));
    expect(() => resolveTarget(env())).toThrow(down);
  });

  test("commands use the server in Temporal's own configuration, if there is one", () => {
    vi.stubEnv('TEMPORAL_ADDRESS', 'temporal.example:7233');
    writeRecord(home, record({}));
    expect(resolveTarget(env())).toMatchObject({ address: 'temporal.example:7233', origin: 'environment' });
  });
});

test.for([
  ['api_key = canary', /invalid value \(line 2\)$/],
  ['address = "ann:canary@temporal.example:7233"', /must not hold a login[^@]*$/],
] as const)("the error for %j in Temporal's configuration does not quote it", ([line, expected]) => {
  configure(`[profile.default]\n${line}\n`);
  expect(() => resolveTarget(env())).toThrow(expected);
});
