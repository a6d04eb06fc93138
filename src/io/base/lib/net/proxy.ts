/** Chooses the proxy for a connection, by the rules of Go's httpproxy package and of prometheus/common. */

import { BlockList, isIP, SocketAddress } from 'node:net';
import { domainToASCII } from 'node:url';

export interface ProxyRules {
  /** The proxy for `http` URLs, as a URL or `HOST:PORT`. Empty for no proxy. */
  readonly http: string;
  readonly https: string;
  /**
   * A comma-separated list of hosts that bypass the proxy. `localhost` and loopback addresses then bypass it too. If
   * null, no host bypasses the proxy.
   */
  readonly noProxy: string | null;
}

/** Reads the rules from `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`, or from the same names in lower case. */
export function environmentProxies(environment = process.env): ProxyRules {
  const variable = (name: string): string =>
    environment[name] || environment[name.toLowerCase()] || '';
  // Under CGI, a client can set HTTP_PROXY with the request header `Proxy`, so the variable is ignored.
  const isCgi = (environment['REQUEST_METHOD'] ?? '') !== '';
  return {
    http: isCgi ? '' : variable('HTTP_PROXY'),
    https: variable('HTTPS_PROXY'),
    noProxy: variable('NO_PROXY'),
  };
}

/** Returns the proxy for a URL, or null for a direct connection. */
export function proxyFor(url: URL, rules: ProxyRules | null): URL | null {
  if (rules === null) return null;
  const proxy = proxyUrlOf(url.protocol === 'https:' ? rules.https : rules.http);
  return proxy === null || (rules.noProxy !== null && isDirect(url, rules.noProxy)) ? null : proxy;
}

/** Parses the address of a proxy; the default scheme is `http`. Returns null if the string is empty or invalid. */
export function proxyUrlOf(text: string): URL | null {
  if (text === '') return null;
  return URL.parse(/^[a-z][a-z\d+.-]*:\/\//i.test(text) ? text : `http://${text}`);
}

const LOOPBACK = ['localhost', '127.0.0.0/8', '::1'];

function isDirect(url: URL, noProxy: string): boolean {
  const host = canonical(url.hostname.replace(/^\[(.*)\]$/, '$1'));
  const port = url.port === '' ? (url.protocol === 'https:' ? '443' : '80') : url.port;
  const isAddress = isIP(host) !== 0;
  if (LOOPBACK.some((own) => host === own || isInNetwork(host, own))) return true;
  return noProxy
    .toLowerCase()
    .split(/[,\s]+/)
    .some((entry) => {
      if (entry === '*' || isInNetwork(host, entry)) return true;
      const [, bracketed, plain, itsPort = ''] = /^(?:\[(.*)\]|([^:]*)):(\d*)$/.exec(entry) ?? [];
      const name = bracketed ?? plain ?? entry;
      if (name === '' || (itsPort !== '' && itsPort !== port)) return false;
      return isAddress ? canonical(name) === host : isInDomain(host, name);
    });
}

/**
 * Whether `host` matches an entry of `no_proxy`. `example.org` matches that host and its subdomains. `.example.org` and
 * `*.example.org` match only the subdomains.
 */
function isInDomain(host: string, entry: string): boolean {
  const name = entry.replace(/^\*?\./, '');
  const domain = /^[ -~]*$/.test(name) ? name : domainToASCII(name);
  return host.endsWith(`.${domain}`) || (name === entry && host === domain);
}

function isInNetwork(host: string, entry: string): boolean {
  const [, address = '', bits = ''] = /^(.+)\/(\d{1,3})$/.exec(entry) ?? [];
  const version = isIP(address);
  if (version === 0 || version !== isIP(host)) return false;
  if (Number(bits) > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const network = new BlockList();
  network.addSubnet(address, Number(bits), family);
  return network.check(host, family);
}

/** Returns the canonical spelling of an IPv6 address. An IPv4-mapped address becomes the plain IPv4 address. */
function canonical(host: string): string {
  if (isIP(host) !== 6) return host;
  const { address } = new SocketAddress({ address: host, family: 'ipv6' });
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}
