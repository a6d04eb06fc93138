/** Converts between the matchers in the draft of a subscription and the rows of its form. */

import { filterText, parseFilters, type Filter } from '../../../core/filters.ts';
import { fieldText } from '../editor/draft.ts';
import type { Definition } from '../words.ts';
import { listOf } from './values.ts';

/** Returns the rows for the key `matchers`, or undefined if one of its items cannot be read. */
export function filtersIn(matchers: unknown): readonly Filter[] | undefined {
  const all = listOf(matchers).map((text) => parseFilters(fieldText(text)));
  return all.every((each) => each.ok) ? all.flatMap(({ filters }) => filters) : undefined;
}

/** Returns the draft with these matchers. A name that was derived from the old matchers follows the new ones. */
export function withFilters(
  draft: Definition,
  filters: readonly Filter[],
  isNew = false,
): Definition {
  const name = fieldText(draft['name']);
  const follows = isNew && (name === '' || name === nameFor(filtersIn(draft['matchers']) ?? []));
  return {
    ...draft,
    ...(follows && { name: nameFor(filters) }),
    matchers: filters.map(filterText),
  };
}

const NAME_MAX = 60;

/** Proposes a name from the values that the alerts must have, such as `critical-prod`. */
function nameFor(filters: readonly Filter[]): string {
  const values = filters
    .filter(({ operator }) => operator.startsWith('='))
    .map(({ value }) => value);
  return (values.join(' ').match(/[\p{L}\p{N}_]+/gu) ?? [])
    .join('-')
    .slice(0, NAME_MAX)
    .toWellFormed();
}

/** Returns the first draft of a subscription. The link to the editor may give `matchers`, `escalation` and `receiver`. */
export function newSubscription(query: URLSearchParams): Definition {
  const parsed = parseFilters(query.get('matchers') ?? '');
  const filters = parsed.ok ? parsed.filters.filter(({ name }) => !name.startsWith('@')) : [];
  const recipients = ['escalation', 'receiver'].flatMap((key) =>
    query.get(key) ? [[key, query.get(key)] as const] : [],
  );
  return { ...withFilters({ name: '' }, filters, true), ...Object.fromEntries(recipients) };
}
