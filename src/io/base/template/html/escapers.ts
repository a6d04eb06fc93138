/**
 * The functions that escape a value for its context in an HTML document. `escape.ts` appends them to pipelines;
 * templates cannot call them by name. Pure.
 *
 * Their results can never end an element, an attribute, a script or a style of the template. As in Go, an unsafe value
 * is replaced by `ZgotmplZ`, a string that users can search for.
 */

import { lowerAscii } from '#state/store/lower-ascii.ts';
import { bytesOf } from '../bytes.ts';
import { jsonText } from '../functions/json.ts';
import { sprint } from '../functions/printf.ts';
import { HTML, URL } from '../types.ts';
import { GoNamed, type GoFunction, type GoRun, type GoValue } from '../values.ts';
import { isHarmlessName } from './attributes.ts';

const REFUSED = 'ZgotmplZ';

export type EscaperName =
  | '_html_values'
  | '_html_nothing'
  | '_html_text'
  | '_html_raw_text'
  | '_html_attribute'
  | '_html_unquoted'
  | '_html_name'
  | '_html_url_scheme'
  | '_html_url'
  | '_html_url_part'
  | '_html_srcset'
  | '_html_script_value'
  | '_html_script_string'
  | '_html_style_value'
  | '_html_style_string';

/** A value as a string. `safe` says whether `safeHtml` or `safeUrl` marked it as trusted. */
interface Printable {
  readonly text: string;
  readonly safe: 'HTML' | 'URL' | null;
}

function toPrintable(values: readonly GoValue[], run: GoRun): Printable {
  const [value] = values;
  if (values.length === 1 && value instanceof GoNamed && typeof value.value === 'string') {
    if (value.type === HTML) return { text: value.value, safe: 'HTML' };
    if (value.type === URL) return { text: value.value, safe: 'URL' };
  }
  // A nil value is printed as an empty string.
  return {
    text: sprint(
      values.filter((each) => each !== null),
      run,
    ),
    safe: null,
  };
}

function escaper(escape: (value: Printable) => string): GoFunction {
  return {
    parameters: [],
    rest: 'any',
    call: (values, run) => {
      const value = toPrintable(values, run);
      run.spend(value.text.length);
      return escape(value);
    },
  };
}

export const HTML_ESCAPERS: Readonly<Record<EscaperName, GoFunction>> = {
  /** Joins the arguments of a call such as `html .A .B` into one value, before it is escaped. */
  _html_values: {
    parameters: [],
    rest: 'any',
    call: (values, run) => {
      const [value = null] = values;
      return values.length === 1 ? value : sprint(values, run);
    },
  },
  _html_nothing: escaper(() => ''),
  _html_text: escaper(({ safe, text }) => (safe === 'HTML' ? text : replaceCharacters(text, TEXT))),
  _html_raw_text: escaper(({ safe, text }) =>
    replaceCharacters(text, safe === 'HTML' ? MARKUP : TEXT),
  ),
  _html_attribute: escaper(({ safe, text }) =>
    safe === 'HTML' ? replaceCharacters(withoutTags(text), MARKUP) : replaceCharacters(text, TEXT),
  ),
  _html_unquoted: escaper(({ safe, text }) => {
    if (text === '') return REFUSED;
    return safe === 'HTML'
      ? replaceCharacters(withoutTags(text), UNQUOTED_MARKUP)
      : replaceCharacters(text, UNQUOTED);
  }),
  _html_name: escaper(({ text }) => {
    const name = lowerAscii(text);
    return isHarmlessName(name) ? name : REFUSED;
  }),
  _html_url_scheme: {
    parameters: [],
    rest: 'any',
    call: (values, run) => {
      const { safe, text } = toPrintable(values, run);
      if (safe === 'URL') return values[0] ?? null;
      return isSafeUrl(text) ? text : `#${REFUSED}`;
    },
  },
  _html_url: escaper(({ text }) => urlText(text, true)),
  _html_url_part: escaper(({ safe, text }) => urlText(text, safe === 'URL')),
  _html_srcset: escaper(({ safe, text }) =>
    safe === 'URL'
      ? urlText(text, true).replaceAll(',', '%2c')
      : text.split(',').map(srcsetItem).join(','),
  ),
  _html_script_value: {
    parameters: [],
    rest: 'any',
    call: (values, run) => scriptValue(values, run),
  },
  _html_script_string: escaper(({ text }) => replaceCharacters(text, SCRIPT_STRING)),
  _html_style_value: escaper(({ text }) => styleValue(text)),
  _html_style_string: escaper(({ text }) => styleString(text)),
};

// -----------------------------------------------------------------------------------------------
// Characters that are replaced

type Replacements = Readonly<Record<string, string>>;

interface Table {
  readonly replacements: Replacements;
  readonly characters: RegExp;
}

function table(replacements: Replacements): Table {
  const codes = Object.keys(replacements).map(
    (each) => `\\u{${each.codePointAt(0)?.toString(16)}}`,
  );
  return { replacements, characters: new RegExp(`[${codes.join('')}]`, 'gu') };
}

function replaceCharacters(text: string, { characters, replacements }: Table): string {
  return text.replace(characters, (character) => replacements[character] as string);
}

