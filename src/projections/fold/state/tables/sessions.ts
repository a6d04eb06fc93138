/**
 * The table of the sessions of users who have signed in, keyed by id. The id is a hash of the session's cookie. The
 * cookie itself is stored nowhere, so neither a backup nor an export lets anybody use a session.
 */

import type { SignIn } from '#commands/actor.ts';
import { keyed } from './layout.ts';

export interface Session extends Omit<SignIn, 'id' | 'kind'> {
  /** The log time at which the user signed in. */
  readonly at: number;
}

export const SESSIONS = { ...keyed<Session>(), counted: 'with rows', section: null } as const;
