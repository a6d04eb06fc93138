/**
 * The registry of all timeline events. It provides their union type, their schemas, their texts, and the functions that
 * create them.
 *
 * To add an event, define it in `events/` and list it in {@link DEFINITIONS}.
 */

import { channelSuffix } from '#commands/actor.ts';
import type { Batch, Command, CommandKind } from '#commands/command.ts';
import { fingerprint } from '#commands/labels.ts';
import type { EventTexts } from '#service/api/history.ts';
import { worded } from '#service/queries/wording/sentences.ts';
import type { Transition } from '#state/transitions.ts';
import {
  STAGES,
  type ByKind,
  type CauseText,
  type EntryContext,
  type EventDefinition,
  type EventIn,
  type Position,
  type Sentence,
  type SentenceContext,
} from './event-definition.ts';
import { actorSuffix } from './event-fields.ts';
import * as alerts from './events/alerts.ts';
import { calendarLink } from './events/calendar-links.ts';
import * as checks from './events/checks.ts';
import * as cluster from './events/cluster.ts';
import * as config from './events/config.ts';
import { connection } from './events/connections.ts';
import * as escalations from './events/escalations.ts';
import * as heartbeats from './events/heartbeats.ts';
import * as intakes from './events/intakes.ts';
import { lonePage } from './events/lone-pages.ts';
import * as monitors from './events/monitors.ts';
import * as notifications from './events/notifications.ts';
import { obstacle } from './events/obstacles.ts';
import * as onCall from './events/on-call.ts';
import * as overrides from './events/overrides.ts';
import * as recording from './events/recording.ts';
import * as rules from './events/rules.ts';
import * as senders from './events/senders.ts';
import { forget } from './events/series.ts';
import * as silences from './events/silences.ts';

/**
 * The order of this list is the order in the published schema, and the order of the events that one transition causes.
 */
const DEFINITIONS = [
  cluster.leader,
  cluster.gap,
  config.interval,
  cluster.lost,
  config.config,
  config.definition,
  cluster.admin,
  monitors.pollers,
  monitors.poll,
  connection,
  obstacle,
  silences.silence,
  silences.expired,
  overrides.override,
  calendarLink,
  forget,
  checks.breach,
  checks.recovered,
  checks.deferred,
  heartbeats.ping,
  heartbeats.overdue,
  intakes.event,
  intakes.refusal,
  senders.sender,
  senders.held,
  rules.rule,
  alerts.firing,
  alerts.resolved,
  alerts.dropped,
  onCall.ack,
  onCall.unack,
  onCall.escalate,
  onCall.noted,
  onCall.withdrawn,
  onCall.reassigned,
  onCall.page,
  escalations.step,
  escalations.paused,
  escalations.resumed,
  escalations.moved,
  escalations.stopped,
  notifications.decision,
  notifications.attempt,
  notifications.accepted,
  notifications.outcome,
  notifications.replaced,
  lonePage,
  cluster.ignored,
  recording.damage,
  recording.unreadable,
  recording.snapshot,
] as const;

/**
 * The main events that show the effect of each kind of command. A new kind of command does not compile until it is
 * listed here, with events that are in {@link DEFINITIONS}. Leave a list empty only if users have nothing to see.
 */
