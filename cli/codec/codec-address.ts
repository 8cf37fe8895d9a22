import { createHmac } from 'node:crypto';

/**
 * Returns the path below which the codec server answers the holder of a token. The secret is a part of the address, because Temporal's Web
 * UI sends its token only to a codec server with HTTPS.
 */
export function secretCodecPath(token: string): string {
  return `/slipway-${createHmac('sha256', token).update('codec server').digest('hex').slice(0, 32)}`;
}

export function isSecretCodecAddress(address: string): boolean {
  return /\/slipway-[\da-f]{32}/.test(address);
}
