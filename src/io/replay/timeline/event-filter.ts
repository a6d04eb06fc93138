/**
 * Filters a timeline by receiver, kind of event, cause, search word or failure.
 *
 * Events that mark an unknown part of the log are always shown, so that a filter never hides a gap.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { hasIntegrations } from '#commands/config/definitions.ts';
import { labelPairs } from '#commands/labels.ts';
import { receiverOf } from '#service/queries/wording/names.ts';
import {
  alertsOf,
  definitionOf,
  detailText,
  EVENT_KINDS,
  whoText,
  type EventKind,
  type EventOf,
  type TimelineEvent,
} from './timeline-event.ts';
import type { TimelineSource } from './timeline-source.ts';

export interface EventFilter {
  /** Shows only events about this receiver. The key of one integration is accepted too. */
  readonly receiver: string | null;
  readonly what: ReadonlySet<EventKind> | null;
  /**
   * Shows only events with this cause. It is a cause of muting, such as `silence`, `silence:ID`, `inhibited` or
   * `interval:NAME`, or the reason why something ended, such as `expired`.
   */
  readonly by: string | null;
  /** Shows only events that have this string in their text or in a label value of their alerts. Case is ignored. */
  readonly text: string | null;
  /** Shows only attempts that did not deliver, and notifications and resolutions that were given up. */
  readonly isFailed: boolean;
  /** Shows only attempts with an unknown outcome, and attempts that may be duplicates. */
  readonly isUncertain: boolean;
}

export function parseEventKinds(text: string): Parsed<ReadonlySet<EventKind>> {
  const words = text.split(',').map((word) => word.trim());
  const known = EVENT_KINDS.filter((kind) => words.includes(kind));
  const wrong = words.find((word) => !known.some((kind) => kind === word));
  if (wrong === undefined) return good(new Set(known));
  const meant = EVENT_KINDS.find((kind) => wrong.length > 2 && kind.startsWith(wrong.slice(0, 4)));
  const guess = meant === undefined ? '' : `; did you mean ${meant}?`;
  return bad(
    `"${wrong}" is not a kind of event${guess}`,
    `write some of ${EVENT_KINDS.join(', ')}`,
  );
}

/** The causes of muting. Each may be followed by a colon and its subject, as in `silence:ID`. */
const MUTES = ['silence', 'inhibited', 'interval'];

type Cause = EventOf<'resolved' | 'replaced' | 'gap' | 'unack' | 'stopped'>['cause'];

const CAUSES = Object.keys({
  recovered: true,
  pushed: true,
  expired: true,
  'check changed': true,
  replaced: true,
  'series forgotten': true,
  released: true,
  'newer decision': true,
  reload: true,
  'group gone': true,
  'alerts dropped': true,
  'integration gone': true,
  'escalation ended': true,
  'escalation paused': true,
  'off call': true,
  'notice outdated': true,
  'notice merged': true,
  'alerts changed': true,
  'bundle failed': true,
  suspended: true,
  'by hand': true,
  'hold ended': true,
  escalated: true,
  closed: true,
  'page expired': true,
  acknowledged: true,
  resolved: true,
  muted: true,
  'nobody listened': true,
  'before the log': true,
  'entries missing': true,
  'entry unreadable': true,
  'after the log': true,
  reassigned: true,
  'before the journal': true,
  'journal thinned': true,
  restored: true,
  'not in the journal yet': true,
  'member behind': true,
} satisfies Record<Cause, true>);

export function parseCause(text: string): Parsed<string> {
  if (CAUSES.includes(text) || MUTES.some((kind) => isCause(text, kind))) return good(text);
  return bad(`"${text}" is not a cause`, `write one of ${[...MUTES, ...CAUSES].join(', ')}`);
}

/** Returns whether an event is shown regardless of any filter. */
export function isNeverHidden(event: TimelineEvent): boolean {
  if (definitionOf(event).stage === 'recording') return true;
  return event.what === 'gap' && event.cause !== 'nobody listened';
}

