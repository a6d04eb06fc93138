/**
 * Connects the cookie of a request to a row of the table `sessions`.
 *
 * The cookie is a random token, and the id of the row is its hash. So a session works on every member, and does not
 * depend on the provider once it has started.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { Context } from 'hono';
import { deleteCookie, getCookie, setCookie } from 'hono/cookie';
import type { CookieOptions } from 'hono/utils/cookie';
import { within } from '#base/lib/time/within.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import { SESSION_MS, type SignOut } from '#commands/actor.ts';
import type { Command } from '#commands/command.ts';
import { get } from '#state/store/table.ts';
import { isOfAccount } from '#state/tables/accounts.ts';
import type { Session } from '#state/tables/sessions.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import type { RefusedProposal } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import type { User } from './users.ts';

/**
 * The start of the name of a session's cookie. The rest of the name differs between clusters, because a browser shares
 * cookies between all ports of a host.
 */
export const SESSION_COOKIE = 'tocsin_session_';
/** Matches the prefixes with which a browser accepts a cookie only over HTTPS. */
const SECURE_PREFIX = /^__(?:Host|Secure)-/;
/** The most session cookies of one request that are looked up. A browser has one for each cluster on the host. */
const COOKIES_MAX = 32;
/**
 * How long a read waits for this member to catch up with the leader. After that time the member trusts its own state,
 * so that the web interface keeps working while the leader is unreachable.
 */
const READ_WAIT_MS = 1_000;

export interface SessionCookie {
  readonly name: string;
  /** The id of the session that the cookie stands for. The session may not exist. */
  readonly id: string;
}

export interface CookieSettings {
  readonly name: string;
  readonly options: CookieOptions;
}

export function sessionId(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

function sessionCookies(c: Context<HttpEnv>): readonly SessionCookie[] {
  return Object.entries(getCookie(c))
    .filter(([name]) => name.replace(SECURE_PREFIX, '').startsWith(SESSION_COOKIE))
    .slice(0, COOKIES_MAX)
    .map(([name, token]) => ({ name, id: sessionId(token) }));
}

/** Returns the cookies of the request that stand for sessions of this cluster. */
export function ownCookies(c: Context<HttpEnv>, node: NodeHandle): readonly SessionCookie[] {
  const { sessions } = node.view().state;
  return sessionCookies(c).filter(({ id }) => get(sessions, id) !== undefined);
}

export function cookieName(node: NodeHandle): string {
  return SESSION_COOKIE + sessionId(node.status().clusterId).slice(0, 8);
}

/**
 * Gives the browser the cookie of a new session. A `Secure` cookie gets a prefix before `name`, because a browser lets no
 * plain port replace a `Secure` cookie of the same name. A session through a proxy with TLS would otherwise block the
 * sign-in at the member's own port.
 */
export function setSessionCookie(
  c: Context<HttpEnv>,
  token: string,
  { name, options }: CookieSettings,
): void {
  const hasPrefix = options.secure === true;
  const prefix = options.path === '/' ? '__Host-' : '__Secure-';
  setCookie(c, hasPrefix ? prefix + name : name, token, { ...options, maxAge: SESSION_MS / 1_000 });
}

/** Deletes the cookie of a session. A name with a prefix requires certain attributes, whatever `options` says. */
export function deleteSessionCookie(c: Context<HttpEnv>, { name, options }: CookieSettings): void {
  deleteCookie(c, name, {
    ...options,
    ...(SECURE_PREFIX.test(name) && { secure: true }),
    ...(name.startsWith('__Host-') && { path: '/' }),
  });
}

export function randomToken(): string {
  return randomBytes(32).toString('base64url');
}

export function signOutOf({ id }: SessionCookie): SignOut {
  return { kind: 'signOut', id };
}

/** Returns the cookie's value for a new session, and the commands that start that session. */
export function newSession(
  c: Context<HttpEnv>,
  node: NodeHandle,
  user: Required<User>,
): { readonly token: string; readonly commands: readonly Command[] } {
  const token = randomToken();
  const signIn = {
    kind: 'signIn',
    id: sessionId(token),
    ...user,
    endsAt: clientTime(node) + SESSION_MS,
  } as const;
  // The new cookie replaces the old cookie, so the user could no longer sign out of the old session.
  return { token, commands: [...ownCookies(c, node).map(signOutOf), signIn] };
}

/** Returns a session, or undefined if it has ended, or if this member does not accept its issuer. */
export function liveSession(
  node: NodeHandle,
  id: string,
  { hasAccounts, oidc }: WebSettings,
): Session | undefined {
  const session = get(node.view().state.sessions, id);
  if (session === undefined || clientTime(node) >= session.endsAt) return undefined;
  return (isOfAccount(session) ? hasAccounts : session.issuer === oidc?.issuer)
    ? session
    : undefined;
}

/**
 * Resolves to the id of the request's session, or to null if the request has no session. Resolves to a refusal if this
 * member is behind the leader and cannot tell.
 *
 * The member first catches up, because another member may have just started or ended the session.
 */
export async function findSession(
  c: Context<HttpEnv>,
  { clock, node }: Pick<HttpModules, 'clock' | 'node'>,
  settings: WebSettings,
): Promise<string | RefusedProposal | null> {
  const cookies = sessionCookies(c);
  if (cookies.length === 0) return null;
  const find = (): string | null =>
    cookies.find(({ id }) => liveSession(node, id, settings) !== undefined)?.id ?? null;
  const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
  if (!isRead || find() === null) return (await node.linearizableRead()) ?? find();
  await within(node.linearizableRead(), READ_WAIT_MS, clock).catch(() => null);
  return find();
}
