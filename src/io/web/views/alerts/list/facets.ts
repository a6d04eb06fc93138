/**
 * Counts how many alerts have each value of each label.
 *
 * The counts are updated incrementally: after a change, only the added and removed alerts are counted.
 */

import { difference, mostFrequent, type Counted, type Counts } from '../../../core/lists.ts';
import type { Row } from './rows.ts';

export interface Facet {
  readonly name: string;
  /** The count of each value. The map is updated in place, so it is valid only until the next list is counted. */
  readonly values: Counts;
  /** The most frequent values. */
  readonly first: readonly Counted[];
}

const FIRST_MAX = 5;

/** Returns empty counts. The names that it already has are listed first. */
function noCounts(): Map<string, Map<string, number>> {
  return new Map(['@state', '@acked', 'severity', '@receiver'].map((name) => [name, new Map()]));
}

/** Counts successive versions of a list of alerts, and reuses the counts of the previous version. */
export class Facets {
  #counts = noCounts();
  #counted: readonly Row[] = [];

  of(rows: readonly Row[]): readonly Facet[] {
    const { added, removed } = difference(this.#counted, rows);
    const isAnew = added.length + removed.size > rows.length;
    if (isAnew) this.#counts = noCounts();
    else for (const row of removed) this.#count(row, -1);
    for (const row of isAnew ? rows : added) this.#count(row, 1);
    this.#counted = rows;
    return [...this.#counts]
      .filter(([, values]) => values.size > 0)
      .map(([name, values]) => ({ name, values, first: mostFrequent(values, FIRST_MAX) }));
  }

  #count({ ack, alert, state }: Row, by: 1 | -1): void {
    this.#add('@state', state, by);
    this.#add('@acked', String(ack !== null && !ack.held), by);
    if (ack?.held) this.#add('@acked', 'held', by);
    for (const { name } of alert.receivers) this.#add('@receiver', name, by);
    for (const name in alert.labels) this.#add(name, alert.labels[name] ?? '', by);
  }

  #add(name: string, value: string, by: 1 | -1): void {
    let values = this.#counts.get(name);
    if (values === undefined) this.#counts.set(name, (values = new Map()));
    const count = (values.get(value) ?? 0) + by;
    if (count > 0) values.set(value, count);
    else values.delete(value);
  }
}

/** Returns how a label, or a special name such as `@state`, is shown. */
export function facetTitle(name: string): string {
  return name === '@acked' ? 'acknowledged' : name.replace('@', '');
}
