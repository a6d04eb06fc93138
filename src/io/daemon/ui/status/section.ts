/** Renders one section of the status page: a table, or a sentence if the table would be empty. */

import { html, type Markup } from '#base/template/markup.ts';

export interface SectionParts<Item> {
  readonly id: string;
  readonly title: string;
  readonly columns: readonly string[];
  /** The rows of the table, the most important first. */
  readonly items: readonly Item[];
  /** The total number of items. If it exceeds the length of `items`, the section says how many are not shown. */
  readonly count: number;
  /** Renders one row. Each cell needs a `data-name`, which narrow screens show instead of the column header. */
  readonly row: (item: Item) => Markup;
  /** The sentence for a section without items. */
  readonly empty: string;
}

export function section<Item>(parts: SectionParts<Item>): Markup {
  const { id, title, columns, items, count, row, empty } = parts;
  const rows = items.map((item) => row(item));
  const hidden = count - rows.length;
  return html`<section aria-labelledby="${id}">
    <h2 id="${id}">${title} <span class="count">${count}</span></h2>
    ${rows.length === 0 ? html`<p class="empty">${empty}</p>` : table(columns, rows)}
    ${hidden > 0 ? html`<p class="more">${hidden} more are not shown here.</p>` : ''}
  </section>`;
}

function table(columns: readonly string[], rows: readonly Markup[]): Markup {
  return html`<table>
    <thead>
      <tr>
        ${columns.map((name) => html`<th scope="col">${name}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows}
    </tbody>
  </table>`;
}