const EVENTS_BY_COMMAND: Readonly<Record<CommandKind, readonly (typeof DEFINITIONS)[number][]>> = {
  observe: [checks.breach, checks.recovered],
  alerts: [alerts.firing, alerts.resolved],
  refresh: [alerts.resolved],
  config: [config.config],
  define: [config.definition],
  silence: [silences.silence],
  expireSilence: [silences.expired],
  flush: [notifications.decision, escalations.step],
  digest: [notifications.decision],
  scheduleReview: [notifications.decision, alerts.firing, alerts.resolved],
  attempt: [notifications.attempt],
  outcome: [notifications.accepted, notifications.outcome],
  lead: [cluster.leader, cluster.gap],
  admin: [cluster.admin],
  invite: [cluster.admin],
  password: [cluster.admin],
  role: [cluster.admin],
  token: [cluster.admin],
  revokeToken: [cluster.admin],
  forgetSeries: [forget, alerts.resolved],
  lost: [cluster.lost],
  lonePages: [lonePage],
  ack: [onCall.ack],
  unack: [onCall.unack],
  escalate: [onCall.escalate],
  note: [onCall.noted],
  lateNote: [onCall.noted],
  withdrawNote: [onCall.withdrawn],
  reassign: [onCall.reassigned],
  page: [onCall.page],
  closePage: [onCall.page],
  override: [overrides.override],
  cancelOverride: [overrides.override],
  calendarLink: [calendarLink],
  revokeCalendarLink: [calendarLink],
  ping: [heartbeats.ping],
  intake: [intakes.event, intakes.refusal],
  sender: [senders.sender],
  takeOver: [checks.breach],
  pollers: [monitors.pollers],
  polls: [monitors.poll],
  troubles: [alerts.firing, alerts.resolved],
  connections: [connection],
  obstacle: [obstacle],
  evaluation: [rules.rule, checks.breach],
  // These commands are the bookkeeping of the cluster, and have no event of their own.
  clock: [],
  member: [],
  forgetMember: [],
  request: [],
  reducers: [],
  imported: [],
  issueCode: [],
  tryCode: [],
  linkKey: [],
  answer: [],
  edited: [],
  signIn: [],
  signOut: [],
  schedule: [],
  room: [],
};

/** One line of the timeline. The table shows only some of its fields, and the JSON has all fields. */
export type TimelineEvent = EventIn<(typeof DEFINITIONS)[number]>;

export type EventKind = TimelineEvent['what'];

export type EventOf<What extends EventKind> = TimelineEvent & { readonly what: What };

type Definition = EventDefinition<TimelineEvent>;

const ALL: readonly Definition[] = DEFINITIONS;

const BY_KIND = Object.fromEntries(
  ALL.flatMap((definition) => definition.kinds.map((kind) => [kind, definition])),
) as Readonly<Record<EventKind, Definition>>;

export function definitionOf({ what }: Pick<TimelineEvent, 'what'>): Definition {
  return BY_KIND[what];
}

/** The schema of the JSON of each kind of event. */
export const EVENT_SCHEMAS = ALL.flatMap(({ schemas }) => schemas);

/** Compares events by stage, to sort the causes in one entry before their effects. */
export function byStage(a: Pick<TimelineEvent, 'what'>, b: Pick<TimelineEvent, 'what'>): number {
  return STAGES.indexOf(definitionOf(a).stage) - STAGES.indexOf(definitionOf(b).stage);
}

/** All kinds of event, sorted by stage. */
export const EVENT_KINDS = (Object.keys(BY_KIND) as readonly EventKind[]).toSorted((a, b) =>
  byStage({ what: a }, { what: b }),
);

/** Returns the text of the column WHO/ALERT. */
export function whoText(event: TimelineEvent): string {
  return definitionOf(event).subject?.(event) ?? '';
}

/** Returns the fingerprints of the alerts that an event lists. */
export function alertsOf(event: TimelineEvent): readonly string[] {
  if ('firing' in event) return [...event.firing, ...event.resolved];
  if ('alerts' in event) return event.alerts;
  if ('fingerprint' in event) return [event.fingerprint];
  return 'labels' in event ? [fingerprint(event.labels)] : [];
}

/** Says in a person's words what has happened. An event without a sentence of its own gets its technical text. */
export function sentenceOf(
  event: TimelineEvent,
  context: SentenceContext = { state: null },
): Sentence {
  return definitionOf(event).sentence?.(event, context) ?? worded(technicalText(event));
}

/** Returns the sentence with what a person wrote, but without its details. */
export function briefText(event: TimelineEvent, context?: SentenceContext): string {
  const { note = '', shortText } = sentenceOf(event, context);
  return worded(shortText, { note }).text;
}

