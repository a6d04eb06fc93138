/** Prints a report as Markdown, for tickets and wikis. It has the same tables as the HTML, but no pictures. */

import { codeBlock, escapeMarkdown, quoteLines, tableLines } from '#base/lib/text/markdown.ts';
import type { Block, Sheet } from './blocks.ts';

export function markdownOf({ figures, footer, sections, subtitle, title }: Sheet): string {
  const summary = figures.map(
    ({ name, note, value }) => `| ${name} | ${escapeMarkdown(value)} | ${escapeMarkdown(note)} |`,
  );
  const lines = [
    `# ${escapeMarkdown(title)}`,
    '',
    escapeMarkdown(subtitle),
    ...(summary.length === 0 ? [] : ['', '| | | |', '|---|---|---|', ...summary]),
    ...sections.flatMap((section) => [
      '',
      `## ${section.title}`,
      ...section.blocks.flatMap((block) => ['', ...linesOf(block)]),
    ]),
    '',
    escapeMarkdown(footer),
  ];
  return `${lines.join('\n')}\n`;
}

function linesOf(block: Block): readonly string[] {
  switch (block.kind) {
    case 'text':
      return [escapeMarkdown(block.text)];
    case 'notes':
      return quoteLines(block.text);
    case 'code':
      return codeBlock('', block.text.split('\n'));
    case 'diff':
      return codeBlock('diff', block.lines);
    case 'details':
      return [
        `**${escapeMarkdown(block.title)}**`,
        ...block.blocks.flatMap((each) => ['', ...linesOf(each)]),
      ];
    case 'table':
      return tableLines(block);
  }
}
