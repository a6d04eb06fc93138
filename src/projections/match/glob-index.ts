/**
 * Many globs at once: which of them match a series name.
 *
 * Promise: the answer equals that of {@link globMatches} for each glob, and its cost depends on the
 * name and on similar globs, not on the number of all globs. Globs are merged into a trie by their
 * dot-separated parts; under one node, parts with wildcards are merged into a trie by their
 * characters. Where many parts share an alternative, as `{dc1,a}` and `{dc1,b}` do, a glob is added once for each of its
 * alternatives, so that a name leads to few nodes. A large glob is added as its outline, a small glob that matches more
 * names; each name that matches the outline is then compared with the glob itself.
 */

import { compareStrings } from '../store/compare-strings.ts';
import {
  globMatches,
  literalSteps,
  outlineOfPart,
  stepTakes,
  tagValues,
  type Glob,
  type Part,
  type Step,
} from './glob.ts';
import { visitNodes } from '../store/visited.ts';

/** A node after the parts of a path that several globs share. */
interface PathNode {
  next: PartSet<PathNode> | null;
  /** Indexes of the globs that end here and have no tags. */
  readonly untagged: number[];
  tagged: TagNode | null;
}

/** A node after the tags that several globs share, in the order of the names of the tags. */
interface TagNode {
  readonly next: Map<string, PartSet<TagNode>>;
  readonly ends: number[];
}

const NONE: readonly number[] = [];
/** How many combined answers are cached, so that similar series share one list. */
const JOINED_MAX = 65_536;
/** So many different parts may share an alternative before further ones are divided. */
const SHARING_MAX = 2;
/** Nodes that divided parts may add, of up to some 500 bytes each: for one glob, and for all. Beyond them parts stay whole. */
const GLOB_COPIES_MAX = 128;
const COPIES_MAX = 262_144;
/** Nodes of some 300 bytes that the parts of one glob may take. Further parts are added as their outlines. */
const GLOB_NODES_MAX = 320;
/** An alternative without wildcards takes this share of the memory of a node. */
const LITERAL_NODES = 0.25;
/** A glob with more parts and tags is not added to the trie: each name is compared with it. */
const PARTS_MAX = 64;

export class GlobIndex {
  readonly #root = pathNode();
  readonly #joined = new Map<string, readonly number[]>();
  /** The globs that the trie has only as outlines, without their exclusions, or not at all, by their indexes. */
  readonly #inexact = new Map<number, Glob>();
  /** The indexes of the globs that the trie does not have. */
  readonly #unindexed: number[] = [];
  #copies = 0;

  constructor(globs: readonly Glob[] = []) {
    for (const [position, glob] of globs.entries()) this.add(glob, position);
  }

