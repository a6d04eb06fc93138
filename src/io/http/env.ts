/** The variables that the middleware of the HTTP server sets in the context of each request. */

import type { HttpBindings } from '@hono/node-server';
import type { Actor } from '../../commands/actor.ts';
import type { Proposed } from '../ports/ingest.ts';
import type { Exchange } from './server/exchange.ts';
import type { RequestWork } from './server/request-work.ts';
import type { Scope } from './auth/web-settings.ts';

/** The type of a hono context here: with Node's own request and answer. */
export interface HttpEnv {
  Bindings: HttpBindings;
  Variables: {
    readonly work: RequestWork;
    readonly exchange: Exchange;
    /** The address that sent the request, as far as proxies are trusted. */
    readonly clientAddress: string;
    /**
     * Whether the client still has its scope, for long answers during which the settings may
     * change.
     */
    readonly mayStay: () => boolean;
    /** Set below `/ping/`. */
    ping?: {
      /** The name of the heartbeat; null if this node knows none. */
      readonly heartbeat: string | null;
      /** Whether the path has a key, which needs no credential. */
      readonly isKey: boolean;
      /** The rest of the path after the name or the key, without its first slash. */
      readonly suffix: string;
      /** Why the leader may know a heartbeat that this node does not know; null if it cannot. */
      readonly behind: Extract<Proposed, { readonly ok: false }> | null;
    };
    /** The authenticated actor. */
    actor: Actor;
    /** The scopes of the client; `admin` includes the others. */
    scopes: readonly Scope[];
    /** Whether a page is the answer to a client that may not read: it has status 401. */
    isRefused: boolean;
    /** Whether the origin of the request may make changes. */
    mayChange: boolean;
    /** The origin of the request if `--cors-origin` has it, or null. */
    allowedOrigin: string | null;
  };
}
