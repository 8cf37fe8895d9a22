import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { readToken } from '../../activities/runtime/read-token.ts';
import { readKey } from '../../activities/store/key-source.ts';
import { createSealingKeyPair } from '../../api/secrets/sealed-box.ts';
import { readKeyFile } from '../../cli/backup/key-file.ts';
import { loadTemporalConfig, readVariableFile } from '../../config/temporal-config.mjs';
import { scratchOfTest } from '../scratch.ts';

afterEach(() => void vi.unstubAllEnvs());

describe.for<[string, (text: string) => Buffer]>([
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-16', (text) => Buffer.from(text, 'utf16le')],
  ['big-endian UTF-16', (text) => Buffer.from(text, 'utf16le').swap16()],
])('a file in %s with a byte order mark', ([, encode]) => {
  const write = (text: string): string => {
    const path = join(scratchOfTest(), 'file');
    writeFileSync(path, encode(`\uFEFF${text}\r\n`), { mode: 0o600 });
    return path;
  };

  test('may hold a token', async () => {
    const path = write('token');
    expect(await readToken(path, 'SLIPWAY_WEBHOOK_TOKEN_FILE')).toBe('token');
    expect(readVariableFile('SLIPWAY_TEMPORAL_TOKEN_FILE', { SLIPWAY_TEMPORAL_TOKEN_FILE: path })).toBe('token');
  });

  test('may hold the key of backups or of the store', async () => {
    const keys = { encryptionKey: Buffer.alloc(32).toString('base64'), sealingPrivateKey: createSealingKeyPair().privateKey };
    const key = { schemaVersion: 1, keyId: '0123456789abcdef', ...keys };
    const path = write(JSON.stringify(key));
    expect(JSON.parse(await readKeyFile(path))).toEqual(key);
    expect(await readKey({ kind: 'file', path, create: false })).toMatchObject({ keyId: key.keyId });
  });

  test("may hold a user's credentials for Temporal", () => {
    vi.stubEnv('TEMPORAL_CONFIG_FILE', write('[profile.default]\r\naddress = "temporal.test:7233"'));
    expect(loadTemporalConfig().connectionOptions.address).toBe('temporal.test:7233');
  });
});
