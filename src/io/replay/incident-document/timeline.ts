/**
 * Turns the events of an incident's time into its timeline, which tells each thing once. Notes have no lines, because the
 * document lists them.
 */

import { countedWithCommas } from '#base/lib/text/counted.ts';
import { numberText } from '#base/lib/text/evaluation-text.ts';
import { oneLine } from '#base/lib/text/message-words.ts';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { singular } from '#commands/config/definitions.ts';
import { labelValue, type Labels } from '#commands/labels.ts';
import { alertName, causeName, mutedPhrase } from '#service/queries/wording/names.ts';
import { bySuffix } from '#service/queries/wording/sentences.ts';
import type { AlertingState } from '#state/state.ts';
import type { Incident } from '../incidents/incident.ts';
import type { Member, Members } from '../incidents/members.ts';
import type { Annex } from '../journal/annexes.ts';
import { sectionsOf } from '../reader/question.ts';
import { continuesFiring } from '../timeline/events/alerts.ts';
import { changesText } from '../timeline/events/config.ts';
import { passedOverText } from '../timeline/passed-over-steps.ts';
import {
  alertsOf,
  briefText,
  definitionOf,
  EVENT_KINDS,
  mergeKeyOf,
  sentenceOf,
  type EventOf,
  type TimelineEvent,
} from '../timeline/timeline-event.ts';
import { Answers } from './answers.ts';
import { Lines, type Line, type Told } from './lines.ts';
import { MessageLines } from './message-lines.ts';

/** The sections of the journal that the timeline needs. */
export const TIMELINE_SECTIONS = sectionsOf(
  [
    ...EVENT_KINDS.filter((what) => definitionOf({ what }).lineKind !== undefined),
    ...([
      'notify',
      'withhold',
      'accepted',
      'outcome',
      'config',
      'definition',
      'leader',
      'lonePage',
    ] as const),
  ],
  ['repeats', 'routine.sample', 'routine.withhold'],
);

/** An alert flaps if it fires this often in one incident. Its ends and returns then share one line. */
const FLAP_FIRINGS_MIN = 3;
/** The most alerts whose labels are remembered. Beyond this number, an inhibiting alert is named by its fingerprint. */
const OTHERS_MAX = 20_000;
/** The most characters of a sentence. It may quote the comment of a silence, or a change of the configuration. */
const SENTENCE_MAX = 300;

/** The kinds of lines that change who has the incident. A page after such a line is news. */
const TURNS: ReadonlySet<string | undefined> = new Set(['acknowledged', 'escalation', 'silence']);

export class IncidentTimeline {
  readonly lines = new Lines();
  readonly messages: MessageLines;
  readonly answers = new Answers();
  readonly #members: Members;
  readonly #endedAt: number;
  /** The names of the checks, policies, schedules and people of the incident. Only their changes get a line. */
  readonly #names: ReadonlySet<string>;
  /** The silences that have a line, as a decision names them. */
  readonly #silences = new Set<string>();
  /** The labels of the alerts that have lately fired, by fingerprint. They name the alerts that inhibit a member. */
  readonly #others = new Map<string, Labels>();
  /** For each muted alert, by fingerprint: the group in which it is muted, and the kind of the line that says so. */
  readonly #muted = new Map<string, Readonly<Record<'group' | 'kind', string>>>();
  /** The latest line about a hold. */
  #held: Line | undefined;
  /** How often the flapping alerts have fired again. */
  #returns = 0;

