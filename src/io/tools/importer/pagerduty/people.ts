/** Reads PagerDuty's users, with their contact methods and notification rules. */

import { z } from 'zod';
import { MINUTE_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Method, NotificationRule, Person, ShiftReminder } from '../account.ts';
import { noteFields } from '../fields.ts';
import { notesAbout } from '../notes.ts';
import * as api from './api.ts';

const contactMethod = api.auditedItem(
  'a contact method',
  api.reference.extend({
    address: api.text,
    country_code: z.union([z.number(), z.string()]).nullish(),
    blacklisted: z.boolean().nullish(),
  }),
  'label send_short_email send_html_email device_type sounds',
);

const notificationRule = api.auditedItem(
  'a notification rule',
  z.object({
    start_delay_in_minutes: api.number,
    urgency: api.text,
    contact_method: contactMethod.nullish(),
  }),
);

const handoffRules = z.object({
  oncall_handoff_notification_rules: api.listOf(
    api.auditedItem(
      'a handoff notification rule',
      z.object({
        notify_advance_in_minutes: api.number,
        handoff_type: api.text,
        contact_method: contactMethod.nullish(),
      }),
    ),
  ),
});

const user = api.auditedItem(
  'a user',
  api.reference.extend({
    email: api.text,
    role: api.text,
    teams: api.teams,
    contact_methods: api.listOf(contactMethod),
    notification_rules: z.array(notificationRule).nullish(),
  }),
  `time_zone locale color avatar_url job_title billed license invitation_sent created_via_sso
  coordinated_incidents http_cal_url web_cal_url`,
);

type User = z.infer<typeof user>;

/** The method for the first word of the type of a contact method. */
const METHODS = new Map<string, Method>([
  ['email', 'email'],
  ['sms', 'sms'],
  ['phone', 'call'],
  ['push', 'app'],
  ['slack', 'chat'],
  ['whatsapp', 'chat'],
]);

export async function readUsers(reading: api.Reading): Promise<readonly User[]> {
  const query = { 'include[]': ['contact_methods', 'notification_rules'] };
  const list = { path: '/users', field: 'users', item: user, query };
  return (await api.readList(reading, list, 'required')) ?? [];
}

/** Turns users into people. `pagedIds` has the ids of the users whom a schedule or a policy names. */
export function readPeople(
  reading: api.Reading,
  users: readonly User[],
  pagedIds: ReadonlySet<string>,
): Promise<readonly Person[]> {
  const responders = users.filter((each) => {
    if (pagedIds.has(each.id) || !each.role?.startsWith('read_only')) return true;
    const text = 'Stakeholders are not imported, because PagerDuty never pages them.';
    reading.notes.push({ level: 'dropped', text, subject: { kind: 'person', ...api.named(each) } });
    return false;
  });
  reading.notes.push({
    level: 'dropped',
    text: "People's rules for status updates are not read. Neither are the handoff notification rules of people whom no schedule or policy names.",
    subject: null,
  });
  return reading.source.each(
    'Reading the notification rules of people',
    responders,
    async (each) => ({
      ...api.named(each),
      login: each.email || api.named(each).name,
      email: each.email || null,
      rules: await readRules(reading, each),
      // The reminders cost a request for each user.
      ...(pagedIds.has(each.id) && { shiftReminders: await readReminders(reading, each) }),
    }),
  );
}

async function readReminders({ source, notes }: api.Reading, of: User): Promise<ShiftReminder[]> {
  const note = notesAbout(notes, { kind: 'person', ...api.named(of) });
  const path = `${api.pathTo('/users', of)}/oncall_handoff_notification_rules`;
  const answer = await source.getIfAllowed(handoffRules, path);
  if (answer === null)
    note(
      'dropped',
      'PagerDuty did not let this token read the handoff notification rules. To remind a person of shifts, give the person "shift_notice".',
    );
  return (answer?.oncall_handoff_notification_rules ?? []).flatMap((rule) => {
    noteFields(note, rule);
    if (rule.handoff_type !== 'oncall')
      note('dropped', 'Reminders before the end of a shift are left out.');
    if (rule.handoff_type === 'offcall') return [];
    // An unknown method counts as e-mail, so that the notice makes no phone ring.
    const method = methodOf(rule.contact_method) ?? 'email';
    return [{ method, aheadMs: (rule.notify_advance_in_minutes ?? 0) * MINUTE_MS }];
  });
}

function methodOf(contact: api.Reference | null | undefined): Method | undefined {
  return METHODS.get(contact?.type?.split('_')[0] ?? '');
}

async function readRules({ source, notes }: api.Reading, of: User): Promise<NotificationRule[]> {
  const path = api.pathTo('/users', of);
  const note = notesAbout(notes, { kind: 'person', ...api.named(of) });
  const readOwn = async <T>(field: string, item: z.ZodType<T>, query = {}): Promise<T[]> => {
    const schema = z.object({ [field]: api.listOf(item) });
    const answer = await source.getIfAllowed(schema, `${path}/${field}`, query);
    const text = `PagerDuty did not let this token read how these people are notified. Check their channels, or import again with a key of the whole account.`;
    if (answer === null) note('action', text, `${path}/${field}`);
    return answer?.[field] ?? [];
  };

  let rules = of.notification_rules;
  if (!rules?.every((rule) => rule.contact_method)) {
    // This route lists the rules of one urgency only.
    const high = await readOwn('notification_rules', notificationRule, { urgency: 'high' });
    const low = await readOwn('notification_rules', notificationRule, { urgency: 'low' });
    rules = [...high, ...low.filter(({ urgency }) => urgency === 'low')];
  }
  const known = [...rules.flatMap((rule) => rule.contact_method ?? []), ...of.contact_methods];
  const expanded = (id: string) => known.find((each) => each.id === id && each.address);
  if (rules.some(({ contact_method: used }) => used && !expanded(used.id))) {
    known.push(...(await readOwn('contact_methods', contactMethod)));
  }

  noteFields(note, of, ...rules);
  const found = rules.flatMap((rule): NotificationRule[] => {
    const contact =
      rule.contact_method && (expanded(rule.contact_method.id) ?? rule.contact_method);
    const method = methodOf(contact);
    if (!contact || method === undefined) {
      const text = `These people have a notification rule with a contact method that Tocsin does not know. The rule is not imported, so check that their other channels reach them.`;
      note('action', text, contact?.type ?? 'no type');
      return [];
    }
    noteFields(note, contact);
    const address = addressOf(method, contact);
    if (contact.blacklisted) {
      const text = `PagerDuty has blocked these phone numbers, as it does after a reply of STOP. Tocsin uses the numbers, so check that they still belong to these people.`;
      note('action', text, address ?? contact.id);
    }
    const afterMs = (rule.start_delay_in_minutes ?? 0) * MINUTE_MS;
    const { urgency } = rule;
    return [
      { method, address, afterMs, ...((urgency === 'high' || urgency === 'low') && { urgency }) },
    ];
  });
  // A person with two phones that run the app has two rules which are equal here.
  return uniqueBy(found, (rule) => JSON.stringify(rule));
}

function addressOf(method: Method, contact: z.infer<typeof contactMethod>): string | null {
  const { address, country_code: country } = contact;
  if (!address || method === 'app' || method === 'chat') return null;
  if (method === 'email') return address;
  // PagerDuty's default for the country code is 1.
  return `+${`${address.startsWith('+') ? '' : (country ?? 1)}${address}`.replace(/\D/g, '')}`;
}
