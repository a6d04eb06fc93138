/** The facts of the fold as events of the time line: one for each, and two where an attempt was the last. */

import type { Check, Condition, Config, Route } from '../../../commands/config.ts';
import { alertLabels } from '../../../projections/match/checks.ts';
import type { Notification } from '../../../projections/state.ts';
import type { Transition } from '../../../projections/transitions.ts';
import { keyOf } from '../../../projections/notifications/uncertain-deliveries.ts';
import { durationText } from '../../lib/time/durations.ts';
import type { TimelineEvent, Place } from './timeline-event.ts';

const NOTHING_LOST = { missingFrom: 0, missingTo: 0, knownFrom: null, knownAt: 0 } as const;

/** One fact as events. `term` is that of the entry, which is all that the log says of it. */
export function eventsOf(fact: Transition, place: Place, term: number): readonly TimelineEvent[] {
  switch (fact.kind) {
    case 'leader': {
      const { leaderlessMs, node, previousAt } = fact;
      return [{ ...place, what: 'leader', node, term, previousAt, leaderlessMs }];
    }
    case 'gap': {
      const { quietMs } = fact;
      return [{ ...place, what: 'gap', cause: 'nobody listened', quietMs, ...NOTHING_LOST }];
    }
    case 'config': {
      const { actor, config, origin } = fact;
      return [{ ...place, what: 'config', origin, ...countsOf(config), changes: null, actor }];
    }
    case 'admin': {
      const { action, actor = null, detail, subject } = fact;
      return [{ ...place, what: 'admin', action, subject, detail, actor }];
    }
    case 'silence': {
      const { actor, edits, id, silence } = fact;
      const { comment, createdBy, endsAt, matchers, startsAt } = silence;
      const said = { matchers, startsAt, endsAt, createdBy, comment };
      return [{ ...place, what: 'silence', id, edits, ...said, actor }];
    }
    case 'expired': {
      const { actor, cause, id, silence } = fact;
      const { createdBy, matchers } = silence;
      return [{ ...place, what: 'expired', id, matchers, createdBy, cause, actor }];
    }
    case 'breach': {
      const { firesAt, value } = fact;
      const condition = conditionText(fact.check.condition);
      return [{ ...place, what: 'breach', ...alertOf(fact), value, condition, firesAt }];
    }
    case 'recovered':
      return [{ ...place, what: 'recovered', ...alertOf(fact) }];
    case 'deferred':
      return [{ ...place, what: 'deferred', ...alertOf(fact), limit: fact.limit }];
    case 'firing': {
      const { kind: what, ...alert } = fact;
      return [{ ...place, what, ...alert }];
    }
    case 'resolved': {
      const { kind: what, ...alert } = fact;
      return [{ ...place, what, ...alert }];
    }
    case 'dropped': {
      const { kind: what, ...alert } = fact;
      return [{ ...place, what, ...alert }];
    }
    case 'decision': {
      const { flush, integration, notification, notify, reason } = fact;
      const { firing, group, muted, resolved, tick: tickAt } = flush;
      const about = { group, tickAt, firing, resolved, muted };
      const what = notify ? 'notify' : 'withhold';
      return [{ ...place, ...about, what, integration, reason, notification }];
    }
    case 'lost': {
      const { losses, node, withinMs } = fact;
      const count = losses.reduce((sum, each) => sum + each.count, 0);
      return [{ ...place, what: 'lost', node, withinMs, count, losses }];
    }
    case 'notification':
      return notificationEvents(fact, place);
    case 'ignored': {
      const { command, subject, why } = fact;
      return [{ ...place, what: 'ignored', command, subject, why }];
    }
  }
}

/** An attempt that began, or how it ended, and that the notification was given up. */
function notificationEvents(
  { givenUp, id, outcome, row }: Extract<Transition, { readonly kind: 'notification' }>,
  place: Place,
): readonly TimelineEvent[] {
  const about = { notification: id, ...contentOf(row) };
  const events: TimelineEvent[] = [];
  if (row.status === 'trying') {
    const said = { possibleDuplicate: row.uncertain, key: keyOf(id, row) };
    events.push({ ...place, what: 'attempt', ...about, try: row.tries, node: row.node, ...said });
  }
  if (outcome !== undefined) {
    const { detail, result, status, tookMs } = outcome;
    const nextTryAt = row.status === 'owed' ? row.wakeAt : 0;
    const said = { try: outcome.try, result, status, detail, tookMs, nextTryAt };
    events.push({ ...place, what: 'outcome', ...about, ...said });
  }
  if (givenUp !== undefined) events.push({ ...place, what: 'replaced', ...about, ...givenUp });
  return events;
}

function contentOf({ firing, group, integration, resolved }: Notification) {
  return { integration, group, firing, resolved };
}

/** The alert that a breach may become. */
function alertOf({ check, series }: { readonly check: Check; readonly series: string }) {
  return { check: check.name, series, labels: alertLabels(check, series) };
}

function countsOf(config: Config) {
  return {
    checks: config.checks.length,
    receivers: config.receivers.length,
    routes: routesIn(config.route),
    inhibitRules: config.inhibitRules.length,
    timeIntervals: config.timeIntervals.length,
    monitors: config.monitors.length,
  };
}

function routesIn(route: Route): number {
  return route.routes.reduce((sum, child) => sum + routesIn(child), 1);
}

export function conditionText({ kind, low, high, missingMs }: Condition): string {
  switch (kind) {
    case 'above':
      return `above ${high}`;
    case 'below':
      return `below ${low}`;
    case 'outside':
      return `outside ${low} to ${high}`;
    case 'missing':
      return `missing for ${durationText(missingMs)}`;
  }
}
