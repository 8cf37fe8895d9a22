import { parsePayloadKeys, type PayloadKeys } from '../../api/encrypted-payloads.ts';
import { readVariableFile } from '../../config/temporal-config.mjs';
import { messageOf, SetupError } from '../errors.ts';

/**
 * Returns the keys that encrypt Temporal's payloads; undefined if SLIPWAY_PAYLOAD_KEYS_FILE is not set.
 * @throws SetupError
 */
export function loadPayloadKeys(): PayloadKeys | undefined {
  try {
    const text = readVariableFile('SLIPWAY_PAYLOAD_KEYS_FILE');
    return text === undefined ? undefined : parsePayloadKeys(text);
  } catch (cause) {
    throw new SetupError({ what: messageOf(cause), unchanged: 'nothing was sent', cause });
  }
}
