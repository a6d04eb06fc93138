/**
 * Redacts secrets from the details that are stored and shown for an attempt. An error response often quotes the
 * request, and the path of a webhook is effectively a password.
 *
 * A secret is found in every form in which a response may quote it:
 * - in upper or lower case, or broken by line breaks, HTML tags or invisible characters;
 * - percent-encoded or escaped for JSON or HTML, even partly or several times over;
 * - in hexadecimal, or in base64 at any alignment.
 *
 * To do so, the text is unescaped one layer at a time. Each character remembers its offset in the original, where the
 * matches are blanked.
 */

import { decodeHTMLStrict } from 'entities/decode';
import { lowerAscii } from '#state/store/lower-ascii.ts';

/** Returns the text with each character of a secret replaced by a star, so that the length does not change. */
export function blankOut(text: string, secrets: readonly string[]): string {
  return blankSecrets(text, secrets, false);
}

/** Like {@link blankOut}, for a truncated text. It also blanks the start of a secret at the very end. */
export function blankOutCut(text: string, secrets: readonly string[]): string {
  return blankSecrets(text, secrets, true);
}

/**
 * Returns how many characters beyond the part that will be shown must be searched, so that a secret that straddles the
 * end of that part is found.
 */
export function redactionMargin(secrets: readonly string[]): number {
  const longest = Math.max(0, ...secrets.map((secret) => secret.length));
  return Math.min(MARGIN_MAX, EXPANSION_MAX * longest);
}

/** Returns the text on one line and without control characters, which could forge a log line or control a terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{C}\p{Z}\s]+/gu, ' ').trim();
}

/**
 * A shorter secret is not redacted. It would occur in many ordinary words, and the gaps in those words would reveal it.
 */
const SECRET_LENGTH_MIN = 4;

/**
 * The most characters that one character of a secret can expand to, for example `\\u0061` plus an escaped line break.
 */
const EXPANSION_MAX = 12;

/** The upper bound of the margin. A secret that extends beyond it is still recognized by its start. */
const MARGIN_MAX = 64 * 1024;

/** How many layers are searched: the original and three levels of unescaping, as for a URL in JSON in HTML. */
const STEPS = 4;

/**
 * Matches one escape sequence of URLs, JSON or HTML, or an inserted line break (`<br>`, or the soft break of
 * quoted-printable).
 */
