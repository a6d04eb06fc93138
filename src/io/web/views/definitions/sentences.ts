/** Describes receivers, people, schedules, policies and time intervals in words. No function here returns a secret. */

import { capitalized } from '#base/lib/text/capitalized.ts';
import { dateText } from '#base/lib/text/date-text.ts';
import { channelTraits } from '#commands/config/channel-traits.ts';
import { namesText } from '../../core/names.ts';
import { isMap, textOf, type Definition } from './words.ts';

export function mapsOf(value: unknown): readonly Definition[] {
  return Array.isArray(value) ? value.filter(isMap) : [];
}

/** Returns the texts of a key that holds a list, or a single value. */
export function textsOf(value: unknown): readonly string[] {
  return [value ?? []].flat().map(textOf);
}

const UNITS = { s: 'second', m: 'minute', h: 'hour', d: 'day', w: 'week', y: 'year' } as const;

/** Spells out a duration such as `1h30m`. Returns '' for any other text. */
export function durationWords(text: string): string {
  if (!/^(?:\d+[smhdwy])+$/.test(text)) return '';
  return [...text.matchAll(/(\d+)(\D)/g)]
    .map(([, count, unit]) => `${count} ${UNITS[unit as 's']}${count === '1' ? '' : 's'}`)
    .join(' ');
}

/** Spells out the value of a key that holds a duration. A value that is no plain duration is returned as it is. */
export function lengthText(value: unknown): string {
  return durationWords(textOf(value)) || textOf(value);
}

/** The keys that say where a channel leads. A URL or the topic of ntfy is not among them, because it grants access. */
const DESTINATION_KEYS = ['to', 'channel', 'chat_id', 'project', 'to_user'];

export interface Channel {
  /** The key of the channel within its person or receiver, such as `email[0]`. */
  readonly key: string;
  readonly title: string;
  /** Where the channel leads and when it is used, such as `to ana@example.com` and `after 3 minutes`. */
  readonly remarks: readonly string[];
}

export function channelsOf(recipient: Definition): readonly Channel[] {
  return Object.entries(recipient).flatMap(([list, items]) => {
    const type = /^(.+)_configs$/.exec(list)?.[1];
    if (type === undefined) return [];
    return mapsOf(items).map((item, i) => {
      const [destination] = DESTINATION_KEYS.map((key) => textOf(item[key])).filter(Boolean);
      const after = lengthText(item['after']);
      const urgency = textOf(item['urgency']);
      const ofPhone = item['type'] === 'call' ? 'Call' : 'SMS';
      return {
        key: `${type}[${i}]`,
        title: type === 'twilio' ? ofPhone : (channelTraits(type)?.title ?? capitalized(type)),
        remarks: [
          destination === undefined ? '' : `to ${destination}`,
          after && `after ${after}`,
          urgency && `only for ${urgency} urgency`,
        ].filter(Boolean),
      };
    });
  });
}

/** Lists the channels of a receiver or person, such as `E-mail, Slack`. */
export function channelsText(recipient: Definition): string {
  return [...new Set(channelsOf(recipient).map(({ title }) => title))].join(', ') || 'no channel';
}

/** Describes what a receiver or person promises besides its channels: its fallback and its digest. */
export function promisesOf({ deliver_within, digest, fallback }: Definition): readonly string[] {
  return [
    textOf(fallback) &&
      `What is not delivered within ${lengthText(deliver_within)} goes to ${textOf(fallback)}.`,
    isMap(digest)
      ? `Beyond ${textOf(digest['limit'])} in ${lengthText(digest['per'])}, notifications are sent as one digest.`
      : '',
  ].filter(Boolean);
}

/** Describes the time intervals of a rotation or a subscription, such as `only during night`. Returns '' if it has none. */
export function timingText(timed: Definition): string {
  const active = textOf(timed['active_time_intervals']);
  const muted = textOf(timed['mute_time_intervals']);
  return [active && `only during ${active}`, muted && `not during ${muted}`]
    .filter(Boolean)
    .join(', ');
}

/** Describes when a rotation applies, such as `1 week each, only during night, until Mon 4 Jan 09:00`. */
export function turnsText(rotation: Definition): string {
  const end = textOf(rotation['end']);
  // The end is written in the zone of its schedule, and is shown in that zone.
  const local = Date.parse(`${end.replace(' ', 'T')}Z`);
  const parts = [
    `${lengthText(rotation['shift'])} each`,
    timingText(rotation),
    end && `until ${Number.isNaN(local) ? end : dateText(local, 'minute', Date.now())}`,
  ];
  return parts.filter(Boolean).join(', ');
}

/** Returns the sentences that follow the steps of a policy. */
export function policyRemarks({
  ack_hold,
  ack_timeout,
  steps,
  urgency,
}: Definition): readonly string[] {
  const wait = lengthText(mapsOf(steps).at(-1)?.['wait']) || 'the repeat interval of the route';
  return [
    `Without an acknowledgement, it begins again after ${wait}.`,
    urgency === 'low' ? 'Its urgency is low, so it sends only quiet messages.' : '',
    /[1-9]/.test(textOf(ack_hold))
      ? `An acknowledgement holds similar alerts for ${lengthText(ack_hold)}.`
      : '',
    /\d/.test(textOf(ack_timeout))
      ? `An acknowledged alert that still fires pages again after ${lengthText(ack_timeout)}.`
      : '',
    ack_timeout === 'never' ? 'An acknowledgement lasts until the alert resolves.' : '',
  ].filter(Boolean);
}

/** Describes each period of a time interval, such as `Monday to Friday, 09:00 to 17:00 (Europe/Berlin)`. */
export function periodsOf({ time_intervals: periods }: Definition): readonly string[] {
  const ranges = (value: unknown): string =>
    textsOf(value)
      .map((range) => range.split(':').map(capitalized).join(' to '))
      .join(' and ');
  return mapsOf(periods).map(({ days_of_month, location, months, times, weekdays, years }) => {
    const hours = mapsOf(times).map(
      ({ end_time, start_time }) => `${textOf(start_time)} to ${textOf(end_time)}`,
    );
    const ofMonths = ranges(months);
    const parts = [
      ranges(weekdays),
      ranges(days_of_month) && `day ${ranges(days_of_month)} of the month`,
      ofMonths && `in ${/^\d/.test(ofMonths) ? 'month ' : ''}${ofMonths}`,
      ranges(years) && `in ${ranges(years)}`,
      hours.join(' and '),
    ].filter(Boolean);
    if (parts.length === 0) return 'Always';
    return `${capitalized(parts.join(', '))} (${textOf(location) || 'UTC'})`;
  });
}

/** Says in one sentence who the members of a team are. */
export function membersText(team: Definition): string {
  const people = textsOf(team['people']);
  const groups = textsOf(team['groups']);
  const parts = [
    people.length > 0 && namesText(people),
    groups.length > 0 && `whoever signs in with the group ${groups.join(' or ')}`,
  ];
  return `Members: ${parts.filter(Boolean).join(', and ') || 'nobody yet'}.`;
}
