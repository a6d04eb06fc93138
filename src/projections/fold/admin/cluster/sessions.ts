/**
 * Folds the start and the end of sessions.
 *
 * A sign-in is never refused for lack of capacity. At a limit, the oldest session ends instead.
 */

import { SESSION_MS, SESSIONS_MAX, SESSIONS_PER_USER_MAX, type SignIn } from '#commands/actor.ts';
import type { Config } from '#commands/config/config.ts';
import { hasRule } from '#state/fold-rules.ts';
import { configOf } from '#state/match/routing.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import { isOfAccount, issuerOf } from '#state/tables/accounts.ts';
import type { Session } from '#state/tables/sessions.ts';
import type { Transaction } from '#state/transaction.ts';

type Entry = readonly [id: string, session: Session];

export function* startSession(tx: Transaction, { id, kind, ...user }: SignIn): Interruptible<void> {
  if (tx.get('sessions', id) !== undefined) {
    return tx.note({ kind: 'ignored', command: kind, subject: id, why: 'its id is in use' });
  }
  const password = tx.get('accounts', user.name)?.password;
  if (isOfAccount(user) && (password === undefined || user.issuer !== issuerOf(password))) {
    return tx.note({
      kind: 'ignored',
      command: kind,
      subject: user.name,
      why: 'the password is no longer valid',
    });
  }
  const all: Entry[] = [];
  for (const entry of tx.entries('sessions')) {
    all.push(entry);
    yield;
  }
  const own = all.filter(([, { name }]) => name === user.name);
  if (own.length >= SESSIONS_PER_USER_MAX) yield* endOldest(tx, own);
  else if (all.length >= SESSIONS_MAX) yield* endOldest(tx, all);
  tx.put('sessions', id, { ...user, at: tx.at });
  tx.setTimer('foldTimers', sessionTimer(id), tx.at + SESSION_MS);
}

/** Removes a session, at a sign-out or when its timer is due. Does nothing if the session has already ended. */
export function endSession(tx: Transaction, id: string): void {
  const session = tx.get('sessions', id);
  if (session === undefined) return;
  tx.remove('sessions', id);
  tx.clearTimer('foldTimers', sessionTimer(id), session.at + SESSION_MS);
}

/**
 * Ends the sessions of the people whom an edit has deleted. `before` is the configuration before the edit. A renamed
 * person stays signed in, because their address still belongs to a person.
 */
export function* endSessionsOfDeletedPeople(tx: Transaction, before: Config): Interruptible<void> {
  if (!hasRule(tx, 'endedSessions') || !tx.mayHaveRows('sessions')) return;
  const { receivers } = configOf(tx).command.config;
  if (receivers === before.receivers) return;
  const names = new Set(receivers.map(({ name }) => name));
  const addresses = new Set(
    before.receivers.flatMap(({ email, name }) => (names.has(name) ? [] : (email ?? []))),
  );
  if (addresses.size === 0) return;
  for (const { email = '' } of receivers) addresses.delete(email);
  const ended = yield* tx.selected(
    'sessions',
    ({ email }) => email !== null && addresses.has(lowerAscii(email)),
  );
  // Sort the ids, because members iterate over a table in different orders.
  for (const id of yield* sortInterruptibly([...ended.keys()], compareStrings))
    yield endSession(tx, id);
}

export function sessionTimer(id: string): string {
  return `session:${id}`;
}

function* endOldest(tx: Transaction, sessions: Entry[]): Interruptible<void> {
  const [oldest] = yield* sortInterruptibly(
    sessions,
    ([idA, a], [idB, b]) => a.at - b.at || compareStrings(idA, idB),
  );
  if (oldest !== undefined) endSession(tx, oldest[0]);
}
