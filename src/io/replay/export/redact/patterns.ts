/**
 * Redacts matchers and globs. A pattern cannot be kept, because its text reveals names and would not match their
 * pseudonyms. So it is replaced with a list of the pseudonyms of all values that it matched.
 *
 * For every label and series in the exported range, the new pattern matches exactly if the old pattern did.
 *
 * The list also has a pseudonym of the pattern itself, which matches nothing else. So two different patterns stay
 * different even if they matched the same values, and the fold still sees the edit from one pattern to the other.
 */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { labelPairs, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { Matcher } from '#commands/matchers.ts';
import { capturedIn, captureIn, namedPattern } from '#fold/sources/conditions/input-patterns.ts';
import { globMatches, parseGlob } from '#state/match/glob.ts';
import { matches } from '#state/match/matching.ts';
import { NotExported } from '../not-exported.ts';
import { FAILURES, type Pseudonyms } from './pseudonyms.ts';

/** A pattern that has only wildcards and operators reveals nothing, and is kept. */
const PLAIN_EXPRESSION = /^[.*+?|()]*$/;
const PLAIN_GLOB = /^[*?]+$/;
/** Matches a pattern for the integration keys of any receiver, such as `*`, `<channel>` or `*\/slack*`. Captures the word after the slash. */
const ANY_RECEIVER = /^(?:\*|<\w+>)(?:\/(\w*)\*)?$/;
const WILDCARD = /[*?[\]{}]/;

/**
 * Returns the part of a series name with which one part of a pattern is compared, or undefined if the name has no such
 * part.
 */
type PartIn = (series: string) => string | undefined;

export class Patterns {
  readonly #names: Pseudonyms;
  /** All values that each label has in the range, by label name. */
  readonly #values = new Map<string, Set<string>>();
  readonly #series = new Set<string>();
  /** The keys of all integrations in the range. */
  readonly #integrations = new Set<string>();

  constructor(names: Pseudonyms) {
    this.#names = names;
  }

  learnLabels(labels: Labels): void {
    for (const [name, value] of labelPairs(labels)) {
      const values = this.#values.get(name);
      if (values === undefined) this.#values.set(name, new Set([value]));
      else values.add(value);
    }
  }

  learnSeries(name: string): void {
    this.#series.add(name);
  }

  learnIntegration(key: string): void {
    this.#integrations.add(key);
  }

  /** Learns the values that the captures of a named input's pattern take. Call it after all series have been learnt. */
  learnCaptures(pattern: string): void {
    const input = namedPattern(pattern);
    if (input.captures.length === 0) return;
    for (const series of this.#series) {
      if (!globMatches(input.glob, series)) continue;
      const texts = capturedIn(input, series);
      for (const [i, capture] of input.captures.entries()) {
        this.#names.learnCapture(capture, texts[i] ?? '', series);
      }
    }
  }

  matcher(matcher: Matcher): Matcher {
    const { name, op, value } = matcher;
    if (op === '=' || op === '!=') return { name, op, value: this.#names.value(name, value) };
    if (PLAIN_EXPRESSION.test(value) || this.#isKept(matcher)) return matcher;
    const positive: Matcher = { ...matcher, op: '=~' };
    const matched = [...(this.#values.get(name) ?? []), ''].filter((each) =>
      matches(positive, each),
    );
    const texts = new Set(matched.map((each) => quoteMeta(this.#names.value(name, each))));
    if (!matched.includes(value)) texts.add(quoteMeta(this.#names.of('pattern', value)));
    const pattern = [...texts].join('|');
    if (pattern.length > LIMITS.regexLength) {
      throw new NotExported(
        `a matcher of the label ${name} matches ${matched.length} values, too many to list in one matcher`,
      );
    }
    return { name, op, value: pattern };
  }

  /** Whether an export with real names changes neither the expression of a matcher nor any value of its label. */
  #isKept({ name, value }: Matcher): boolean {
    if (!this.#names.keepsNames) return false;
    // An expression may escape the characters by which a URL is recognized.
    const texts = [value.replaceAll('\\', ''), ...(this.#values.get(name) ?? [])];
    return texts.every((text) => this.#names.value(name, text) === text);
  }

  /**
   * Redacts a series pattern part by part. `of` is `input` for the pattern of a named input, which can have captures.
   */
  glob(pattern: string, of: 'check' | 'input' = 'check'): string {
    if (this.#names.keepsNames) return pattern;
    if (pattern.startsWith(FAILURES)) return this.#failuresGlob(pattern.slice(FAILURES.length));
    const [path = '', ...tags] = pattern.split(';');
    const partOf = (part: string, kind: string, partIn: PartIn): string => {
      if (of === 'check') return this.#part(part, kind, partIn);
      const capture = captureIn(part);
      if (capture !== null) return this.#names.around(capture, `<${capture.name}>`);
      const text = this.#part(part, kind, partIn);
      // Keep a wildcard even if only one value matched, because functions such as `sum` aggregate the input that has a
      // wildcard.
      return WILDCARD.test(part) && !WILDCARD.test(text) ? `{${text}}` : text;
    };
    const parts = partsOf(path).map((part, position) =>
      partOf(part, 'part', (series) => series.split(';')[0]?.split('.')[position]),
    );
    const values = tags.map((tag) => {
      const at = tag.indexOf('=');
      const name = tag.slice(0, at);
      const valueIn = (series: string): string | undefined =>
        series
          .split(';')
          .find((each) => each.startsWith(`${name}=`))
          ?.slice(name.length + 1);
      return `${name}=${partOf(tag.slice(at + 1), name, valueIn)}`;
    });
    const text = [parts.join('.'), ...values].join(';');
    if (text.length <= LIMITS.seriesName) return text;
    throw new NotExported('a check watches too many series by a part of their names to list them');
  }

  #part(part: string, kind: string, partIn: PartIn): string {
    if (PLAIN_GLOB.test(part)) return part;
    const parsed = parseGlob(part);
    const literal = WILDCARD.test(part) ? parsed.ok && parsed.glob.literal : part;
    if (typeof literal === 'string') return this.#names.of(kind, literal);
    const matched = new Set<string>();
    for (const series of this.#series) {
      const own = partIn(series);
      if (own === undefined || !parsed.ok || !globMatches(parsed.glob, own)) continue;
      matched.add(this.#names.of(kind, own));
    }
    return this.#listOf(matched, part);
  }

  /**
   * Returns a glob for the redacted values that `pattern` has matched. The glob is never a plain name, because a check
   * with `missing` would report a series with that name as missing before its first reading.
   */
  #listOf(matched: Iterable<string>, pattern: string): string {
    const all = new Set([...matched, this.#names.of('pattern', pattern)]);
    return all.size === 1 ? `${[...all].join('')}*` : `{${[...all].join(',')}}`;
  }

  /** Redacts a pattern for the series of failed deliveries, given its part that selects integration keys. */
  #failuresGlob(keys: string): string {
    const [whole, word = ''] = ANY_RECEIVER.exec(keys) ?? [];
    // A receiver's name may contain a slash, so the word is kept only if it is a type of channel.
    if (whole !== undefined && (word === '' || channelTraits(word) !== undefined))
      return FAILURES + keys;
    const parsed = parseGlob(FAILURES + keys);
    const matched = [...this.#integrations]
      .filter((key) => parsed.ok && globMatches(parsed.glob, FAILURES + key))
      // In a glob, the brackets of a key would be a character class.
      .map((key) => this.#names.integration(key).replace(/[[\]]/g, '?'));
    return FAILURES + this.#listOf(matched, FAILURES + keys);
  }
}

/** Splits a path at the dots that are outside braces and brackets. */
function partsOf(path: string): readonly string[] {
  return path.match(/(?:\{[^}]*\}|\[[^\]]*\]|[^.])+/g) ?? [path];
}
