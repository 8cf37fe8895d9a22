import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';
import { readSealedText, sealText } from '../../../api/secrets/sealed-text.ts';

const { publicKey, privateKey } = createSealingKeyPair();
const roundTrip = (text: string): string => readSealedText(unseal(privateKey, sealText(publicKey, text, 'manifest'), 'manifest'));

test.each(['', 'a password', '{"söng": "100%"}', 'line\n'.repeat(100_000)])('a sealed text is restored exactly: %#', (text) => {
  expect(roundTrip(text)).toBe(text);
});

test('compresses the manifest of a network add-on before sealing it', () => {
  const text = Array.from({ length: 5000 }, (_, index) => `                      description: field ${index} of a custom resource\n`).join(
    '',
  );
  expect(text.length).toBeGreaterThan(300_000);
  expect(sealText(publicKey, text, 'manifest').length).toBeLessThan(60_000);
});

test('refuses to unpack a text that would fill the memory', () => {
  expect(() => readSealedText(gzipSync(Buffer.alloc(64 * 1024 * 1024)))).toThrow(RangeError);
});
