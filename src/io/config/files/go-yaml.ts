/**
 * Parses the first document of a YAML text as Go does, and returns nodes of the `yaml` library.
 *
 * Go's reader is more lenient than the specification, and real files for Prometheus and Alertmanager rely on that. For
 * example, it ignores indentation inside quotes and brackets. The library follows the specification, and has no option
 * for this.
 *
 * A parsed document has the same values as in Go. This parser does not explain mistakes: it gives up, and the caller
 * then uses the library.
 */

import { Alias, isAlias, Pair, Scalar, YAMLMap, YAMLSeq, type Node } from 'yaml';
import { NotGoYaml, scalarOf, Scanner, type Context } from './go-yaml-scanner.ts';

/** A range of offsets in the text. `end` is exclusive. */
export type Span = readonly [start: number, end: number];

type GoDocument =
  /** `laterAt` is the offset of a second document, or null if no further document has content. */
  | { readonly ok: true; readonly contents: Node; readonly laterAt: number | null }
  /**
   * `sound` has the ranges of the quoted or bracketed values that were parsed successfully before the parser gave up.
   */
  | { readonly ok: false; readonly sound: readonly Span[] };

export function readGoYaml(text: string, depthMax: number): GoDocument {
  const parser = new Parser(text, depthMax);
  try {
    return { ok: true, contents: parser.firstDocument(), laterAt: parser.laterDocumentAt() };
  } catch (error) {
    if (!(error instanceof NotGoYaml)) throw error;
    return { ok: false, sound: parser.sound };
  }
}

interface Properties {
  tag?: string;
  anchor?: string;
}

/**
 * The indicator that precedes a node. After `:`, a list must begin on a new line, and may have the same indentation as
 * its key.
 */
type Indicator = '-' | '?' | ':' | '---';

