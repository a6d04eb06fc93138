/**
 * Folds accounts and tokens.
 *
 * Every account has a person, and every session of an account began with the account's present password. An entry that
 * removes the person or the password also removes what depended on it.
 */

import type { Actor } from '#commands/actor.ts';
import {
  ACCOUNTS_MAX,
  TOKENS_MAX,
  type CreateToken,
  type CredentialAction,
  type CredentialCommand,
  type Invite,
  type SetPassword,
  type SetRole,
} from '#commands/cluster/accounts.ts';
import { DEFAULT_ROLE, type Role } from '#commands/cluster/roles.ts';
import type { DefinitionChange } from '#commands/config/definitions.ts';
import { admin } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { issuerOf, type Account } from '#state/tables/accounts.ts';
import type { Transaction } from '#state/transaction.ts';
import { hasPerson } from '../../alerting/on-call/directory.ts';
import { endSession } from './sessions.ts';

export function* foldCredential(tx: Transaction, command: CredentialCommand): Interruptible<void> {
  switch (command.kind) {
    case 'invite':
      return yield* invite(tx, command);
    case 'password':
      return yield* setPassword(tx, command);
    case 'role':
      return yield* setRole(tx, command);
    case 'token':
      return createToken(tx, command);
    case 'revokeToken':
      if (tx.get('tokens', command.name) === undefined)
        return ignore(tx, command, 'there is no such token');
      tx.remove('tokens', command.name);
      return record(tx, command, 'revokeToken');
  }
}

function* invite(tx: Transaction, command: Invite): Interruptible<void> {
  const { expiresAt, hash, id, maker, person, role } = command;
  if (!hasPerson(tx, person)) return ignore(tx, command, 'there is no such person');
  if (maker !== undefined && !hasPerson(tx, maker))
    return ignore(tx, command, 'its maker has left');
  if (tx.get('accounts', person) === undefined) {
    if (tx.base.accounts.size + tx.added.accounts >= ACCOUNTS_MAX)
      return ignore(tx, command, `there are ${ACCOUNTS_MAX} accounts`);
    const changedAt = { role: 0, password: 0, invitation: 0 };
    tx.put('accounts', person, { id, role: DEFAULT_ROLE, at: tx.at, changedAt });
    tx.added.accounts++;
  }
  if (role !== null) yield* endLinksOfDemotedAdmin(tx, person, role);
  const invited = tx.update('accounts', person, (account) => {
    if (role !== null && role !== account.role) account.changedAt.role = timeOf(tx, command);
    account.role = role ?? account.role;
    account.changedAt.invitation = timeOf(tx, command);
    account.invitation = { id, hash, expiresAt, ...(maker !== undefined && { maker }) };
  });
  record(tx, command, 'invite', invited.role);
}

function* setPassword(tx: Transaction, command: SetPassword): Interruptible<void> {
  const { hash, id, person, replaces } = command;
  const before = tx.get('accounts', person);
  const isInvited = before?.invitation?.id === replaces;
  if (!isInvited && before?.password?.id !== replaces)
    return ignore(tx, command, 'the invitation or the old password is no longer valid');
  for (const session of yield* sessionsOf(tx, before)) endSession(tx, session);
  tx.update('accounts', person, (account) => {
    account.changedAt.password = timeOf(tx, command);
    account.changedAt.invitation = timeOf(tx, command);
    account.password = { id, hash };
    delete account.invitation;
  });
  record(tx, command, isInvited ? 'redeemInvitation' : 'changePassword');
}

function* setRole(tx: Transaction, command: SetRole): Interruptible<void> {
  const { person, role } = command;
  const before = tx.get('accounts', person);
  if (before === undefined) return ignore(tx, command, 'there is no such account');
  if (role === null) {
    for (const session of yield* sessionsOf(tx, before)) endSession(tx, session);
    tx.remove('accounts', person);
    yield* followMakers(tx, (maker) => (maker === person ? undefined : maker));
    return record(tx, command, 'endAccount');
  }
  yield* endLinksOfDemotedAdmin(tx, person, role);
  tx.update('accounts', person, (account) => {
    account.role = role;
    account.changedAt.role = timeOf(tx, command);
  });
  record(tx, command, 'changeRole', role);
}

/** Call this before an account gets `role`. A former admin could otherwise become an admin again with one of her links. */
function* endLinksOfDemotedAdmin(tx: Transaction, person: string, role: Role): Interruptible<void> {
  const isDemoted = role !== 'admin' && tx.get('accounts', person)?.role === 'admin';
  if (isDemoted && hasRule(tx, 'linksEndWithRole'))
    yield* followMakers(tx, (maker) => (maker === person ? undefined : maker));
}

