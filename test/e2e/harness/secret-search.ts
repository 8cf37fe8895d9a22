/** A text to look for in the search for leaked secrets: either a secret, or a harmless text that proves that the search works. */
export type Needle = { readonly name: string; readonly value: Buffer };
/** A named file or output that the test searches for secrets. */
export type Source = { readonly name: string; readonly bytes: Buffer };

export function needle(name: string, value: string | Uint8Array): Needle {
  const bytes = Buffer.from(value);
  // A secret shorter than 12 bytes is no use in the search for leaks, because it could match by chance.
  if (bytes.length < 12) throw new RangeError(`${name} is too short to be looked for`);
  return { name, value: bytes };
}

export function source(name: string, content: string | Uint8Array): Source {
  return { name, bytes: Buffer.from(content) };
}

/** Returns "NAME as ENCODING in SOURCE" for each hit, without the value itself. */
export function search(sources: readonly Source[], needles: readonly Needle[]): readonly string[] {
  return needles.flatMap(({ name, value }) =>
    encodings(value).flatMap(([encoding, encoded]) =>
      sources.filter(({ bytes }) => bytes.includes(encoded)).map((found) => `${name} as ${encoding} in ${found.name}`),
    ),
  );
}

/** Returns the encodings in which a text may appear, without duplicates. */
export function encodings(value: Buffer): readonly (readonly [encoding: string, encoded: Buffer])[] {
  const text = value.toString('utf8');
  const json = JSON.stringify(text).slice(1, -1);
  const base64 = [0, 1, 2].map((offset) => [`base64+${offset}`, base64Core(value, offset)] as const);
  const all: readonly (readonly [string, string | Buffer])[] = [
    ['plain', value],
    ...base64,
    ...base64.map(([name, core]) => [name.replace('base64', 'base64url'), core.replaceAll('+', '-').replaceAll('/', '_')] as const),
    ['JSON', json],
    ['JSON in JSON', JSON.stringify(json).slice(1, -1)],
    ['JSON in ASCII', json.replaceAll(/[^ -~]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`)],
    ['URL', encodeURIComponent(text)],
    ['form', encodeURIComponent(text).replaceAll('%20', '+')],
    ['hex', value.toString('hex')],
    ['HEX', value.toString('hex').toUpperCase()],
  ];
  const forms = new Map<string, readonly [string, Buffer]>();
  for (const [encoding, form] of all) {
    const encoded = Buffer.from(form);
    const key = encoded.toString('latin1');
    if (!forms.has(key)) forms.set(key, [encoding, encoded]);
  }
  return [...forms.values()];
}

/**
 * Returns the part of a value's base64 encoding that stays the same when the value is encoded inside a longer text. The first and last
 * characters depend on the surrounding bytes, so they are left out.
 */
function base64Core(value: Buffer, offset: number): string {
  const skipped = offset === 0 ? 0 : 3 - offset;
  const whole = value.subarray(skipped, value.length - ((value.length - skipped) % 3));
  return whole.toString('base64');
}

/** Returns the lines between BEGIN and END of all PEM blocks in a text. */
export function pemLines(pem: string): readonly string[] {
  return pem.split('\n').filter((line) => line.length >= 16 && !line.startsWith('-----'));
}
