/** Looks up what a reference in Opsgenie's answers names, and collects the notes of the translation. */

import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { uniqueBy } from '#state/store/collections.ts';
import type { Member } from '../account.ts';
import { noteFields } from '../fields.ts';
import { notesAbout, type AddNote, type Note, type Subject } from '../notes.ts';
import type { Download, Schedule, Team } from './download.ts';
import type { Reference } from './shapes.ts';

type Find<T> = (reference: Reference) => T | undefined;

export class Directory {
  readonly team: Find<Team>;
  readonly schedule: Find<Schedule>;
  readonly escalation: Find<Download['escalations'][number]>;
  readonly #user: Find<Member>;
  readonly #escalations: Download['escalations'];
  readonly #notes: Note[] = [];

  constructor({ users, teams, schedules, escalations }: Download) {
    this.team = finder(teams ?? []);
    this.schedule = finder(schedules);
    this.escalation = finder(escalations);
    this.#escalations = escalations;
    this.#user = finder(users.map(({ id, username }) => ({ id, name: username })));
  }

  /** The notes so far. A note that was added twice is returned once. */
  get notes(): readonly Note[] {
    return uniqueBy(this.#notes, (note) => JSON.stringify(note));
  }

  notesAbout(subject: Subject | null): AddNote {
    return notesAbout(this.#notes, subject);
  }

  /** A deleted user is returned too, so that the writer reports the user as missing. */
  user(reference: Reference): Member {
    return this.#user(reference) ?? { id: reference.id || reference.name, name: reference.name };
  }

  /** Returns the escalations that belong to a team. */
  escalationsOf(team: Member): Reference[] {
    return this.#escalations
      .filter(({ ownerTeam }) => ownerTeam?.id === team.id)
      .map(({ id, name }) => ({ type: 'escalation', id, name }));
  }

  /** Returns the members of a team. The notify type `admins` selects only its admins, and `users` only the others. */
  members(reference: Reference, notifyType: string, note: AddNote): readonly Member[] {
    noteFields(note, this.team(reference));
    const members = (this.team(reference)?.members ?? []).filter(({ role }) =>
      role.toLowerCase() === 'admin' ? notifyType !== 'users' : notifyType !== 'admins',
    );
    if (members.length === 0)
      note(
        'action',
        'A team is left out, because it has no member to page, or because Opsgenie did not show its members. Add the people whom it should page.',
        reference.name,
      );
    return members.map(({ user }) => this.user(user));
  }
}

function finder<T extends Member>(items: readonly T[]): Find<T> {
  const byId = new Map(items.map((item) => [item.id, item]));
  const byName = new Map(items.map((item) => [item.name, item]));
  return ({ id, name }) => (id === '' ? byName.get(name) : byId.get(id));
}

const UNITS_MS: ReadonlyMap<string, number> = new Map([
  ['seconds', SECOND_MS],
  ['hours', HOUR_MS],
  ['days', DAY_MS],
]);

/** Converts one of Opsgenie's durations to milliseconds. Its default unit is minutes. */
export function millisecondsOf(amount = 0, unit = ''): number {
  return amount * (UNITS_MS.get(unit.toLowerCase()) ?? MINUTE_MS);
}