/** The replacements for text that is already HTML. `&` is left alone, because it begins the entities in that text. */
const MARKUP_REPLACEMENTS: Replacements = {
  '\0': '\ufffd',
  '"': '&#34;',
  "'": '&#39;',
  '+': '&#43;',
  '<': '&lt;',
  '>': '&gt;',
};
const UNQUOTED_REPLACEMENTS: Replacements = {
  ...MARKUP_REPLACEMENTS,
  '\0': '&#xfffd;',
  '\t': '&#9;',
  '\n': '&#10;',
  '\v': '&#11;',
  '\f': '&#12;',
  '\r': '&#13;',
  ' ': '&#32;',
  '=': '&#61;',
  '`': '&#96;',
};
const MARKUP = table(MARKUP_REPLACEMENTS);
const TEXT = table({ ...MARKUP_REPLACEMENTS, '&': '&amp;' });
const UNQUOTED_MARKUP = table(UNQUOTED_REPLACEMENTS);
const UNQUOTED = table({ ...UNQUOTED_REPLACEMENTS, '&': '&amp;' });

const SCRIPT_STRING = table({
  '\0': String.raw`\u0000`,
  '\t': String.raw`\t`,
  '\n': String.raw`\n`,
  '\v': String.raw`\u000b`,
  '\f': String.raw`\f`,
  '\r': String.raw`\r`,
  '"': String.raw`\u0022`,
  '`': String.raw`\u0060`,
  '&': String.raw`\u0026`,
  "'": String.raw`\u0027`,
  '+': String.raw`\u002b`,
  '/': String.raw`\/`,
  '<': String.raw`\u003c`,
  '>': String.raw`\u003e`,
  '\\': String.raw`\\`,
  '\u2028': String.raw`\u2028`,
  '\u2029': String.raw`\u2029`,
});

const TAG_REST = String.raw`(?:"[^"]*(?:"|$)|'[^']*(?:'|$)|[^"'>])*(?:>|$)`;
const MARKUP_ONLY = new RegExp(
  `<!--[^]*?(?:-->|$)|<(script|style)(?=[\\s/>])${TAG_REST}[^]*?(?=</\\1[\\s/>]|$)|</?[a-z]${TAG_REST}`,
  'gi',
);

/** Strips the tags from HTML, for contexts that cannot contain elements. Takes linear time. */
function withoutTags(html: string): string {
  return html.replace(MARKUP_ONLY, '');
}

// -----------------------------------------------------------------------------------------------
// URLs

/** Returns whether a URL is relative, or has the scheme http, https or mailto. */
function isSafeUrl(url: string): boolean {
  const scheme = /^([^:]*):/s.exec(url)?.[1];
  return scheme === undefined || scheme.includes('/') || /^(https?|mailto)$/i.test(scheme);
}

const UNRESERVED = /[A-Za-z0-9\-._~]/;
const RESERVED = /[!#$&*+,/:;=?@[\]]/;

/** Percent-encodes a string. If `isUrl` is set, the reserved characters of URLs and existing escapes are kept. */
function urlText(text: string, isUrl: boolean): string {
  return text.replace(/%[0-9A-Fa-f]{2}|[^]/gu, (part) => {
    if (part.length === 3 && part.startsWith('%')) return isUrl ? part : `%25${part.slice(1)}`;
    if (UNRESERVED.test(part) || (isUrl && RESERVED.test(part))) return part;
    return Array.from(bytesOf(part), (byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
  });
}

/** Escapes one item of a `srcset`, such as `URL 2x`: the URL of an image, followed by its width or density. */
function srcsetItem(item: string): string {
  const [, before = '', url = '', rest = ''] =
    /^([\t\n\f\r ]*)([^\t\n\f\r ]*)([^]*)$/.exec(item) ?? [];
  const isSafe = isSafeUrl(url) && /^[\t\n\f\r 0-9A-Za-z]*$/.test(rest);
  return isSafe ? before + urlText(url, true) + rest : `#${REFUSED}`;
}

// -----------------------------------------------------------------------------------------------
// Scripts and styles

/** Formats a value for a script. JSON is used, because it is also a valid JavaScript value. */
function scriptValue(values: readonly GoValue[], run: GoRun): string {
  const [value = null] = values;
  const isText = values.length !== 1 || hasText(value);
  const json = jsonText(isText ? sprint(values, run) : value, run);
  // Pad a number or a keyword with spaces. Otherwise it could merge with an adjacent word of the script.
  const isWord = /^[\w$]|[\w$]$/.test(json);
  return isWord ? ` ${json} ` : json;
}

/** Returns whether Go prints the value by its `String` method. This is false for a time, which has a JSON form. */
function hasText(value: GoValue): boolean {
  return typeof value === 'object' && value !== null && 'type' in value && 'text' in value.type;
}

/**
 * Filters a CSS value. A number, a colour or a word passes; anything that could begin another declaration is replaced
 * by `ZgotmplZ`.
 */
function styleValue(text: string): string {
  const value = text.replace(/\\([0-9a-f]{1,6})[\t\n\f\r ]?|\\([^]?)/gi, (_, hex, character) =>
    hex === undefined ? String(character) : styleCharacter(String(hex)),
  );
  const words = lowerAscii(value.replace(/[^\w-]/g, ''));
  const isOdd = /[\0"'()/;@[\\\]`{}<>]|--/.test(value) || /expression|mozbinding/.test(words);
  return isOdd ? REFUSED : value;
}

function styleCharacter(hex: string): string {
  const code = Number.parseInt(hex, 16);
  return code <= 0x10_ffff ? String.fromCodePoint(code) : '\ufffd';
}

const STYLE_SPECIAL = /[\0\t\n\f\r"&'()+/:;<>\\{}]/g;

function styleString(text: string): string {
  return text.replace(STYLE_SPECIAL, (character, at: number) => {
    if (character === '\\') return '\\\\';
    const escape = `\\${character.charCodeAt(0).toString(16)}`;
    // End the escape with a space if a hexadecimal digit or white space could follow, because that would become part of
    // the escape.
    return /^(?:$|[0-9a-f\t\n\f\r ])/i.test(text.slice(at + 1, at + 2)) ? `${escape} ` : escape;
  });
}
