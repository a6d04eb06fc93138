/** Writes and reads the Markdown of the reference pages. */

import { readFileSync } from 'node:fs';
import path from 'node:path';

export const ROOT = path.resolve(import.meta.dirname, '../../..');

export function readPage(name: string): string {
  return readFileSync(path.join(ROOT, 'docs', name), 'utf8');
}

/** A page with new text between each `<!-- npm run docs: NAME -->` and the next `<!-- end -->`. */
export function filledPage(name: string, parts: Readonly<Record<string, string>>): string {
  return Object.entries(parts).reduce((page, [part, text]) => {
    const marker = `<!-- npm run docs: ${part} -->\n`;
    const start = page.indexOf(marker);
    const end = page.indexOf('<!-- end -->', start);
    if (start < 0 || end < 0) throw new Error(`docs/${name} lacks the markers of "${part}"`);
    return `${page.slice(0, start)}${marker}${text}\n\n${page.slice(end)}`;
  }, readPage(name));
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

export function code(text: string): string {
  return `\`${text}\``;
}

export function codes(texts: readonly string[]): string {
  return texts.map(code).join(', ');
}

/** Plain text as Markdown: flags become code, and `*` and `<` stay literal. */
export function prose(text: string): string {
  return text.replaceAll(/`[^`]*`|(?<![\w-])--[a-z](?:[\w.-]*\w)?|[*<]/g, (found) => {
    if (found.startsWith('`')) return found;
    return found.startsWith('--') ? code(found) : `\\${found}`;
  });
}
