import { defaultPayloadConverter, type Payload } from '@temporalio/common';
import { expect, test } from 'vitest';
import { compactPayloads, readPayload } from '../../../api/compact-payloads.ts';

const [codec] = compactPayloads.payloadCodecs;
const machines = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ name: `demo-md-0-${index}`, phase: 'Running', address: `172.30.8.${index}` }));

async function encode(value: unknown): Promise<readonly Payload[]> {
  const payload = defaultPayloadConverter.toPayload(value);
  return (await codec?.encode([payload])) ?? [];
}

test('the payload codec compresses large Temporal payloads, and restores their content', async () => {
  const value = machines(20_000);
  const [sent] = await encode(value);
  expect(sent?.data?.length).toBeLessThan(JSON.stringify(value).length / 5);
  const [read] = (await codec?.decode(sent === undefined ? [] : [sent])) ?? [];
  expect(JSON.stringify(defaultPayloadConverter.fromPayload(read ?? {}))).toBe(JSON.stringify(value));
});

test('the payload codec leaves small Temporal payloads and those of older releases uncompressed', async () => {
  const payload = defaultPayloadConverter.toPayload(machines(3));
  expect(await encode(machines(3))).toEqual([payload]);
  expect(readPayload(payload)).toBe(payload);
  expect(readPayload({})).toEqual({});
});
