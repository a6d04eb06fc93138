/**
 * Reads OnCall's users and their notification rules.
 *
 * A user has two sets of rules, default and important, and each step of a chain chooses a set. Both sets page, so they
 * are not Tocsin's two urgencies. A person gets the rules of each set that some step uses for that person.
 */

import { SECOND_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Member, Method, NotificationRule, Person, Shift } from '../account.ts';
import { noteFields } from '../fields.ts';
import { notesAbout, type Note } from '../notes.ts';
import type { Source } from '../vendor.ts';
import {
  inOrderBy,
  listIfAllowed,
  PERSONAL_RULE,
  type ApiPersonalRule,
  type ApiUser,
} from './api.ts';

/** The ids of the users whom some step pages by their default rules, and by their important rules. */
export type RuleSets = Readonly<Record<'default' | 'important', ReadonlySet<string>>>;

const METHOD_OF_TYPE = new Map<string, Method>([
  ['notify_by_email', 'email'],
  ['notify_by_sms', 'sms'],
  ['notify_by_phone_call', 'call'],
  ['notify_by_mobile_app', 'app'],
  ['notify_by_mobile_app_critical', 'app'],
  ['notify_by_slack', 'chat'],
  ['notify_by_telegram', 'chat'],
  ['notify_by_msteams', 'chat'],
  ['notify_by_mattermost', 'chat'],
]);

function nameOf({ email, id, name, username }: ApiUser): string {
  return name || username || email || id;
}

/** Names users by their ids. OnCall leaves the id of a deleted user in rotations, overrides and steps. */
export class Members {
  readonly #existing: ReadonlyMap<string, string>;
  readonly #fromShifts = new Map<string, string>();

  constructor(users: readonly ApiUser[]) {
    this.#existing = new Map(users.map((user) => [user.id, nameOf(user)]));
  }

  /** Whether the user exists. */
  has(id: string): boolean {
    return this.#existing.has(id);
  }

  get(id: string): Member {
    const name = this.#existing.get(id) ?? this.#fromShifts.get(id);
    return { id, name: name ?? `the deleted user with the id ${id}` };
  }

  /** Remembers the names in computed shifts, which may be the only trace of a deleted user. An empty name is ignored. */
  learnFrom(shifts: readonly Shift[]): void {
    for (const { id, name } of shifts.flatMap(({ people }) => people))
      if (name !== '') this.#fromShifts.set(id, name);
  }
}

export async function readPeople(
  source: Source,
  users: readonly ApiUser[],
  ruleSets: RuleSets,
  notes: Note[],
): Promise<readonly Person[]> {
  const all = await listIfAllowed(source, PERSONAL_RULE, '/api/v1/personal_notification_rules/');
  if (all === null) {
    const text =
      "The token may not read how people are notified, so everybody is imported as if they had chosen e-mail. Import again with an admin's token, or add their channels by hand.";
    notes.push({ level: 'action', text, subject: null });
  }
  notes.push({
    level: 'dropped',
    text: 'OnCall does not reveal who gets reminders of shifts and swaps in its app, so nobody gets shift notices. To remind a person, give the person a key such as "shift_notice: 12h".',
    subject: null,
  });
  const byUser = inOrderBy(all ?? [], (rule) => rule.user_id);
  return users.map((user) => {
    const slackId = [user.slack].flat()[0]?.user_id;
    return {
      id: user.id,
      name: nameOf(user),
      login: user.username || user.email || user.id,
      email: user.email || null,
      ...(slackId ? { slackId } : {}),
      rules: rulesOf(user, byUser.get(user.id) ?? [], ruleSets, notes),
    };
  });
}

function rulesOf(
  user: ApiUser,
  own: readonly ApiPersonalRule[],
  ruleSets: RuleSets,
  notes: Note[],
): readonly NotificationRule[] {
  const note = notesAbout(notes, { kind: 'person', id: user.id, name: nameOf(user) });
  noteFields(note, user, ...own);
  const rule = (method: Method, afterMs: number): NotificationRule => ({
    method,
    address: method === 'email' ? user.email || null : null,
    afterMs,
  });
  const unknown = new Set<string>();
  const rulesOfSet = (isImportant: boolean): readonly NotificationRule[] => {
    const rules: NotificationRule[] = [];
    let afterMs = 0;
    for (const { duration, important, type } of own) {
      if ((important ?? false) !== isImportant || !type) continue;
      const method = METHOD_OF_TYPE.get(type);
      if (type === 'wait') afterMs += (duration ?? 0) * SECOND_MS;
      else if (method === undefined) unknown.add(type);
      else rules.push(rule(method, afterMs));
    }
    // OnCall sends an e-mail to a user who has no rule.
    return rules.length > 0 ? rules : [rule('email', 0)];
  };
  const isImportant = ruleSets.important.has(user.id);
  const sets = [
    ...(ruleSets.default.has(user.id) || !isImportant ? [rulesOfSet(false)] : []),
    ...(isImportant ? [rulesOfSet(true)] : []),
  ];
  const rules = uniqueBy(sets.flat(), ({ afterMs, method }) => `${method} ${afterMs}`);
  if (sets.length > 1 && JSON.stringify(sets[0]) !== JSON.stringify(sets[1]))
    note(
      'approximated',
      'In OnCall, some steps use the default notification rules of a person, and other steps use the important rules. In Tocsin, every page uses both sets of rules.',
    );
  if (unknown.size > 0)
    note(
      'action',
      'A notification rule is of a kind that the import does not know, so it is left out. Add a channel in its place.',
      [...unknown].join(', '),
    );
  return rules.sort((a, b) => a.afterMs - b.afterMs);
}
