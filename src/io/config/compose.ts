/**
 * YAML text as a document of the `yaml` library, with limits that make parsing safe.
 *
 * Promise: nesting is bounded before anything recursive runs. The library's first pass keeps its
 * own stack, but its second one recurses, and near the end of the stack V8 ends the whole process
 * when it must compile a regular expression: a reload would end the daemon.
 */

import { Composer, Document, isScalar, Parser, type CST, type LineCounter } from 'yaml';
import { readGoYaml, type Span } from './files/go-yaml.ts';

/** Nesting of a real file is below 20. */
export const DEPTH_MAX = 100;

const OPTIONS = {
  // All scalars remain text.
  schema: 'failsafe',
  prettyErrors: false,
  // The library compares all pairs of keys, which is quadratic; the reader has a linear check.
  uniqueKeys: false,
  // The reader resolves `<<` itself, also after the directive %YAML 1.1.
  merge: false,
} as const;

export type Composed =
  | { readonly ok: true; readonly documents: readonly Document[] }
  /** `tooDeepAt` is the offset of the value that is nested too deep. */
  | { readonly ok: false; readonly tooDeepAt: number };

/**
 * The documents of the text, at least one, without empty ones after it; their `errors` are the syntax errors. A text that
 * Go reads has Go's values, and then a second document has only its position.
 */
export function composeYaml(source: string, lines?: LineCounter): Composed {
  const read = readGoYaml(source, DEPTH_MAX);
  if (!read.ok) return composeRefused(source, read.sound, lines);
  lines?.addNewLine(0);
  if (lines !== undefined)
    for (const { index } of source.matchAll(/\n/g)) lines.addNewLine(index + 1);
  const first = new Document(undefined, OPTIONS);
  first.contents = read.contents;
  if (read.laterAt === null) return { ok: true, documents: [first] };
  const later = new Document(undefined, OPTIONS);
  later.range = [read.laterAt, source.length, source.length];
  return { ok: true, documents: [first, later] };
}

/** A text with the values of `source` that the `yaml` library reads. If `source` is no such text, its comments are lost. */
export function standardYaml(source: string): string {
  const [standard, composed] = [composeStandard(source), composeYaml(source)];
  if (standard.ok && standard.documents.length === 1 && !hasErrors(standard)) return source;
  const [first] = composed.ok && !hasErrors(composed) ? composed.documents : [];
  return first?.toString({ lineWidth: 0 }) ?? source;
}

/**
 * A text that Go refuses may still be YAML 1.2. If it is not, the library must not blame a value that only Go can read, so
 * the `sound` values are replaced before the library looks for the mistake.
 */
function composeRefused(source: string, sound: readonly Span[], lines?: LineCounter): Composed {
  const whole = composeStandard(source, lines);
  const errorAt = whole.ok ? whole.documents[0]?.errors[0]?.pos[0] : undefined;
  if (errorAt === undefined || errorAt > (sound.at(-1)?.[1] ?? -1)) return whole;
  const parts = sound.map(([start, end], i) => {
    const blank = source.slice(start + 1, end).replace(/[^\r\n]/g, ' ');
    return `${source.slice(sound[i - 1]?.[1] ?? 0, start)}x${blank}`;
  });
  const rest = composeStandard(parts.join('') + source.slice(sound.at(-1)?.[1]));
  return hasErrors(rest) ? rest : whole;
}

function composeStandard(source: string, lines?: LineCounter): Composed {
  const tokens = [...new Parser(lines?.addNewLine).parse(source)];
  const tooDeepAt = offsetTooDeep(tokens);
  if (tooDeepAt !== null) return { ok: false, tooDeepAt };
  const composer = new Composer(OPTIONS);
  const [first, ...rest] = composer.compose(tokens, true, source.length);
  const documents = first === undefined ? [] : [first, ...rest.filter(hasContent)];
  return { ok: true, documents };
}

function hasErrors(composed: Composed): boolean {
  return !composed.ok || composed.documents.some(({ errors }) => errors.length > 0);
}

/** A last line `---` begins an empty document, which can be ignored. */
function hasContent({ contents, errors }: Document): boolean {
  const isEmpty = contents === null || (isScalar(contents) && contents.value === '');
  return !isEmpty || errors.length > 0;
}

function offsetTooDeep(tokens: readonly CST.Token[]): number | null {
  let level: readonly CST.Token[] = tokens;
  for (let depth = 0; level.length > 0; depth++) {
    const first = level[0];
    if (depth > DEPTH_MAX && first !== undefined) return 'offset' in first ? first.offset : 0;
    level = level.flatMap(innerTokens);
  }
  return null;
}

function innerTokens(token: CST.Token): CST.Token[] {
  if (token.type === 'document') return token.value === undefined ? [] : [token.value];
  if (!('items' in token)) return [];
  return token.items.flatMap(({ key, value }: CST.CollectionItem) =>
    [key, value].filter((inner) => inner !== undefined && inner !== null),
  );
}
