/**
 * Works on the paths of series patterns, ignoring their tags. It finds out whether two patterns can match the same
 * path, and builds the regular expression with which carbon-c-relay selects the paths of a pattern.
 *
 * In doubt, both assume a match. So the notifying cluster may get an unnecessary series, but never misses a series that
 * it needs.
 */

import { pathOf } from '#fold/sources/conditions/check-placement.ts';
import { parseGlob, partMatches, type Part } from '#state/match/glob.ts';

/**
 * Matches a part with only letters, digits, wildcards and braces that are not nested. The relay's file accepts these
 * without quoting.
 */
const SIMPLE_PART = /^(?:[\w:*?-]|\{[\w:*?-]+(?:,[\w:*?-]+)*\})+$/;
const WILDCARD = /[*?[\]{}]/;

/**
 * Splits the path of a check's pattern into parts. A capture becomes `*`, and so does a whole part that has a
 * character range or an unusual character.
 */
function widenedParts(pattern: string): readonly string[] {
  const parts = pathOf(pattern).replaceAll(/<\w+>/g, '*').split('.');
  return parts.filter((part) => part !== '').map((part) => (SIMPLE_PART.test(part) ? part : '*'));
}

const AS_EXPRESSION: Readonly<Record<string, string>> = {
  '*': '[^.]*',
  '?': '[^.]',
  '{': '(',
  '}': ')',
  ',': '|',
};

export function relayExpression(pattern: string): string {
  const parts = widenedParts(pattern).map((part) =>
    part.replace(/[*?{},]/g, (char) => AS_EXPRESSION[char] ?? char),
  );
  return `^${parts.join('[.]')}$`;
}

interface Node {
  readonly literals: Map<string, Node>;
  readonly wildcards: Map<string, Node>;
  /** Names the producer of the series whose path ends at this node. */
  producer?: string;
}

/** A trie of series paths that remembers what produces each path, such as a monitor. */
export class ProducedPaths {
  readonly #root = newNode();
  readonly #parsed = new Map<string, Part | undefined>();

  add(pattern: string, producer: string): void {
    let node = this.#root;
    for (const part of pathOf(pattern).split('.')) {
      const children = WILDCARD.test(part) ? node.wildcards : node.literals;
      node = children.get(part) ?? newNode();
      children.set(part, node);
    }
    node.producer ??= producer;
  }

  /** Returns the producer of a series that a check's pattern may match, or undefined if there is none. */
  producerFor(pattern: string): string | undefined {
    let nodes: readonly Node[] = [this.#root];
    for (const part of widenedParts(pattern)) {
      nodes = nodes.flatMap((node) => this.#childrenFor(node, part));
    }
    return nodes.find(({ producer }) => producer !== undefined)?.producer;
  }

  #childrenFor({ literals, wildcards }: Node, part: string): readonly Node[] {
    const where = (children: Node['literals'], test: (text: string) => boolean): Node[] =>
      [...children].flatMap(([text, child]) => (test(text) ? [child] : []));
    if (!WILDCARD.test(part)) {
      return where(wildcards, (text) => this.#matches(text, part)).concat(literals.get(part) ?? []);
    }
    return [
      ...where(literals, (text) => this.#matches(part, text)),
      ...where(wildcards, (text) => haveCompatibleEnds(part, text)),
    ];
  }

  /** Returns whether one part of a pattern matches `text`. A part that cannot be parsed counts as matching. */
  #matches(pattern: string, text: string): boolean {
    if (!this.#parsed.has(pattern)) {
      const parsed = parseGlob(pattern);
      this.#parsed.set(pattern, parsed.ok ? parsed.glob.parts[0] : undefined);
    }
    const part = this.#parsed.get(pattern);
    return part === undefined || partMatches(part, text, 0, text.length);
  }
}

function newNode(): Node {
  return { literals: new Map(), wildcards: new Map() };
}

/**
 * Returns false if two wildcard patterns cannot match the same string, because their fixed beginnings or their fixed
 * ends conflict. `web*` and `db*` are an example.
 */
function haveCompatibleEnds(first: string, second: string): boolean {
  const a = first.split(WILDCARD);
  const b = second.split(WILDCARD);
  const [startA = '', startB = '', endA = '', endB = ''] = [a[0], b[0], a.at(-1), b.at(-1)];
  return (
    (startA.startsWith(startB) || startB.startsWith(startA)) &&
    (endA.endsWith(endB) || endB.endsWith(endA))
  );
}
