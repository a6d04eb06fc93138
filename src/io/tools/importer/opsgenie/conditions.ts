/** Translates the criteria of Opsgenie's routing rules to conditions on the labels of an alert. */

import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { regexpFault } from '#state/match/regexps.ts';
import type { Condition } from '../account.ts';
import { search, templateCondition } from '../body-conditions.ts';
import type { Criterion } from './shapes.ts';

export interface Body {
  /** Whether the alerts arrive as requests of Opsgenie's Alert API, from which a template can take further labels. */
  readonly hasBody: boolean;
  /** Whether the integration adds tags of its own, which the request does not show. */
  readonly addsTags?: boolean;
}

const PRIORITIES = ['P1', 'P2', 'P3', 'P4', 'P5'];

/** The fields of a request that are short enough to become labels. */
const SHORT_FIELDS = ['message', 'alias', 'source', 'entity'];

/** Returns null if no condition means the same as the criterion. `pages` says whether the rule pages anybody. */
export function conditionOf(criterion: Criterion, body: Body, pages: boolean): Condition | null {
  const { field, key, not, operation, expectedValue } = criterion;
  if (field === 'priority') return priorityCondition(criterion);
  // The label `tags` has all tags, joined by commas, and Opsgenie compares whole tags.
  if (field === 'tags' && operation === 'is-empty') return matcher('tags', '=', '', not);
  if (field === 'tags' && operation === 'contains')
    return matcher('tags', '=~', `(.*,)?${quoteMeta(expectedValue)}(,.*)?`, not);
  if (!body.hasBody || (field === 'tags' && body.addsTags)) return null;

  const isDetails = field === 'extra-properties' || field === 'details';
  const isList = field === 'tags' || field === 'actions' || (isDetails && key === '');
  const subject = isDetails ? 'details' : field;
  const tested = (template: string): Condition =>
    templateCondition(subject, template, { isNegated: not, pages });
  if (isList && operation === 'is-empty') return tested(`{{ not .${subject} }}`);
  const isOfDetails = isDetails && /^contains-(?:key|value)$/.test(operation);
  const comparesItems = isOfDetails || (isList && operation === 'contains');
  const pattern = patternOf(comparesItems ? 'equals' : operation, expectedValue);
  if (pattern === null) return null;
  // A search for the bare text takes far fewer of a template's steps than a match of the whole value.
  const isSearch = operation === 'contains' && !comparesItems;
  const matches = (operand: string): string =>
    search(isSearch ? quoteMeta(expectedValue) : `^(?:${pattern})$`, operand);
  if (isList || isOfDetails) {
    if (!isOfDetails && (isDetails || !/^(?:contains|matches)$/.test(operation))) return null;
    const test = matches(operation === 'contains-key' ? '$key' : '$item');
    return tested(
      `{{ $found := false }}{{ range $key, $item := .${subject} }}{{ if ${test} }}{{ $found = true }}{{ end }}{{ end }}{{ $found }}`,
    );
  }
  // A description may be longer than a label, and the key of a detail may be no valid name of a label.
  if (field === 'description') return tested(`{{ ${matches('.description')} }}`);
  if (isDetails && !/^\w+$/.test(key))
    return tested(`{{ ${matches(`(index .details ${JSON.stringify(key)})`)} }}`);
  if (!isDetails && !SHORT_FIELDS.includes(field)) return null;
  const [label, template] = isDetails
    ? [`details_${key}`, `{{ with .details }}{{ index . "${key}" }}{{ end }}`]
    : [field, `{{ .${field} }}`];
  if (operation === 'is-empty') return { ...matcher(label, '=', '', not), template };
  if (operation === 'equals') return { ...matcher(label, '=', expectedValue, not), template };
  return { ...matcher(label, '=~', pattern, not), template };
}

function matcher(label: string, operator: '=' | '=~', value: string, not: boolean): Condition {
  return { label, operator: not ? (operator === '=' ? '!=' : '!~') : operator, value };
}

/** Returns the regular expression that matches the whole of each text that passes the test, or null if there is none. */
function patternOf(operation: string, expected: string): string | null {
  const literal = quoteMeta(expected);
  switch (operation) {
    case 'is-empty':
      return '';
    case 'equals':
      return literal;
    case 'contains':
      return `(?s).*${literal}.*`;
    case 'starts-with':
      return `(?s)${literal}.*`;
    case 'ends-with':
      return `(?s).*${literal}`;
    case 'equals-ignore-whitespace':
      return ['', ...(expected.match(/\S/gu) ?? []).map(quoteMeta), ''].join(String.raw`\s*`);
    case 'matches':
      // Opsgenie uses Java's syntax. RE2 refuses most of what it lacks, but would misread the intersection `&&`.
      return regexpFault(expected) === null && !expected.includes('&&') ? expected : null;
    default:
      return null;
  }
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
