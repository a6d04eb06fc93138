/** Gives a person the messages that are not pages: shift notices and resolutions. */

import { durationText, MINUTE_MS } from '#base/lib/time/durations.ts';
import { sendsMessages } from '#fold/alerting/notifications/notices.ts';
import { METHODS, type Method, type Person } from '../account.ts';
import { notesAbout, subjectOf, type AddNote, type Note } from '../notes.ts';
import { acceptedDuration } from './acceptance.ts';
import { PHONE_METHODS, WORDS, type Channel } from './notification-rules.ts';
import { isCall } from './person-template.ts';

/** Replaces a reminder at the very start of a shift, because Tocsin sends no notice once the shift has begun. */
const JUST_BEFORE_MS = 5 * MINUTE_MS;

/** The channels on which a notice makes no sound. */
const SILENT_LIST = /^(?:ntfy|pushover|telegram)_configs$/;

interface Noticed {
  readonly channels: readonly Channel[];
  /** The value of the person's key `shift_notice`. */
  readonly shiftNotice?: string;
}

export function withNotices(
  person: Person,
  channels: readonly Channel[],
  { hasLowUrgency, notes }: { readonly hasLowUrgency: boolean; readonly notes: Note[] },
): Noticed {
  if (channels.length === 0) return { channels };
  const note = notesAbout(notes, subjectOf('person', person));
  return withShiftNotice(person, withResolutions(person, channels, note), hasLowUrgency, note);
}

function withResolutions(
  { resolutionMethods: wanted = [] }: Person,
  channels: readonly Channel[],
  note: AddNote,
): readonly Channel[] {
  const all = channels.map((channel) =>
    wanted.includes(channel.method) && !isCall(channel.template)
      ? {
          ...channel,
          settings: {
            ...channel.settings,
            send_resolved: channel.settings['send_resolved'] ?? true,
          },
        }
      : channel,
  );
  const lost = wanted.filter(
    (method) =>
      !all.some((each) => each.method === method && each.settings['send_resolved'] === true),
  );
  if (lost.length > 0) note('dropped', TEXTS.noResolution, wordsFor(lost));
  return all;
}

function withShiftNotice(
  { shiftReminders: reminders = [] }: Person,
  given: readonly Channel[],
  hasLowUrgency: boolean,
  note: AddNote,
): Noticed {
  if (reminders.length === 0) return { channels: given };
  const wanted = reminders.map(({ method }) => method);
  const mayRing = wanted.some((method) => PHONE_METHODS.includes(method));
  const disturbs = ({ method, template }: Channel): boolean =>
    !mayRing && PHONE_METHODS.includes(method) && !SILENT_LIST.test(template.list);
  // `urgency: high` keeps notices off a channel. But a policy of low urgency would then lose the channel too.
  const channels = given.map((channel): Channel =>
    !hasLowUrgency && disturbs(channel) && takesNotices(channel)
      ? { urgency: 'high', ...channel }
      : channel,
  );
  // A node chooses the channels of a notice in the same way, in `quietIntegrations`.
  const usable = channels.filter(takesNotices);
  const calm = usable.filter(({ urgency }) => urgency !== 'high');
  const used = calm.length > 0 ? calm : usable;
  if (used.length === 0 || used.some(disturbs)) {
    note('dropped', TEXTS.noNotice);
    return { channels: given };
  }
  const here = wordsFor(used.map(({ method }) => method));
  const before = wordsFor(wanted);
  if (here !== before) note('approximated', TEXTS.otherMethods, `${here} in place of ${before}`);
  const times = new Set(
    reminders.map(({ aheadMs }) => acceptedDuration(aheadMs) || JUST_BEFORE_MS),
  );
  if (times.size > 1) note('approximated', TEXTS.earliest);
  return { channels, shiftNotice: durationText(Math.max(...times)) };
}

function takesNotices({ afterMs, template }: Channel): boolean {
  return (
    afterMs === 0 && !isCall(template) && sendsMessages(template.list.replace(/_configs$/, ''))
  );
}

function wordsFor(methods: readonly Method[]): string {
  return METHODS.filter((method) => methods.includes(method))
    .map((method) => WORDS[method])
    .join(' and ');
}

const TEXTS = {
  noResolution:
    'A rule for closed alerts is left out, because the person has no channel of the rule\'s method that sends resolutions. To tell the person on another channel, give that channel "send_resolved: true". Channels of ntfy, Pushover and Telegram send resolutions by default.',
  noNotice:
    'The person gets no shift notices, because they would reach no channel, or would make the phone ring although the vendor\'s reminders did not. Give the person "shift_notice", and a channel such as e-mail. A notice skips channels with "urgency: high" if the person has another channel.',
  otherMethods:
    "A shift notice uses other methods than the vendor's reminder, because it goes to the person's first channels. A notice is never a call, and makes no sound in ntfy, Pushover or Telegram.",
  earliest:
    'The vendor sends several reminders before a shift. Tocsin sends only the earliest reminder.',
};
