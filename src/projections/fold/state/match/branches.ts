/**
 * Splits a regular expression into branches without compiling it, and finds the literal strings in each. For example,
 * `(web|db)-.*` has the branches `(web)-.*` and `(db)-.*`, which contain `web-` and `db-`.
 *
 * A value matches a valid regular expression if and only if it matches one of its branches. The {@link toCaseless} form
 * of the value then contains all literal strings of that branch. Only common syntax is understood; for anything else
 * the result is null.
 */

export interface Branch {
  readonly regexp: string;
  readonly texts: readonly string[];
}

/** A fragment of a branch. `text` has its literal characters, with {@link GAP} in place of everything else. */
interface Piece {
  readonly source: string;
  readonly text: string;
}

const GAP = '\n';

/**
 * A regular expression is not analyzed if it is longer, or has more than `BRANCHES_MAX` branches. So an analysis takes
 * well under a millisecond.
 */
const REGEXP_MAX = 512;
const BRANCHES_MAX = 16;

const FLAGS = /^\(\?[ims]+\)/;
const OPEN = /\((?:\?[ims]*:)?/y;
const REPEAT = /(?:[*+?]|\{\d+(?:,\d*)?\})\??/y;
/** Matches literal ASCII characters: a run that no quantifier follows, a single character, or an escaped character. */
const LITERAL = /[\w !"#%&',/:;<=>@~-]+(?![*+?{])|[\w !"#%&',/:;<=>@~-]|\\[!-/:-@[-^{-~]/y;
/**
 * Matches the other supported atoms: `.`, anchors, non-ASCII characters, and character classes without nested brackets.
 */
const OTHER = /[.^$]|\P{ASCII}|\\[dDsSwWbB]|\[(?!\^\])(?:[^[\]\\]|\\.)+\]/uy;

/** Under `(?i)`, two non-ASCII characters match ASCII letters: the long s and the Kelvin sign. */
const FOLDED: Readonly<Record<string, string>> = { '\u017F': 's', '\u212A': 'k' };
const TO_LOWER_CASE = 0x20;

/** Replaces each character that matches an ASCII letter under `(?i)` with that letter in lower case. */
export function toCaseless(value: string): string {
  return value.replaceAll(
    /[A-Z\u017F\u212A]/g,
    (char) => FOLDED[char] ?? String.fromCharCode(char.charCodeAt(0) + TO_LOWER_CASE),
  );
}

/** Returns the branches of a regular expression, or null if it is too large or uses unsupported syntax. */
export function branchesOf(regexp: string): readonly Branch[] | null {
  if (regexp.length > REGEXP_MAX) return null;
  const flags = FLAGS.exec(regexp)?.[0] ?? '';
  const pieces = new Reader(regexp.slice(flags.length)).alternatives('');
  if (pieces === null) return null;
  return pieces.map(({ source, text }) => ({
    regexp: flags + source,
    texts: toCaseless(text)
      .split(GAP)
      .filter((each) => each !== ''),
  }));
}

class Reader {
  readonly #source: string;
  #at = 0;

  constructor(source: string) {
    this.#source = source;
  }

  /** Reads alternatives up to and including `end`. An empty `end` means the end of the regular expression. */
  alternatives(end: ')' | ''): readonly Piece[] | null {
    const all: Piece[] = [];
    for (;;) {
      const pieces = this.#sequence(end);
      if (pieces === null || all.push(...pieces) > BRANCHES_MAX) return null;
      if (this.#source.charAt(this.#at++) === end) return all;
    }
  }

  #sequence(end: string): readonly Piece[] | null {
    let pieces: readonly Piece[] = [{ source: '', text: '' }];
    while (this.#source.charAt(this.#at) !== end && this.#source.charAt(this.#at) !== '|') {
      const next = this.#repeated();
      if (next === null || pieces.length * next.length > BRANCHES_MAX) return null;
      const longer: Piece[] = [];
      for (const a of pieces) {
        for (const b of next) longer.push({ source: a.source + b.source, text: a.text + b.text });
      }
      pieces = longer;
    }
    return pieces;
  }

  #repeated(): readonly Piece[] | null {
    const from = this.#at;
    const pieces = this.#atom();
    if (pieces === null || this.#take(REPEAT) === null) return pieces;
    return [{ source: this.#source.slice(from, this.#at), text: GAP }];
  }

  #atom(): readonly Piece[] | null {
    const literal = this.#take(LITERAL);
    if (literal !== null) return [{ source: literal, text: literal.replace('\\', '') }];
    const other = this.#take(OTHER);
    if (other !== null) return [{ source: other, text: GAP }];
    const open = this.#take(OPEN);
    const inner = open === null ? null : this.alternatives(')');
    return inner?.map(({ source, text }) => ({ source: `${open}${source})`, text })) ?? null;
  }

  #take(token: RegExp): string | null {
    token.lastIndex = this.#at;
    const text = token.exec(this.#source)?.[0] ?? null;
    this.#at += text?.length ?? 0;
    return text;
  }
}
