/**
 * Finds the matchers for a silence of the given alerts. A label that they share becomes an equality matcher, and a label
 * that differs becomes a regular expression of its values.
 */

import { quoteMeta } from '../../../../base/lib/text/quote-meta.ts';
import type { AlertAnswer } from '../../../../service/api/alertmanager.ts';
import { isNamedAfterIntake } from '../../../components/notifications/alert-names.ts';
import type { Filter } from '../../../core/filters.ts';

/** A label with more distinct values than this gets no matcher, because its regular expression would be unreadable. */
const VALUES_MAX = 20;

/** Returns the narrowest matchers that select all these alerts and are still readable. */
export function narrowMatchers(alerts: readonly AlertAnswer[]): readonly Filter[] {
  const [first] = alerts;
  const filters: Filter[] = [];
  const names = new Set(Object.keys(first?.labels ?? {}));
  // Only this label tells the problems of an intake apart. Without its matcher, the silence would cover the whole tool.
  const needsIds = alerts.some(({ labels }) => isNamedAfterIntake(labels));
  if (needsIds) names.add('intake_id');
  for (const name of names) {
    const values = [...new Set(alerts.map(({ labels }) => labels[name] ?? ''))];
    const [value = ''] = values;
    if (values.length === 1) filters.push({ name, operator: '=', value });
    else if (
      (name === 'intake_id' && needsIds) ||
      (values.length <= VALUES_MAX && !values.includes(''))
    ) {
      filters.push({ name, operator: '=~', value: values.map(quoteMeta).join('|') });
    }
  }
  return filters;
}