const ESCAPE =
  /(?:%[0-9a-f]{2})+|\\u[0-9a-f]{4}|\\x[0-9a-f]{2}|\\[^ux]|&(?:#\d{1,7}|#x[0-9a-f]{1,6}|[a-z]{2,6});|<br *\/?>|=\r?\n/giu;

/** Matches an HTML tag, also if it is cut off, or an invisible character such as a soft hyphen. */
const MARKUP = /<\/?[a-z][^<>]*(?:>|$)|\p{Cf}/giu;

/** Matches an incomplete escape sequence at the end of a truncated text. */
const CUT_ESCAPE =
  /(?:%[c-f][0-9a-f](?:%[89ab][0-9a-f]){0,2})?(?:%[0-9a-f]?|\\(?:u[0-9a-f]{0,3}|x[0-9a-f]?)?|&[#a-z0-9]{0,8}|<[br /]{0,4})?$/i;

const JSON_ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  f: '\f',
};

/** A decoded text. Its character `i` comes from the range `from[i]` to `to[i]` of the original. */
interface Traced {
  readonly text: string;
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/** One encoded form of a secret to search for. */
interface Form {
  readonly text: string;
  /**
   * True if the character before the match also encodes some bits of the secret, as in base64, and must be blanked too.
   * `isOpenAfter` says the same about the character after it.
   */
  readonly isOpenBefore: boolean;
  readonly isOpenAfter: boolean;
}

function blankSecrets(original: string, secrets: readonly string[], isCut: boolean): string {
  if (original === '') return '';
  const forms = formsOf(secrets);
  if (forms.length === 0) return original;
  const text = isCut ? original.replace(CUT_ESCAPE, '') : original;
  const isBlank = new Uint8Array(text.length);
  const from = Array.from({ length: text.length }, (_, i) => i);
  let traced: Traced = { text, from, to: from.map((offset) => offset + 1) };
  for (let step = 0; step < STEPS; step++) {
    // Search the text with its tags and without them, because a secret can be inside a tag, or be split by a tag.
    const bare = traced.text.replace(MARKUP, (markup) => ' '.repeat(markup.length));
    for (const searched of new Set([traced.text, bare])) {
      const flat = withoutBreaks({ ...traced, text: searched });
      for (const form of forms) mark(flat, form, isCut, isBlank);
    }
    const next = unescapeOnce(traced);
    if (next.text === traced.text) break;
    traced = next;
  }
  return text.replace(/[\s\S]/g, (character, at: number) => (isBlank[at] === 1 ? '*' : character));
}

/**
 * Returns the forms to search for: each secret, and its hex and base64 encodings, in lower case and without whitespace.
 */
function formsOf(secrets: readonly string[]): readonly Form[] {
  const forms = new Map<string, Form>();
  for (const secret of secrets) {
    if (secret.length < SECRET_LENGTH_MIN) continue;
    const bytes = Buffer.from(secret);
    const closed = [secret, secret.replaceAll(' ', '+'), bytes.toString('hex')];
    const all = [
      ...closed.map((text) => ({ text, isOpenBefore: false, isOpenAfter: false })),
      ...[0, 1, 2].flatMap((before) => inBase64(bytes, before)),
    ];
    for (const form of all) {
      const text = lowerAscii(form.text.replace(/\s/gu, ''));
      if (text.length >= SECRET_LENGTH_MIN && !forms.has(text)) forms.set(text, { ...form, text });
    }
  }
  return [...forms.values()];
}

/**
 * Returns the base64 characters that depend only on the secret, if `before` bytes precede it in a group of three. The
 * result has both the standard and the URL-safe alphabet.
 */
function inBase64(bytes: Buffer, before: number): readonly Form[] {
  const text = Buffer.concat([Buffer.alloc(before), bytes])
    .toString('base64')
    .replaceAll('=', '');
  const isOpenBefore = before > 0;
  const isOpenAfter = (before + bytes.length) % 3 > 0;
  const own = text.slice(isOpenBefore ? before + 1 : 0, text.length - (isOpenAfter ? 1 : 0));
  const forUrls = own.replaceAll('+', '-').replaceAll('/', '_');
  return [own, forUrls].map((each) => ({ text: each, isOpenBefore, isOpenAfter }));
}

function mark(traced: Traced, form: Form, isCut: boolean, isBlank: Uint8Array): void {
  const { text, from, to } = traced;
  const blank = (at: number, end: number, isOpenAfter: boolean): void => {
    const first = form.isOpenBefore ? Math.max(0, at - 1) : at;
    const last = isOpenAfter ? Math.min(text.length - 1, end) : end - 1;
    // Blank the whole range in the original, including any line breaks within the match.
    isBlank.fill(1, from[first], to[last]);
  };
  const { length } = form.text;
  for (let at = text.indexOf(form.text); at >= 0; at = text.indexOf(form.text, at + length)) {
    blank(at, at + length, form.isOpenAfter);
  }
  if (!isCut) return;
  for (let part = Math.min(length - 1, text.length); part > 0; part--) {
    if (!text.endsWith(form.text.slice(0, part))) continue;
    blank(text.length - part, text.length, false);
    return;
  }
}

/** Removes all whitespace and converts to lower case. */
function withoutBreaks({ text, from, to }: Traced): Traced {
  const kept = [...text.matchAll(/\S/g)].map(({ index }) => index);
  return {
    text: lowerAscii(text.replace(/\s/g, '')),
    from: kept.map((i) => from[i] as number),
    to: kept.map((i) => to[i] as number),
  };
}

/** Undoes one layer of escaping. */
function unescapeOnce({ text, from, to }: Traced): Traced {
  let plain = '';
  const plainFrom: number[] = [];
  const plainTo: number[] = [];
  /** Appends `meaning` as the decoded form of the characters from `at` to `end`. */
  const put = (meaning: string, at: number, end: number): void => {
    plain += meaning;
    for (let i = 0; i < meaning.length; i++) {
      plainFrom.push(from[at] as number);
      plainTo.push(to[end - 1] as number);
    }
  };
  let done = 0;
  const copy = (end: number): void => {
    for (; done < end; done++) put(text[done] as string, done, done + 1);
  };
  for (const { 0: escape, index } of text.matchAll(ESCAPE)) {
    copy(index);
    if (escape.startsWith('%'))
      percentDecode(escape, (...piece) => put(...shiftPiece(piece, index)));
    else put(meaningOf(escape), index, index + escape.length);
    done = index + escape.length;
  }
  copy(text.length);
  return { text: plain, from: plainFrom, to: plainTo };
}

type Piece = readonly [meaning: string, at: number, end: number];

function shiftPiece([meaning, at, end]: Piece, by: number): Piece {
  return [meaning, at + by, end + by];
}

/**
 * Decodes a run of percent escapes, and calls `put` for each character. If the bytes are not UTF-8, each byte is one
 * character.
 */
function percentDecode(escape: string, put: (...piece: Piece) => void): void {
  const bytes = Buffer.from(escape.replaceAll('%', ''), 'hex');
  const text = bytes.toString();
  const isText = Buffer.from(text).equals(bytes);
  let at = 0;
  for (const character of isText ? text : bytes.toString('latin1')) {
    const end = at + 3 * (isText ? Buffer.byteLength(character) : 1);
    put(character, at, end);
    at = end;
  }
}

function meaningOf(escape: string): string {
  if (/^[<=]/.test(escape)) return '';
  if (escape.startsWith('&')) return decodeHTMLStrict(escape.toLowerCase());
  const kind = escape[1] as string;
  if (kind === 'u' || kind === 'x')
    return String.fromCharCode(Number.parseInt(escape.slice(2), 16));
  return JSON_ESCAPES[kind] ?? escape.slice(1);
}
