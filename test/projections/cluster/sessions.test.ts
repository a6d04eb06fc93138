/** The table of sessions: every row has an end, and its limits end the oldest session. */

import { expect, it } from 'vitest';
import {
  SESSION_MS,
  SESSIONS_MAX,
  SESSIONS_PER_USER_MAX,
  type SignIn,
} from '../../../src/commands/actor.ts';
import type { Command } from '../../../src/commands/command.ts';
import { Projection } from '../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../src/projections/fold/state/reducers.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { changedTable, entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { dueTimers } from '../../../src/projections/fold/state/store/timers.ts';

const EMPTY: State = { ...INITIAL_STATE, reducers: { version: REDUCERS_MAX } };
const USER = { issuer: 'https://login.example.com', email: null, groups: [], endsAt: 0 };

const signIn = (id: string, name: string): SignIn => ({ kind: 'signIn', id, name, ...USER });
const idsIn = ({ sessions }: State): string[] => Array.from(entries(sessions), ([id]) => id).sort();

function folded(state: State, at: number, ...commands: readonly Command[]): State {
  const projection = new Projection(state);
  projection.apply(at, { at, commands });
  return projection.state;
}

it('a session ends at a sign-out or after 12 hours, and leaves no timer', () => {
  const both = folded(EMPTY, 1, signIn('a', 'ana'), signIn('b', 'ben'));
  const one = folded(both, SESSION_MS, { kind: 'signOut', id: 'a' }, { kind: 'signOut', id: 'a' });
  expect(idsIn(one)).toEqual(['b']);
  expect(dueTimers(one.foldTimers, Infinity, Infinity)).toHaveLength(1);
  const none = folded(one, SESSION_MS + 1, { kind: 'clock' });
  expect([idsIn(none), dueTimers(none.foldTimers, Infinity, Infinity)]).toEqual([[], []]);
});

it('a user who signs in again and again ends only their own oldest sessions', () => {
  const first = folded(EMPTY, 1, signIn('ben', 'ben'), signIn('oldest', 'ana'));
  const more = Array.from({ length: SESSIONS_PER_USER_MAX }, (_, i) => signIn(`a${i}`, 'ana'));
  expect(idsIn(folded(first, 2, ...more))).toEqual([...more.map(({ id }) => id).sort(), 'ben']);
});

it('a sign-in to a full table ends the oldest session', () => {
  const rows = Array.from(
    { length: SESSIONS_MAX },
    (_, i) => [`s${i}`, { ...USER, name: `user-${i}`, at: SESSIONS_MAX - i }] as const,
  );
  const full = { ...EMPTY, sessions: changedTable(EMPTY.sessions, new Map(rows)) };
  const { sessions } = folded(full, SESSIONS_MAX, signIn('new', 'ana'));
  expect([sessions.size, get(sessions, `s${SESSIONS_MAX - 1}`)]).toEqual([SESSIONS_MAX, undefined]);
});
