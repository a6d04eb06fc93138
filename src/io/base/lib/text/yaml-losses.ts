/**
 * Finds "losses": places where valid YAML silently drops a part of a value because it reads that part as syntax. In
 * `when: ! deploying`, for example, the `!` is a tag. The server and the web editor share this module.
 *
 * A loss in an expression, a pattern or a matcher is an error, because the remaining value would have a different
 * meaning. A loss in any other value is a warning, because Prometheus and Alertmanager load such files.
 */

import {
  isAlias,
  isMap,
  isScalar,
  isSeq,
  Scalar,
  type Node,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';

export interface Loss {
  /** The offset of the loss in the YAML text. */
  readonly at: number;
  readonly message: string;
  readonly hint: string;
  readonly isError: boolean;
}

export const QUOTES_HINT = 'put the whole value in single quotes';

/** Keys of Tocsin whose values are expressions or patterns. */
const OWN_KEY = /^(?:when|value|series|cron|targets|above|below|outside|recover)$/;
/** Keys whose values are matchers, in a configuration or in a test file. */
const MATCHER_KEY =
  /^(?:(?:source_|target_)?(?:matchers|match|match_re)|except|where|silence|expire|ack|unack|firing|resolved|alerts)$/;
/** Other keys in whose values a user may write `!` to mean "not". */
const SELECTOR_KEY =
  /^(?:expr|group_by|equal|(?:mute|active)_time_intervals|weekdays|days_of_month|months|years|expect_status)$/;
/** Keys whose values are sentences for people. */
const PROSE_KEY = /^(?:annotations|text|title|message|description|summary|subject)$/;
/** Keys of maps in which users choose the names. A name such as `value` or `when` has no special meaning there. */
const FREE_KEY = /(?:labels|annotations|headers|_configs)$/;

const STANDARD_TAG =
  /^tag:yaml\.org,2002:(?:str|int|float|bool|null|binary|timestamp|merge|map|seq)$/;

type Kind = 'own' | 'matcher' | 'selector' | 'prose' | 'other';

/**
 * Returns the losses in the parsed YAML node `root`. If `text` is only a part of a configuration, `keys` is the path
 * from the top of the configuration to `root`.
 */
export function yamlLosses(text: string, root: unknown, keys: readonly string[] = []): Loss[] {
  const finder = new LossFinder(text);
  finder.walk(root, keys);
  return finder.losses();
}

/**
 * Returns an explanation if a line is invalid YAML because an unquoted value begins with a sign such as `!` or `*`.
 * Otherwise returns null.
 */
export function leadingSignProblem(line: string): string | null {
  const [, sign] =
    /(?:\w: +|^ *- +)(!(?!!\w)|&&|\*(?![\w-]+\s*(?:[,\]}#]|$))|[|>](?![-+\d]*\s*(?:#|$)))/.exec(
      line,
    ) ?? [];
  return sign === undefined ? null : `a value without quotes cannot begin with "${sign}"`;
}

/** Returns the first line of a Markdown fence, which was pasted along with an example, or undefined if the text has none. */
export function markdownFence(text: string): Omit<Loss, 'isError'> | undefined {
  const at = text.search(/^```/m);
  const message = 'this line is the fence of a Markdown code block, and is not YAML';
  return at < 0 ? undefined : { at, message, hint: 'remove each line that begins with ```' };
}

class LossFinder {
  readonly #text: string;
  readonly #found: Loss[] = [];
  /** Anchors that look accidental. Each is reported as a loss unless an alias refers to it. */
  readonly #oddAnchors: (readonly [name: string, loss: Loss])[] = [];
  readonly #aliased = new Set<string>();

  constructor(text: string) {
    this.#text = text;
  }

  losses(): Loss[] {
    const unused = this.#oddAnchors.filter(([name]) => !this.#aliased.has(name));
    return [...this.#found, ...unused.map(([, loss]) => loss)];
  }

  walk(node: unknown, keys: readonly string[]): void {
    if (isAlias(node)) this.#aliased.add(node.source);
    if (isScalar(node)) this.#checkScalar(node, keys);
    if (!isSeq(node) && !isMap(node)) return;
    this.#checkTag(node, keys);
    if (isSeq(node)) {
      if (node.flow === true && keys.at(-1) === 'targets') this.#checkTargets(node);
      for (const item of node.items) this.walk(item, keys);
      return;
    }
    this.#checkCommas(node, keys);
    for (const { key, value } of node.items) {
      const inner = [...keys, isScalar(key) ? String(key.value) : ''];
      if (isAlias(key)) this.#aliased.add(key.source);
      // In `- ! team: db`, the tag belongs to the key.
      if (isScalar(key)) this.#checkTag(key, inner);
      this.walk(value, inner);
    }
  }

  #checkScalar(node: Scalar, keys: readonly string[]): void {
    this.#checkTag(node, keys);
    if (node.tag === undefined) this.#checkAnchor(node, keys);
    if (node.type === Scalar.PLAIN) this.#checkComment(node, keys);
    if (node.type === Scalar.QUOTE_DOUBLE) this.#checkEscapes(node, keys);
    if (node.value === '' && isExact(kindOf(keys))) this.#checkBlockHeader(node);
    if (keys.at(-1) === 'expr') this.#checkFoldedComment(node);
  }

  #checkTag(node: Node, keys: readonly string[]): void {
    if (node.tag === undefined || STANDARD_TAG.test(node.tag)) return;
    const tag = node.tag.replace('tag:yaml.org,2002:', '!!');
    const kind = kindOf(keys);
    const rest = this.#sourceOf(node);
    // Tools write `! 'text'` and `!unsafe text`. There the value is whole without its tag.
    const isQuoted = isScalar(node) && node.type !== Scalar.PLAIN;
    const isNamed = /^!+[\w/:.-]+$/.test(tag);
    const isWhole =
      kind === 'own'
        ? isNamed && isQuoted
        : isQuoted || (isNamed && /^(?!(?:and|or|unless)\b)[\w({[]/.test(rest));
    const isError = isExact(kind) && !isWhole;
    this.#found.push({
      at: this.#offsetBefore(node, '!'),
      message: `YAML reads ${isExact(kind) ? `"${tag}"` : 'the word that begins with "!"'} as a tag, and drops it from the value`,
      hint: isWhole ? 'remove the tag' : tagHint(kind, keys),
      isError,
    });
  }

  /**
   * Reports an accidental anchor. `when: && ready` has an anchor named `&`, and `password: &x9` has an anchor and no
   * value.
   */
  #checkAnchor(node: Scalar, keys: readonly string[]): void {
    const { anchor } = node;
    if (anchor === undefined || (/^[\p{L}\d_.-]/u.test(anchor) && this.#sourceOf(node) !== ''))
      return;
    const at = this.#offsetBefore(node, `&${anchor}`);
    const message =
      'YAML reads the word that begins with "&" as an anchor, and drops it from the value';
    const isError = isExact(kindOf(keys));
    this.#oddAnchors.push([anchor, { at, message, hint: QUOTES_HINT, isError }]);
  }

  /**
   * Reports a `#` that seems to belong to the value. Most comments after a value are intended, and are not reported.
   */
  #checkComment(node: Scalar, keys: readonly string[]): void {
    const comment = /[ \t]*#(.?)/y;
    comment.lastIndex = node.range?.[1] ?? 0;
    const [found, next = ''] = comment.exec(this.#text) ?? [];
    if (found === undefined) return;
    const kind = kindOf(keys);
    const value = this.#sourceOf(node);
    const isAttached = /[^\s#]/.test(next);
    const isIncomplete =
      hasOpenQuote(value, keys) ||
      (isAttached && (value === '' || (kind === 'matcher' && /[=~|(]$/.test(value))));
    const mayContinue = (kind === 'prose' || kind === 'matcher') && /[\d{]/.test(next);
    if (!isIncomplete && !mayContinue) return;
    // An empty value may be intended: `when: #a > 5` can be commented out on purpose. But `channel: #ops` below `match`
    // is not meant to match an empty label.
    const mayBeMeant = value === '' && !/match(?:_re)?$/.test(keys.at(-2) ?? '');
    this.#found.push({
      at: (node.range?.[1] ?? 0) + found.indexOf('#'),
      message:
        'YAML reads "#" as the start of a comment, and drops the rest of the line from the value',
      hint: `${QUOTES_HINT}; if it is a comment, write a space after the "#"`,
      isError: isIncomplete && isExact(kind) && !mayBeMeant,
    });
  }

  /** Reports `\b` and `\P` of a regular expression in double quotes, which YAML replaces with control characters. */
  #checkEscapes(node: Scalar, keys: readonly string[]): void {
    if (!isExact(kindOf(keys))) return;
    const escapes = this.#sourceOf(node).matchAll(/\\./g);
    const found = [...escapes].find(([escape]) => /[bP]/.test(escape));
    if (found === undefined) return;
    this.#found.push({
      at: (node.range?.[0] ?? 0) + found.index,
      message: `in double quotes, YAML replaces ${found[0]} with a control character`,
      hint: `write \\${found[0]}`,
      isError: true,
    });
  }

  /**
   * Reports a PromQL comment in a folded scalar. YAML joins the lines after `>`, so the comment swallows the lines
   * below it.
   */
  #checkFoldedComment(node: Scalar): void {
    if (node.type === Scalar.BLOCK_LITERAL || node.type === Scalar.PLAIN) return;
    const value = String(node.value);
    const source = this.#sourceOf(node);
    const bodyAt = node.type === Scalar.BLOCK_FOLDED ? source.indexOf('\n') : 0;
    const found = /(?<=\s)#[^"'`#\n]*(?=\n\s*[^\s#])/.exec(source.slice(bodyAt));
    if (found === null || !value.includes(`${found[0].trimEnd()} `)) return;
    this.#found.push({
      at: (node.range?.[0] ?? 0) + bodyAt + found.index,
      message:
        'YAML joins these lines, so the next line of the query becomes a part of this comment',
      hint: 'write expr: | and the query below it',
      // Only a warning, because Prometheus would evaluate the same shortened query.
      isError: false,
    });
  }

  /** Reports a comma that ends a value early. In `{cron: 0 3 * * 1,4}`, YAML reads `4` as another key. */
  #checkCommas({ items }: YAMLMap, keys: readonly string[]): void {
    for (const [i, { key, value }] of items.entries()) {
      const before = items[i - 1];
      if (value !== null || !isScalar(key) || key.type !== Scalar.PLAIN) continue;
      if (!isScalar(before?.value) || before.value.type !== Scalar.PLAIN) continue;
      const name = isScalar(before.key) ? String(before.key.value) : '';
      const end = before.value.range?.[1] ?? 0;
      const kind = kindOf([...keys, name]);
      const isDecimal = /\d,\d/.test(this.#text.slice(end - 1, end + 2)) && name !== 'cron';
      this.#found.push({
        at: end,
        message: `inside { }, a comma ends the value of "${name}", and YAML reads what follows as a key`,
        hint:
          isDecimal && kind === 'own'
            ? 'write a decimal point, and no separator of thousands'
            : QUOTES_HINT,
        // In a matcher, a comma with a space after it may be intended: `match: {team: db, muted}` matches an empty
        // label `muted`.
        isError: isExact(kind) && (kind !== 'matcher' || key.range?.[0] === end + 1),
      });
    }
  }

  /** Reports a comma that ends a Graphite target early, as in `[sumSeries(a,b)]`. */
  #checkTargets({ items }: YAMLSeq): void {
    const cut = items
      .slice(0, -1)
      .filter(isScalar)
      .find((item) => {
        const text = String(item.value);
        return item.type === Scalar.PLAIN && text.split('(').length > text.split(')').length;
      });
    if (cut === undefined) return;
    this.#found.push({
      at: cut.range?.[1] ?? 0,
      message: 'inside [ ], a comma ends the target, although its parenthesis is still open',
      hint: 'put each target in single quotes',
      isError: true,
    });
  }

  /** Reports a value such as `>5`, which YAML reads as the header of a block scalar that is indented by five spaces. */
  #checkBlockHeader(node: Scalar): void {
    const [header] = /^[|>]-?\d/.exec(this.#sourceOf(node)) ?? [];
    if (header === undefined) return;
    this.#found.push({
      at: node.range?.[0] ?? 0,
      message: `YAML reads "${header}" as the start of a block of text, and drops it from the value`,
      hint: `write a threshold without a sign of comparison; otherwise ${QUOTES_HINT}`,
      isError: true,
    });
  }

  #sourceOf({ range }: Node): string {
    return this.#text.slice(range?.[0], range?.[1]);
  }

  /** Returns the offset of a node's tag or anchor, which the node's range does not include. */
  #offsetBefore({ range }: Node, sign: string): number {
    return Math.max(0, this.#text.lastIndexOf(sign, (range?.[0] ?? 0) - 1));
  }
}

