/**
 * Validates the URLs in a configuration as Go's `url.Parse` and Alertmanager's URL type do.
 *
 * A URL that Go rejects is rejected, such as a host with `${NAME}` or `{`, which the WHATWG parser would accept. So is
 * a URL to which no client can connect, although Go notices that only when it sends: a port above 65535, or brackets
 * without an IPv6 address.
 *
 * No error message contains the URL, because a URL is often a secret.
 */

import { LIMITS } from '#commands/limits.ts';
import { bad, good, type Parsed } from '../lib/parsed.ts';

const EXAMPLE = 'write for example http://host:8080/path';

/** Validates an http or https URL with a host. */
export function parseHttpUrl(text: string): Parsed<string> {
  const parsed = parseGoUrl(text);
  if (!parsed.ok) return parsed;
  const { host, scheme } = parsed.value;
  if (scheme === '') return bad('is not a URL', variableHint(text) ?? EXAMPLE);
  if (scheme !== 'http' && scheme !== 'https') return bad('is not an http or https URL', EXAMPLE);
  if (host === '') return bad('has no host', EXAMPLE);
  if (!canConnect(text)) return bad('has a host or port that cannot be connected to', EXAMPLE);
  return good(text);
}

/** Whether Node.js can parse the URL and finds a host. */
function canConnect(text: string): boolean {
  return (URL.parse(text)?.host ?? '') !== '';
}

/** Validates the URL of a proxy. Any scheme is accepted, and the empty string means no proxy. */
export function parseProxyUrl(text: string): Parsed<string> {
  const parsed = parseGoUrl(text);
  return parsed.ok ? good(text) : parsed;
}

interface GoUrl {
  readonly scheme: string;
  readonly host: string;
}

/** Applies the checks of Go's `url.Parse`, and returns the scheme and the host. */
function parseGoUrl(text: string): Parsed<GoUrl> {
  if (text.length > LIMITS.seriesName) return bad(`has over ${LIMITS.seriesName} characters`);
  // eslint-disable-next-line no-control-regex -- these are the characters that are looked for.
  if (/[\u0000-\u001f\u007f]/.test(text)) return bad('has a control character', EXAMPLE);
  const [beforeFragment, fragment] = cut(text, '#');
  const [, written, rest = ''] =
    /^(?:([a-zA-Z][a-zA-Z0-9+.-]*):)?(.*)$/s.exec(beforeFragment) ?? [];
  const scheme = written?.toLowerCase() ?? '';
  const [hierarchy] = cut(rest, '?');
  if (scheme === '' && /^[^/]*:/.test(hierarchy)) return bad('is not a URL', EXAMPLE);
  const isOpaque = scheme !== '' && !hierarchy.startsWith('/');
  if (isOpaque) return hasBrokenEscape(fragment) ? brokenEscape() : good({ scheme, host: '' });
  const hasAuthority =
    hierarchy.startsWith('//') && (scheme !== '' || !hierarchy.startsWith('///'));
  const [authority, path] = hasAuthority ? cut(hierarchy.slice(2), '/') : ['', hierarchy];
  const at = authority.lastIndexOf('@');
  const userProblem = at < 0 ? null : userinfoProblem(authority.slice(0, at));
  if (userProblem !== null) return userProblem;
  const host = authority.slice(at + 1);
  const hostProblem = hostnameProblem(host);
  if (hostProblem !== null) return hostProblem;
  if (hasBrokenEscape(path) || hasBrokenEscape(fragment)) return brokenEscape();
  return good({ scheme, host });
}

function userinfoProblem(userinfo: string): Parsed<never> | null {
  if (hasBrokenEscape(userinfo)) return brokenEscape();
  if (/^[A-Za-z0-9._:~!$&'()*+,;=%@-]*$/.test(userinfo)) return null;
  const hint = 'write such characters percent-encoded: a space is %20, { is %7B';
  return bad('has an invalid character in its user or password', hint);
}

/** Characters that Go accepts in a host, besides percent-encoding and non-ASCII characters. */
const HOST = /^[A-Za-z0-9_.~!$&'()*+,;=:[\]<>"\u0080-\u{10ffff}-]*$/u;

function hostnameProblem(host: string): Parsed<never> | null {
  const bracket = host.startsWith('[') ? host.lastIndexOf(']') : -1;
  if (host.startsWith('[') && bracket < 0) return bad('has a [ without its ]', EXAMPLE);
  const colon = host.lastIndexOf(':');
  const port = bracket >= 0 ? host.slice(bracket + 1) : colon < 0 ? '' : host.slice(colon);
  if (!/^(?::[0-9]*)?$/.test(port)) {
    return bad('has a port that is not a number', variableHint(port) ?? EXAMPLE);
  }
  // Only the zone of an IPv6 address (`%25eth0`) may have any character percent-encoded.
  const zone = bracket < 0 ? -1 : host.slice(0, bracket).indexOf('%25');
  const name = zone < 0 ? host : host.slice(0, zone) + host.slice(bracket);
  const zoneText = zone < 0 ? '' : host.slice(zone, bracket);
  if (hasBrokenEscape(host) || /%(?!25)[0-7]/.test(name)) return brokenEscape();
  const plain = (name + zoneText).replaceAll(/%[0-9a-fA-F]{2}/g, '');
  if (HOST.test(plain)) return null;
  return bad('has an invalid character in its host', variableHint(host) ?? EXAMPLE);
}

/**
 * Returns a hint if the string looks like a variable or a template, which a user may expect to be expanded. Otherwise
 * returns null.
 */
function variableHint(text: string): string | null {
  if (!/\$\{|\{\{/.test(text)) return null;
  return 'write the value itself: ${NAME} is expanded only with --config-expand-env, and only in secrets';
}

function hasBrokenEscape(text: string): boolean {
  return /%(?![0-9a-fA-F]{2})/.test(text);
}

function brokenEscape(): Parsed<never> {
  return bad('has an invalid percent-encoding', 'write %25 for a percent sign itself');
}

/** Splits a string at the first `mark`. Without a `mark`, the second part is empty. */
function cut(text: string, mark: string): readonly [string, string] {
  const at = text.indexOf(mark);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}