/** Returns the text of an event with all its ids. Without `causeText`, causes of muting are shown as they were recorded. */
export function technicalText(
  event: TimelineEvent,
  causeText: CauseText = (cause) => cause,
): string {
  const own = definitionOf(event).text?.(event, causeText);
  if (own !== undefined) return own;
  const actor = 'actor' in event ? event.actor : null;
  // If a person has answered a notification, the sentence already names that person.
  const by = actor && channelSuffix(actor) === '' ? actorSuffix(actor) : '';
  return sentenceOf(event).text + by;
}

/** Returns the text of the column DETAIL. */
export function detailText(event: TimelineEvent, causeText?: CauseText): string {
  const suffix = 'fingerprint' in event ? ` [${event.fingerprint}]` : '';
  return withUnknownEffect(event, technicalText(event, causeText) + suffix);
}

function labelOf(event: TimelineEvent): string {
  return definitionOf(event).label?.(event) ?? event.what;
}

/** Returns a key that is equal for events that say the same, even about different alerts. Such events may share a line. */
export function mergeKeyOf(event: TimelineEvent): string {
  const own = definitionOf(event).mergeKey?.(event) ?? [briefText(event)];
  return JSON.stringify([event.what, labelOf(event), ...own]);
}

/** Returns the texts of an event for `GET /history/timeline?texts=true`. */
export function textsOfEvent(event: TimelineEvent): EventTexts {
  const definition = definitionOf(event);
  return {
    subject: whoText(event),
    text: detailText(event),
    label: labelOf(event),
    shortText: withUnknownEffect(event, definition.shortText?.(event) ?? briefText(event)),
    isSentence: 'sentence' in definition && !('shortText' in definition),
    mergeKey: mergeKeyOf(event),
  };
}

export function withUnknownEffect(event: TimelineEvent, text: string): string {
  return event.effectUnknown === true ? `${text}; whether it took effect is not known` : text;
}

/**
 * Merges several tables of handlers into one function. The function calls every handler for the kind of its argument,
 * and joins their results.
 */
function mergeHandlers<Source extends { readonly kind: string }, Rest extends unknown[], Result>(
  tables: readonly (ByKind<Source, Rest, Result> | undefined)[],
): (source: Source, ...rest: Rest) => readonly Result[] {
  type Make = (source: Source, ...rest: Rest) => readonly Result[];
  const byKind = new Map<string, readonly Make[]>();
  for (const [kind, make] of tables.flatMap((table) => Object.entries(table ?? {}))) {
    byKind.set(kind, [...(byKind.get(kind) ?? []), make as Make]);
  }
  return (source, ...rest) => {
    const results: Result[] = [];
    for (const make of byKind.get(source.kind) ?? []) results.push(...make(source, ...rest));
    return results;
  };
}

/** Returns the timeline events for one transition. */
export const eventsOf = mergeHandlers<Transition, [Position, EntryContext], TimelineEvent>(
  ALL.map(({ fromTransition }) => fromTransition),
);

const COMMAND_EVENTS: readonly Definition[] = [...new Set(Object.values(EVENTS_BY_COMMAND).flat())];

const uncertainEventsOf = mergeHandlers<Command, [Position, readonly Command[]], TimelineEvent>(
  COMMAND_EVENTS.map(({ fromCommand }) => fromCommand),
);

const certainTransitionsOf = mergeHandlers<Command, [number], Transition>(
  COMMAND_EVENTS.map(({ alwaysEmittedBy }) => alwaysEmittedBy),
);

/**
 * Returns the events of an entry whose state is unknown, from its commands alone. Nothing is guessed: if the effect of
 * a command depends on the state, its event has `effectUnknown`.
 */
export function recordedEvents(
  index: number,
  term: number,
  { at, commands }: Batch,
): TimelineEvent[] {
  const entry = { term, before: null, after: null };
  return commands.flatMap((command) => [
    ...certainTransitionsOf(command, at).flatMap((each) => eventsOf(each, { index, at }, entry)),
    ...uncertainEventsOf(command, { index, at, effectUnknown: true }, commands),
  ]);
}
