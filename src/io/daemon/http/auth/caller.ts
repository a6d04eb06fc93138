/** Declares the result of checking the credentials of a request. */

import type { Scope } from '#base/ports/sign-in.ts';
import type { Actor } from '#commands/actor.ts';
import type { RefusedProposal } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';

export type SignedIn = NonNullable<HttpEnv['Variables']['signedIn']>;

export interface Caller {
  readonly actor: Actor;
  /**
   * Returns the caller's scopes under the current settings, or null if a reload has removed or changed its credentials,
   * or if its session has ended.
   */
  readonly scopes: () => readonly Scope[] | null;
  readonly signedIn?: SignedIn;
  /** The user's name in `basic_auth_users`, if the caller has given a password. */
  readonly login?: string;
  readonly tokenTeams?: readonly string[] | undefined;
  /** Present if the credential is a token or a password in this member's state. The leader may have revoked it. */
  readonly stored?: 'token' | 'password';
}

export type WhyRefused = 'nobody' | 'wrong' | 'limited' | 'busy' | RefusedProposal;

export type Identified =
  | { readonly ok: true; readonly caller: Caller }
  | { readonly ok: false; readonly why: WhyRefused };