/**
 * Returns the hint for a value that lost a leading `!`. Quoting helps only in a condition, since no other expression or
 * pattern may begin with `!`.
 */
function tagHint(kind: Kind, keys: readonly string[]): string {
  if (kind === 'matcher') return 'remove the "!"; a matcher negates with != or !~, in matchers';
  const isCondition = kind === 'own' && keys.some((key) => key === 'when' || key === 'value');
  return isCondition || !isExact(kind)
    ? QUOTES_HINT
    : 'remove the "!": this value cannot be negated';
}

/** Classifies a value by the path of keys that leads to it. */
function kindOf(keys: readonly string[]): Kind {
  if (keys.slice(0, -1).some((key) => FREE_KEY.test(key))) {
    return keys.some((key) => PROSE_KEY.test(key)) ? 'prose' : 'other';
  }
  for (const [i, key] of keys.entries()) {
    if (OWN_KEY.test(key)) return 'own';
    if (MATCHER_KEY.test(key)) return 'matcher';
    // At the top level, `mute_time_intervals` is a section and not a selector.
    if (SELECTOR_KEY.test(key) && i > 0) return 'selector';
  }
  return 'other';
}

/** Whether every character of this kind of value matters, because it decides which alerts fire or who is notified. */
function isExact(kind: Kind): boolean {
  return kind !== 'prose' && kind !== 'other';
}

/**
 * Whether a query or a matcher ends inside a quoted string. In a matcher only double quotes count, because its value
 * may contain an apostrophe.
 */
function hasOpenQuote(value: string, keys: readonly string[]): boolean {
  const kind = kindOf(keys);
  const unescaped = value.replace(/\\./g, '');
  if (kind === 'matcher') return /[=~]\s*"[^"]*$/.test(unescaped.replace(/"[^"]*"/g, ''));
  const isQuery = isExact(kind) && /^(?:expr|targets)$/.test(keys.at(-1) ?? '');
  return isQuery && /["'`]/.test(unescaped.replace(/"[^"]*"|'[^']*'|`[^`]*`/g, ''));
}
