/** The table of accounts, keyed by the person's name, and the table of the API's tokens, keyed by the token's name. */

import { actorText, type Actor } from '#commands/actor.ts';
import type { CreateToken } from '#commands/cluster/accounts.ts';
import { scopesOfStored, type Role } from '#commands/cluster/roles.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** A password or an invitation. Its id is random, and is no secret. */
export interface Credential {
  readonly id: string;
  readonly hash: string;
}

export interface Account {
  /** The id of the first invitation. A merge recognizes the account by this id, even after a rename. */
  readonly id: string;
  readonly role: Role;
  /** The log time at which the account was made. */
  readonly at: number;
  /**
   * The log time at which each field was last set. A new password counts for the invitation too, which it ends. The time
   * is 0 if the field was never set, or if a merge has copied it, because the age of a copy is unknown.
   */
  readonly changedAt: Readonly<Record<'role' | 'password' | 'invitation', number>>;
  /** Absent until the first invitation is redeemed. */
  readonly password?: Credential;
  /**
   * Stays after it has expired, so that an admin sees why the person cannot sign in. `expiresAt` becomes 0 when the
   * maker's account ends or loses the role `admin`, or when the maker is removed.
   */
  readonly invitation?: Credential & { readonly expiresAt: number; readonly maker?: string };
}

/** `maker` becomes null when that person is removed. */
export interface Token extends Omit<CreateToken, 'actor' | 'kind' | 'name'> {
  /** The log time at which the token was made. */
  readonly at: number;
  readonly actor: Actor | null;
}

export const ACCOUNTS = {
  ...keyed<Account>(),
  counted: 'with rows',
  section: section('ACCOUNTS', allAccounts, [
    { title: 'PERSON', cell: ([person]) => person },
    { title: 'ROLE', cell: ([, { role }]) => role },
    { title: 'PASSWORD', cell: ([, { password }]) => (password ? 'set' : 'none') },
    {
      title: 'INVITED-UNTIL',
      cell: ([, { invitation }], timeText) => (invitation ? timeText(invitation.expiresAt) : ''),
    },
  ]),
} as const;

export const TOKENS = {
  ...keyed<Token>(),
  counted: 'with rows',
  section: section('TOKENS', allTokens, [
    { title: 'NAME', cell: ([name]) => name },
    { title: 'SCOPES', cell: ([, { scopes }]) => scopesOfStored(scopes).join(', ') },
    { title: 'TEAMS', cell: ([, { teams }]) => teams.join(', ') },
    {
      title: 'EXPIRES',
      cell: ([, { expiresAt }], timeText) => (expiresAt === null ? 'never' : timeText(expiresAt)),
    },
    { title: 'CREATED', cell: ([, { at }], timeText) => timeText(at) },
    { title: 'CREATED-BY', cell: ([, { actor }]) => actorText(actor) },
  ]),
} as const;

function* allAccounts(state: {
  readonly accounts: Table<Account>;
}): Generator<readonly [string, Account]> {
  yield* entries(state.accounts);
}

function* allTokens(state: { readonly tokens: Table<Token> }): Generator<readonly [string, Token]> {
  yield* entries(state.tokens);
}

const ISSUER_PREFIX = 'password:';

/** Returns the `issuer` of the sessions that begin with this password. So no session outlives its password. */
export function issuerOf(password: Pick<Credential, 'id'>): string {
  return ISSUER_PREFIX + password.id;
}

/** Whether a session belongs to an account. The session's `name` is then the name of the person. */
export function isOfAccount({ issuer }: { readonly issuer: string }): boolean {
  return issuer.startsWith(ISSUER_PREFIX);
}
