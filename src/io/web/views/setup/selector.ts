/** Converts between the label and the values that select a team's alerts, and the matcher that they stand for. */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { filterText } from '../../core/filters.ts';

/** Returns the matcher for the alerts whose `label` has one of the `values`. */
export function selectorFor(label: string, values: readonly string[]): string {
  const [only = '', ...others] = values;
  if (others.length === 0) return filterText({ name: label, operator: '=', value: only });
  const value = values.map(quoteMeta).join('|');
  return filterText({ name: label, operator: '=~', value });
}

export interface Selector {
  readonly label: string;
  /** The values as the user types them, with commas between them. */
  readonly values: string;
}

export function valuesIn({ values }: Selector): readonly string[] {
  return values.split(',').flatMap((each) => each.trim() || []);
}

/** Reverses {@link selectorFor}. Returns null if the matchers were written elsewhere, and the two fields cannot express them. */
export function selectorIn(matchers: readonly string[]): Selector | null {
  const [, label, operator, text = ''] = /^(\w+)(=~?)"(.*)"$/.exec(matchers.join()) ?? [];
  if (label === undefined) return null;
  const values = operator === '=' ? text : text.replaceAll('|', ', ').replaceAll('\\', '');
  const selector = { label, values };
  return selectorFor(label, valuesIn(selector)) === matchers.join() ? selector : null;
}
