/**
 * An index over many globs that finds which of them match a series name. The result is the same as calling
 * {@link globMatches} for each glob. The cost depends on the name and on the number of similar globs, not on the total
 * number of globs.
 *
 * The globs are merged into a trie by their dot-separated parts. Under each node, the parts that have wildcards are
 * merged into a second trie by their characters.
 *
 * If many parts share an alternative, as `{dc1,a}` and `{dc1,b}` do, a part is *divided*: the glob is added once for
 * each alternative, so that a name leads to few nodes. A large glob is added as its *outline*, a small glob that
 * matches more names. Each name that matches the outline is then tested against the real glob.
 */

import { compareStrings } from '../store/compare-strings.ts';
import { visitNodes } from '../store/visited.ts';
import {
  globMatches,
  literalOfTokens,
  outlineOfPart,
  tokenMatches,
  tagValues,
  type Glob,
  type Part,
  type GlobToken,
} from './glob.ts';
import { addAll, markedSet, type Markable, type MarkedSet } from './marked-set.ts';

/** A node of the trie over the dot-separated parts of globs. */
interface PathNode extends Markable {
  next: PartSet<PathNode> | null;
  /** Indexes of the globs that end here and have no tags. */
  readonly untagged: number[];
  tagged: TagNode | null;
}

/** A node of the trie over the tags of globs, which are sorted by name. */
interface TagNode extends Markable {
  readonly next: Map<string, PartSet<TagNode>>;
  readonly ends: number[];
}

const NONE: readonly number[] = [];
/** The most merged results that are cached. The cache lets series with the same globs share one list. */
const JOINED_MAX = 65_536;
/** Once this many parts share an alternative, further parts with that alternative are divided. */
const SHARING_MAX = 2;
/**
 * The most nodes that dividing parts may add for one glob; `COPIES_MAX` is the limit for all globs. Each node takes up
 * to about 500 bytes. Beyond these limits, parts are not divided.
 */
const GLOB_COPIES_MAX = 128;
const COPIES_MAX = 262_144;
/**
 * The most nodes, of about 300 bytes each, that the parts of one glob may use. Parts that do not fit are added as
 * outlines.
 */
const GLOB_NODES_MAX = 320;
/** The memory of an alternative without wildcards, as a fraction of a node. */
const LITERAL_NODES = 0.25;
/** A glob with more parts and tags than this is not added to the trie. Every name is tested against it directly. */
const PARTS_MAX = 64;

export class GlobIndex {
  readonly #root = pathNode();
  readonly #joined = new Map<string, readonly number[]>();
  /**
   * The globs whose matches must be confirmed, by index. The trie has them only as outlines, or without their
   * exclusions, or not at all.
   */
  readonly #inexact = new Map<number, Glob>();
  /** The indexes of the globs that are not in the trie. */
  readonly #unindexed: number[] = [];
  #copies = 0;

  constructor(globs: readonly Glob[] = []) {
    for (const [position, glob] of globs.entries()) this.add(glob, position);
  }

  /**
   * Returns the indexes of the globs that match a series name, in ascending order. Equal results may be the same array.
   */
  matching(series: string): readonly number[] {
    const tagsAt = series.indexOf(';');
    const nodes = this.#nodesAt(series, tagsAt < 0 ? series.length : tagsAt);
    const ends: (readonly number[])[] = [];
    if (tagsAt < 0) {
      for (const { untagged } of nodes) if (untagged.length > 0) ends.push(untagged);
    } else if (nodes.length > 0) {
      for (const end of taggedEnds(nodes, series.slice(tagsAt + 1))) ends.push(end);
    }
    if (this.#unindexed.length > 0) ends.push(this.#unindexed);
    const [first = NONE] = ends;
    const candidates = ends.length < 2 ? first : this.#join(ends);
    return this.#inexact.size === 0 ? candidates : this.#confirmed(candidates, series);
  }

  #confirmed(candidates: readonly number[], series: string): readonly number[] {
    const positions = candidates.filter((position) => {
      const glob = this.#inexact.get(position);
      visitNodes(glob === undefined ? 0 : 1 + glob.text.length / 8);
      return glob === undefined || globMatches(glob, series);
    });
    return positions.length === candidates.length ? candidates : this.#join([positions]);
  }

