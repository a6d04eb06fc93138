/** Writes Markdown in which users' texts stay text. The browser loads this file too. */

type Cell = string | { readonly text: string };

/** Escapes a string, so that nothing in a label becomes a heading, a link, a table cell or HTML. */
export function escapeMarkdown(text: string): string {
  return text.replace(/[\\`*_[\]<>|#~&!]/g, '\\$&').replace(/\s+/g, ' ');
}

/** Quotes what a person wrote. Two trailing spaces make a line break in Markdown. A list in the text remains a list. */
export function quoteLines(text: string): readonly string[] {
  return text.split('\n').map((line) => `> ${escapeMarkdown(line)}  `);
}

/** Writes a table. `more` is a sentence that follows the table, and may be empty. */
export function tableLines(table: {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  readonly more: string;
}): readonly string[] {
  const { columns, more, rows } = table;
  const after = more === '' ? [] : ['', escapeMarkdown(more)];
  return [...markdownHead(columns), ...rows.map(markdownLine), ...after];
}

/** Returns the header row of a table, and the separator line below it. */
export function markdownHead(titles: readonly string[]): readonly string[] {
  return [markdownLine(titles), `|${titles.map(() => '---').join('|')}|`];
}

/** Returns one row of a table. */
export function markdownLine(cells: readonly Cell[]): string {
  return `| ${cells.map(cellText).join(' | ')} |`;
}

function cellText(cell: Cell): string {
  return escapeMarkdown(typeof cell === 'string' ? cell : cell.text);
}

/** Wraps lines in a code fence that is longer than any fence inside them. */
export function codeBlock(language: string, lines: readonly string[]): readonly string[] {
  const longest = lines.reduce(
    (max, line) => Math.max(max, /`{3,}/.exec(line)?.[0].length ?? 0),
    2,
  );
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, ...lines, fence];
}
