/**
 * Turns the results of a run into expectations. So a test that is generated from an incident starts out describing the
 * current behaviour, and passes on the same configuration.
 */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import type { Config } from '#commands/config/config.ts';
import { labelPairs, labelValue, type Labels } from '#commands/labels.ts';
import { causeFrom } from '#commands/notifications/causes.ts';
import { notificationsTo } from './compare.ts';
import { matcherLine } from './matchers-text.ts';
import type {
  AlertPattern,
  Expectations,
  ExpectedNotification,
  ExpectedWithholding,
} from './pipeline-test.ts';
import type { Run, SentNotification } from './run-test.ts';
import { ALWAYS, type Span } from './test-times.ts';

/** The maximum number of `withheld` expectations. More would be unreadable. */
const WITHHELD_MAX = 20;
/** Up to this many alerts are listed by their full labels. More alerts are listed only by name. */
const ALERTS_NAMED = 3;

export function expectationsOf(run: Run, { receivers }: Config): Expectations {
  const notified = receivers.flatMap(({ name }) => notificationsTo(run, name).map(expected));
  const pages = notified.sort((a, b) => a.at.from - b.at.from);
  const silent = receivers.filter(({ name }) => !pages.some(({ to }) => to === name));
  const none =
    pages.length === 0 ? [ANYTHING] : silent.map(({ name }) => ({ ...ANYTHING, to: name }));
  return { pages, none, withheld: withheldIn(run) };
}

const ANYTHING: ExpectedNotification = {
  to: null,
  at: ALWAYS,
  reason: null,
  firing: null,
  resolved: null,
};

function expected(notification: SentNotification): ExpectedNotification {
  const { atMs, firing, reason, receiver: to, resolved } = notification;
  return {
    to,
    at: secondOf(atMs),
    reason: reason as ExpectedNotification['reason'],
    firing: firing.length === 0 ? null : patternsOf(firing),
    resolved: resolved.length === 0 ? null : patternsOf(resolved),
  };
}

function secondOf(atMs: number): Span {
  const from = Math.floor(atMs / SECOND_MS) * SECOND_MS;
  return { from, to: from + SECOND_MS - 1 };
}

/**
 * Returns patterns that describe the alerts. It uses alert names if these are unique or if there are many alerts, and
 * otherwise the full labels.
 */
function patternsOf(alerts: readonly Labels[]): readonly AlertPattern[] {
  const names = [...new Set(alerts.map((labels) => labelValue(labels, 'alertname')))].sort();
  const isPlain = names.every((name) => name !== '' && !name.startsWith('{'));
  if (isPlain && (names.length === alerts.length || alerts.length > ALERTS_NAMED)) {
    return names.map((value) => {
      return { text: value, matchers: [{ name: 'alertname', op: '=', value }] };
    });
  }
  return alerts.map((labels) => {
    const matchers = [...labelPairs(labels)].map(([name, value]) => {
      return { name, op: '=', value } as const;
    });
    return { text: `{${matcherLine(matchers)}}`, matchers };
  });
}

/**
 * Returns one expectation for each receiver and kind of cause, from the first decision in which that cause muted an
 * alert.
 */
function withheldIn({ decisions }: Run): readonly ExpectedWithholding[] {
  const found = new Map<string, ExpectedWithholding>();
  for (const { atMs, muted, receiver: to } of decisions) {
    for (const cause of muted.flatMap(({ causes }) => causes)) {
      const by = causeFrom(cause)?.kind;
      const key = `${by} ${to}`;
      if (by === undefined || found.has(key)) continue;
      found.set(key, { to, at: secondOf(atMs), by, alerts: null });
    }
  }
  return [...found.values()].slice(0, WITHHELD_MAX);
}
