/** Finds the alerts that a new silence must cover, and opens the form for that silence. */

import { sendFor, type Scope } from '../../../components/notifications/selection.ts';
import { showError } from '../../../components/show-error.ts';
import { filtersText } from '../../../core/filters.ts';
import { call } from '../../../core/request.ts';
import { go, linkTo } from '../../../core/router.ts';
import { rowOf, type Row } from '../list/rows.ts';
import { targetOf } from './acks.tsx';
import { narrowMatchers } from './silence-matchers.ts';

/**
 * Returns `rows`, and the other alerts that their group or incident has now. A silence consists of matchers, so it cannot
 * name the group itself.
 */
export async function withNewcomers(rows: readonly Row[], scope?: Scope): Promise<readonly Row[]> {
  if (scope === undefined) return rows;
  const target = targetOf(rows, scope);
  const answers = await sendFor(target, (body) => call('POST /alerts/preview', { body }));
  const known = new Set(target.alerts);
  const newcomers = answers.flat().filter(({ fingerprint }) => !known.has(fingerprint));
  return [...rows, ...newcomers.map(rowOf)];
}

/** The matchers in the form may also select other alerts; the form shows which. */
export function openSilenceForm(rows: readonly Row[], scope?: Scope): void {
  withNewcomers(rows, scope).then((all) => {
    const filter = filtersText(narrowMatchers(all.map(({ alert }) => alert)));
    go(linkTo(['silences', 'new'], { filter }));
  }, showError);
}