const TAG = /^!(?:<(.+)>|[\w\-;/?:@&=+$,.!~*'()[\]%]*)$/;

class Parser {
  readonly sound: Span[] = [];
  readonly #scanner: Scanner;
  readonly #anchors = new Set<string>();
  /** How many further levels of maps and lists may be nested at the current position. */
  #depthLeft: number;

  constructor(text: string, depthMax: number) {
    this.#scanner = new Scanner(text);
    this.#depthLeft = depthMax;
  }

  firstDocument(): Node {
    const scanner = this.#scanner;
    scanner.skipToToken('block');
    const directivesAt = scanner.at;
    while (scanner.column === 0 && (scanner.sees('%YAML') || scanner.sees('%TAG'))) {
      scanner.skipRestOfLine();
      scanner.skipToToken('block');
    }
    if (scanner.column === 0 && scanner.sees('---')) scanner.at += 3;
    else if (scanner.at > directivesAt) throw new NotGoYaml();
    const contents = this.#blockNode(-1, '---');
    scanner.skipToToken('block');
    if (!scanner.isAtDocumentEnd) throw new NotGoYaml();
    return contents;
  }

  laterDocumentAt(): number | null {
    const scanner = this.#scanner;
    let start = scanner.at;
    while (scanner.char !== '' && scanner.isAtDocumentEnd) {
      start = scanner.at;
      scanner.at += 3;
      scanner.skipToToken('flow');
    }
    return scanner.char === '' ? null : start;
  }

  /** Parses a node outside brackets. `parentIndent` is the column of the map or list that holds the node. */
  #blockNode(parentIndent: number, after: Indicator): Node {
    const scanner = this.#scanner;
    const properties: Properties = {};
    for (let isCompact = after === '-' || after === '?'; ; isCompact = false) {
      const emptyAt = scanner.at;
      scanner.skipToToken('block');
      if (!this.#continuesNode(parentIndent, after))
        return withProperties(empty(emptyAt), properties);
      // In `- name: a`, the white space after the dash counts as indentation, so it must not have tabs.
      if (
        scanner.isFirstInLine ||
        (isCompact && !scanner.text.slice(emptyAt, scanner.at).includes('\t'))
      ) {
        if (scanner.sees('-')) return withProperties(this.#blockList(), properties);
        if (scanner.sees('?') || scanner.seesBlockKey())
          return withProperties(this.#blockMap(), properties);
      }
      if (!this.#readProperty(properties, 'block')) break;
    }
    if ('|>'.includes(scanner.char)) return withProperties(scanner.block(parentIndent), properties);
    const start = scanner.at;
    const isEnclosed = `"'[{`.includes(scanner.char);
    const node = this.#inlineNode('block', parentIndent);
    const end = scanner.at;
    scanner.skipToToken('block');
    if (!scanner.isFirstInLine && scanner.char !== '') throw new NotGoYaml();
    if (isEnclosed) this.sound.push([start, end]);
    return withProperties(node, properties);
  }

  #continuesNode(parentIndent: number, after: Indicator): boolean {
    const scanner = this.#scanner;
    if (scanner.isAtDocumentEnd) return false;
    if (!scanner.isFirstInLine || scanner.column > parentIndent) return true;
    if (scanner.column < parentIndent) return false;
    // Unlike the specification, Go accepts a `|` or `>` with the same indentation as its key.
    return '|>'.includes(scanner.char) || (after === ':' && scanner.sees('-'));
  }

  #blockList(): YAMLSeq {
    const scanner = this.#scanner;
    const indent = scanner.column;
    return this.#collection(new YAMLSeq(), (list) => {
      do {
        scanner.at++;
        list.items.push(this.#blockNode(indent, '-'));
      } while (this.#hasEntryAt(indent) && scanner.sees('-'));
    });
  }

  #blockMap(): YAMLMap {
    const indent = this.#scanner.column;
    return this.#collection(new YAMLMap(), (map) => {
      do map.items.push(this.#blockPair(indent));
      while (this.#hasEntryAt(indent));
    });
  }

  #hasEntryAt(indent: number): boolean {
    const scanner = this.#scanner;
    scanner.skipToToken('block');
    if (scanner.isAtDocumentEnd) return false;
    if (!scanner.isFirstInLine || scanner.column > indent) throw new NotGoYaml();
    return scanner.column === indent;
  }

  #blockPair(indent: number): Pair {
    const scanner = this.#scanner;
    let key: Node;
    if (scanner.sees('?')) {
      scanner.at++;
      key = this.#blockNode(indent, '?');
      if (!this.#hasEntryAt(indent) || !scanner.sees(':')) return new Pair(key, empty(scanner.at));
    } else {
      if (!scanner.seesBlockKey()) throw new NotGoYaml();
      key = this.#nodeWithProperties('block');
      scanner.skipToToken('block');
      if (!scanner.sees(':')) throw new NotGoYaml();
    }
    scanner.at++;
    return new Pair(key, this.#blockNode(indent, ':'));
  }

  /** Parses a key, or a node inside brackets, together with its tag and its anchor. */
  #nodeWithProperties(context: Context): Node {
    const scanner = this.#scanner;
    const properties: Properties = {};
    let emptyAt: number;
    do {
      emptyAt = scanner.at;
      scanner.skipToToken(context);
    } while (this.#readProperty(properties, context));
    if (scanner.isAtDocumentEnd) throw new NotGoYaml();
    const isEmpty = ',]}'.includes(scanner.char) || scanner.sees(':');
    return withProperties(
      isEmpty ? empty(emptyAt) : this.#inlineNode(context, Infinity),
      properties,
    );
  }

  #inlineNode(context: Context, parentIndent: number): Node {
    const scanner = this.#scanner;
    switch (scanner.char) {
      case '[':
        return this.#flowList();
      case '{':
        return this.#flowMap();
      case '"':
      case "'":
        return scanner.quoted();
      case '*':
        return this.#alias(context);
      default:
        return scanner.plain(context, parentIndent);
    }
  }

  #alias(context: Context): Alias {
    const scanner = this.#scanner;
    const start = scanner.at;
    let name = scanner.word(context).slice(1);
    // In Go a colon is not part of the name, so the key of `*name: value` is the alias `*name`.
    if (name.endsWith(':') && !this.#anchors.has(name)) {
      name = name.slice(0, -1);
      scanner.at--;
    }
    if (!/^[^,[\]{}]+$/.test(name)) throw new NotGoYaml();
    const alias = new Alias(name);
    alias.range = [start, scanner.at, scanner.at];
    return alias;
  }

  #flowList(): YAMLSeq {
    const scanner = this.#scanner;
    return this.#collection(new YAMLSeq(), (list) => {
      list.flow = true;
      this.#flowEntries(']', () => {
        const start = scanner.at;
        const isExplicit = scanner.sees('?');
        const pair = this.#flowPair('flow');
        if (pair.value === null && !isExplicit) return void list.items.push(pair.key);
        const key = scanner.text.slice(start, pair.value?.range?.[0]);
        if (!isExplicit && /\n/.test(key.slice(0, key.lastIndexOf(':')))) throw new NotGoYaml();
        const map = new YAMLMap();
        map.items.push(pair);
        map.range = [start, scanner.at, scanner.at];
        list.items.push(map);
      });
    });
  }

  #flowMap(): YAMLMap {
    return this.#collection(new YAMLMap(), (map) => {
      map.flow = true;
      this.#flowEntries('}', () => void map.items.push(this.#flowPair('flowKey')));
    });
  }

  /**
   * Reads the entries up to the closing bracket. Unlike the specification, Go accepts any indentation here, including
   * tabs.
   */
  #flowEntries(closing: string, readEntry: () => void): void {
    const scanner = this.#scanner;
    do {
      scanner.at++;
      scanner.skipToToken('flow');
      if (scanner.char === ',') throw new NotGoYaml();
      if (scanner.char !== closing) readEntry();
    } while (scanner.char === ',');
    if (scanner.char !== closing) throw new NotGoYaml();
    scanner.at++;
  }

  /** Parses one entry inside brackets. Its value is null if no colon follows the key. */
  #flowPair(keyContext: Context): Pair<Node, Node> {
    const scanner = this.#scanner;
    if (scanner.sees('?')) scanner.at++;
    const pair = new Pair<Node, Node>(this.#nodeWithProperties(keyContext));
    scanner.skipToToken('flow');
    if (scanner.char !== ':') return pair;
    scanner.at++;
    pair.value = this.#nodeWithProperties('flow');
    scanner.skipToToken('flow');
    return pair;
  }

  #collection<T extends YAMLMap | YAMLSeq>(node: T, fill: (node: T) => void): T {
    const start = this.#scanner.at;
    if (--this.#depthLeft <= 0) throw new NotGoYaml();
    fill(node);
    this.#depthLeft++;
    node.range = [start, this.#scanner.at, this.#scanner.at];
    return node;
  }

  /** Reads a tag or an anchor into `properties`. Returns false if neither follows. */
  #readProperty(properties: Properties, context: Context): boolean {
    const scanner = this.#scanner;
    if (scanner.char !== '!' && scanner.char !== '&') return false;
    const word = scanner.word(context);
    if (/[[{]/.test(scanner.char)) throw new NotGoYaml();
    if (word.startsWith('&')) {
      if (properties.anchor !== undefined || !/^&[^,[\]{}]+$/.test(word)) throw new NotGoYaml();
      this.#anchors.add((properties.anchor = word.slice(1)));
    } else {
      const tag = TAG.exec(word);
      if (properties.tag !== undefined || tag === null) throw new NotGoYaml();
      properties.tag = tag[1] ?? word.replace(/^!!(?=.)/, 'tag:yaml.org,2002:');
    }
    return true;
  }
}

function empty(at: number): Scalar {
  return scalarOf('', Scalar.PLAIN, at, at);
}

function withProperties(node: Node, properties: Properties): Node {
  if (isAlias(node) && (properties.tag ?? properties.anchor) !== undefined) throw new NotGoYaml();
  return Object.assign(node, properties);
}
