import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { ConflictError, NoWorkerError } from '../../../client/errors.ts';
import { explainError } from '../../../cli/explain-error.ts';
import { localHome, prepareHome } from '../../../client/local/home.ts';
import { writeRecord } from '../../../client/local/process-record.ts';
import { mountSmallDisk } from './small-disk.ts';

afterEach(() => void vi.unstubAllEnvs());

test("if a full disk stops Temporal, the error names the disk, the folder and Temporal's own message", () => {
  const disk = mountSmallDisk();
  vi.stubEnv('SLIPWAY_HOME', join(disk, 'home'));
  const home = localHome();
  prepareHome(home);
  writeRecord(home, { name: 'temporal', pid: 2, identity: '', startedAt: 0, log: '', address: '127.0.0.1:7233', version: '' });
  writeFileSync(
    join(home.logs, 'temporal.log'),
    'level=ERROR msg="Operation failed with an error." error="database or disk is full (13)"\n',
  );
  const silence = new NoWorkerError({ what: 'no Slipway worker answers' });
  expect(explainError(silence)).toBe(silence);

  writeFileSync(join(disk, 'fill'), Buffer.alloc(900_000));
  const noRoom = {
    kind: 'setup',
    facts: { what: `no room is left on the disk at ${disk}`, where: home.root, evidence: "Temporal's log: database or disk is full (13)" },
  };
  expect(explainError(silence)).toMatchObject(noRoom);
  expect(explainError(new Error('ENOSPC: no space left on device, write'))).toMatchObject(noRoom);
  const other = new ConflictError({ what: 'something else' });
  expect(explainError(other)).toBe(other);
});