  constructor({ end, firings }: Incident, members: Members) {
    [this.#members, this.#endedAt] = [members, end?.at ?? Infinity];
    this.messages = new MessageLines(this.lines, members, this.#endedAt);
    const names = new Set<string>();
    for (const { labels, policies } of firings)
      for (const name of [labelValue(labels, 'alertname'), ...policies]) names.add(name);
    for (const { person, schedule = '' } of new Set(firings.flatMap(({ pages }) => pages)))
      names.add(person).add(schedule);
    names.delete('');
    this.#names = names;
  }

  /** Takes the firing of any alert, also from before the incident. */
  rememberAlert({ fingerprint, labels }: EventOf<'firing'>): void {
    if (this.#others.size < OTHERS_MAX) this.#others.set(fingerprint, labels);
  }

  /** `state` has at least the configuration, unless it is null. */
  take(event: TimelineEvent, annex: Annex | undefined, state: AlertingState | null): void {
    switch (event.what) {
      case 'accepted':
      case 'outcome':
        return this.messages.takeDelivery(event, annex?.page, state);
      case 'notify':
      case 'withhold':
        this.messages.takeDecision(event);
        return this.#takeMuted(event, state);
      case 'step':
        return this.#takeStep(event);
      case 'config':
      case 'definition':
        return this.#takeChange(event);
      case 'noted':
        return;
      default:
        for (const member of this.#membersOf(event)) this.#takeOfMember(event, member);
    }
  }

  /** Returns the members in whose history the event has a line. */
  #membersOf(event: TimelineEvent): readonly Member[] {
    const definition = definitionOf(event);
    if (definition.lineKind === undefined) return [];
    if (!('isAbout' in definition)) return this.#members.among(alertsOf(event), event.at);
    if (event.at > this.#endedAt) return [];
    return this.#members.all.filter(({ latest: { labels } }) =>
      definition.isAbout?.(event, {
        labels,
        check: labelValue(labels, 'alertname'),
        needsReadings: false,
      }),
    );
  }

  #takeOfMember(event: TimelineEvent, member: Member): void {
    const { at, what } = event;
    if (what === 'escalate') this.answers.add('escalated', event, member);
    if (what === 'reassigned') this.answers.add('reassigned', event, member);
    if (['firing', 'unack', 'reassigned', 'rerouted'].includes(what))
      this.answers.reopen(member, at);
    if (what === 'silence') this.#silences.add(`silence:${event.id}`);
    if (what === 'firing') this.#takeFiring(event, member);
    else if (what === 'resolved') this.#takeEnd(event, member);
    else if (what === 'ack') this.#takeAck(event, member);
    else this.#tellEvent(event, member);
  }

  /** Adds the event's own sentence, and returns its line. A sentence that is only a detail gets no line. */
  #tellEvent(
    event: TimelineEvent,
    member: Member,
    { isAgain = false, reading = '' } = {},
  ): Line | undefined {
    if (sentenceOf(event).isDetail) return undefined;
    const text = ({ members }: Line): string => {
      if (members.size === 0) return '';
      const name = this.#members.name(members);
      const isPlural = members.size > 1;
      const sentence = briefText(event, { name, isPlural, isAgain, state: null });
      const suffix = sentence.includes(name) ? '' : this.#members.suffix(members);
      return oneLine(sentence, SENTENCE_MAX) + (isPlural ? '' : reading) + suffix;
    };
    let merging: Told['merging'] = TURNS.has(definitionOf(event).lineKind) ? 'turn' : 'burst';
    if (event.what === 'ack' && event.isHeld) merging = 'repeat';
    return this.lines.add(event, {
      kind: `${isAgain} ${mergeKeyOf(event)}`,
      merging,
      members: [member],
      text,
    });
  }

  /** Adds a line whose sentence names its alerts. `sentence` gets that name, and the number of these alerts. */
  #tell(
    event: Pick<Line, 'at' | 'what'>,
    told: Omit<Told, 'text'>,
    sentence: (name: string, count: number) => string,
  ): Line {
    const text = ({ members }: Line): string =>
      members.size === 0 ? '' : sentence(this.#members.name(members), members.size);
    return this.lines.add(event, { ...told, text });
  }

  #takeFiring(event: EventOf<'firing'>, member: Member): void {
    const { at, value } = event;
    const isEdit = continuesFiring(event);
    const isAgain = at > member.first.seenAt && !isEdit;
    if (isAgain && member.firings >= FLAP_FIRINGS_MIN) {
      this.#returns++;
      return this.#tellFlap(at, member);
    }
    const reading = value === null || isEdit ? '' : `, at a value of ${numberText(value)}`;
    this.#tellEvent(event, member, { isAgain, reading });
  }

