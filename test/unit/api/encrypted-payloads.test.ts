import { randomBytes } from 'node:crypto';
import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { expect, test } from 'vitest';
import { parsePayloadKeys, payloadConverter, PayloadKeyError } from '../../../api/encrypted-payloads.ts';

const [old, next] = [randomBytes(32).toString('base64'), randomBytes(32).toString('base64')];
const codecsOf = (lines?: readonly string[]) => payloadConverter(lines && parsePayloadKeys(lines.join('\n'))).payloadCodecs;
const encodingOf = ({ metadata }: Payload): string => Buffer.from(metadata?.['encoding'] ?? []).toString();

async function encode(value: unknown, lines?: readonly string[]): Promise<Payload> {
  let payloads: Payload[] = [defaultPayloadConverter.toPayload(value) ?? {}];
  for (const codec of codecsOf(lines)) payloads = await codec.encode(payloads);
  return payloads[0] ?? {};
}

async function decode(payload: Payload, lines?: readonly string[]): Promise<unknown> {
  let payloads = [payload];
  for (const codec of codecsOf(lines).toReversed()) payloads = await codec.decode(payloads);
  return defaultPayloadConverter.fromPayload(payloads[0] ?? {});
}

test('a Temporal payload is encrypted anew each time, and a large one is compressed first', async () => {
  const value = { text: 'canary'.repeat(100_000) };
  const [one, two] = [await encode(value, [old]), await encode(value, [old])];
  expect(encodingOf(one)).toBe('binary/encrypted');
  expect(one.data?.length).toBeLessThan(20_000);
  expect(one.data).not.toEqual(two.data);
  expect(await decode(one, [old])).toEqual(value);
  expect(Buffer.from((await encode('canary', [old])).data ?? []).includes('canary')).toBe(false);
});

test("at each step of a rotation of payload keys, workers with the old and the new key file can read each other's payloads", async () => {
  const files = [undefined, ['plain', old], ['# since May', old], [old, next], [`${next}  # since June`, '', old]];
  const written = await Promise.all(files.map((lines) => encode('value', lines)));
  expect(written.map(encodingOf)).toEqual(['json/plain', 'json/plain', 'binary/encrypted', 'binary/encrypted', 'binary/encrypted']);
  for (const [step, lines] of files.entries()) {
    for (const payload of written.slice(0, step + 2)) expect(await decode(payload, lines)).toBe('value');
  }
  await expect(decode(written[4] ?? {}, [old])).rejects.toThrow(/key [0-9a-f]{16}, and SLIPWAY_PAYLOAD_KEYS_FILE lacks that key/);
  await expect(decode(written[4] ?? {})).rejects.toThrow('SLIPWAY_PAYLOAD_KEYS_FILE is not set');
});

test('the payload codec refuses a Temporal payload whose data or encoding was altered', async () => {
  const payload = await encode('value', [old]);
  const data = payload.data ?? new Uint8Array();
  for (const altered of [
    { ...payload, data: data.map((byte, index) => (index === 13 ? byte ^ 1 : byte)) },
    { ...payload, data: data.subarray(0, 5) },
    { ...payload, metadata: { ...payload.metadata, 'encrypted-encoding': Buffer.from('binary/plain') } },
  ]) {
    await expect(decode(altered, [old])).rejects.toThrow('was altered');
  }
});

test.each([
  ['it is empty', '', 'has no key'],
  ['it has only the word "plain"', 'plain', 'has no key'],
  ['its second line is not a key', `${old}\ncanary`, 'line 2 of'],
  ['its key is too short', randomBytes(16).toString('base64'), 'line 1 of'],
])('a file of keys for Temporal payloads is refused, without quoting its content, if %s', (_what, text, message) => {
  expect(() => parsePayloadKeys(text)).toThrow(PayloadKeyError);
  expect(() => parsePayloadKeys(text)).toThrow(message);
  expect(() => parsePayloadKeys(text)).not.toThrow('canary');
});
