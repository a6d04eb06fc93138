/**
 * Text by the columns that a terminal gives it: two for a CJK character or an emoji, none for a
 * combining mark.
 *
 * Promise: no cut divides a grapheme cluster. ASCII costs one test; other text costs a look-up for
 * each cluster, because `string-width` takes microseconds for one.
 */

import stringWidth from 'string-width';

const ASCII = /^[ -~]*$/;

export function widthOf(text: string): number {
  if (ASCII.test(text)) return text.length;
  let width = 0;
  // A sum needs no boundaries of clusters, which are slow to find.
  for (const part of partsOf(text, (piece) => [piece])) width += knownWidth(part);
  return width;
}

/** With spaces at its end, up to `width` columns. */
export function padded(text: string, width: number): string {
  return width <= 0 ? text : text + ' '.repeat(Math.max(0, width - widthOf(text)));
}

/** The longest beginning that takes at most `width` columns. */
export function prefixOf(text: string, width: number): string {
  if (ASCII.test(text)) return text.slice(0, width);
  let [end, used] = [0, 0];
  for (const cluster of partsOf(text, clustersOf)) {
    used += knownWidth(cluster);
    if (used > width) break;
    end += cluster.length;
  }
  return text.slice(0, end);
}

/** At most `width` columns of it, and then `…` if there is more. */
export function abridged(text: string, width: number): string {
  const prefix = prefixOf(text, width);
  return prefix.length === text.length ? text : `${prefix}…`;
}

/** Characters that join a neighbour: marks, joiners, skin tones, halves of flags, Hangul jamo. */
const JOINING =
  /[\p{M}\p{Cf}\p{Emoji_Modifier}\p{Regional_Indicator}\u1100-\u11ff\ua960-\ua97f\ud7b0-\ud7ff]/u;
/** Short pieces, because the segmenter takes time by the square of the length of a text. */
const PIECE = /[ -~]?[^ -~]+|[ -~]/g;
const segmenter = new Intl.Segmenter();

type Split = (piece: string) => Iterable<string>;

/** Its characters; `split` gets the pieces in which characters join. */
function partsOf(text: string, split: Split): Iterable<string> {
  return JOINING.test(text) ? joinedPartsOf(text, split) : text;
}

function* joinedPartsOf(text: string, split: Split): Generator<string> {
  for (const piece of text.match(PIECE) ?? []) yield* JOINING.test(piece) ? split(piece) : piece;
}

function* clustersOf(piece: string): Generator<string> {
  for (const { segment } of segmenter.segment(piece)) yield segment;
}

const WIDTHS_KEPT_MAX = 20_000;
const widths = new Map<string, number>();

function knownWidth(part: string): number {
  let width = widths.get(part);
  if (width === undefined) {
    if (widths.size >= WIDTHS_KEPT_MAX) widths.clear();
    width = stringWidth(part);
    widths.set(part, width);
  }
  return width;
}
