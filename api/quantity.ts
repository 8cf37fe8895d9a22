declare const unitOf: unique symbol;

/**
 * A number with a unit that TypeScript checks, so that cores cannot be mixed up with millicores. Direct arithmetic on it does not compile.
 * At run time and in JSON it is a plain number.
 */
type Quantity<Unit extends string> = { readonly [unitOf]: Unit };

/** An amount of CPU in thousandths of a core. */
export type Millicores = Quantity<'millicores'>;
export type Bytes = Quantity<'bytes'>;

export type Range<Amount> = { readonly min: Amount; readonly max: Amount };

export function millicores(count: number): Millicores;
export function millicores(count: number): unknown {
  return count;
}

export function cores(count: number): Millicores {
  return millicores(count * 1000);
}

export function bytes(count: number): Bytes;
export function bytes(count: number): unknown {
  return count;
}

export function gibibytes(count: number): Bytes {
  return bytes(count * 2 ** 30);
}

export function plus<Amount extends Quantity<string>>(a: Amount, b: Amount): Amount;
export function plus(a: Quantity<string>, b: Quantity<string>): unknown {
  return Number(a) + Number(b);
}

export function minus<Amount extends Quantity<string>>(a: Amount, b: Amount): Amount;
export function minus(a: Quantity<string>, b: Quantity<string>): unknown {
  return Number(a) - Number(b);
}

export function ratio<Amount extends Quantity<string>>(whole: Amount, part: Amount): number {
  return Number(whole) / Number(part);
}

const suffixes: Readonly<Record<string, readonly [base: bigint, power: number]>> = {
  '': [10n, 0],
  n: [10n, -9],
  u: [10n, -6],
  m: [10n, -3],
  k: [10n, 3],
  M: [10n, 6],
  G: [10n, 9],
  T: [10n, 12],
  P: [10n, 15],
  E: [10n, 18],
  Ki: [2n, 10],
  Mi: [2n, 20],
  Gi: [2n, 30],
  Ti: [2n, 40],
  Pi: [2n, 50],
  Ei: [2n, 60],
};

/**
 * Parses a Kubernetes quantity ("100m", "1.5Gi", "2e3") and multiplies it by `scale`. Rounds up to a whole number.
 * @returns undefined if the text is no quantity or is negative
 */
export function parseQuantity(text: string | number, scale: 1 | 1000 = 1): number | undefined {
  const [, whole = '', fraction = '', exponent = '0', suffix = ''] =
    /^\+?(\d*)\.?(\d*)(?:[eE]([+-]?\d{1,2})|([a-zA-Z]{0,2}))$/.exec(String(text)) ?? [];
  const unit = suffixes[suffix];
  if (whole + fraction === '' || whole.length + fraction.length > 40 || unit === undefined || !Object.hasOwn(suffixes, suffix)) {
    return undefined;
  }
  const [base, power] = unit;
  const up = [base ** BigInt(Math.max(0, power)), 10n ** BigInt(Math.max(0, Number(exponent)))];
  const down = [base ** BigInt(Math.max(0, -power)), 10n ** BigInt(Math.max(0, -Number(exponent)) + fraction.length)];
  const over = up.reduce((product, factor) => product * factor, BigInt(whole + fraction) * BigInt(scale));
  const under = down.reduce((product, factor) => product * factor, 1n);
  return Number((over + under - 1n) / under);
}
