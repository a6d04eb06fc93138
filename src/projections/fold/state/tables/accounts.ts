/** The table of accounts, keyed by the person's name, and the table of the API's tokens, keyed by the token's name. */

import { actorText, type Actor } from '../../../../commands/actor.ts';
import type { CreateToken } from '../../../../commands/cluster/accounts.ts';
import type { Role } from '../../../../commands/cluster/roles.ts';
import { entries, type Table } from '../store/table.ts';
import { keyed, section } from './layout.ts';

/** A password or an invitation. Its id is random, and is no secret. */
export interface Credential {
  readonly id: string;
  readonly hash: string;
}

export interface Account {
  readonly role: Role;
  /** The log time at which the role, the password or the invitation last changed. */
  readonly at: number;
  /** Absent until the first invitation is redeemed. */
  readonly password?: Credential;
  /** Stays after it has expired, so that an admin sees why the person cannot sign in. */
  readonly invitation?: Credential & { readonly expiresAt: number };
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
    { title: 'SCOPES', cell: ([, { scopes }]) => scopes.join(', ') },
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
