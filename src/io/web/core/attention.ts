/**
 * Tracks problems that keep alerts from firing but raise no alert themselves: checks that match nothing or have no
 * value, intakes that refuse events, failing monitors, and failing Prometheus rules.
 */

import { computed, signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import type { NodeStatusAnswer } from '#service/api/status.ts';
import { counted } from './counted.ts';
import { useData, usePolling } from './data.ts';
import { pastPoint } from './past.ts';
import { viewOfTab } from './places.ts';
import { linkTo } from './router.ts';

/**
 * The kinds of problems. Each has its tab in the Checks view, its key in the server's answer, and its singular and
 * plural wording.
 */
const KINDS = [
  ['checks', 'unmatchedChecks', 'check matches nothing', 'checks match nothing'],
  ['checks', 'unknownChecks', 'check has no value', 'checks have no value'],
  ['intakes', 'fullIntakes', 'intake is full', 'intakes are full'],
  [
    'intakes',
    'refusingIntakes',
    'intake has a refusal or a warning',
    'intakes have a refusal or a warning',
  ],
  ['monitors', 'failingMonitors', 'monitor fails', 'monitors fail'],
  ['rules', 'failingRules', 'rule fails', 'rules fail'],
] as const;

type Answer = NonNullable<NodeStatusAnswer['attention']>;

interface Trouble {
  readonly count: number;
  /** The names of the first few affected checks, intakes, monitors or Prometheus rules. */
  readonly names: readonly string[];
  /** The tab of the Checks view that lists them. */
  readonly tab: string;
  /** A summary such as `2 checks match nothing`. */
  readonly words: string;
}

const answer = signal<Answer | null>(null);

/**
 * The current problems. The list is empty on a page that shows the past, because the server knows them only for the
 * present.
 */
export const troubles = computed((): readonly Trouble[] =>
  KINDS.flatMap(([tab, key, one, many]) => {
    const found = answer.value?.[key];
    if (found === undefined || found.count === 0) return [];
    return [{ ...found, tab, words: counted(found.count, one, many) }];
  }),
);

/** The active alerts that no channel will notify, or undefined if there are none. */
export const reachingNobody = computed(() => answer.value?.reachingNobody);

/** The alerts that have recently ended because their sender fell silent, or undefined if there are none. */
export const expiredAlerts = computed(() => answer.value?.expiredAlerts);

/** The integrations that fail to deliver, or undefined if there are none. They outrank all {@link troubles}. */
export const failingIntegrations = computed(() => answer.value?.failingIntegrations);

/** The connections to Slack, Telegram or Twilio over which no answer can arrive. */
export const downConnections = computed(() => answer.value?.downConnections ?? []);

/** The people and receivers with a channel that no message can get through, or undefined if there are none. */
export const unreachable = computed(() => answer.value?.unreachable);

/** The number of files whose last reload has failed on the member that serves this page. */
export const failedReloads = computed(() => answer.value?.failedReloads ?? 0);

/** Combines several problems into one count and one summary. */
export function combineTroubles(some: readonly Pick<Trouble, 'count' | 'words'>[]) {
  const count = some.reduce((sum, each) => sum + each.count, 0);
  return { count, words: some.map(({ words }) => words).join(', ') };
}

/** The first request waits this long, because its answer walks all alerts, and would delay the first rows of a page. */
const FIRST_AFTER_MS = 400;

/** Keeps {@link troubles} up to date. It polls, because new series and the polls of monitors cause no change event. */
export function useAttention(): void {
  const [isDue, setDue] = useState(false);
  useEffect(() => void setTimeout(setDue, FIRST_AFTER_MS, pastPoint === null), []);
  const { value, refresh } = useData(isDue ? '/attention' : null, ['config']);
  usePolling(refresh);
  useEffect(() => {
    answer.value = value;
  }, [JSON.stringify(value)]);
}

/**
 * Returns the link to a tab, or to one item in it. A check and a person have a page of their own. Other definitions are
 * marked in their list. A Prometheus rule is searched for, because several rules may have its name.
 */
export function watchedLink(tab: string, name?: string): string {
  if (tab === 'checks') return linkTo(name === undefined ? ['checks'] : ['checks', name]);
  const link = (item = {}): string => linkTo([viewOfTab(tab)], { show: tab, ...item });
  if (name === undefined) return link();
  if (tab === 'people') return link({ open: name });
  return link(tab === 'rules' ? { q: name, open: name } : { mark: name, open: name });
}
