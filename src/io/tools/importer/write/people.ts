/** Writes the people of an account, with their identities and channels. */

import { durationText } from '#base/lib/time/durations.ts';
import { membersOf, type Account, type Person, type Schedule } from '../account.ts';
import type { Definition } from '../conversion.ts';
import { notesAbout, subjectOf, type Note } from '../notes.ts';
import { PLAIN_EMAIL, usableEmail, usableSlackId, type ChannelTemplate } from './channels.ts';
import type { NameMap } from './names.ts';
import { withNotices } from './notices.ts';
import { channelsOf, emailOf, type Channel } from './notification-rules.ts';
import type { PersonTemplate } from './person-template.ts';

export interface PeopleContext {
  readonly names: NameMap;
  readonly template: PersonTemplate | null;
  readonly secretFor: (id: string, name: string) => string;
  readonly notes: Note[];
}

export interface WrittenPeople {
  readonly definitions: readonly Definition[];
  /** The names of the people who are written. A node refuses a person without a channel, so such a person is missing. */
  readonly names: NameMap;
  readonly globalKeys: readonly string[];
}

const WITHOUT_TEMPLATE: PersonTemplate = {
  email: [PLAIN_EMAIL],
  sms: [],
  call: [],
  app: [],
  chat: [],
};

export function writePeople(account: Account, context: PeopleContext): WrittenPeople {
  const { notes } = context;
  const template = context.template ?? WITHOUT_TEMPLATE;
  const hasLowUrgency = account.policies.some(({ urgency }) => urgency === 'low');
  const all = account.people.map((person) => {
    const name = context.names.get(person.id) ?? '';
    const secret = (): string => context.secretFor(person.id, name);
    const channels = channelsOf(person, { template, name, secret, hasLowUrgency, notes });
    return { person, name, ...withNotices(person, channels, { hasLowUrgency, notes }) };
  });
  const written = all.filter(({ channels }) => channels.length > 0);
  const unreachable = all
    .filter(({ channels }) => channels.length === 0)
    .map((each) => each.person);
  noteUnreachable(unreachable, account.schedules, notes);
  const people = written.map(({ person }) => person);
  const emails = uniqueIdentities(people, 'email', notes);
  const slackIds = uniqueIdentities(people, 'slack_id', notes);
  const used = new Set(written.flatMap(({ channels }) => channels.map((each) => each.template)));
  if (written.length > 1) noteSharedChannels([...used], notes);
  return {
    definitions: written.map(({ channels, name, person: { id }, shiftNotice }) => ({
      name,
      ...(emails.has(id) && { email: emails.get(id) }),
      ...(slackIds.has(id) && { slack_id: slackIds.get(id) }),
      ...(shiftNotice !== undefined && { shift_notice: shiftNotice }),
      ...listsOf(channels),
    })),
    names: new Map(written.map(({ name, person }) => [person.id, name])),
    globalKeys: [...new Set([...used].flatMap(({ globalKeys }) => globalKeys))].sort(),
  };
}

/** Returns the channels as the keys of a person, such as `email_configs`. */
function listsOf(channels: readonly Channel[]): Readonly<Record<string, readonly unknown[]>> {
  const lists: Record<string, unknown[]> = {};
  for (const { afterMs, settings, template, urgency } of channels) {
    (lists[template.list] ??= []).push({
      ...settings,
      ...(afterMs > 0 && { after: durationText(afterMs) }),
      ...(urgency !== undefined && { urgency }),
    });
  }
  return lists;
}

/**
 * Returns the value of the key `email` or `slack_id` by the person's id. These keys say who is signing in or answering.
 * So if several people have the same value, only the person who has that value as the login keeps it.
 */
function uniqueIdentities(
  people: readonly Person[],
  key: 'email' | 'slack_id',
  notes: Note[],
): ReadonlyMap<string, string> {
  const note = (person: Person, text: string, detail: string): void =>
    notesAbout(notes, subjectOf('person', person))('dropped', text, detail);
  const claims = people.flatMap((person) => {
    const given = (key === 'email' ? person.email : person.slackId) ?? '';
    const usable = key === 'email' ? usableEmail(given) : usableSlackId(given);
    if (given !== '' && usable === null) note(person, UNUSABLE[key], given);
    const value = key === 'email' ? emailOf(person) : usable;
    return value === null ? [] : [{ person, value }];
  });
  const identities = new Map<string, string>();
  for (const [lowerCase, rivals] of Map.groupBy(claims, ({ value }) => value.toLowerCase())) {
    const owners =
      rivals.length === 1
        ? rivals
        : rivals.filter(({ person }) => person.login.toLowerCase() === lowerCase);
    for (const { person, value } of rivals) {
      if (owners.length === 1 && owners[0]?.person === person) identities.set(person.id, value);
      else note(person, SHARED[key], value);
    }
  }
  return identities;
}

const UNUSABLE = {
  email: "The person's e-mail address is not usable, and is left out.",
  slack_id: "The person's Slack member id is not valid, and is left out.",
};

const SHARED = {
  email:
    'Another person has the same e-mail address, so the key "email" is left out. Tocsin does not recognise the person who signs in with that address.',
  slack_id:
    'Another person has the same Slack member id, so the key "slack_id" is left out. Tocsin does not recognise the person who presses a button in Slack.',
};

function noteUnreachable(
  people: readonly Person[],
  schedules: readonly Schedule[],
  notes: Note[],
): void {
  if (people.length === 0) return;
  const schedulesById = new Map(people.map(({ id }) => [id, new Set<string>()]));
  for (const schedule of schedules) {
    const members = [...membersOf(schedule), ...schedule.overrides.flatMap((each) => each.people)];
    for (const { id } of members) schedulesById.get(id)?.add(schedule.name);
  }
  for (const person of people) {
    const names = [...(schedulesById.get(person.id) ?? [])].sort();
    notes.push({
      level: 'action',
      text: 'The person has no channel, because the vendor reveals no usable address. So the person is not imported, and is missing from all schedules and policies. Convert again with a --person-template that has a channel for "app", or add the person by hand.',
      subject: subjectOf('person', person),
      ...(names.length > 0 && { detail: `has shifts in ${names.join(', ')}` }),
    });
  }
}

/** The channels whose destination is the phone or the mailbox of one person. */
const PERSONAL_LIST = /^(?:email|ntfy|pushover|telegram|twilio)_configs$/;

function noteSharedChannels(templates: readonly ChannelTemplate[], notes: Note[]): void {
  for (const { list, placeholders } of templates) {
    if (placeholders.length > 0 || !PERSONAL_LIST.test(list)) continue;
    notes.push({
      level: 'action',
      text: "A channel of the person template has no placeholder, so all people have the same destination in it. Write each person's own destination into the definitions.",
      subject: null,
      detail: list,
    });
  }
}
