/**
 * Finds the matchers for a silence of the given alerts. A label that they share becomes an equality matcher, and a label
 * that differs becomes a regular expression of its values.
 */

import { isNamedAfterIntake } from '#base/lib/text/alert-names.ts';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { LIMITS } from '#commands/limits.ts';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { Filter } from '../../../core/filters.ts';

/**
 * The most characters of all regular expressions together. The server refuses a longer expression, and the preview sends
 * them all in one URL. Beyond the limit, the longest lists of values get no matcher.
 */
const EXPRESSIONS_LENGTH_MAX = LIMITS.regexLength;

/**
 * Returns the narrowest matchers that select all these alerts. The labels that name the problems always get a matcher,
 * even if the server then refuses the silence as too long. Without that matcher, the silence would mute every later problem.
 */
export function narrowMatchers(alerts: readonly Pick<AlertAnswer, 'labels'>[]): readonly Filter[] {
  // If alerts are named after their intake, only `intake_id` tells their problems apart.
  const needsIds = alerts.some(({ labels }) => isNamedAfterIntake(labels));
  const required = needsIds ? ['alertname', 'intake_id'] : ['alertname'];
  const names = new Set([...required, ...alerts.flatMap(({ labels }) => Object.keys(labels))]);
  const all = [...names].slice(0, LIMITS.matchersPerList).map((name): Filter => {
    const values = [...new Set(alerts.map(({ labels }) => labels[name] ?? ''))];
    if (values.length === 1) return { name, operator: '=', value: values[0] ?? '' };
    return { name, operator: '=~', value: values.map(quoteMeta).join('|') };
  });
  const rankOf = ({ name, value }: Filter): number => (required.includes(name) ? 0 : value.length);
  const expressions = all.filter(({ operator }) => operator === '=~');
  const leftOut = new Set<Filter>();
  let length = 0;
  for (const each of expressions.sort((a, b) => rankOf(a) - rankOf(b))) {
    length += each.value.length;
    if (length > EXPRESSIONS_LENGTH_MAX && !required.includes(each.name)) leftOut.add(each);
  }
  return all.filter((each) => !leftOut.has(each));
}
