/** Implements `proxy_auth`: reads the user from the headers of a proxy that has authenticated the request. */

import type { IncomingMessage } from 'node:http';
import type { ProxyAuthSettings } from '#base/ports/sign-in.ts';
import { LIMITS } from '#commands/limits.ts';
import { TrustedProxies } from '../server/client-address.ts';
import { listText, proxyRefusal, type Refusal } from './refusals.ts';
import { isEmailAddress, type User } from './users.ts';

type Incoming = Pick<IncomingMessage, 'headers' | 'socket'>;

/** The headers in which proxies name a user or the user's groups, such as `X-Forwarded-Email` and `Remote-Groups`. */
const ABOUT_USER = /-(user(name)?|e?mail|groups?|roles?)$/;

export class ProxyAuth {
  readonly settings: ProxyAuthSettings;
  readonly #proxies: TrustedProxies;

  constructor(settings: ProxyAuthSettings) {
    this.settings = settings;
    this.#proxies = new TrustedProxies(settings.from);
  }

  /**
   * Returns the user whom the proxy names. Returns null if the request names no user, or does not come from the proxy.
   * Only the address of the connection counts, because a client can forge `X-Forwarded-For`.
   */
  userOf({ headers, socket }: Incoming): User | null {
    if (!this.#proxies.has(socket.remoteAddress ?? '')) return null;
    // Node.js reads a header as Latin-1, but proxies send UTF-8.
    const header = (name: string): string =>
      Buffer.from(String(headers[name.toLowerCase()] ?? ''), 'latin1').toString();
    const { groupsHeader, groupsSeparator, userHeader } = this.settings;
    const name = header(userHeader).trim();
    if (name === '' || name.length > LIMITS.actorName) return null;
    const groups = groupsHeader === null ? [] : header(groupsHeader).split(groupsSeparator);
    return {
      name,
      email: isEmailAddress(name) ? name : null,
      groups: groups.map((group) => group.trim()).filter((group) => group !== ''),
    };
  }

  /** Explains why no grant matches `user`, whom the request names. */
  refusalOf(user: User, incoming: Incoming): Refusal {
    return proxyRefusal(user, this.settings, this.#unreadHeaders(incoming));
  }

  /**
   * Says why a request that seems to name a user is not believed. Returns null if it is believed, or if it has no header
   * about a user.
   */
  problemOf(incoming: Incoming): string | null {
    if (this.userOf(incoming) !== null) return null;
    const { userHeader } = this.settings;
    const address = incoming.socket.remoteAddress ?? '';
    const hasHeader = incoming.headers[userHeader.toLowerCase()] !== undefined;
    if (!this.#proxies.has(address)) {
      return hasHeader
        ? `${userHeader} is ignored, because the connection comes from ${address.replace(/^::ffff:/, '')}, which is not in proxy_auth.from`
        : null;
    }
    if (hasHeader)
      return `${userHeader}, the header in proxy_auth.user_header, is empty or has over ${LIMITS.actorName} characters`;
    const others = this.#unreadHeaders(incoming);
    return others.length === 0
      ? null
      : `the proxy has sent ${listText(others)}, but proxy_auth.user_header is ${userHeader}`;
  }

  #unreadHeaders({ headers }: Incoming): readonly string[] {
    const read = [this.settings.userHeader, this.settings.groupsHeader].map((name) =>
      name?.toLowerCase(),
    );
    return Object.keys(headers).filter((name) => ABOUT_USER.test(name) && !read.includes(name));
  }
}
