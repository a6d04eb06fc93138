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

/** Returns the CSV header. Titles become identifiers, so `NODE ID` becomes `node_id`. */
export function csvHead(titles: readonly string[]): string {
  return csvLine(titles.map((title) => title.toLowerCase().replace(/\W+/g, '_')));
}
