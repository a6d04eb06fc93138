/**
 * Prints a report as one self-contained HTML file, without scripts, fonts or requests to other hosts.
 *
 * Every label is escaped and shown in its own writing direction. The page's content security policy forbids all scripts
 * and requests.
 */

import { createHash } from 'node:crypto';
import { html as markup, Markup } from '#base/template/markup.ts';
import type { Block, Cell, Figure, Section, Sheet, Shares } from './blocks.ts';
import { GRAPH_SECTION_STYLE } from './html-graph.ts';
import { lanesMarkup } from './html-lanes.ts';
import { percent } from './percent.ts';
import { STYLE } from './style.ts';

/** `graph` is a section that `graphSection` has rendered. It follows the first section. */
export function htmlOf(sheet: Sheet, graph?: Markup): string {
  const { figures, footer, lanes, sections, subtitle, ticks, title } = sheet;
  const style = graph === undefined ? STYLE : STYLE + GRAPH_SECTION_STYLE;
  const policy = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'`;
  // The tag is called `markup` because the formatter would indent an `html` template, and white space would be a third
  // of the file.
  const head = markup`<meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}"><meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark"><meta name="referrer" content="no-referrer"><title>${title}</title><style>${new Markup(style)}</style>`;
  const lines = [
    markup`<!doctype html>`,
    markup`<html lang="en"><head>${head}</head><body>`,
    markup`<header><h1 dir="auto">${title}</h1><p>${subtitle}</p></header>`,
    markup`<main><dl class="figures">${figures.map(figureMarkup)}</dl>`,
    ...(lanes.length === 0 ? [] : [lanesMarkup(lanes, ticks)]),
    ...sections.map(sectionMarkup).toSpliced(1, 0, ...(graph === undefined ? [] : [graph])),
    markup`</main><footer>${footer}</footer></body></html>`,
  ];
  return `${lines.map(({ text }) => text).join('\n')}\n`;
}

function figureMarkup({ name, note, tone, value }: Figure): Markup {
  return markup`<div class="${tone}"><dt>${name}</dt><dd>${value}</dd><dd class="note">${note}</dd></div>`;
}

function sectionMarkup({ blocks, id, title }: Section): Markup {
  return markup`<section id="${id}"><h2>${title}</h2>${blocks.map(blockMarkup)}</section>`;
}

function blockMarkup(block: Block): Markup {
  switch (block.kind) {
    case 'text':
      return markup`<p class="${block.tone ?? ''}" dir="auto">${block.text}</p>`;
    case 'notes':
      return markup`<p class="notes" dir="auto">${block.text}</p>`;
    case 'code':
      return markup`<pre>${block.text}</pre>`;
    case 'details':
      return markup`<details><summary dir="auto">${block.title}</summary>${block.blocks.map(blockMarkup)}</details>`;
    case 'diff':
      return markup`<pre class="diff">${block.lines.map(diffLine)}</pre>`;
    case 'table': {
      const { columns, more, rows } = block;
      const hasTitles = columns.some((column) => column !== '');
      const head = markup`<thead><tr>${columns.map((column) => markup`<th>${column}</th>`)}</tr></thead>`;
      const lines = rows.map(
        (row) => markup`<tr>${row.map((cell, i) => cellMarkup(cell, columns[i] ?? ''))}</tr>`,
      );
      return markup`<table>${hasTitles ? head : ''}<tbody>${lines}</tbody></table>${more === '' ? '' : markup`<p class="soft">${more}</p>`}`;
    }
  }
}

function diffLine(line: string): Markup {
  const kind = line.startsWith('+') ? 'added' : line.startsWith('-') ? 'removed' : 'same';
  return markup`<span class="${kind}">${line}</span>`;
}

function cellMarkup(cell: Cell, column: string): Markup {
  const { shares, text, tone = '' } = typeof cell === 'string' ? { text: cell } : cell;
  const inner = shares === undefined ? markup`<bdi>${text}</bdi>` : sharesMarkup(shares, text);
  return markup`<td class="${tone}" data-name="${column}">${inner}</td>`;
}

/** Draws a bar with one part for each stage, in proportion to the stage's duration. */
function sharesMarkup({ parts, title }: Shares, text: string): Markup {
  let from = 0;
  const bars = parts.map(({ fraction, name }) => {
    const bar = markup`<rect class="stage-${name.replace(' ', '-')}" x="${percent(from)}" width="${percent(fraction)}" height="8"/>`;
    from += fraction;
    return bar;
  });
  return markup`<svg class="shares" height="8" role="img" aria-label="${title}">${bars}</svg><span class="soft">${text}</span>`;
}
