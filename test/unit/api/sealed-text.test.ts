import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';
import { readSealedText, sealText } from '../../../api/secrets/sealed-text.ts';
import { LIMITS } from '../../../api/limits.ts';

const { publicKey, privateKey } = createSealingKeyPair();
const roundTrip = (text: string): string => readSealedText(unseal(privateKey, sealText(publicKey, text, 'manifest'), 'manifest'));

test.each(['', 'a password', '{"söng": "100%"}', 'line\n'.repeat(100_000)])(
  'a text that was encrypted (sealed) is restored exactly: %#',
  (text) => {
    expect(roundTrip(text)).toBe(text);
  },
);

test('the manifest of a network add-on is compressed before it is encrypted', () => {
  const text = Array.from({ length: 5000 }, (_, index) => `                      description: field ${index} of a custom resource\n`).join(
    '',
  );
  expect(text.length).toBeGreaterThan(300_000);
  expect(sealText(publicKey, text, 'manifest').length).toBeLessThan(60_000);
});

test('unsealing refuses a compressed text that unpacks to more than a manifest may have', () => {
  expect(() => readSealedText(gzipSync(Buffer.alloc(LIMITS.manifestBytes + 1)))).toThrow(RangeError);
});
