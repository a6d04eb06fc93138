/**
 * Renders and reads the form with which the page of a link acknowledges: for the usual time, for a duration, or until a
 * time of day.
 *
 * The form sends a time of day as an instant. So a form that is submitted late, or again, is refused, and does not
 * acknowledge until the same time of the next day.
 */

import { bad } from '#base/lib/parsed.ts';
import { dateText } from '#base/lib/text/date-text.ts';
import { MORNING } from '#base/lib/text/morning.ts';
import { DAY_MS, durationText, HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { instantsOf, offsetAt } from '#base/lib/time/zone.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { ackTimeoutMsOf } from '#fold/alerting/on-call/acks.ts';
import { keepsReturning } from '#fold/alerting/on-call/dips.ts';
import type { AckTerms } from '#service/actions/acknowledge.ts';
import { readInstant } from '#service/actions/posted-fields.ts';
import type { State } from '#state/state.ts';
import { existing, get } from '#state/store/table.ts';
import type { Ack } from '#state/tables/on-call/acks.ts';
import type { Query } from '../alertmanager/query.ts';
import { readTerms } from '../tocsin/acks.ts';

const DURATIONS = ['30m', '1h', '2h', '4h', '8h', '1d'];

/** The time for the person who reads the page. */
export interface ReaderClock {
  /** The wall-clock time. */
  readonly at: number;
  readonly zone: string;
}

interface FormData {
  readonly state: State;
  /** The log time. */
  readonly now: number;
  readonly clock: ReaderClock;
  readonly author: string;
  /** The fingerprints of the alerts that the page shows. */
  readonly alerts: readonly string[];
  /** False if the form can only change the reader's own acknowledgement. */
  readonly hasOpen: boolean;
  readonly own: Ack | undefined;
}

/** Renders the `main` button that acknowledges, and the `rare` controls: the other button, `commentField` and the durations. */
export function ackFields(
  { alerts, author, clock, hasOpen, now, own, state }: FormData,
  commentField: Markup,
): Readonly<Record<'main' | 'rare', Markup>> {
  const rows = alerts.map((each) => existing(state.alerts, each));
  const timeoutMs = Math.max(0, ...rows.map((each) => ackTimeoutMsOf(state, each)));
  // The default option is not the same as choosing the duration of `ack_timeout` from the list: only an explicit
  // duration survives a dip.
  const usual = `until it resolves${timeoutMs === Infinity ? '' : `, at most ${durationText(timeoutMs)}`}`;
  const hours = comingHours(clock);
  const morning = hours.find(({ text }) => text.startsWith(MORNING));
  const isMorningFirst = morning !== undefined && hasOpen && rows.some(keepsReturning);
  const usualButton = html`<button class="${hasOpen && !isMorningFirst ? 'go' : ''}">
    ${hasOpen ? `Acknowledge${author && ` as ${author}`}` : 'Save comment and duration'}
  </button>`;
  const morningButton =
    morning === undefined
      ? ''
      : html`<button class="${isMorningFirst ? 'go' : ''}" name="until" value="${morning.instant}">
          Acknowledge until ${morning.text} (${clock.zone})
        </button>`;
  const advice = html`<p>
    An alert keeps returning after it was acknowledged. An acknowledgement until a time also covers
    its returns.
  </p>`;
  // The end of one alert's acknowledgement must not spread to the other alerts.
  const isShared = alerts.every((each) => get(state.acks, each)?.expiresAt === own?.expiresAt);
  const currentEnd = isShared ? chosenEnd(own, now, clock) : null;
  const rare = html`${isMorningFirst ? '' : morningButton} ${commentField}
    <input type="hidden" name="formerComment" value="${own?.comment ?? ''}" />
    <label for="duration">Duration</label>
    <select id="duration" name="duration">
      ${currentEnd === null ? html`<option value="">${usual}</option>` : html`<option value="${currentEnd.instant}" selected>${currentEnd.text} (unchanged)</option>`}
      ${DURATIONS.map((each) => html`<option>${each}</option>`)}
      <optgroup label="Time in ${clock.zone}">
        ${hours.map(({ instant, text }) => html`<option value="${instant}">until ${text}</option>`)}
      </optgroup>
    </select>
    ${hasOpen ? html`<button>Acknowledge for this duration</button>` : usualButton}`;
  const main = html`${isMorningFirst ? [advice, morningButton] : ''} ${hasOpen ? usualButton : ''}`;
  return { main, rare };
}

/** Returns the end that a person has chosen for an acknowledgement, with words such as `until 09:00 tomorrow`, or null. */
export function chosenEnd(
  ack: Ack | undefined,
  now: number,
  clock: ReaderClock,
): Readonly<Record<'instant' | 'text', string>> | null {
  if (ack?.outlastsDips !== true) return null;
  const end = clock.at + ack.expiresAt - now;
  const text = `until ${readerTimeText(ack.expiresAt, now, clock)}`;
  return { instant: new Date(end).toISOString(), text };
}

/** Words the log time `at` by the reader's clock, to the nearest minute. `now` is the present log time. */
export function readerTimeText(at: number, now: number, clock: ReaderClock): string {
  return timeText(Math.round((clock.at + at - now) / MINUTE_MS) * MINUTE_MS, clock);
}

/** Words an instant by the reader's clock, such as `09:00 tomorrow` or `Fri 8 Jan 09:00`. */
function timeText(instant: number, { at, zone }: ReaderClock): string {
  const local = instant + offsetAt(instant, zone);
  const today = at + offsetAt(at, zone);
  const day = ['today', 'tomorrow'][Math.floor(local / DAY_MS) - Math.floor(today / DAY_MS)];
  if (day === undefined) return dateText(local, 'minute', today);
  return `${new Date(local).toISOString().slice(11, 16)} ${day}`;
}

/** Returns the next 24 full hours of the reader's clock, without an hour that the clock skips. */
function comingHours({ at, zone }: ReaderClock): readonly { instant: string; text: string }[] {
  const localNow = at + offsetAt(at, zone);
  return Array.from(
    { length: 24 },
    (_, i) => (Math.floor(localNow / HOUR_MS) + i + 1) * HOUR_MS,
  ).flatMap((local) => {
    const instant = instantsOf(local, zone).find((each) => each > at);
    if (instant === undefined) return [];
    return { instant: new Date(instant).toISOString(), text: timeText(instant, { at, zone }) };
  });
}

/** Reads the submitted form at the wall-clock time `now`. `valueOf` returns an empty string for a missing field. */
export function readAckForm(valueOf: (field: string) => string, now: number): Query<AckTerms> {
  // A person who changes only the duration keeps the comment of their acknowledgement.
  const comment = valueOf('comment').trim() || valueOf('formerComment');
  const duration = valueOf('duration').trim();
  // The list of durations also has times, and only a time has a colon.
  const until = valueOf('until').trim() || (duration.includes(':') ? duration : '');
  if (until === '') return readTerms(comment, duration || undefined);
  const end = readInstant('until', until);
  if (!end.ok) return bad('until must be a time with its zone, such as 2027-01-05T09:00:00+01:00');
  if (end.value < now + SECOND_MS) return bad('That time has passed. Choose another time.');
  return readTerms(comment, `${Math.ceil((end.value - now) / SECOND_MS)}s`);
}
