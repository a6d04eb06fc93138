/**
 * Parses YAML text into documents of the `yaml` library, and limits how deep they may nest.
 *
 * The depth is checked before any recursive code runs. The library's first pass keeps its own stack, but its second
 * pass recurses. If V8 must compile a regular expression when the stack is nearly full, it aborts the whole process. So
 * without the limit, reloading a deeply nested file could crash the daemon.
 */

import { Composer, Document, isScalar, Parser, type CST, type LineCounter } from 'yaml';
import { readGoYaml, type Span } from './files/go-yaml.ts';

/** The maximum depth of nesting. Real files nest fewer than 20 levels. */
export const DEPTH_MAX = 100;

const OPTIONS = {
  // This schema leaves all scalars as strings.
  schema: 'failsafe',
  prettyErrors: false,
  // The library's check for duplicate keys takes quadratic time. files/yaml.ts has a linear check.
  uniqueKeys: false,
  // files/yaml.ts resolves `<<` itself, even after the directive %YAML 1.1.
  merge: false,
} as const;

export type Composed =
  | { readonly ok: true; readonly documents: readonly Document[] }
  /** `tooDeepAt` is the offset in the text of the value that is nested too deep. */
  | { readonly ok: false; readonly tooDeepAt: number };

/**
 * Parses the documents of a text. There is always a first document, and empty documents after it are dropped. Syntax
 * errors are in the `errors` of each document.
 *
 * If Go's YAML reader would accept the text, the values are the same as in Go. A second document then has only its
 * position, and no content.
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

/**
 * Returns standard YAML with the same values as `source`, for code that uses the `yaml` library directly. If `source`
 * is already standard YAML it is returned unchanged; otherwise its comments are lost.
 */
export function standardYaml(source: string): string {
  const standard = composeStandard(source);
  const composed = composeYaml(source);
  if (standard.ok && standard.documents.length === 1 && !hasErrors(standard)) return source;
  const [first] = composed.ok && !hasErrors(composed) ? composed.documents : [];
  return first?.toString({ lineWidth: 0 }) ?? source;
}

/**
 * Parses a text that Go's reader rejects, but that may still be valid YAML 1.2. If it is invalid, the library's error
 * must point at the real mistake, and not at an earlier value that only Go can read. So the values that Go has accepted
 * (`sound`) are blanked out before the library looks for the mistake.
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

/**
 * Returns whether a document has a value or an error. A final line `---` begins an empty document, which is ignored.
 */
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
