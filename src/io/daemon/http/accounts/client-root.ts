/**
 * Finds the URL at which a client reaches the web interface. The links and cookies of accounts follow that URL, because a
 * proxy may publish only `/ack/` at the external URL.
 */

import type { TLSSocket } from 'node:tls';
import type { Context } from 'hono';
import type { NodeHandle } from '#base/ports/node.ts';
import { hostOf } from '../auth/origins.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpOptions } from '../modules.ts';
import { normalPrefix } from '../server/paths.ts';
import { cookieName, type CookieSettings } from '../sign-in/sessions.ts';

export type RootOptions = Pick<HttpOptions, 'externalUrl' | 'prefix'>;

/** Returns the external URL with a final slash, or null if there is none. */
export function externalRoot({ externalUrl }: RootOptions, node: NodeHandle): URL | null {
  const url = externalUrl ?? node.view().state.config?.command.externalUrl ?? '';
  return URL.canParse(url) ? new URL(url.replace(/\/*$/, '/')) : null;
}

/** The headers need no trusted proxy, because the result goes only to the client that has sent them. */
export function clientRoot(c: Context<HttpEnv>, options: RootOptions, node: NodeHandle): URL {
  const external = externalRoot(options, node);
  const isTls =
    (c.env.incoming.socket as Partial<TLSSocket>).encrypted === true ||
    c.req.header('x-forwarded-proto') === 'https' ||
    external?.origin === `https://${hostOf(c)}`;
  const sent = c.req.header('origin') ?? '';
  const isUsable = /^https?:/.test(sent) && URL.canParse(sent);
  const { origin } = new URL(isUsable ? sent : `${isTls ? 'https' : 'http'}://${hostOf(c)}`);
  return external?.origin === origin
    ? external
    : new URL(`${origin}${normalPrefix(options.prefix)}/`);
}

/** The name differs from the name of a provider's session, because a browser would keep both if their paths differ. */
export function accountCookie(
  c: Context<HttpEnv>,
  options: RootOptions,
  node: NodeHandle,
): CookieSettings {
  const { pathname, protocol } = clientRoot(c, options, node);
  // If a proxy rewrites paths, the browser may use either path.
  const path = pathname === `${normalPrefix(options.prefix)}/` ? pathname : '/';
  return {
    name: `${cookieName(node)}_account`,
    options: { path, httpOnly: true, sameSite: 'Lax', secure: protocol === 'https:' },
  };
}
