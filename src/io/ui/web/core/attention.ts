/** What keeps alerts from firing and raises none itself: checks that match nothing or have no value, and monitors and rules that fail. */

import { computed, signal } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import type { NodeStatusAnswer } from '../../../api/status.ts';
import { counted } from './counted.ts';
import { useData, usePolling } from './data.ts';
import { asked } from './past.ts';
import { linkTo } from './router.ts';

/** Each with its tab of the Checks view. */
const KINDS = [
  ['checks', 'unmatchedChecks', 'check matches nothing', 'checks match nothing'],
  ['checks', 'unknownChecks', 'check has no value', 'checks have no value'],
  ['monitors', 'failingMonitors', 'monitor fails', 'monitors fail'],
  ['rules', 'failingRules', 'rule fails', 'rules fail'],
] as const;

type Answer = NonNullable<NodeStatusAnswer['attention']>;

interface Trouble {
  readonly count: number;
  /** The first few. */
  readonly names: readonly string[];
  /** Its tab of the Checks view. */
  readonly tab: string;
  /** `2 checks match nothing`. */
  readonly words: string;
}

const answer = signal<Answer | null>(null);

/** Empty in the past, because the server knows this only for the present. */
export const troubles = computed((): readonly Trouble[] =>
  KINDS.flatMap(([tab, key, one, many]) => {
    const found = answer.value?.[key];
    if (found === undefined || found.count === 0) return [];
    return [{ ...found, tab, words: counted(found.count, one, many) }];
  }),
);

/** The number of some troubles, and their words in one text. */
export function together(some: readonly Trouble[]): Pick<Trouble, 'count' | 'words'> {
  const count = some.reduce((sum, each) => sum + each.count, 0);
  return { count, words: some.map(({ words }) => words).join(', ') };
}

/** Keeps {@link troubles} up to date; the shell calls it. New series and polls raise no event. */
export function useAttention(): void {
  const { value, refresh } = useData<Answer>(asked === null ? 'tocsin/v1/attention' : null, [
    'config',
  ]);
  usePolling(refresh);
  useEffect(() => {
    answer.value = value;
  }, [JSON.stringify(value)]);
}

/** The link to a tab of the Checks view, or to one check, heartbeat, monitor or rule there. */
export function watchedLink(tab: string, name?: string): string {
  if (tab === 'checks') return linkTo(name === undefined ? ['checks'] : ['checks', name]);
  return linkTo(
    ['checks'],
    name === undefined ? { show: tab } : { show: tab, q: name, open: name },
  );
}
