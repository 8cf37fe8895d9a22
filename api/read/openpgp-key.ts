import { decodeBase64 } from './provided-data.ts';

const BLOCK = /-----BEGIN PGP PUBLIC KEY BLOCK-----([\s\S]*?)-----END PGP PUBLIC KEY BLOCK-----/g;
/** Matches the base64 data of an armoured key and the optional checksum after it. */
const BODY = /^([A-Za-z0-9+/]+={0,2})(?:=([A-Za-z0-9+/]{4}))?$/;
const PUBLIC_KEY_PACKET = 6;

/**
 * Normalises OpenPGP public keys to the output of `gpg --armor --export`, without comments. Returns undefined if the text is not a valid
 * key, or if it has several armoured blocks, because apt would read only the first.
 */
export const readSigningKey = (text: string): string | undefined => {
  const [block, ...others] = [...text.matchAll(BLOCK)];
  if (block === undefined || others.length > 0) return undefined;
  const lines = (block[1] ?? '').split(/[\r\n]+/).map((line) => line.trim());
  const [, base64 = '', checksum] = BODY.exec(lines.filter((line) => line !== '.' && !line.includes(': ')).join('')) ?? [];
  const bytes = decodeBase64(base64) ?? new Uint8Array();
  const own = sumOf(bytes);
  if (readPacketTag(bytes[0] ?? 0) !== PUBLIC_KEY_PACKET || (checksum !== undefined && checksum !== own)) return undefined;
  const data = base64.match(/.{1,64}/g) ?? [];
  return ['-----BEGIN PGP PUBLIC KEY BLOCK-----', '', ...data, `=${own}`, '-----END PGP PUBLIC KEY BLOCK-----'].join('\n');
};

const readPacketTag = (first: number): number | undefined => {
  if ((first & 0x80) === 0) return undefined;
  return (first & 0x40) === 0 ? (first >> 2) & 0x0f : first & 0x3f;
};

/** Returns the CRC-24 checksum of an armoured key (RFC 4880, section 6.1) as base64. */
const sumOf = (bytes: Uint8Array): string => {
  let sum = 0xb704ce;
  for (const byte of bytes) {
    sum ^= byte << 16;
    for (let bit = 0; bit < 8; bit += 1) sum = sum & 0x800000 ? (sum << 1) ^ 0x1864cfb : sum << 1;
  }
  return Buffer.from([(sum >> 16) & 0xff, (sum >> 8) & 0xff, sum & 0xff]).toString('base64');
};
