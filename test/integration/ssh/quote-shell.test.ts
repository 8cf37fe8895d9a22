import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { quote } from '../../../domain/kubeadm/quote.ts';
import { anyCharacter } from '../../any-character.ts';

describe('quoting a text for the shell', () => {
  it('quoting a text for the shell returns one word that a real shell reads unchanged', async () => {
    const samples = await fc.sample(
      fc.string({ unit: fc.oneof(fc.constantFrom("'", '"', '\\', '\n', '$', '`', '!', '*', ' ', '-', ';', '&'), anyCharacter) }),
      { numRuns: 300 },
    );
    const texts = samples.map((text) => text.replaceAll('\0', ''));
    const script = `for word in ${texts.map(quote).join(' ')}; do printf '%s\\0' "$word"; done`;
    const words = execFileSync('sh', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1);
    expect(words).toEqual(texts);
  });

  it('an empty text is quoted for the shell as a pair of quotes', () => {
    expect(quote('')).toBe("''");
  });
});
