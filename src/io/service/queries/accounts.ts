/** Looks up accounts, sessions and tokens. The lists of accounts and tokens leave out the hashes. */

import { worded } from '#base/lib/text/form-messages.ts';
import { listText } from '#base/lib/text/message-words.ts';
import { nameKey } from '#base/lib/text/name-key.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Warning } from '#base/ports/forms.ts';
import { scopesOfStored } from '#commands/cluster/roles.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import { entries, get } from '#state/store/table.ts';
import { isOfAccount, type Account, type Token } from '#state/tables/accounts.ts';
import type { Session } from '#state/tables/sessions.ts';
import type { AccountRow, TokenRow } from '../api/people/accounts.ts';

type Accounts = Pick<State, 'accounts'>;
type Tokens = Pick<State, 'tokens'>;

/** The most tokens or people that a warning names. */
const NAMED_MAX = 10;
const NEW_ADMIN_HINT =
  'to get a new admin, run `tocsin invite NAME --role admin` on the machine of a member';

/** Returns a function that computes its result once for each table, so that anonymous requests do not walk the table. */
function cached<Rows extends object, Result>(
  compute: (rows: Rows) => Result,
): (rows: Rows) => Result {
  const results = new WeakMap<Rows, Result>();
  return (rows) => {
    if (!results.has(rows)) results.set(rows, compute(rows));
    return results.get(rows) as Result;
  };
}

interface Expiry {
  readonly name: string;
  readonly expiresAt: number;
}

const tokenIndex = cached((tokens: State['tokens']) => {
  const index = { byHash: new Map<string, string>(), expiries: [] as Expiry[] };
  // oxlint-disable-next-line walks/interruptible -- the table has at most TOKENS_MAX rows
  for (const [name, { expiresAt, hash }] of entries(tokens)) {
    index.byHash.set(hash, name);
    if (expiresAt !== null) index.expiries.push({ name, expiresAt });
  }
  return index;
});

const accountIndex = cached((accounts: State['accounts']) => {
  const index = {
    byInvitation: new Map<string, string>(),
    /** The person for each `nameKey`, or null if several accounts have that key. */
    byNameKey: new Map<string, string | null>(),
    hasAdmin: false,
  };
  // oxlint-disable-next-line walks/interruptible -- the table has at most ACCOUNTS_MAX rows
  for (const [person, { invitation, password, role }] of entries(accounts)) {
    if (invitation !== undefined) index.byInvitation.set(invitation.hash, person);
    const key = nameKey(person);
    index.byNameKey.set(key, index.byNameKey.has(key) ? null : person);
    index.hasAdmin ||= role === 'admin' && password !== undefined;
  }
  return index;
});

export function tokenWithHash({ tokens }: Tokens, hash: string): string | undefined {
  return tokenIndex(tokens).byHash.get(hash);
}

export function expiringTokens({ tokens }: Tokens): readonly Expiry[] {
  return tokenIndex(tokens).expiries;
}

export function personWithInvitation({ accounts }: Accounts, hash: string): string | undefined {
  return accountIndex(accounts).byInvitation.get(hash);
}

/** Whether somebody can sign in with an account that has the role `admin`. */
export function hasAdminAccount({ accounts }: Accounts): boolean {
  return accountIndex(accounts).hasAdmin;
}

/**
 * Returns the person whose name or e-mail address a user has typed. Phones add capitals and spaces, and keyboards encode
 * accents in different ways. So such differences matter only if two accounts differ in nothing else.
 */
export function personSigningIn(
  { accounts, config }: Pick<State, 'accounts' | 'config'>,
  typed: string,
): string {
  if (get(accounts, typed) !== undefined) return typed;
  const key = nameKey(typed);
  const address = lowerAscii(typed.trim());
  return (
    accountIndex(accounts).byNameKey.get(key) ??
    config?.command.config.receivers.find(({ email }) => email === address || email === key)
      ?.name ??
    typed
  );
}

/** `now` is a time on the believed clock, here and below. */
export function hasExpired({ expiresAt }: Pick<Token, 'expiresAt'>, now: number): boolean {
  return expiresAt !== null && expiresAt <= now;
}

export function accountRow(
  person: string,
  { invitation, password, role }: Account,
  now: number,
): AccountRow {
  const waiting = invitation === undefined || hasExpired(invitation, now) ? 'expired' : 'invited';
  return {
    person,
    role,
    status: password === undefined ? waiting : 'active',
    invitationExpiresAt:
      invitation === undefined || invitation.expiresAt === 0
        ? null
        : timeText(invitation.expiresAt),
  };
}

export function* accountRows(
  { accounts }: Accounts,
  now: number,
): Interruptible<readonly AccountRow[]> {
  const rows: AccountRow[] = [];
  for (const [person, account] of entries(accounts)) {
    rows.push(accountRow(person, account, now));
    yield;
  }
  return yield* sortInterruptibly(rows, (a, b) => compareStrings(a.person, b.person));
}

export function tokenRow(name: string, token: Token, now: number, lastUse?: number): TokenRow {
  const { actor, at, expiresAt, scopes, teams } = token;
  return {
    name,
    scopes: scopesOfStored(scopes),
    teams,
    expiresAt: expiresAt === null ? null : timeText(expiresAt),
    isExpired: hasExpired(token, now),
    createdAt: timeText(at),
    createdBy: actor,
    ...(lastUse !== undefined && { lastUsedAt: timeText(lastUse) }),
  };
}