  #tellFlap(at: number, member: Member): void {
    this.#tell(
      { at, what: 'flapped' },
      { kind: '', merging: 'always', members: [member] },
      (name, count) =>
        `${name} flapped: ${count > 1 ? 'they' : 'it'} ended and fired again ${countedWithCommas(this.#returns, 'time')}`,
    );
  }

  #takeEnd(event: EventOf<'resolved'>, member: Member): void {
    const { at, cause, closedBy } = event;
    const isLast = at >= (member.latest.end?.at ?? Infinity);
    // The successor's line tells of an edit, and the `close` event tells of the end of a page by hand.
    if ((cause === 'replaced' && !isLast) || (cause === 'closed' && closedBy === undefined)) return;
    if (!isLast && member.firings >= FLAP_FIRINGS_MIN) return this.#tellFlap(at, member);
    this.#tellEvent(event, member);
  }

  #takeAck(event: EventOf<'ack'>, member: Member): void {
    const { at, isHeld, isRestored } = event;
    if (isRestored) return;
    if (!isHeld) this.answers.add('acknowledged', event, member);
    // The document lists the comment among its notes. And if the acknowledgement has expired, that has its own line.
    const line = this.#tellEvent({ ...event, comment: '', expiresAt: 0 }, member);
    // A client acknowledges a storm in several requests. The first request then holds the alerts of the later requests.
    if (isHeld) this.#held = line;
    else if (this.#held && at - this.#held.until < MINUTE_MS) this.#held.members.delete(member);
  }

  /** The lines of pages name their steps. So a step gets a line only for the people whom it has passed over. */
  #takeStep(event: EventOf<'step'>): void {
    if (this.#members.among(event.alerts, event.at).length === 0) return;
    this.messages.takeStep(event);
    for (const sentence of (event.passedOver ?? []).map(passedOverText))
      this.lines.add(event, {
        kind: sentence,
        merging: 'always',
        isTrouble: true,
        text: () => sentence,
      });
  }

  /** Tells what has muted the alerts, unless that is a silence whose creation has a line. */
  #takeMuted(event: EventOf<'notify' | 'withhold'>, state: AlertingState | null): void {
    const { at, firing, group, muted } = event;
    // The line ends when its alert is no longer muted. Otherwise two short inhibitions would read as one long inhibition.
    for (const fingerprint of firing) {
      const earlier = this.#muted.get(fingerprint);
      if (earlier?.group !== group) continue;
      this.lines.end('muted', earlier.kind);
      this.#muted.delete(fingerprint);
    }
    const phrases = new Map<string, string>();
    for (const { by, fingerprint } of muted) {
      const members = this.#members.among([fingerprint], at);
      const causes = by.filter((cause) => !this.#silences.has(cause));
      if (members.length === 0 || causes.length === 0 || at > this.#endedAt) continue;
      const kind = causes.join();
      const phrase =
        phrases.get(kind) ??
        oneLine(mutedPhrase(causes.map((each) => this.#causeName(each, state))), SENTENCE_MAX);
      phrases.set(kind, phrase);
      this.#muted.set(fingerprint, { group, kind });
      this.#tell(
        { at, what: 'muted' },
        { kind, merging: 'always', members },
        (name, count) => `${name} ${count > 1 ? 'were' : 'was'} ${phrase}`,
      );
    }
  }

  #causeName(cause: string, state: AlertingState | null): string {
    const labels = this.#others.get(cause.replace(/^inhibited:/, ''));
    return labels === undefined ? causeName(cause, state) : `inhibited by ${alertName(labels)}`;
  }

  #takeChange(event: EventOf<'config' | 'definition'>): void {
    const sentence = event.at > this.#endedAt ? '' : oneLine(this.#changeText(event), SENTENCE_MAX);
    if (sentence !== '')
      this.lines.add(event, { kind: sentence, merging: 'burst', text: () => sentence });
  }

  /** Returns an empty text if the change concerns neither the routing nor a name of the incident. */
  #changeText(event: EventOf<'config' | 'definition'>): string {
    const by = bySuffix(event.actor);
    if (event.what === 'definition') {
      const { change, changes, kind, name } = event;
      if (!this.#names.has(name) && kind !== 'subscriptions') return '';
      const details =
        changes === null ? `${singular(kind)} ${name} was ${change}` : changesText(changes, '');
      return details && `the configuration was changed${by}: ${details}`;
    }
    const changes = (event.changes ?? []).filter(
      (change) =>
        /^(route|inhibit|subscription)/.test(change) ||
        change.split(/:? /).some((word) => this.#names.has(word)),
    );
    return changes.length === 0
      ? ''
      : `the configuration was reloaded${by}: ${changesText(changes)}`;
  }
}
