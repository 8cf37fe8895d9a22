import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { pemLines, needle, type Needle } from './secret-search.ts';

/** Creates unique secrets for a test manifest, and lists them so that the test can search for leaks. */
export type Canaries = {
  /** Creates a unique one-word secret for a test manifest. The search for leaks reports it under `name`. */
  readonly word: (name: string) => string;
  /** Creates a secret sentence with special characters, so that it looks different in each encoding. */
  readonly sentence: (name: string) => string;
  /** Creates a password hash as `mkpasswd` prints it. */
  readonly passwordHash: (name: string) => string;
  readonly privateKey: (name: string) => string;
  readonly needles: () => readonly Needle[];
};

function fresh(): string {
  return `canary${randomBytes(9).toString('hex')}`;
}

export function createCanaries(): Canaries {
  const known: Needle[] = [];
  const remember = (name: string, value: string): string => {
    known.push(needle(name, value));
    return value;
  };
  return {
    word: (name) => remember(name, fresh()),
    sentence: (name) => remember(name, `${fresh()} "söng" 100% \\o/ a+b & c`),
    passwordHash: (name) => `$6$${remember(`${name}: salt`, fresh())}$${remember(`${name}: hash`, fresh())}`,
    privateKey(name) {
      const { privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const privateKey = key.export({ type: 'sec1', format: 'pem' });
      pemLines(privateKey).forEach((line, index) => remember(`${name}: line ${index + 1}`, line));
      return privateKey;
    },
    needles: () => known,
  };
}
