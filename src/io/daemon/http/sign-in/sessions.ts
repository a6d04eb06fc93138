/**
 * Connects the cookie of a request to a row of the table `sessions`.
 *
 * The cookie is a random token, and the id of the row is its hash. So a session works on every member, and does not
 * depend on the provider once it has started.
 */

import { createHash } from 'node:crypto';
import type { Context } from 'hono';
import { getCookie } from 'hono/cookie';
import { get } from '../../../../projections/fold/state/store/table.ts';
import type { Session } from '../../../../projections/fold/state/tables/sessions.ts';
import { within } from '../../../base/lib/time/within.ts';
import type { NodeHandle } from '../../../base/ports/node.ts';
import type { RefusedProposal } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';

/**
 * The start of the name of a session's cookie. The rest of the name differs between clusters, because a browser shares
 * cookies between all ports of a host.
 */
export const SESSION_COOKIE = 'tocsin_session_';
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

export function sessionId(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

export function sessionCookies(c: Context<HttpEnv>): readonly SessionCookie[] {
  return Object.entries(getCookie(c))
    .filter(([name]) => name.startsWith(SESSION_COOKIE))
    .slice(0, COOKIES_MAX)
    .map(([name, token]) => ({ name, id: sessionId(token) }));
}

/** Returns a session, or undefined if it has ended or was started with a provider other than `issuer`. */
export function liveSession(node: NodeHandle, id: string, issuer: string): Session | undefined {
  const session = get(node.view().state.sessions, id);
  return session?.issuer === issuer && clientTime(node) < session.endsAt ? session : undefined;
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
  issuer: string,
): Promise<string | RefusedProposal | null> {
  const cookies = sessionCookies(c);
  if (cookies.length === 0) return null;
  const find = (): string | null =>
    cookies.find(({ id }) => liveSession(node, id, issuer) !== undefined)?.id ?? null;
  const isRead = c.req.method === 'GET' || c.req.method === 'HEAD';
  if (!isRead || find() === null) return (await node.linearizableRead()) ?? find();
  await within(node.linearizableRead(), READ_WAIT_MS, clock).catch(() => null);
  return find();
}
