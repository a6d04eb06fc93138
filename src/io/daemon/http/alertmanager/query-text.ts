/**
 * Parses the query of a URL as Go does, so that a client gets the same result as from Alertmanager.
 *
 * Parsing never fails. A parameter with a semicolon or an invalid escape is ignored, and bytes that are not UTF-8
 * become U+FFFD.
 */

export class QueryText {
  readonly #pairs: readonly (readonly [name: string, value: string])[];

  /** `url` may be absolute or relative. */
  constructor(url: string) {
    const [, text = ''] = /\?([^#]*)/.exec(url) ?? [];
    this.#pairs = text.split('&').flatMap((part) => pairOf(part));
  }

  /** Returns all values of a parameter, in order. */
  all(name: string): readonly string[] {
    return this.#pairs.filter(([each]) => each === name).map(([, value]) => value);
  }

  /** Returns the last value of a parameter, or the empty string if it is absent. */
  last(name: string): string {
    return this.all(name).at(-1) ?? '';
  }
}

function pairOf(part: string): readonly (readonly [string, string])[] {
  if (part === '' || part.includes(';')) return [];
  const at = part.indexOf('=');
  const name = unescapeQuery(at < 0 ? part : part.slice(0, at));
  const value = unescapeQuery(at < 0 ? '' : part.slice(at + 1));
  return name === null || value === null ? [] : [[name, value]];
}

function unescapeQuery(text: string): string | null {
  if (/%(?![0-9a-fA-F]{2})/.test(text)) return null;
  const spaced = text.replaceAll('+', ' ');
  try {
    return decodeURIComponent(spaced);
  } catch {
    const bytes = spaced.replace(ESCAPE_OR_TEXT, (plain: string, hex: string | undefined) => {
      return hex ?? Buffer.from(plain).toString('hex');
    });
    return Buffer.from(bytes, 'hex').toString('utf8');
  }
}

const ESCAPE_OR_TEXT = /%([0-9a-fA-F]{2})|[^%]+/g;
