/**
 * Formats floating-point numbers exactly as Go's `strconv.FormatFloat` does: from the exact binary value, rounded half
 * to even. Pure.
 */

/** No float64 has more significant or decimal digits than this. All further digits are zeros. */
const DIGITS_MAX = 1_100;

const view = new DataView(new ArrayBuffer(8));

/**
 * Formats a float like Go's verbs `e`, `f` and `g`, without a plus sign. A `precision` of -1 gives the fewest digits
 * that parse back to the same number.
 */
export function floatText(value: number, verb: 'e' | 'f' | 'g', precision = -1): string {
  if (Number.isNaN(value)) return 'NaN';
  const sign = value < 0 || Object.is(value, -0) ? '-' : '';
  const size = Math.abs(value);
  if (size === Infinity) return sign === '' ? '+Inf' : '-Inf';
  if (verb === 'f') return sign + fixed(size, precision);
  if (verb === 'e') return sign + scientific(significant(size, precision + 1), precision);
  return sign + general(size, precision);
}

/** A number as its digits without leading zeros, and the power of ten of the first digit. */
interface Decimal {
  readonly digits: string;
  readonly exponent: number;
}

/** With the verb `g` and no precision, numbers from this power of ten upwards are written with an exponent. */
const EXPONENT_FROM = 6;

function general(size: number, precision: number): string {
  const wanted = precision === 0 ? 1 : precision;
  const decimal = significant(size, wanted);
  const digits = decimal.digits.replace(/0+$/, '') || '0';
  const { exponent } = decimal;
  if (exponent < -4 || exponent >= (wanted < 0 ? EXPONENT_FROM : wanted)) {
    return scientific({ digits, exponent }, digits.length - 1);
  }
  return positional({ digits, exponent }, Math.max(0, digits.length - 1 - exponent));
}

function scientific({ digits, exponent }: Decimal, precision: number): string {
  const decimals = precision < 0 ? digits.length - 1 : precision;
  const rest = digits.slice(1, decimals + 1).padEnd(decimals, '0');
  const power = String(Math.abs(exponent)).padStart(2, '0');
  return `${digits[0]}${rest === '' ? '' : `.${rest}`}e${exponent < 0 ? '-' : '+'}${power}`;
}

function fixed(size: number, precision: number): string {
  if (precision < 0) {
    const decimal = significant(size, -1);
    return positional(decimal, Math.max(0, decimal.digits.length - 1 - decimal.exponent));
  }
  const decimals = Math.min(precision, DIGITS_MAX);
  const digits = String(timesPowerOfTen(size, decimals)).padStart(decimals + 1, '0');
  const point = digits.length - decimals;
  const part = digits.slice(point).padEnd(precision, '0');
  return digits.slice(0, point) + (part === '' ? '' : `.${part}`);
}

function positional({ digits, exponent }: Decimal, decimals: number): string {
  const all = exponent < 0 ? '0'.repeat(-exponent) + digits : digits.padEnd(exponent + 1, '0');
  const point = Math.max(0, exponent) + 1;
  const part = all.slice(point, point + decimals).padEnd(decimals, '0');
  return all.slice(0, point) + (part === '' ? '' : `.${part}`);
}

/**
 * Rounds a number to `count` significant digits. If `count` is not positive, returns the fewest digits that identify
 * the number.
 */
function significant(size: number, count: number): Decimal {
  const [mantissa = '0', power = '0'] = size.toExponential().split('e');
  const shortest = { digits: mantissa.replace('.', ''), exponent: Number(power) };
  if (count <= 0 || size === 0) return shortest;
  const wanted = Math.min(count, DIGITS_MAX);
  // Try the neighbouring exponents too: the exponent of the shortest form can be off by one, and rounding can add a
  // digit.
  for (const exponent of [shortest.exponent, shortest.exponent - 1, shortest.exponent + 1]) {
    const digits = String(timesPowerOfTen(size, wanted - 1 - exponent));
    if (digits.length === wanted) return { digits, exponent };
  }
  return { digits: '1'.padEnd(wanted, '0'), exponent: shortest.exponent + 1 };
}

/** Returns `size` × 10^`power`, rounded half to even to an integer. */
function timesPowerOfTen(size: number, power: number): bigint {
  const [mantissa, exponent] = binaryParts(size);
  let above = mantissa;
  let below = 1n;
  if (power >= 0) above *= tenTo(power);
  else below *= tenTo(-power);
  if (exponent >= 0) above <<= BigInt(exponent);
  else below <<= BigInt(-exponent);
  const quotient = above / below;
  const twice = (above - quotient * below) * 2n;
  const up = twice > below || (twice === below && quotient % 2n === 1n);
  return up ? quotient + 1n : quotient;
}

function tenTo(power: number): bigint {
  return BigInt(`1${'0'.repeat(power)}`);
}

/** Splits a float into an integer mantissa and an exponent, so that it equals mantissa × 2^exponent. */
export function binaryParts(size: number): readonly [mantissa: bigint, exponent: number] {
  view.setFloat64(0, size);
  const bits = view.getBigUint64(0);
  const exponent = Number((bits >> 52n) & 0x7ffn);
  const fraction = bits & 0xf_ffff_ffff_ffffn;
  return exponent === 0 ? [fraction, -1_074] : [fraction | 0x10_0000_0000_0000n, exponent - 1_075];
}
