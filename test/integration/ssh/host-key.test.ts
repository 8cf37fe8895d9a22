import { describe, expect, it, test } from 'vitest';
import { parsePinnedHostKey } from '../../../activities/ssh/host-key.ts';
import { createKeyPair } from './in-process-server.ts';

describe('parsing a pinned SSH host key', () => {
  it('a pinned SSH host key is read from a public key line with or without a comment', () => {
    const { publicKey } = createKeyPair();
    const [type, encoded] = publicKey.split(' ');
    expect(parsePinnedHostKey(`${type} ${encoded} a comment\n`)).toEqual(parsePinnedHostKey(`${type} ${encoded}`));
  });

  it('a pinned SSH host key has the fingerprint that ssh-keygen prints', () => {
    // Created with ssh-keygen, with the fingerprint that `ssh-keygen -l` prints.
    const line = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOoR5F3gsU7yxX/ZU8m2Tc9PkTN6E67ftO1g2LqjxXTi root@demo';
    expect(parsePinnedHostKey(line).fingerprint).toBe('SHA256:EEkf6FxPnv7lcU3g0/76q+lXmrqKogpjNOvILs0u4iY');
  });

  test.each([
    ['an empty line', ''],
    ['a key that is not ed25519', createKeyPair('ecdsa').publicKey],
    ['a truncated key', createKeyPair().publicKey.slice(0, 60)],
    ['a key whose content has another type than its prefix', `ssh-ed25519 ${createKeyPair('ecdsa').publicKey.split(' ')[1]}`],
    ['a private key', createKeyPair().privateKey],
  ])('%s is refused as a pinned SSH host key', (_, line) => {
    expect(() => parsePinnedHostKey(line)).toThrow(RangeError);
  });
});