  /** Adds a glob under the index `position`. Globs must be added in ascending order of index. */
  add(glob: Glob, position: number): void {
    if (glob.parts.length + glob.tags.length > PARTS_MAX) {
      this.#inexact.set(position, glob);
      this.#unindexed.push(position);
      return;
    }
    if (glob.excluded.length > 0) this.#inexact.set(position, glob);
    let nodesLeft = GLOB_NODES_MAX;
    const fitPart = (part: Part): Part => {
      const nodes = part.isExpanded ? sizeOf(part, LITERAL_NODES) : Infinity;
      if (nodes <= nodesLeft) {
        nodesLeft -= nodes;
        return part;
      }
      this.#inexact.set(position, glob);
      return outlineOfPart(part);
    };
    const tags = glob.tags.map(({ name, value }) => ({ name, value: fitPart(value) }));
    this.#insert({ parts: glob.parts.map(fitPart), tags }, position);
  }

  #insert({ parts, tags }: Pick<Glob, 'parts' | 'tags'>, position: number): void {
    const copiesMax = Math.min(COPIES_MAX, this.#copies + GLOB_COPIES_MAX);
    let following = [...parts, ...tags.map(({ value }) => value)].reduce(
      (sum, part) => sum + sizeOf(part),
      0,
    );
    const addTo = <Node extends Markable>(
      sets: readonly PartSet<Node>[],
      part: Part,
      make: () => Node,
    ): Node[] => {
      following -= sizeOf(part);
      const copies = (part.alternatives.length - 1) * following;
      const after: Node[] = [];
      for (const set of sets) {
        if (copies > 0 && this.#copies + copies <= copiesMax && set.isShared(part)) {
          this.#copies += copies;
          after.push(...set.addDivided(part, make));
        } else {
          after.push(set.add(part, make));
        }
      }
      return after;
    };
    let nodes = [this.#root];
    for (const part of parts) {
      const sets = nodes.map((node) => (node.next ??= new PartSet()));
      nodes = addTo(sets, part, pathNode);
    }
    if (tags.length === 0) {
      for (const { untagged } of nodes) untagged.push(position);
      return;
    }
    let tagNodes = nodes.map((node) => (node.tagged ??= emptyTagNode()));
    for (const { name, value } of tags.toSorted((a, b) => compareStrings(a.name, b.name))) {
      const sets = tagNodes.map((node) => valuesOf(node, name));
      tagNodes = addTo(sets, value, emptyTagNode);
    }
    for (const { ends } of tagNodes) ends.push(position);
  }

  /** Returns the nodes that the path of a series name, without its tags, leads to. */
  #nodesAt(series: string, pathEnd: number): readonly PathNode[] {
    let nodes = [this.#root];
    let start = 0;
    while (start <= pathEnd && nodes.length > 0) {
      const dot = series.indexOf('.', start);
      const end = dot < 0 || dot > pathEnd ? pathEnd : dot;
      const text = series.slice(start, end);
      const found = markedSet<PathNode>();
      for (const node of nodes) node.next?.find(text, found);
      nodes = found.items;
      visitNodes(nodes.length);
      start = end + 1;
    }
    return nodes;
  }

  /**
   * Merges lists of indexes into one sorted list without duplicates. A glob with a divided part may be in several
   * lists.
   */
  #join(ends: readonly (readonly number[])[]): readonly number[] {
    const positions = [...new Set(ends.flat())].sort((a, b) => a - b);
    const key = positions.join();
    const known = this.#joined.get(key);
    if (known !== undefined) return known;
    if (this.#joined.size >= JOINED_MAX) this.#joined.clear();
    this.#joined.set(key, positions);
    return positions;
  }
}

/** Estimates how many nodes a part needs. An alternative with wildcards needs one node for each of its tokens. */
function sizeOf({ alternatives }: Part, literalSize = 1): number {
  let size = 0;
  for (const tokens of alternatives)
    size += tokens.every(({ kind }) => kind === 'char') ? literalSize : tokens.length;
  return size;
}

function valuesOf({ next }: TagNode, name: string): PartSet<TagNode> {
  const values = next.get(name) ?? new PartSet<TagNode>();
  next.set(name, values);
  return values;
}

/** Yields the lists of the globs whose tags all match the series' tags, which are given in `text`. */
function* taggedEnds(nodes: readonly PathNode[], text: string): Generator<readonly number[]> {
  const found = markedSet<TagNode>();
  for (const { tagged } of nodes) if (tagged !== null) addAll(found, [tagged]);
  const reached = found.items;
  if (reached.length === 0) return;
  const values = [...tagValues(text)].sort(([a], [b]) => compareStrings(a, b));
  for (const [name, value] of values) {
    visitNodes(reached.length);
    // This loop also visits the nodes that it adds, which is needed because a glob may have the same tag twice.
    for (const node of reached) node.next.get(name)?.find(value, found);
  }
  for (const { ends } of reached) if (ends.length > 0) yield ends;
}

/** The parts that several globs have at the same position, each mapped to the node that follows it. */
class PartSet<Node extends Markable> {
  readonly #byText = new Map<string, Node>();
  /** The nodes after the alternatives that have no wildcards, by their string. */
  readonly #literals = new Map<string, Node[]>();
  /** The nodes after the parts that match any string. */
  readonly #always: Node[] = [];
  /** The trie of the alternatives that have wildcards. */
  #wildcards: TokenNode<Node> | null = null;
  /** The shared node after each alternative of divided parts, keyed by that alternative's list of nodes. */
  #divided: Map<readonly Node[], Node> | null = null;
  /** A counter that is incremented for each character, so that each node is visited only once per character. */
  #visit = 0;