/**
 * Returns whether an event passes the filter. `run` supplies the labels of alerts that the event names only by
 * fingerprint. `words` returns further words in which the filter's text may occur.
 */
export function isShown(
  event: TimelineEvent,
  filter: EventFilter,
  run: TimelineSource,
  words = () => '',
): boolean {
  if (isNeverHidden(event)) return true;
  const { by, isFailed, isUncertain, receiver, text, what } = filter;
  if (what !== null && !what.has(event.what)) return false;
  if (receiver !== null && !concerns(event, receiver)) return false;
  if (by !== null && !causesOf(event).some((cause) => isCause(cause, by))) return false;
  if (isFailed && !hasFailed(event)) return false;
  if (isUncertain && !mayBeDuplicate(event)) return false;
  if (text === null || hasText(event, text.toLowerCase(), run)) return true;
  return words().toLowerCase().includes(text.toLowerCase());
}

/** Returns false if the filter hides every event of a kind that has no cause and is no failure, such as every breach. */
export function mayShowUneventful(
  filter: EventFilter | null,
  kind: 'breach' | 'recovered' | 'ping' | 'withhold' | 'interval',
): boolean {
  if (filter === null) return true;
  const { by, isFailed, isUncertain, receiver, what } = filter;
  if (by !== null || isFailed || isUncertain || what?.has(kind) === false) return false;
  return receiver === null || kind === 'withhold';
}

function concerns(event: TimelineEvent, receiver: string): boolean {
  if (event.what === 'dropped') return event.receiver === receiver;
  if (event.what === 'definition') return hasIntegrations(event.kind) && event.name === receiver;
  if (event.what === 'step') return event.reached.some(({ name }) => name === receiver);
  if (event.what === 'page' || event.what === 'close') return event.to === receiver;
  if (event.what === 'override' || event.what === 'cancel') return event.people.includes(receiver);
  if ('fingerprint' in event && 'author' in event) return event.author === receiver;
  if (!('integration' in event)) return false;
  return event.integration === receiver || receiverOf(event.integration) === receiver;
}

function causesOf(event: TimelineEvent): readonly string[] {
  if ('muted' in event) return event.muted.flatMap(({ by }) => by);
  if (event.what === 'silence' || event.what === 'expired') return [`silence:${event.id}`];
  return 'cause' in event && event.cause !== undefined ? [event.cause] : [];
}

/**
 * Returns whether a recorded cause matches `by`. `by` is a kind of cause, or the beginning of a whole cause, so a
 * prefix of an id is enough.
 */
function isCause(recorded: string, by: string): boolean {
  return by.includes(':') ? recorded.startsWith(by) : recorded.split(':', 1)[0] === by;
}

/** Causes for which a notification is replaced although nothing has failed. */
const NO_FAILURES: readonly Cause[] = [
  'newer decision',
  'escalation ended',
  'escalation paused',
  'off call',
];

function hasFailed(event: TimelineEvent): boolean {
  if (event.what === 'outcome') return event.result !== 'delivered';
  if (event.what === 'lonePage') return !['delivered', 'accepted'].includes(event.result);
  if (event.what === 'dropped') return true;
  return event.what === 'replaced' && !NO_FAILURES.includes(event.cause);
}

function mayBeDuplicate(event: TimelineEvent): boolean {
  return event.what === 'outcome' || event.what === 'lonePage'
    ? event.result === 'unknown'
    : event.what === 'attempt' && event.possibleDuplicate;
}

function hasText(event: TimelineEvent, word: string, run: TimelineSource): boolean {
  const has = (text: string): boolean => text.toLowerCase().includes(word);
  if (has(whoText(event)) || has(detailText(event))) return true;
  if (!('firing' in event)) return false;
  return alertsOf(event).some((fingerprint) => {
    const labels = run.labelsOf(fingerprint) ?? [];
    return [...labelPairs(labels)].some(([, value]) => has(value));
  });
}
