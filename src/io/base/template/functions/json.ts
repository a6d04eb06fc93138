/** Encodes values as JSON, exactly as Go's `encoding/json` does. Pure. */

import { floatText } from '../floats.ts';
import { sortedKeys } from '../format.ts';
import { formatTime } from '../time-layout.ts';
import { GoList, GoMap, GoNamed, GoTime, type GoRun, type GoValue } from '../values.ts';

/** The characters that Go also escapes: characters with a meaning in HTML, and JavaScript's line separators. */
const UNSAFE = /[<>&\u2028\u2029]/g;

/** Returns the JSON for a value. Throws for values that JSON does not support, such as NaN. */
export function jsonText(value: GoValue, run: GoRun): string {
  run.spend(8);
  switch (typeof value) {
    case 'bigint':
    case 'boolean':
      return String(value);
    case 'number':
      return numberText(value);
    case 'string': {
      run.spend(value.length / 2);
      const text = stringText(value);
      // Charge for the escapes too. Each adds five characters, and takes as long as two or three steps.
      run.spend((text.length - value.length - 2) / 2);
      return text;
    }
    default:
      return value === null ? 'null' : objectText(value, run);
  }
}

function objectText(
  value: Exclude<GoValue, null | string | number | bigint | boolean>,
  run: GoRun,
): string {
  if (value instanceof GoTime) {
    return `"${formatTime(value, '2006-01-02T15:04:05.999999999Z07:00', run.context.zones)}"`;
  }
  if (value instanceof GoNamed) return jsonText(value.value, run);
  if (value instanceof GoList) {
    return `[${value.items.map((item) => jsonText(item, run)).join(',')}]`;
  }
  if (value instanceof GoMap) {
    const entries = sortedKeys(value).map(
      (key) => `${keyText(key, run)}:${jsonText(value.entries[key] ?? null, run)}`,
    );
    return `{${entries.join(',')}}`;
  }
  const { fields, jsonNames } = value.type;
  const entries = fields.map(
    (name) => `"${jsonNames?.[name] ?? name}":${jsonText(value.fields[name] ?? null, run)}`,
  );
  return `{${entries.join(',')}}`;
}

function keyText(key: string, run: GoRun): string {
  run.spend(key.length / 16);
  return stringText(key);
}

/** Matches a byte that is not part of a character; see bytes.ts. */
const LONE_BYTE = /[\udc80-\udcff]/u;

function stringText(text: string): string {
  const json = text.isWellFormed()
    ? JSON.stringify(text)
    : `"${text
        .split(LONE_BYTE)
        .map((part) => JSON.stringify(part).slice(1, -1))
        .join('\\ufffd')}"`;
  return json.replace(UNSAFE, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

/** Formats a float with the fewest digits that identify it. Very large and very small numbers get an exponent. */
function numberText(value: number): string {
  if (!Number.isFinite(value)) throw new Error(`json: unsupported value: ${floatText(value, 'g')}`);
  const size = Math.abs(value);
  if (size !== 0 && (size < 1e-6 || size >= 1e21)) {
    return floatText(value, 'e').replace(/e([+-])0(\d)$/, 'e$1$2');
  }
  return floatText(value, 'f');
}