function createToken(tx: Transaction, command: CreateToken): void {
  const { actor = null, expiresAt, hash, name, scopes, teams } = command;
  if (tx.get('tokens', name) !== undefined) return ignore(tx, command, 'its name is in use');
  if (tx.base.tokens.size + tx.added.tokens >= TOKENS_MAX)
    return ignore(tx, command, `there are ${TOKENS_MAX} tokens`);
  const maker = command.maker !== null && hasPerson(tx, command.maker) ? command.maker : null;
  tx.put('tokens', name, { hash, scopes, teams, expiresAt, maker, actor, at: tx.at });
  tx.added.tokens++;
  record(tx, command, 'createToken', scopes.join(', '));
}

/**
 * Makes accounts and tokens follow the configuration that was just applied. `changes` is empty for a reload, because a
 * reload only guesses renames, and a guess must not give anybody's password to another person.
 */
export function* followPeople(
  tx: Transaction,
  changes: readonly DefinitionChange[],
  actor: Actor | undefined,
): Interruptible<void> {
  if (!tx.mayHaveRows('accounts') && !tx.mayHaveRows('tokens')) return;
  // In a what-if, the new name of a person may be missing, or may have an account already.
  const renames = changes.filter(
    ({ kind, renamedTo }) =>
      renamedTo !== undefined && (kind !== 'people' || hasPerson(tx, renamedTo)),
  );
  const newName = (kind: 'people' | 'teams', name: string): string | undefined =>
    renames.find((each) => each.kind === kind && each.name === name)?.renamedTo;
  const orphans: (readonly [person: string, account: Account])[] = [];
  for (const row of tx.entries('accounts')) {
    yield;
    if (!hasPerson(tx, row[0])) orphans.push(row);
  }
  // Sort the accounts, because members iterate over a table in different orders.
  for (const [person, account] of yield* sortInterruptibly(orphans, ([a], [b]) =>
    compareStrings(a, b),
  )) {
    const name = newName('people', person);
    if (name === undefined || tx.get('accounts', name) !== undefined) {
      yield* setRole(tx, { kind: 'role', person, role: null, actor });
      continue;
    }
    tx.remove('accounts', person);
    tx.put('accounts', name, account);
    for (const id of yield* sessionsOf(tx, account))
      tx.update('sessions', id, (session) => void (session.name = name));
  }
  yield* followMakers(tx, (maker) => (hasPerson(tx, maker) ? maker : newName('people', maker)));
  for (const [name, { maker, teams }] of tx.entries('tokens')) {
    yield;
    tx.update('tokens', name, (token) => {
      if (maker !== null && !hasPerson(tx, maker)) token.maker = newName('people', maker) ?? null;
      for (const [i, team] of teams.entries()) token.teams[i] = newName('teams', team) ?? team;
    });
  }
}

/** Renames the makers of invitations. If `nameOf` returns undefined, the invitation ends, because its maker could use it. */
function* followMakers(
  tx: Transaction,
  nameOf: (maker: string) => string | undefined,
): Interruptible<void> {
  const changed = yield* tx.selected(
    'accounts',
    ({ invitation }) =>
      invitation?.maker !== undefined && nameOf(invitation.maker) !== invitation.maker,
  );
  for (const person of changed.keys()) {
    yield;
    tx.update('accounts', person, ({ changedAt, invitation }) => {
      if (invitation?.maker === undefined) return;
      const maker = nameOf(invitation.maker);
      if (maker !== undefined) {
        invitation.maker = maker;
        return;
      }
      delete invitation.maker;
      invitation.expiresAt = 0;
      changedAt.invitation = tx.at;
    });
  }
}

/** Returns the sorted ids of an account's sessions. */
function* sessionsOf(
  tx: Transaction,
  account: Account | undefined,
): Interruptible<readonly string[]> {
  if (account?.password === undefined) return [];
  const own = issuerOf(account.password);
  const sessions = yield* tx.selected('sessions', ({ issuer }) => issuer === own);
  return yield* sortInterruptibly([...sessions.keys()], compareStrings);
}

/** Returns the time for `changedAt` of an account. A node is the actor only in a merge. */
function timeOf(tx: Transaction, { actor }: CredentialCommand): number {
  return actor?.kind === 'node' ? 0 : tx.at;
}

function subjectOf(command: CredentialCommand): string {
  return 'person' in command ? command.person : command.name;
}

function record(
  tx: Transaction,
  command: CredentialCommand,
  action: CredentialAction,
  detail = '',
): void {
  admin(tx, { kind: 'admin', action, subject: subjectOf(command), detail, actor: command.actor });
}

function ignore(tx: Transaction, command: CredentialCommand, why: string): void {
  tx.note({ kind: 'ignored', command: command.kind, subject: subjectOf(command), why });
}
