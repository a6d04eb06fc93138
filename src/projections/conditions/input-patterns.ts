/**
 * Parses the patterns of named inputs. These are globs in which `<name>` captures one whole part of a path, or a tag
 * value.
 */

import { parseGlob, tagValues, type Glob, type Part } from '../match/glob.ts';
import { compareStrings } from '../store/compare-strings.ts';
import { Mistake } from './expression.ts';

export interface InputPattern {
  /** The pattern with `*` in place of each capture. */
  readonly glob: Glob;
  /** Sorted by name. `from` is the index of a part, or the name of a tag. */
  readonly captures: readonly { readonly name: string; readonly from: number | string }[];
  /** Whether the pattern has wildcards in addition to its captures. */
  readonly hasWildcards: boolean;
}

const CAPTURE = /^<([A-Za-z_]\w*)>$/;

/**
 * Parses the pattern of a check without named inputs, where `<name>` is literal text. Throws a {@link Mistake} if it is
 * invalid.
 */
export function singlePattern(text: string): InputPattern {
  return { glob: globOf(text), captures: [], hasWildcards: false };
}

/** Parses the pattern of a named input. Throws a {@link Mistake} if it is invalid. */
export function namedPattern(text: string): InputPattern {
  const { parts, tags } = globOf(text);
  const captures: InputPattern['captures'][number][] = [];
  let hasWildcards = false;
  const starred = ({ text: part }: Part, from: number | string): string => {
    const name = CAPTURE.exec(part)?.[1];
    // Inside a character class, as in `[<]`, angle brackets are ordinary characters.
    if (name === undefined && /[<>]/.test(part.replaceAll(/\[[^[\]]*\]/g, ''))) {
      const hint = 'a capture is a label name in <> and a whole part or tag value: web.<dc>.cpu';
      throw new Mistake(`${part} is not a capture`, text.indexOf(part), hint);
    }
    if (name === undefined) {
      hasWildcards ||= /[*?[{]/.test(part);
      return part;
    }
    if (captures.some((each) => each.name === name)) {
      throw new Mistake(`captures ${part} twice`, text.lastIndexOf(part), 'rename one');
    }
    captures.push({ name, from });
    return '*';
  };
  const path = parts.map(starred).join('.');
  const values = tags.map(({ name, value }) => `${name}=${starred(value, name)}`);
  captures.sort((a, b) => compareStrings(a.name, b.name));
  return { glob: globOf([path, ...values].join(';')), captures, hasWildcards };
}

/** Returns the values of the captures in a series name that matches the pattern. */
export function capturedIn({ captures }: InputPattern, series: string): readonly string[] {
  if (captures.length === 0) return [];
  const [path = ''] = series.split(';', 1);
  const parts = path.split('.');
  const tags = tagValues(series.slice(path.length + 1));
  return captures.map(
    ({ from }) => (typeof from === 'number' ? parts[from] : tags.get(from)) ?? '',
  );
}

function globOf(text: string): Glob {
  const parsed = parseGlob(text);
  if (parsed.ok) return parsed.glob;
  throw new Mistake(parsed.message, parsed.position);
}
