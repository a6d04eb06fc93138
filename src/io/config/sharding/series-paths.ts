/**
 * The paths of series patterns, without tags: whether two patterns can match the same path, and the regular expression
 * with which carbon-c-relay selects the paths of a pattern.
 *
 * Promise: both answers err towards a match, so the notifying cluster may get a series too many, but never misses one.
 */

import { parseGlob, partMatches, type Part } from '../../../projections/match/glob.ts';

/** Letters, digits, wildcards and flat braces: the relay's file takes these without quoting. */
const SIMPLE_PART = /^(?:[\w:*?-]|\{[\w:*?-]+(?:,[\w:*?-]+)*\})+$/;
const WILDCARD = /[*?[\]{}]/;

export function pathOf(pattern: string): string {
  return pattern.split(';', 1)[0] ?? '';
}

/** The parts of a check's path. A capture, a range or a part with unusual characters becomes `*`. */
function widenedParts(pattern: string): readonly string[] {
  const parts = pathOf(pattern).split('.');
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
  /** What produces the series whose path ends here. */
  producer?: string;
}

/** Paths of series with what produces them, as a trie by their parts. */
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

  /** The producer of a series that the pattern of a check may match. */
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

  /** A part that cannot be parsed matches every text. */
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

/** False for `web*` and `db*`: the texts before the first wildcard, or after the last one, exclude each other. */
function haveCompatibleEnds(first: string, second: string): boolean {
  const [a, b] = [first.split(WILDCARD), second.split(WILDCARD)];
  const [startA = '', startB = '', endA = '', endB = ''] = [a[0], b[0], a.at(-1), b.at(-1)];
  return (
    (startA.startsWith(startB) || startB.startsWith(startA)) &&
    (endA.endsWith(endB) || endB.endsWith(endA))
  );
}
