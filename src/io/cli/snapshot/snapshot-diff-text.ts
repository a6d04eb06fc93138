/** Prints the differences between two states for people: first the sentences, and then the count of the bookkeeping. */

import { counted } from '#base/lib/text/counted.ts';
import { cellText, listLines, type Column, type Format } from '../shared/render-table.ts';
import type { Change } from './snapshot-change.ts';
import type { RowFilter } from './snapshot-filter.ts';
import type { StateNames } from './snapshot-names.ts';
import type { Described } from './snapshot-sentences.ts';

interface TextOptions {
  readonly format: Format;
  /** A user who has named tables with `--table` has asked for their bookkeeping. */
  readonly filter: RowFilter;
  /** The last line, which names the two states. */
  readonly summary: string;
}

export function diffLines(
  changes: readonly Change[],
  { bookkeeping, names, sentences }: Described,
  { filter, format, summary }: TextOptions,
): readonly string[] {
  const table = (rows: readonly Change[]): readonly string[] =>
    listLines('changes', columnsWith(names), rows, format);
  if (format === 'md') return table(changes);
  const nothing =
    filter.tables === null
      ? 'Nothing changed for a user.'
      : 'The selected rows show no change for a user. Other rows were not compared.';
  const first = sentences.length > 0 ? sentences.map(cellText) : [nothing];
  const listed = format === 'wide' ? changes : bookkeeping;
  if (listed.length === 0) return [...first, '', summary];
  if (format === 'wide' || filter.hasNamedTables)
    return [...first, '', ...table(listed), '', summary];
  const counts = [...Map.groupBy(bookkeeping, (change) => change.table)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([name, rows]) => `${name} ${rows.length}`);
  const hidden = `bookkeeping: ${counted(listed.length, 'row')} (${counts.join(', ')})`;
  return [...first, '', summary, `${hidden}; -o wide lists every row`];
}

function columnsWith(names: StateNames): readonly Column<Change>[] {
  const what = ({ after, before, change, pages = 0, table }: Change): string => {
    if (change === 'unreadable') return `${counted(pages, 'page')} cannot be compared`;
    if (change === 'changed') return names.differences(table, before, after);
    return names.row(table, before ?? after);
  };
  return [
    { title: 'CHANGE', text: ({ change }) => change },
    { title: 'TABLE', text: ({ table }) => table },
    { title: 'KEY', text: ({ key, table }) => key && names.key(table, key) },
    { title: 'WHAT', text: what },
  ];
}
