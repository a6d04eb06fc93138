/** Rows for other programs: CSV for spreadsheets, Markdown for reports. */

import { prefixOf, widthOf } from './render-width.ts';

/** A row of CSV (RFC 4180). Cells are escaped so that a spreadsheet reads none as a formula. */
export function csvLine(cells: readonly string[]): string {
  return cells.map(csvCell).join(',');
}

function csvCell(text: string): string {
  const isNumber = /^[+-]?\d+(?:\.\d+)?$/.test(text);
  const safe = !isNumber && /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export function markdownLine(cells: readonly string[]): string {
  const safe = cells.map((cell) => cell.replace(/[\\|`*_<>[\]]/g, '\\$&').replace(/\r?\n/g, ' '));
  return `| ${safe.join(' | ')} |`;
}

/** The titles of a Markdown table, and the line under them. */
export function markdownHead(titles: readonly string[]): readonly string[] {
  return [markdownLine(titles), `|${titles.map(() => '---').join('|')}|`];
}

/** Titles as other programs name their columns: `NODE ID` is `node_id`. */
export function csvHead(titles: readonly string[]): string {
  return csvLine(titles.map((title) => title.toLowerCase().replace(/\W+/g, '_')));
}

/** A line of a table as wide as the terminal allows; what is cut ends in `…`. */
export function fitted(line: string, width: number | undefined): string {
  if (width === undefined || width < WIDTH_MIN || widthOf(line) <= width) return line;
  return `${prefixOf(line, width - 1).trimEnd()}…`;
}

/** A sentence in as many lines as the terminal needs, broken between words; what follows the first is set in. */
export function* wrapped(line: string, width: number | undefined): Generator<string> {
  let rest = line;
  if (width !== undefined && width >= WIDTH_MIN) {
    for (let fits = prefixOf(rest, width); fits !== rest; fits = prefixOf(rest, width)) {
      let end = rest.lastIndexOf(' ', fits.length);
      if (rest.slice(0, Math.max(end, 0)).trim() === '') {
        // A word that is longer than a line is left to the terminal; Chinese and Japanese have no spaces.
        if (!IDEOGRAPHIC.test(fits)) break;
        end = fits.length;
      }
      yield rest.slice(0, end).trimEnd();
      rest = SET_IN + rest.slice(end).trimStart();
    }
  }
  yield rest;
}

const IDEOGRAPHIC = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u;

/** In front of a line that continues the one above. */
export const SET_IN = ' '.repeat(6);

/** A smaller width means that the terminal reports no size. */
export const WIDTH_MIN = 20;
