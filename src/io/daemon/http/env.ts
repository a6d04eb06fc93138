/** The variables that the middleware of the HTTP server sets in the context of each request. */

import type { HttpBindings } from '@hono/node-server';
import type { Proposed } from '#base/ports/ingest.ts';
import type { Actor } from '#commands/actor.ts';
import type { Scope } from './auth/web-settings.ts';
import type { Exchange } from './server/exchange.ts';
import type { RequestWork } from './server/request-work.ts';
import type { User } from './sign-in/users.ts';

/** The type of Tocsin's Hono context. `Bindings` gives access to Node's own request and response. */
export interface HttpEnv {
  Bindings: HttpBindings;
  Variables: {
    readonly work: RequestWork;
    readonly exchange: Exchange;
    /** The client's IP address. Behind a trusted proxy, it is taken from `X-Forwarded-For`. */
    readonly clientAddress: string;
    /**
     * Returns whether the client still has the scope for this route. Long responses call it, because a reload may
     * revoke credentials, or a session may end, meanwhile.
     */
    readonly mayStay: () => boolean;
    /** Set only for paths below `/tocsin/v1`. */
    isTocsinApi?: true;
    /** Set only for paths below `/ping/`. */
    ping?: {
      /** The name of the heartbeat, or null if the path matches none that this node knows. */
      readonly heartbeat: string | null;
      /** True if the path has a secret key and not a name. The request then needs no other credential. */
      readonly isKey: boolean;
      /** The rest of the path after the name or the key, without the leading slash. */
      readonly suffix: string;
      /**
       * Set if this node could not catch up, so that the leader may know a heartbeat that this node does not. Otherwise
       * null.
       */
      readonly behind: Extract<Proposed, { readonly ok: false }> | null;
    };
    /** Whether an intake has refused the request for a key that a real sender may have. */
    hasUnknownKey?: boolean;
    /** The hash of the key that a request for an intake has. */
    intakeKeyHash?: string;
    /** The parsed JSON body. Set only for an operation of Tocsin's own API that has a body, unless the body is large. */
    body?: unknown;
    /** The authenticated actor. */
    actor: Actor;
    /** The scopes of the client; `admin` includes the others. */
    scopes: readonly Scope[];
    /**
     * Set only if the client is a user who has signed in with the provider, through a proxy or with an account.
     * With `password`, the client has sent the password of an account, and has no session.
     */
    signedIn?: { readonly by: 'oidc' | 'proxy' | 'account' | 'password'; readonly user: User };
    /** Set only if the client has given the password of a user of `basic_auth_users`. It is that user's name. */
    login?: string;
    /** The teams of the client's token. Absent for a token of the file that lists no teams. */
    tokenTeams?: readonly string[];
    /** Set only if the client has a token that the API has made. */
    hasStoredToken?: true;
    /** Set only if the client may not read but gets the web page anyway, with this status, so that it can sign in. */
    refusedWith?: 401 | 403;
    /** Whether the origin of the request may make changes. */
    mayChange: boolean;
    /** The origin of the request if `--cors-origin` lists it, otherwise null. */
    allowedOrigin: string | null;
  };
}
