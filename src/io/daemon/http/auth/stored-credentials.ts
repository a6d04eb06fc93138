/** Checks the passwords of accounts and the tokens of the API against the present state of this member. */

import { createHmac } from 'node:crypto';
import type { Scope } from '#base/ports/sign-in.ts';
import { actorOf } from '#commands/actor.ts';
import { SCOPES_OF_ROLE, scopesOfStored } from '#commands/cluster/roles.ts';
import { hasExpired, personSigningIn, tokenWithHash } from '#service/queries/accounts.ts';
import { get } from '#state/store/table.ts';
import { issuerOf, type Credential, type Token } from '#state/tables/accounts.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import type { User } from '../sign-in/users.ts';
import type { FailureLimit } from './auth-failures.ts';
import type { Lane, Passwords } from './auth-passwords.ts';
import type { Caller, Identified, SignedIn, WhyRefused } from './caller.ts';

/** With this prefix, people and scanners recognize a token that has leaked. */
export const TOKEN_PREFIX = 'tocsin_';

/** Whether a text has the form of a token of the API. A password may begin with the prefix too. */
export function isStoredTokenForm(text: string): boolean {
  return text.startsWith(TOKEN_PREFIX) && /^[0-9a-f]{40}$/.test(text.slice(TOKEN_PREFIX.length));
}

type CheckedPassword =
  | { readonly ok: true; readonly person: string; readonly password: Credential }
  | { readonly ok: false; readonly why: WhyRefused };

export class StoredCredentials {
  readonly #node: HttpModules['node'];
  readonly #passwords: Passwords;
  readonly #failures: FailureLimit;
  /** When each token was last used. It is only in memory, so that a push writes nothing more to the log. */
  readonly lastUses = new WeakMap<Token, number>();

  constructor(node: HttpModules['node'], passwords: Passwords, failures: FailureLimit) {
    this.#node = node;
    this.#passwords = passwords;
    this.#failures = failures;
  }

  /** Returns the caller who has the token with this hash, or null if this member knows no such token. */
  byToken(hash: string): Caller | null {
    const node = this.#node;
    const { state } = node.view();
    const name = tokenWithHash(state, hash);
    const row = get(state.tokens, name ?? '');
    if (name === undefined || row === undefined) return null;
    this.lastUses.set(row, clientTime(node));
    const scopes = (): readonly Scope[] | null => {
      const token = get(node.view().state.tokens, name);
      return token?.hash === hash && !hasExpired(token, clientTime(node))
        ? scopesOfStored(token.scopes)
        : null;
    };
    return {
      actor: actorOf('token', name),
      scopes,
      tokenTeams: row.teams,
      stored: 'token',
    };
  }

  /** Checks basic authentication. Before it refuses a password, it catches up, because the password may be new. */
  async byPassword(address: string, name: string, typed: string): Promise<Identified> {
    const known = this.#accountOf(name).password;
    let checked = await this.check(address, name, typed);
    if (!checked.ok && checked.why === 'wrong') {
      const behind = await this.#node.linearizableRead();
      if (behind !== null) return { ok: false, why: behind };
      if (this.#accountOf(name).password?.id !== known?.id)
        checked = await this.check(address, name, typed);
    }
    if (!checked.ok) return checked;
    const caller = this.callerOf('password', accountUser(checked.person, checked.password));
    return { ok: true, caller: { ...caller, stored: 'password' } };
  }

  /** Returns the caller for the user of an account. The role is read at each call of `scopes`. */
  callerOf(by: SignedIn['by'], user: User, isLive = (): boolean => true): Caller {
    const scopes = (): readonly Scope[] | null => {
      const account = get(this.#node.view().state.accounts, user.name);
      const isSame = account?.password !== undefined && issuerOf(account.password) === user.issuer;
      return isSame && isLive() ? SCOPES_OF_ROLE[account.role] : null;
    };
    return { actor: actorOf('user', user.name), scopes, signedIn: { by, user } };
  }

  hasPassword(name: string): boolean {
    return this.#accountOf(name).password !== undefined;
  }

  /**
   * Checks a password. An unknown name takes as long as a wrong password, and has the same result. `guesser` is the key
   * under which wrong passwords are counted, usually an address.
   */
  async check(
    guesser: string,
    name: string,
    typed: string,
    lane: Lane = 'anonymous',
  ): Promise<CheckedPassword> {
    // Apply the limit before the cache. Otherwise a limited client could try passwords against the cache at full speed.
    if (!this.#failures.take(guesser)) return { ok: false, why: 'limited' };
    const { password, person } = this.#accountOf(name);
    const asked = [name, digestOf(typed), password?.hash] as const;
    const known = this.#passwords.known(...asked);
    // Repeated credentials are no guess, so a script with an old password does not lock out its neighbours.
    if (known !== null) this.#failures.giveBack(guesser);
    const result =
      known === 'right' || known === 'wrong'
        ? known
        : await this.#passwords.compare(...asked, lane);
    if (known === null && result !== 'wrong') this.#failures.giveBack(guesser);
    if (result === 'right' && password !== undefined) return { ok: true, person, password };
    return { ok: false, why: result === 'busy' ? result : 'wrong' };
  }

  /** Resolves to the hash that the log stores, or to null if too many passwords wait. */
  hash(password: string): Promise<string | null> {
    return this.#passwords.hash(digestOf(password));
  }

  #accountOf(name: string): { readonly person: string; readonly password: Credential | undefined } {
    const { state } = this.#node.view();
    const person = personSigningIn(state, name);
    return { person, password: get(state.accounts, person)?.password };
  }
}

export function accountUser(person: string, password: Pick<Credential, 'id'>): Required<User> {
  return { name: person, email: null, groups: [], issuer: issuerOf(password) };
}

/**
 * Returns what bcrypt gets in place of a password, because bcrypt ignores everything after 72 bytes. With the fixed key,
 * the plain SHA-256 hashes that other sites have leaked are useless here. Stored hashes depend on this function.
 */
function digestOf(password: string): string {
  return createHmac('sha256', 'tocsin account').update(password.normalize()).digest('base64');
}
