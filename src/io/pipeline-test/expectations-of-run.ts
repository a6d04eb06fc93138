/**
 * The results of a run, as expectations: the test of an incident starts with the current behaviour
 * of the pipeline.
 *
 * Promise: a test with these expectations passes on the same configuration.
 */

import type { Config } from '../../commands/config.ts';
import { causeFrom } from '../../commands/causes.ts';
import { labelPairs, labelValue, type Labels } from '../../commands/labels.ts';
import { SECOND_MS } from '../lib/time/durations.ts';
import { notificationsTo } from './judge.ts';
import type {
  AlertPattern,
  Expectations,
  ExpectedNotification,
  ExpectedWithholding,
} from './pipeline-test.ts';
import type { Run, SentNotification } from './play.ts';
import { matcherLine } from './matchers-text.ts';
import { ALWAYS, type Span } from './test-times.ts';

/** More would be unreadable; there is one of each cause. */
const WITHHELD_MAX = 20;
/** Up to this number, alerts are named individually. */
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
 * Uses names for single alerts and for many alerts, and matchers for a few alerts with the same
 * name.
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

/** The first decision of each cause for each receiver. */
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
