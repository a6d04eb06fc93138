/** Small accounts for the tests of the writer. Each function fills in whatever a test does not care about. */

import { createHash } from 'node:crypto';
import { problemText } from '../../../../../src/io/config/problems.ts';
import type {
  Account,
  Heartbeat,
  Intake,
  Method,
  NotificationRule,
  Person,
  Policy,
  Schedule,
  Step,
  Target,
} from '../../../../../src/io/tools/importer/account.ts';
import type { Conversion } from '../../../../../src/io/tools/importer/conversion.ts';
import type { NoteLevel } from '../../../../../src/io/tools/importer/notes.ts';
import { convert } from '../../../../../src/io/tools/importer/write/convert.ts';
import {
  readPersonTemplate,
  type PersonTemplate,
} from '../../../../../src/io/tools/importer/write/person-template.ts';

export const MINUTE = 60_000;
const WEEK = 7 * 24 * 60 * MINUTE;
export const FETCHED_AT = Date.parse('2027-01-04T09:00:00Z');
export const PHONE = '+15005550009';

/** The keys of a Twilio channel, apart from `to` and `type`. */
export const TWILIO = {
  account_sid: `AC${'0'.repeat(32)}`,
  auth_token: 'token',
  from: '+15005550006',
};

export function person(id: string, more: Partial<Person> = {}): Person {
  const email = `${id}@example.com`;
  return { id, name: id, login: email, email, rules: [rule('email')], ...more };
}

export function rule(method: Method, minutes = 0, urgency?: 'high' | 'low'): NotificationRule {
  const address = method === 'sms' || method === 'call' ? PHONE : null;
  return { method, address, afterMs: minutes * MINUTE, ...(urgency && { urgency }) };
}

/** Returns a schedule in which the people take turns each week, with the vendor's shifts for four weeks. */
export function schedule(id: string, people: readonly string[], name = id): Schedule {
  const turns = people.map((each) => [{ id: each, name: each }]);
  const shifts = [0, 1, 2, 3].map((week) => ({
    from: FETCHED_AT + week * WEEK,
    to: FETCHED_AT + (week + 1) * WEEK,
    people: turns[week % turns.length] ?? [],
  }));
  const times = { firstTurnAt: FETCHED_AT, turnMs: WEEK, from: FETCHED_AT, to: null };
  return {
    id,
    name,
    zone: 'UTC',
    rotations: turns.length === 0 ? [] : [{ turns, ...times, together: false }],
    computed: { range: { from: FETCHED_AT, to: FETCHED_AT + 4 * WEEK }, shifts },
    overrides: [],
  };
}

/** A string among `targets` is the id of a person. */
export function step(targets: readonly (string | Target)[], minutes: number | null): Step {
  return {
    targets: targets.map((id) => (typeof id === 'string' ? { kind: 'person', id, name: id } : id)),
    waitMs: minutes === null ? null : minutes * MINUTE,
  };
}

export function policy(id: string, steps: readonly Step[], more: Partial<Policy> = {}): Policy {
  return { id, name: id, firstDelayMs: 0, steps, rounds: null, urgency: 'high', ...more };
}

export function intake(id: string, more: Partial<Intake> = {}): Intake {
  return {
    id,
    name: id,
    tool: 'Zabbix',
    key: `old-key-0123456789-${id}`,
    oldUrl: 'https://oncall.example.com/integrations/v1/webhook/KEY/',
    path: '/integrations/v1/webhook/KEY/',
    routes: [{ conditions: [], policy: 'urgent' }],
    ...more,
  };
}

export function heartbeat(id: string, more: Partial<Heartbeat> = {}): Heartbeat {
  const routes = [{ conditions: [], policy: 'urgent' }];
  return { id, name: id, intervalMs: 10 * MINUTE, routes, ...more };
}

export function secretFor(kind: string, id: string): string {
  return createHash('sha256').update(`${kind} ${id}`).digest('hex').slice(0, 32);
}

export function templateOf(text: string): PersonTemplate {
  const read = readPersonTemplate(text, 'person.yml');
  if (!read.ok) throw new Error(read.problems.map(problemText).join('\n'));
  return read.template;
}

export function accountOf(parts: Partial<Account>): Account {
  return {
    people: [],
    schedules: [],
    policies: [],
    heartbeats: [],
    intakes: [],
    notes: [],
    ...parts,
  };
}

/** Converts an account. `template` is the content of a person template. */
export function converted(parts: Partial<Account>, template?: object): Conversion {
  const read = template === undefined ? null : templateOf(JSON.stringify(template));
  return convert(accountOf(parts), { template: read, secretFor });
}

/** Returns `ID` or `ID: DETAIL` for each note of the level whose text has the words. */
export function noted({ notes }: Conversion, level: NoteLevel, words: string): readonly string[] {
  return notes
    .filter((note) => note.level === level && note.text.includes(words))
    .map(({ detail, subject }) => [subject?.id, detail].filter(Boolean).join(': '));
}
