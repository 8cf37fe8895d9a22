/** Keeps integers beyond 2^53 exact, as bigints. Kubernetes' objects may have 64 bits. */

declare global {
  interface JSON {
    rawJSON(text: string): unknown;
  }
}

const toBigInt = (_key: string, value: unknown, { source = '' }: { readonly source?: string } = {}): unknown =>
  /^-?\d{16,}$/.test(source) ? BigInt(source) : value;

/** Returns the reviver that `JSON.parse` needs for this compact text. Most need none, and are parsed much faster without. */
export const exactly = (text: string) => (/[:,[]-?\d{16}/.test(text) ? toBigInt : undefined);

export const stringifyExactly = (object: object): string =>
  JSON.stringify(object, (_key, value: unknown) => (typeof value === 'bigint' ? JSON.rawJSON(String(value)) : value));
