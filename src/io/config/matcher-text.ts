/**
 * Parses matchers such as `severity=~"critical|page"` and `{team="web", env!=test}`.
 *
 * A matcher means the same as in Alertmanager's default mode ("fallback mode" in its package matcher/compat). There are
 * two parsers. The parser for UTF-8 names is preferred. The classic parser wins if only it accepts the text, or if both
 * accept the text with different results.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import type { Matcher } from '#commands/matchers.ts';
import { matches } from '#state/match/matching.ts';
import { regexpFault, listFault } from '#state/match/regexps.ts';
import { compareStrings } from '#state/store/compare-strings.ts';

/** Parses a list of matchers. With `classicNames`, only the classic parser is used. */
export function parseMatchers(text: string, classicNames: boolean): Parsed<readonly Matcher[]> {
  const parsed = parseWithFallback(text, classicNames);
  const fault = parsed.ok ? listFault(parsed.value) : null;
  return fault === null ? parsed : bad(`the expressions of these matchers together: ${fault}`);
}

function parseWithFallback(text: string, classicNames: boolean): Parsed<readonly Matcher[]> {
  const classic = parseClassic(text);
  if (classicNames) return classic;
  const modern = parseModern(text);
  if (!modern.ok) return classic.ok ? classic : modern;
  if (classic.ok && !sameMatchers(classic.value, modern.value)) return classic;
  return modern;
}

/**
 * Parses exactly one matcher, such as a `filter` of the API, like Alertmanager's `compat.Matcher`. Commas and braces
 * are part of the value. Alertmanager 0.25, and later versions in classic mode, accept only the classic form.
 */
export function parseMatcher(text: string, classicNames: boolean): Parsed<Matcher> {
  const classic = classicMatcher(text);
  if (classic.ok || classicNames || text.startsWith('{')) return classic;
  const modern = parseModern(text);
  const [only, second] = modern.ok ? modern.value : [];
  return only !== undefined && second === undefined ? good(only) : classic;
}

/** How many characters of a regular expression an error message shows. */
const SHOWN = 200;

/** Validates a regular expression in RE2 syntax. When it is used, it must match the whole value. */
export function checkRegex(value: string): Parsed<string> {
  const why = regexpFault(value);
  if (why === null) return good(value);
  const shown = value.length > SHOWN ? `${value.slice(0, SHOWN)}…` : value;
  return bad(`"${shown}" is not a regular expression: ${why}`, expressionHint(why));
}

/** Returns whether the matcher matches an alert that does not have its label. */
export function matchesAbsent(matcher: Matcher): boolean {
  return matches(matcher, '');
}

/** Sorts matchers as Alertmanager does, so that equal routes have equal group keys. */
export function sortedMatchers(matchers: readonly Matcher[]): readonly Matcher[] {
  const key = ({ name, value, op }: Matcher): string => `${name}\u0000${value}\u0000${op}`;
  return matchers.toSorted((a, b) => compareStrings(key(a), key(b)));
}

const HINT = 'write for example severity="critical" or service=~"web|api"';

type Op = Matcher['op'];

interface Token {
  readonly kind: '{' | '}' | ',' | 'op' | 'quoted' | 'bare';
  readonly text: string;
}

const TOKEN = /\s*(?:([{},])|(=~|!=|!~|=)|("(?:[^"\\]|\\[^])*")|([^\s{}!=~,\\"'`]+))/uy;

/**
 * The parser for UTF-8 names, like Alertmanager's matcher/parse. Names and values are bare words or double-quoted
 * strings.
 */
function parseModern(text: string): Parsed<readonly Matcher[]> {
  const tokens = tokensOf(text);
  if (!tokens.ok) return tokens;
  const rest = [...tokens.value];
  const matchers: Matcher[] = [];
  const braced = rest[0]?.kind === '{';
  if (braced) rest.shift();
  while (rest.length > 0 && rest[0]?.kind !== '}') {
    const matcher = takeMatcher(rest);
    if (!matcher.ok) return matcher;
    matchers.push(matcher.value);
    if (rest[0]?.kind !== ',') break;
    rest.shift();
  }
  if (braced && rest.shift()?.kind !== '}') return bad(`${text} has no closing brace`, HINT);
  const extra = rest[0];
  return extra === undefined ? good(matchers) : bad(`${extra.text} is not expected here`, HINT);
}

function tokensOf(text: string): Parsed<readonly Token[]> {
  const tokens: Token[] = [];
  let at = 0;
  while (text.slice(at).trim() !== '') {
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(text);
    if (match === null) return bad(`cannot read ${text.slice(at).trim()} in a matcher`, HINT);
    at = TOKEN.lastIndex;
    const [, brace, op, quoted, bare] = match;
    if (brace !== undefined) tokens.push({ kind: brace as '{' | '}' | ',', text: brace });
    else if (op !== undefined) tokens.push({ kind: 'op', text: op });
    else if (quoted !== undefined) tokens.push({ kind: 'quoted', text: quoted });
    else tokens.push({ kind: 'bare', text: bare ?? '' });
  }
  return good(tokens);
}