  /**
   * The indexes of the globs that match a series name, ascending. Equal answers may be the same
   * list.
   */
  matching(series: string): readonly number[] {
    const tagsAt = series.indexOf(';');
    const nodes = this.#nodesAt(series, tagsAt < 0 ? series.length : tagsAt);
    const ends: (readonly number[])[] = [];
    if (tagsAt < 0) {
      for (const { untagged } of nodes) if (untagged.length > 0) ends.push(untagged);
    } else if (nodes.size > 0) {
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

  /** Adds a glob; indexes are added in ascending order. */
  add(glob: Glob, position: number): void {
    if (glob.parts.length + glob.tags.length > PARTS_MAX) {
      this.#inexact.set(position, glob);
      this.#unindexed.push(position);
      return;
    }
    if (glob.excluded.length > 0) this.#inexact.set(position, glob);
    let nodesLeft = GLOB_NODES_MAX;
    const fitted = (part: Part): Part => {
      const nodes = part.isExpanded ? sizeOf(part, LITERAL_NODES) : Infinity;
      if (nodes <= nodesLeft) {
        nodesLeft -= nodes;
        return part;
      }
      this.#inexact.set(position, glob);
      return outlineOfPart(part);
    };
    const tags = glob.tags.map(({ name, value }) => ({ name, value: fitted(value) }));
    this.#insert({ parts: glob.parts.map(fitted), tags }, position);
  }

  #insert({ parts, tags }: Pick<Glob, 'parts' | 'tags'>, position: number): void {
    const copiesMax = Math.min(COPIES_MAX, this.#copies + GLOB_COPIES_MAX);
    let following = [...parts, ...tags.map(({ value }) => value)].reduce(
      (sum, part) => sum + sizeOf(part),
      0,
    );
    const addTo = <Node>(sets: readonly PartSet<Node>[], part: Part, make: () => Node): Node[] => {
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

  /** The nodes at which the path of a series ends. */
  #nodesAt(series: string, pathEnd: number): ReadonlySet<PathNode> {
    let nodes: ReadonlySet<PathNode> = new Set([this.#root]);
    let start = 0;
    while (start <= pathEnd && nodes.size > 0) {
      const dot = series.indexOf('.', start);
      const end = dot < 0 || dot > pathEnd ? pathEnd : dot;
      const text = series.slice(start, end);
      const found = new Set<PathNode>();
      for (const node of nodes) node.next?.find(text, found);
      visitNodes(found.size);
      nodes = found;
      start = end + 1;
    }
    return nodes;
  }

  /** A glob with a divided part may be in several lists. */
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

/** About how many nodes a part needs: an alternative with wildcards has one for each step. */
function sizeOf({ alternatives }: Part, literalSize = 1): number {
  let size = 0;
  for (const steps of alternatives)
    size += steps.every(({ kind }) => kind === 'char') ? literalSize : steps.length;
  return size;
}

function valuesOf({ next }: TagNode, name: string): PartSet<TagNode> {
  const values = next.get(name) ?? new PartSet<TagNode>();
  next.set(name, values);
  return values;
}

/** Adds the globs whose tags are all among those of the series. */
function* taggedEnds(nodes: ReadonlySet<PathNode>, text: string): Generator<readonly number[]> {
  const reached = new Set<TagNode>();
  for (const { tagged } of nodes) if (tagged !== null) reached.add(tagged);
  if (reached.size === 0) return;
  const values = [...tagValues(text)].sort(([a], [b]) => compareStrings(a, b));
  for (const [name, value] of values) {
    visitNodes(reached.size);
    // The iteration includes nodes that are added during it, because a glob may name one tag twice.
    for (const node of reached) node.next.get(name)?.find(value, reached);
  }
  for (const { ends } of reached) if (ends.length > 0) yield ends;
}

/** The parts at one position of several globs, each with the node after it. */
class PartSet<Node> {
  readonly #byText = new Map<string, Node>();
  /** Alternatives without wildcards. */
  readonly #literals = new Map<string, Node[]>();
  /** The node after parts that match every text. */
  readonly #always: Node[] = [];
  /** Alternatives with wildcards, merged by their steps. */
  #steps: StepNode<Node> | null = null;
  /** The node after one alternative of divided parts, by the list that has it. */
  #divided: Map<readonly Node[], Node> | null = null;
  /** Raised for each character, so that a node is visited once for it. */
  #visit = 0;

  /** The node after a part, created for a new part. */
  add(part: Part, make: () => Node): Node {
    const known = this.#byText.get(part.text);
    if (known !== undefined) return known;
    const node = make();
    this.#byText.set(part.text, node);
    for (const steps of part.alternatives) this.#endsOf(steps).push(node);
    return node;
  }

  /** Whether a part that is about to be added is new and has an alternative of many others. */
  isShared({ alternatives, text }: Part): boolean {
    if (this.#byText.has(text)) return false;
    return alternatives.some((steps) => this.#endsOf(steps).length >= SHARING_MAX);
  }

  /** The nodes after each alternative of a part. */
  addDivided({ alternatives }: Part, make: () => Node): readonly Node[] {
    const divided = (this.#divided ??= new Map<readonly Node[], Node>());
    return Array.from(new Set(alternatives.map((steps) => this.#endsOf(steps))), (ends) => {
      const known = divided.get(ends);
      if (known !== undefined) return known;
      const node = make();
      divided.set(ends, node);
      ends.push(node);
      return node;
    });
  }

  /** Adds the nodes after the parts that match `text`. */
  find(text: string, found: Set<Node>): void {
    visitNodes(1 + this.#always.length);
    // Most texts are not literal parts of a pattern.
    for (const node of this.#literals.get(text) ?? []) found.add(node);
    for (const node of this.#always) found.add(node);
    if (this.#steps !== null) this.#findBySteps(this.#steps, text, found);
  }

  /** The list of the nodes after an alternative, created for a new one. */
  #endsOf(steps: readonly Step[]): Node[] {
    const literal = literalSteps(steps);
    if (literal !== null) {
      const ends = this.#literals.get(literal) ?? [];
      this.#literals.set(literal, ends);
      return ends;
    }
    if (steps.every(({ kind }) => kind === 'star')) return this.#always;
    let at = (this.#steps ??= stepNode(false));
    for (const step of steps) at = childOf(at, step);
    return at.ends;
  }

  /** Follows all possible steps for the text at once. */
  #findBySteps(first: StepNode<Node>, text: string, found: Set<Node>): void {
    let reached: StepNode<Node>[] = [];
    this.#visit++;
    this.#reach(first, reached);
    for (let i = 0; i < text.length && reached.length > 0; i++) {
      const char = text.charAt(i);
      if (reached.length === 1 && staysAt(reached[0] as StepNode<Node>, char)) {
        visitNodes(1);
        continue;
      }
      const next: StepNode<Node>[] = [];
      this.#visit++;
      for (const node of reached) {
        visitNodes(1 + node.others.length);
        if (node.isStar && node.children.size === 0) {
          // A last star matches whatever follows.
          for (const end of node.ends) found.add(end);
          continue;
        }
        if (node.isStar) this.#reach(node, next);
        const child = node.children.get(char);
        if (child !== undefined) this.#reach(child, next);
        for (const [step, behind] of node.others) {
          if (stepTakes(step, char)) this.#reach(behind, next);
        }
      }
      reached = next;
    }
    for (const { ends } of reached) for (const node of ends) found.add(node);
  }

  /**
   * A star may also match no character, so the node after it is reached together with the one
   * before it.
   */
  #reach(from: StepNode<Node>, reached: StepNode<Node>[]): void {
    for (let node: StepNode<Node> | null = from; node !== null; node = node.star) {
      if (node.visit === this.#visit) return;
      node.visit = this.#visit;
      reached.push(node);
    }
  }
}

/** A node after the steps that several alternatives share. */
interface StepNode<Node> {
  readonly isStar: boolean;
  /** By character; those of `others` have a longer key. */
  readonly children: Map<string, StepNode<Node>>;
  /** The nodes after `?` and classes. */
  readonly others: (readonly [step: Step, behind: StepNode<Node>])[];
  star: StepNode<Node> | null;
  readonly ends: Node[];
  visit: number;
}

/** Whether a node is a star that takes this character, and nothing after it does. */
function staysAt<Node>({ children, isStar, others }: StepNode<Node>, char: string): boolean {
  return isStar && others.length === 0 && !children.has(char);
}

function childOf<Node>(node: StepNode<Node>, step: Step): StepNode<Node> {
  if (step.kind === 'star') return node.isStar ? node : (node.star ??= stepNode(true));
  const key = step.kind === 'char' ? step.char : JSON.stringify(step);
  const known = node.children.get(key);
  if (known !== undefined) return known;
  const child = stepNode<Node>(false);
  node.children.set(key, child);
  if (step.kind !== 'char') node.others.push([step, child]);
  return child;
}

function stepNode<Node>(isStar: boolean): StepNode<Node> {
  return { isStar, children: new Map(), others: [], star: null, ends: [], visit: 0 };
}

function pathNode(): PathNode {
  return { next: null, untagged: [], tagged: null };
}

function emptyTagNode(): TagNode {
  return { next: new Map(), ends: [] };
}
