/** Fits lines to the width of a terminal. */

import { prefixOf, widthOf } from './render-width.ts';

/** Cuts a line to the width of the terminal. A line that was cut ends in `…`. */
export function fitLine(line: string, width: number | undefined): string {
  if (width === undefined || width < WIDTH_MIN || widthOf(line) <= width) return line;
  return `${prefixOf(line, width - 1).trimEnd()}…`;
}

/** Wraps a line at spaces to fit the terminal. Continuation lines are indented. */
export function* wrapLine(line: string, width: number | undefined): Generator<string> {
  let rest = line;
  if (width !== undefined && width >= WIDTH_MIN) {
    for (let fits = prefixOf(rest, width); fits !== rest; fits = prefixOf(rest, width)) {
      let end = rest.lastIndexOf(' ', fits.length);
      if (rest.slice(0, Math.max(end, 0)).trim() === '') {
        // There is no space to break at. Chinese and Japanese can break anywhere; any other overlong word is left for
        // the terminal to wrap.
        if (!IDEOGRAPHIC.test(fits)) break;
        end = fits.length;
      }
      yield rest.slice(0, end).trimEnd();
      rest = INDENT + rest.slice(end).trimStart();
    }
  }
  yield rest;
}

const IDEOGRAPHIC = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u;

/** The indentation of a continuation line. */
export const INDENT = ' '.repeat(6);

/** A width below this is taken to mean that the terminal did not report its size. Lines are then left as they are. */
export const WIDTH_MIN = 20;

/** Splits a cell into the date with its offset from UTC, and the time of day. A cell without a time is kept as `clock`. */
export function splitTime(cell = ''): { readonly day: string; readonly clock: string } {
  const [, date, clock = cell, offset] = /^(.+)T([\d:.]+)Z?(.*)$/.exec(cell) ?? [];
  return { day: date === undefined ? '' : `${date} (UTC${offset})`, clock };
}
