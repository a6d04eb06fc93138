/** Formats rows as CSV, for the command line and for downloads. */

/** Returns one row of CSV (RFC 4180). Cells are escaped so that a spreadsheet does not evaluate them as formulas. */
export function csvLine(cells: readonly string[]): string {
  return cells.map(csvCell).join(',');
}

function csvCell(text: string): string {
  const isNumber = /^[+-]?\d+(?:\.\d+)?$/.test(text);
  const safe = !isNumber && /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Returns a duration as plain seconds, which a spreadsheet can add up. Null gives an empty cell. */
export function secondsCell(ms: number | null): string {
  return ms === null ? '' : String(Math.round(ms) / 1_000);
}

/**
 * Returns the lines as the body of a download. Excel reads UTF-8 only after a byte order mark. But a program would take
 * that mark for a part of the first title, so it comes only if the query has `bom=true`.
 */
export function csvBody(lines: readonly string[], query: URLSearchParams): string {
  return `${query.get('bom') === 'true' ? '\uFEFF' : ''}${lines.join('\n')}\n`;
}

/** Returns the CSV header. Titles become identifiers, so `NODE ID` becomes `node_id`. */
export function csvHead(titles: readonly string[]): string {
  return csvLine(titles.map((title) => title.toLowerCase().replace(/\W+/g, '_')));
}
