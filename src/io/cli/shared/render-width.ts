/**
 * Measures, pads and cuts strings by their width on a terminal. A CJK character or an emoji takes two columns, and a
 * combining mark takes none.
 *
 * A cut never splits a grapheme cluster. An ASCII string needs only one regular expression test. For other strings the
 * width of each cluster is cached, because `string-width` takes microseconds per call.
 */

import { createRequire } from 'node:module';
import type stringWidth from 'string-width';
import { onFirstUse } from '#base/lib/on-first-use.ts';

const ASCII = /^[ -~]*$/;

export function widthOf(text: string): number {
  if (ASCII.test(text)) return text.length;
  let width = 0;
  // The total width does not depend on where clusters end, so skip the slow segmentation.
  for (const part of partsOf(text, (piece) => [piece])) width += knownWidth(part);
  return width;
}

/** Appends spaces until the string is `width` columns wide. */
export function padToWidth(text: string, width: number): string {
  return width <= 0 ? text : text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

/** Returns the longest prefix of the string that fits into `width` columns. */
export function prefixOf(text: string, width: number): string {
  if (ASCII.test(text)) return text.slice(0, width);
  let end = 0;
  let used = 0;
  for (const cluster of partsOf(text, clustersOf)) {
    used += knownWidth(cluster);
    if (used > width) break;
    end += cluster.length;
  }
  return text.slice(0, end);
}

/** Cuts the string to `width` columns, and appends `…` if anything was cut. */
export function truncateToWidth(text: string, width: number): string {
  const prefix = prefixOf(text, width);
  return prefix.length === text.length ? text : `${prefix}…`;
}

/** Matches characters that combine with a neighbour: marks, joiners, skin tones, halves of flags, and Hangul jamo. */
const JOINING =
  /[\p{M}\p{Cf}\p{Emoji_Modifier}\p{Regional_Indicator}\u1100-\u11ff\ua960-\ua97f\ud7b0-\ud7ff]/u;
/** Splits a string into short pieces for the segmenter, whose running time is quadratic in the length of its input. */
const PIECE = /[ -~]?[^ -~]+|[ -~]/g;
const segmenter = onFirstUse(() => new Intl.Segmenter());

type Split = (piece: string) => Iterable<string>;

/**
 * Iterates over the characters of a string. A piece that has combining characters is passed to `split`, which decides
 * how to divide it.
 */
function partsOf(text: string, split: Split): Iterable<string> {
  return JOINING.test(text) ? joinedPartsOf(text, split) : text;
}

function* joinedPartsOf(text: string, split: Split): Generator<string> {
  for (const piece of text.match(PIECE) ?? []) yield* JOINING.test(piece) ? split(piece) : piece;
}

function* clustersOf(piece: string): Generator<string> {
  for (const { segment } of segmenter().segment(piece)) yield segment;
}

const WIDTHS_KEPT_MAX = 20_000;
const widths = new Map<string, number>();
/** Loading the library with its Unicode tables takes a tenth of the time of a command. */
const library = onFirstUse(
  () => createRequire(import.meta.url)('string-width') as { readonly default: typeof stringWidth },
);

function knownWidth(part: string): number {
  let width = widths.get(part);
  if (width === undefined) {
    if (widths.size >= WIDTHS_KEPT_MAX) widths.clear();
    width = library().default(part);
    widths.set(part, width);
  }
  return width;
}
