/**
 * Suggests a correction for a string such as `1,500` or `90%` that was written where a number is expected.
 *
 * The hint names only numbers that the string can mean. If the string is ambiguous, the hint names both.
 */

const PREFIXES = 'KMGT';
const EXAMPLE = 'write one number, such as 90 or 0.015';

/** Returns the hint for `written`. Set `isWhole` if the key accepts only whole numbers. */
export function numberHint(written: string, isWhole = false): string {
  const text = written.replace(/^[\u2212\u2013]/, '-').replace(/^[<>=]+\s*/, '');
  if (/^0x[\da-f]{1,13}$/i.test(text)) return `write ${Number(text)}`;
  const [, digits, unit = ''] =
    /^([-+]?[.,]?\d(?:[\d.,_'’\s]{0,40}\d)?)\s*([\p{L}%°/]{0,12})$/u.exec(text) ?? [];
  const values = valuesOf(digits ?? '').filter((value) => !isWhole || Number.isInteger(value));
  const [value] = values;
  if (value === undefined) return isWhole ? 'write digits alone, such as 300' : EXAMPLE;
  const plain = `write ${values.join(' or ')}`;
  if (unit === '') return values.length > 1 ? `${plain}, whichever you mean` : plain;
  const scaled = (factor: number): string =>
    values.map((each) => Number((each * factor).toPrecision(15))).join(' or ');
  const [, prefix, binary, bytes] = /^([kKMGT])(i)?([Bb](?:\/s)?)?$/.exec(unit) ?? [];
  if (prefix !== undefined) {
    const power = PREFIXES.indexOf(prefix.toUpperCase()) + 1;
    const full = `write ${scaled((binary === undefined ? 1_000 : 1_024) ** power)}`;
    return bytes === undefined ? full : `${full} if the series is not in ${unit} itself`;
  }
  if (isWhole) return 'write digits alone, such as 300';
  if (unit === '%')
    return `${plain} if the series is in percent, or ${scaled(0.01)} if it is a ratio`;
  if (unit === 'ms')
    return `${plain} if the series is in milliseconds, or ${scaled(0.001)} if it is in seconds`;
  return `${plain} if the series is in "${unit}"; otherwise convert it to the unit of the series`;
}

/** Returns the numbers that digits with separators can mean: `1,500` is 1500 in English and 1.5 in German. */
function valuesOf(written: string): readonly number[] {
  const digits = written.replace(/[_'’\s](?=\d{3}(?!\d))/g, '');
  const english = /^[-+]?(?:[1-9]\d{0,2}(?:,\d{3})+|\d*)(?:\.\d+)?$/.test(digits);
  const german = /^[-+]?(?:(?:[1-9]\d{0,2}(?:\.\d{3})+|\d*),\d+|[1-9]\d{0,2}(?:\.\d{3}){2,})$/.test(
    digits,
  );
  return [
    ...(english && digits !== '' ? [Number(digits.replaceAll(',', ''))] : []),
    ...(german ? [Number(digits.replaceAll('.', '').replace(',', '.'))] : []),
  ];
}
