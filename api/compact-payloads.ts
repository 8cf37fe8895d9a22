import { Buffer } from 'node:buffer';
import { deflateSync, inflateSync } from 'node:zlib';

/** The fields of Temporal's Payload that compression and encryption need. */
export type Payload = { readonly metadata?: Readonly<Record<string, Uint8Array>> | null; readonly data?: Uint8Array | null };

/** Size in bytes at which compression of a payload starts; Temporal's limit is 2 MiB. Smaller payloads stay readable in the Web UI. */
const large = 256 * 1024;
/** Compression level of deflate. A payload that lists a thousand Machines is so repetitive that level 1 shrinks it to a tenth. */
const level = 1;
const compressed = 'binary/deflate';

/** Data converter that compresses large payloads and leaves the others unchanged. */
export const compactPayloads = {
  payloadCodecs: [
    {
      encode: async <P extends Payload>(payloads: P[]): Promise<P[]> => payloads.map(compactPayload),
      decode: async <P extends Payload>(payloads: P[]): Promise<P[]> => payloads.map(readPayload),
    },
  ],
};

function compactPayload<P extends Payload>(payload: P): P {
  const { metadata, data } = payload;
  if (data == null || data.length < large) return payload;
  const inner = metadata?.['encoding'] ?? new Uint8Array();
  return {
    ...payload,
    metadata: { ...metadata, encoding: Buffer.from(compressed), 'inner-encoding': inner },
    data: deflateSync(data, { level }),
  };
}

/** Decompresses a Temporal payload. An uncompressed payload is returned unchanged. */
export function readPayload<P extends Payload>(payload: P): P {
  const { metadata, data } = payload;
  if (data == null || metadata == null || Buffer.from(metadata['encoding'] ?? []).toString() !== compressed) return payload;
  const { 'inner-encoding': inner = new Uint8Array(), ...others } = metadata;
  return { ...payload, metadata: { ...others, encoding: inner }, data: inflateSync(data) };
}
