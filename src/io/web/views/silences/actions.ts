/** Creates, extends and expires silences through API v2, and shows the user the result. */

import type { SilenceAnswer } from '#service/api/alertmanager.ts';
import { showMessage } from '../../components/messages.tsx';
import { messageOf } from '../../core/data.ts';
import { filterText, filtersText, type Filter } from '../../core/filters.ts';
import { call } from '../../core/request.ts';
import { linkTo } from '../../core/router.ts';
import { spanText } from '../../core/time.ts';

export type Silence = Pick<
  SilenceAnswer,
  'annotations' | 'comment' | 'createdBy' | 'endsAt' | 'matchers' | 'startsAt'
>;

/**
 * Creates or updates a silence, and returns its id. An update can return a new id, because the server may expire the
 * old silence and create another.
 */
export async function store(silence: Silence & { readonly id?: string }): Promise<string> {
  const answer = await call('POST /api/v2/silences', { body: silence });
  return answer.silenceID;
}

/** Moves the end of each silence `ms` later, and shows the result. Resolves to whether all of them were changed. */
export function extend(silences: readonly SilenceAnswer[], ms: number): Promise<boolean> {
  const later = (silence: SilenceAnswer): Promise<unknown> => {
    const { annotations, comment, createdBy, id, matchers, startsAt } = silence;
    const endsAt = new Date(Date.parse(silence.endsAt) + ms).toISOString();
    return store({
      id,
      matchers,
      startsAt,
      endsAt,
      createdBy,
      comment,
      ...(annotations === undefined ? {} : { annotations }),
    });
  };
  return applyToEach(silences, later, `${spanText(ms)} longer`);
}

export function expire(silences: readonly SilenceAnswer[]): Promise<boolean> {
  const end = ({ id }: SilenceAnswer): Promise<unknown> =>
    call('DELETE /api/v2/silence/{id}', { id });
  return applyToEach(silences, end, 'expired');
}

async function applyToEach(
  silences: readonly SilenceAnswer[],
  change: (silence: SilenceAnswer) => Promise<unknown>,
  done: string,
): Promise<boolean> {
  let count = 0;
  for (const silence of silences) {
    try {
      await change(silence);
      count++;
    } catch (error) {
      showMessage(`${silence.comment || silence.id}: ${messageOf(error)}`, { isProblem: true });
    }
  }
  if (count > 0)
    showMessage(`${count === 1 ? 'The silence is' : `${count} silences are`} ${done}.`);
  return count === silences.length;
}

export function filterOf({
  isEqual,
  isRegex,
  name,
  value,
}: SilenceAnswer['matchers'][number]): Filter {
  if (isRegex) return { name, operator: isEqual ? '=~' : '!~', value };
  return { name, operator: isEqual ? '=' : '!=', value };
}

export function matcherOf({ name, operator, value }: Filter): SilenceAnswer['matchers'][number] {
  return { name, value, isRegex: operator.endsWith('~'), isEqual: !operator.startsWith('!') };
}

/** Returns the link to the form for a new silence with the same matchers and comment. */
export function againLink({ comment, matchers }: Silence): string {
  return linkTo(['silences', 'new'], { filter: filtersText(matchers.map(filterOf)), comment });
}

/** Returns the link to the alerts that the silence matches. */
export function alertsLink({ matchers }: Silence): string {
  return linkTo(['alerts'], { filter: filtersText(matchers.map(filterOf)) });
}

/** Returns the text of a silence that the search looks in. */
export function searchText({ comment, createdBy, matchers, user = '' }: SilenceAnswer): string {
  const filters = matchers.map((matcher) => filterText(filterOf(matcher)));
  return [comment, createdBy, user, ...filters].join(' ').toLowerCase();
}