  /** Returns the node after a part, creating it if the part is new. */
  add(part: Part, make: () => Node): Node {
    const known = this.#byText.get(part.text);
    if (known !== undefined) return known;
    const node = make();
    this.#byText.set(part.text, node);
    for (const tokens of part.alternatives) this.#endsOf(tokens).push(node);
    return node;
  }

  /** Whether a part should be divided: it is new, and has an alternative that many other parts have too. */
  isShared({ alternatives, text }: Part): boolean {
    if (this.#byText.has(text)) return false;
    return alternatives.some((tokens) => this.#endsOf(tokens).length >= SHARING_MAX);
  }

  /** Adds each alternative of a part separately, and returns the node after each. */
  addDivided({ alternatives }: Part, make: () => Node): readonly Node[] {
    const divided = (this.#divided ??= new Map<readonly Node[], Node>());
    return Array.from(new Set(alternatives.map((tokens) => this.#endsOf(tokens))), (ends) => {
      const known = divided.get(ends);
      if (known !== undefined) return known;
      const node = make();
      divided.set(ends, node);
      ends.push(node);
      return node;
    });
  }

  /** Adds to `found` the node after each part that matches `text`. */
  find(text: string, found: MarkedSet<Node>): void {
    visitNodes(1 + this.#always.length);
    // A lookup hashes the whole string, even in an empty map.
    const literals = this.#literals.size > 0 ? this.#literals.get(text) : undefined;
    if (literals !== undefined) addAll(found, literals);
    addAll(found, this.#always);
    if (this.#wildcards !== null) this.#findByWildcards(this.#wildcards, text, found);
  }

  /** Returns the list of the nodes after an alternative, creating it if the alternative is new. */
  #endsOf(tokens: readonly GlobToken[]): Node[] {
    const literal = literalOfTokens(tokens);
    if (literal !== null) {
      const ends = this.#literals.get(literal) ?? [];
      this.#literals.set(literal, ends);
      return ends;
    }
    if (tokens.every(({ kind }) => kind === 'star')) return this.#always;
    let at = (this.#wildcards ??= tokenNode(false));
    for (const token of tokens) at = childOf(at, token);
    return at.ends;
  }

  /** Matches `text` against the trie of wildcard alternatives, following all possible paths at once. */
  #findByWildcards(first: TokenNode<Node>, text: string, found: MarkedSet<Node>): void {
    // Before the first wildcard there is only one path, so a prefix such as `host` in `host*` needs no list of paths.
    let i = 0;
    let prefixEnd = first;
    while (i < text.length && prefixEnd.star === null && prefixEnd.others.length === 0) {
      visitNodes(1);
      const child = prefixEnd.children.get(text.charAt(i++));
      if (child === undefined) return;
      prefixEnd = child;
    }
    // If only a trailing star follows the prefix, it matches the rest of the string.
    if (i < text.length && prefixEnd.children.size === 0 && prefixEnd.star?.children.size === 0) {
      visitNodes(2);
      return addAll(found, prefixEnd.star.ends);
    }
    let reached: TokenNode<Node>[] = [];
    this.#visit++;
    this.#reach(prefixEnd, reached);
    for (; i < text.length && reached.length > 0; i++) {
      const char = text.charAt(i);
      if (reached.length === 1 && staysAt(reached[0] as TokenNode<Node>, char)) {
        visitNodes(1);
        continue;
      }
      const next: TokenNode<Node>[] = [];
      this.#visit++;
      for (const node of reached) {
        visitNodes(1 + node.others.length);
        if (node.isStar && node.children.size === 0) {
          // A trailing star matches the rest of the string, whatever it is.
          addAll(found, node.ends);
          continue;
        }
        if (node.isStar) this.#reach(node, next);
        const child = node.children.get(char);
        if (child !== undefined) this.#reach(child, next);
        for (const [token, behind] of node.others) {
          if (tokenMatches(token, char)) this.#reach(behind, next);
        }
      }
      reached = next;
    }
    for (const { ends } of reached) addAll(found, ends);
  }

  /** Adds a node to `reached`. A star can match zero characters, so the node after a following star is added too. */
  #reach(from: TokenNode<Node>, reached: TokenNode<Node>[]): void {
    for (let node: TokenNode<Node> | null = from; node !== null; node = node.star) {
      if (node.visit === this.#visit) return;
      node.visit = this.#visit;
      reached.push(node);
    }
  }
}

/** A node of the trie over the tokens of alternatives that have wildcards. */
interface TokenNode<Node> {
  readonly isStar: boolean;
  /** The children by character. The children in `others` are here too, under keys longer than one character. */
  readonly children: Map<string, TokenNode<Node>>;
  /** The children after `?` and after character classes. */
  readonly others: (readonly [token: GlobToken, behind: TokenNode<Node>])[];
  star: TokenNode<Node> | null;
  readonly ends: Node[];
  visit: number;
}

/**
 * Whether matching stays at this node for `char`: the node is a star, and none of its children can match the character.
 */
function staysAt<Node>({ children, isStar, others }: TokenNode<Node>, char: string): boolean {
  return isStar && others.length === 0 && !children.has(char);
}

function childOf<Node>(node: TokenNode<Node>, token: GlobToken): TokenNode<Node> {
  if (token.kind === 'star') return node.isStar ? node : (node.star ??= tokenNode(true));
  const key = token.kind === 'char' ? token.char : JSON.stringify(token);
  const known = node.children.get(key);
  if (known !== undefined) return known;
  const child = tokenNode<Node>(false);
  node.children.set(key, child);
  if (token.kind !== 'char') node.others.push([token, child]);
  return child;
}

function tokenNode<Node>(isStar: boolean): TokenNode<Node> {
  return { isStar, children: new Map(), others: [], star: null, ends: [], visit: 0 };
}

function pathNode(): PathNode {
  return { next: null, untagged: [], tagged: null, mark: 0 };
}

function emptyTagNode(): TagNode {
  return { next: new Map(), ends: [], mark: 0 };
}
