/**
 * Determines a client's IP address: the address of the connection or, behind a trusted proxy, an address from
 * `X-Forwarded-For`.
 *
 * The header is followed back only through hops that are trusted. So a client that is not a trusted proxy cannot forge
 * its address with that header.
 */

import type { IncomingMessage } from 'node:http';
import { BlockList, isIP, isIPv4, isIPv6 } from 'node:net';

/** An IP network in CIDR terms. A single address has the full prefix length. */
export interface Network {
  readonly address: string;
  /** The prefix length: 0 to 32 for IPv4, and 0 to 128 for IPv6. */
  readonly prefix: number;
}

/** The proxies whose `X-Forwarded-For` is trusted. They are also exempt from the limit on connections per address. */
export class TrustedProxies {
  readonly #list = new BlockList();

  constructor(proxies: readonly Network[]) {
    for (const { address, prefix } of proxies) {
      this.#list.addSubnet(address, prefix, familyOf(address));
    }
  }

  has(address: string): boolean {
    const bare = withoutMapping(address);
    return isIP(bare) !== 0 && this.#list.check(bare, familyOf(bare));
  }

  /** Returns the address of the client that sent the request, or `unknown` if its connection is already closed. */
  clientOf(incoming: Pick<IncomingMessage, 'headers' | 'socket'>): string {
    let client = withoutMapping(incoming.socket.remoteAddress ?? '');
    if (client === '') return 'unknown';
    const forwarded = incoming.headers['x-forwarded-for'];
    if (forwarded === undefined) return client;
    // Each proxy appends the address of its client, so the last entry comes from the nearest proxy.
    const hops = [forwarded].flat().join(',').split(',');
    while (this.has(client)) {
      const before = addressIn(hops.pop()?.trim() ?? '');
      if (before === null) break;
      client = before;
    }
    return client;
  }
}

/** The networks that the internet does not route: private, shared, link-local and loopback addresses. */
const PRIVATE_NETWORKS = new TrustedProxies([
  { address: '10.0.0.0', prefix: 8 },
  { address: '100.64.0.0', prefix: 10 },
  { address: '127.0.0.0', prefix: 8 },
  { address: '169.254.0.0', prefix: 16 },
  { address: '172.16.0.0', prefix: 12 },
  { address: '192.168.0.0', prefix: 16 },
  { address: '::1', prefix: 128 },
  { address: 'fc00::', prefix: 7 },
  { address: 'fe80::', prefix: 10 },
]);

/**
 * Whether a request of the `client` comes from a private network. Behind a proxy that is not trusted, every client has the
 * proxy's address. So each address that a proxy has passed on must be private too.
 */
export function isFromPrivateNetwork(client: string, headers: IncomingMessage['headers']): boolean {
  const forwarded = [...(headers.forwarded ?? '').matchAll(/\bfor="?([^",;]+)/gi)];
  const hops = [headers['x-forwarded-for'], headers['x-real-ip'], forwarded.map(([, hop]) => hop)]
    .flat()
    .flatMap((list) => list?.split(',') ?? []);
  return [client, ...hops].every((hop) => PRIVATE_NETWORKS.has(addressIn(hop.trim()) ?? ''));
}

/**
 * Returns the key under which limits count a client: an IPv4 address, or the /64 network of an IPv6 address. A single
 * IPv6 client usually controls its whole /64.
 */
export function networkOf(address: string): string {
  const bare = withoutMapping(address);
  if (!isIPv6(bare)) return bare;
  const [host = ''] = bare.split('%', 1);
  const [head = '', tail] = host.split('::');
  const first = head === '' ? [] : head.split(':');
  const last = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros = tail === undefined ? 0 : 8 - first.length - last.length;
  const groups = [...first, ...Array.from({ length: zeros }, () => '0'), ...last];
  return groups
    .slice(0, 4)
    .map((group) => parseInt(group, 16).toString(16))
    .join(':');
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return isIPv4(address) ? 'ipv4' : 'ipv6';
}

/** Removes the prefix `::ffff:`, with which an IPv6 socket reports an IPv4 client. */
function withoutMapping(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '');
}

/**
 * Returns the address in an entry of `X-Forwarded-For`, without the port that some proxies add. Returns null if the
 * entry is not an IP address.
 */
function addressIn(entry: string): string | null {
  const [, bracketed, v4] = /^(?:\[([^\]]+)\](?::\d+)?|([\d.]+):\d+)$/.exec(entry) ?? [];
  // The zone of an IPv6 address may be any text, and logs and troubles show the address.
  const address = withoutMapping((bracketed ?? v4 ?? entry).replace(/%.*/, ''));
  return isIP(address) === 0 ? null : address;
}
