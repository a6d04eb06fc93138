/** Translates the criteria of Opsgenie's routing rules to conditions on the labels of an alert. */

import { literalPattern, type Condition } from '../account.ts';
import type { Criterion } from './shapes.ts';

const PRIORITIES = ['P1', 'P2', 'P3', 'P4', 'P5'];

/** The fields of a request that become labels only if the intake has a template for them. */
const BODY_FIELDS = ['message', 'alias', 'source', 'entity'];
const DETAIL_PREFIX = 'details_';

/**
 * Returns null if no condition means the same as the criterion. `hasBody` says whether the alert arrives as a request
 * of Opsgenie's Alert API, from which a template can take further labels.
 */
export function conditionOf(criterion: Criterion, hasBody: boolean): Condition | null {
  const { field, key, not, operation, expectedValue } = criterion;
  if (field === 'priority') return priorityCondition(criterion);
  const isDetail = field === 'extra-properties' && /^\w+$/.test(key);
  if (field !== 'tags' && !(hasBody && (isDetail || BODY_FIELDS.includes(field)))) return null;
  const label = isDetail ? DETAIL_PREFIX + key : field;
  const matching = (value: string): Condition => ({ label, operator: not ? '!~' : '=~', value });
  const literal = literalPattern(expectedValue);
  if (operation === 'is-empty') return { label, operator: not ? '!=' : '=', value: '' };
  // The label `tags` has all tags, joined by commas, and Opsgenie compares whole tags.
  if (field === 'tags') return operation === 'contains' ? matching(`(.*,)?${literal}(,.*)?`) : null;
  if (operation === 'equals') return { label, operator: not ? '!=' : '=', value: expectedValue };
  if (operation === 'contains') return matching(`(?s).*${literal}.*`);
  if (operation === 'starts-with') return matching(`(?s)${literal}.*`);
  return operation === 'ends-with' ? matching(`(?s).*${literal}`) : null;
}

/** Returns the template that gives an intake's alerts this label, or null if the alerts have the label anyway. */
export function templateOf(label: string): string | null {
  if (BODY_FIELDS.includes(label)) return `{{ .${label} }}`;
  return label.startsWith(DETAIL_PREFIX)
    ? `{{ with .details }}{{ index . "${label.slice(DETAIL_PREFIX.length)}" }}{{ end }}`
    : null;
}

/** P1 is the greatest priority. Opsgenie gives P3 to an alert whose priority is absent or unknown. */
function priorityCondition({ not, operation, expectedValue }: Criterion): Condition | null {
  const at = PRIORITIES.indexOf(expectedValue.toUpperCase());
  const named = new Map([
    ['equals', PRIORITIES.slice(at, at + 1)],
    ['greater-than', PRIORITIES.slice(0, at)],
    ['less-than', PRIORITIES.slice(at + 1)],
  ]).get(operation);
  if (at < 0 || !named?.length) return null;
  const hasDefault = named.includes('P3');
  const listed = hasDefault ? PRIORITIES.filter((priority) => !named.includes(priority)) : named;
  return { label: 'priority', operator: hasDefault === not ? '=~' : '!~', value: listed.join('|') };
}