function takeMatcher(rest: Token[]): Parsed<Matcher> {
  const [name, op, value] = rest.splice(0, 3);
  if (name === undefined || !isWord(name)) return bad('a label name is expected', HINT);
  if (op?.kind !== 'op') return bad(`an operator is expected after ${name.text}`, HINT);
  if (value === undefined || !isWord(value)) {
    return bad(
      `a value is expected after ${name.text}${op.text}`,
      `write ${name.text}${op.text}""`,
    );
  }
  const nameText = wordOf(name);
  const valueText = wordOf(value);
  if (nameText === null) return bad(`${name.text} has a wrong escape`, HINT);
  if (valueText === null)
    return bad(`${value.text} has a wrong escape`, 'write \\\\ for a backslash');
  if (nameText === '') return bad('a label name is empty', HINT);
  return matcherOf(nameText, op.text as Op, valueText);
}

function isWord(token: Token): boolean {
  return token.kind === 'quoted' || token.kind === 'bare';
}

function wordOf(token: Token): string | null {
  return token.kind === 'bare' ? token.text : unquote(token.text);
}

const ESCAPES = new Map(
  Object.entries({ a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11, '\\': 92, '"': 34 }),
);
const ESCAPE =
  /\\(?:([abfnrtv\\"])|x([0-9a-fA-F]{2})|([0-3][0-7]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8}))|\\|\n/g;

/**
 * Unquotes a double-quoted string by the rules of Go. Returns null if the string is invalid. `\x` and octal escapes
 * stand for single bytes, so the result is assembled as bytes and must then be valid UTF-8.
 */
function unquote(quoted: string): string | null {
  const inner = quoted.slice(1, -1);
  const bytes: number[] = [];
  const utf8 = new TextEncoder();
  let at = 0;
  for (const match of inner.matchAll(ESCAPE)) {
    bytes.push(...utf8.encode(inner.slice(at, match.index)));
    const [, letter, hex, octal, short, long] = match;
    const point = short ?? long;
    if (letter !== undefined) bytes.push(ESCAPES.get(letter) ?? 0);
    else if (hex !== undefined) bytes.push(parseInt(hex, 16));
    else if (octal !== undefined) bytes.push(parseInt(octal, 8));
    else if (point === undefined || parseInt(point, 16) > 0x10ffff) return null;
    else bytes.push(...utf8.encode(String.fromCodePoint(parseInt(point, 16))));
    at = match.index + match[0].length;
  }
  bytes.push(...utf8.encode(inner.slice(at)));
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
      Uint8Array.from(bytes),
    );
  } catch {
    return null;
  }
}

/**
 * The classic parser, like Alertmanager's pkg/labels. It accepts an unpaired brace, an unquoted value with spaces, and
 * unknown escapes.
 */
function parseClassic(text: string): Parsed<readonly Matcher[]> {
  const matchers: Matcher[] = [];
  for (const part of classicParts(text.replace(/^\{/, '').replace(/\}$/, ''))) {
    const matcher = classicMatcher(part);
    if (!matcher.ok) return matcher;
    matchers.push(matcher.value);
  }
  return good(matchers);
}

/** Splits at commas outside of double quotes. */
function classicParts(text: string): string[] {
  const parts: string[] = [];
  let part = '';
  let quoted = false;
  let escaped = false;
  for (const char of text) {
    if (char === ',' && !quoted) {
      parts.push(part);
      part = '';
      continue;
    }
    if (char === '"' && !escaped) quoted = !quoted;
    escaped = char === '\\' && !escaped;
    part += char;
  }
  if (part.trim() !== '') parts.push(part);
  return parts;
}

const CLASSIC = /^([a-zA-Z_:][a-zA-Z0-9_:]*)[\t\n\f\r ]*(=~|=|!=|!~)([^]*)$/;

/** Trims the characters that `\s` matches in Go. Unlike `trim()`, it keeps a byte order mark and non-ASCII spaces. */
function trimGoSpace(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && GO_SPACE.includes(text.charAt(start))) start++;
  while (end > start && GO_SPACE.includes(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

const GO_SPACE = '\t\n\f\r ';

function classicMatcher(part: string): Parsed<Matcher> {
  const match = CLASSIC.exec(trimGoSpace(part));
  if (match === null) return bad(`cannot read ${part.trim()} as a matcher`, HINT);
  const [, name = '', op = '', rest = ''] = match;
  const raw = trimGoSpace(rest);
  const opened = raw.startsWith('"');
  const closed = opened && raw.length > 1 && /(^|[^\\])(\\\\)*"$/.test(raw.slice(1));
  const inner = raw.slice(opened ? 1 : 0, closed ? -1 : undefined);
  if (opened !== closed || /(^|[^\\])(\\\\)*"/.test(inner)) {
    return bad(`${part.trim()} has an unmatched double quote`, HINT);
  }
  const value = inner.replace(/\\([n"\\])/g, (_, char: string) => (char === 'n' ? '\n' : char));
  return matcherOf(name, op as Op, value);
}

function matcherOf(name: string, op: Op, value: string): Parsed<Matcher> {
  if (op === '=~' || op === '!~') {
    const expression = checkRegex(value);
    if (!expression.ok) return expression;
  }
  return good({ name, op, value });
}

function sameMatchers(a: readonly Matcher[], b: readonly Matcher[]): boolean {
  return (
    a.length === b.length &&
    a.every((one, i) => {
      const other = b[i];
      return one.name === other?.name && one.op === other.op && one.value === other.value;
    })
  );
}

function expressionHint(why: string): string {
  return why.includes('Perl syntax') || why.includes('escape')
    ? 'RE2 has no look-around and no back-references'
    : '';
}