export function* tokenRows(
  { tokens }: Tokens,
  now: number,
  lastUses?: WeakMap<Token, number>,
): Interruptible<readonly TokenRow[]> {
  const rows: TokenRow[] = [];
  for (const [name, token] of entries(tokens)) {
    rows.push(tokenRow(name, token, now, lastUses?.get(token)));
    yield;
  }
  return yield* sortInterruptibly(rows, (a, b) => compareStrings(a.name, b.name));
}

/** Returns the names of the valid tokens that a person has made, and a warning if there are any. */
export function* tokensMadeBy(
  state: Tokens,
  person: string,
  now: number,
): Interruptible<Readonly<Record<'names' | 'warnings', readonly string[]>>> {
  const names = (yield* tokenRows(state, now))
    .filter(({ isExpired, name }) => !isExpired && get(state.tokens, name)?.maker === person)
    .map(({ name }) => name);
  if (names.length === 0) return { names, warnings: [] };
  const named = listText(
    names.slice(0, NAMED_MAX).map((name) => JSON.stringify(name)),
    names.length,
  );
  const hint = 'give each sender a new token, and then revoke the old token';
  return {
    names,
    warnings: [
      `the tokens that ${JSON.stringify(person)} has made keep working: ${named} (hint: ${hint})`,
    ],
  };
}

/** Returns a warning if the people who go have made invitations that are still valid in `before`. */
export function* voidedLinkWarnings(
  before: Accounts,
  goes: (person: string) => boolean,
  now: number,
): Interruptible<readonly string[]> {
  const invited: string[] = [];
  for (const [person, { invitation }] of entries(before.accounts)) {
    yield;
    if (
      invitation?.maker !== undefined &&
      goes(invitation.maker) &&
      !goes(person) &&
      !hasExpired(invitation, now)
    )
      invited.push(JSON.stringify(person));
  }
  if (invited.length === 0) return [];
  const named = listText(invited.sort(compareStrings).slice(0, NAMED_MAX), invited.length);
  return [
    `the unused invitations for ${named} end too, because their maker knows the links (hint: invite these people again)`,
  ];
}

/** Continues a warning about the last admin, because the end of the last account or token opens a member without `--accounts`. */
function openPortClause({ facts }: Pick<State, 'facts'>): string {
  return facts.hasRunWithAccounts === true
    ? '; once no account and no token is left, a member that has neither --accounts nor another login lets everybody in'
    : '';
}

export function lastAdminWarnings(before: State, after: State): readonly Warning[] {
  if (!hasAdminAccount(before) || hasAdminAccount(after)) return [];
  const message = `no admin can sign in with an account now${openPortClause(after)}`;
  return [worded(message, NEW_ADMIN_HINT, { code: 'no-admin' })];
}

/** Returns a warning if removing the person leaves no admin. It needs no later state, so it also serves a dry run. */
export function* onlyAdminWarnings(
  state: Pick<State, 'accounts' | 'facts'>,
  person: string,
): Interruptible<readonly Warning[]> {
  for (const [name, { password, role }] of entries(state.accounts)) {
    yield;
    if (name !== person && role === 'admin' && password !== undefined) return [];
  }
  const message = `${JSON.stringify(person)} is the last admin who can sign in with an account${openPortClause(state)}`;
  return hasAdminAccount(state) ? [worded(message, NEW_ADMIN_HINT)] : [];
}

/** Returns the warnings about the accounts and tokens of the people whom a reload or a deletion has removed. */
export function* removedPeopleWarnings(
  before: State,
  after: State,
  now: number,
): Interruptible<readonly Warning[]> {
  const ended = (yield* accountRows(before, now))
    .filter(({ person }) => !hasPerson(after, person))
    .map(({ person }) => JSON.stringify(person));
  const warnings: Warning[] = [];
  if (ended.length > 0) {
    const named = listText(ended.slice(0, NAMED_MAX), ended.length);
    const what =
      ended.length === 1
        ? `the account of ${named} has ended, because the person was removed`
        : `the accounts of ${named} have ended, because these people were removed`;
    const hint =
      'only a rename through the API keeps an account; whoever returns, under any name, needs a new invitation';
    warnings.push(
      worded(what, hint, { code: 'account-ends' }),
      ...lastAdminWarnings(before, after),
    );
  }
  warnings.push(...(yield* voidedLinkWarnings(before, (person) => !hasPerson(after, person), now)));
  const makers = new Set<string>();
  for (const [, { maker }] of entries(before.tokens)) {
    yield;
    if (maker !== null && !hasPerson(after, maker)) makers.add(maker);
  }
  for (const maker of [...makers].sort(compareStrings).slice(0, NAMED_MAX))
    warnings.push(...(yield* tokensMadeBy(before, maker, now)).warnings);
  return warnings;
}

/** Returns the person of the user's account, or else the person who has the user's verified e-mail address, or null. */
export function personOf(
  { config }: State,
  { email, issuer = '', name }: Pick<Session, 'email' | 'name'> & { readonly issuer?: string },
): string | null {
  if (isOfAccount({ issuer })) return name;
  if (email === null) return null;
  const address = lowerAscii(email);
  const receivers = config?.command.config.receivers ?? [];
  return receivers.find((each) => each.email === address)?.name ?? null;
}

/** Returns the sessions that `isWanted` accepts, by id. */
export function* sessionsWhere(
  state: State,
  isWanted: (session: Session) => boolean,
): Interruptible<ReadonlyMap<string, Session>> {
  const found = new Map<string, Session>();
  for (const [id, session] of entries(state.sessions)) {
    yield;
    if (isWanted(session)) found.set(id, session);
  }
  return found;
}
