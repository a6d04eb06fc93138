/** Parsers for the values of flags. On invalid input, each throws a Commander error that shows the correct syntax. */

import { isIPv6 } from 'node:net';
import { posix } from 'node:path';
import { InvalidArgumentError } from 'commander';
import type { Parsed } from '#base/lib/parsed.ts';
import { parseDuration } from '#base/lib/time/durations.ts';
import { parseHttpUrl } from '#base/schema/urls.ts';
import { parseNetwork } from '#config/networks.ts';
import {
  DEFAULT_RETENTION,
  type DaemonOptions,
  type HostPort,
  type Retention,
} from '#daemon/app/options.ts';
import { MEMORY_LIMIT_MIN } from '#daemon/app/process/memory-shares.ts';
import { regexpFault } from '#state/match/regexps.ts';

const DEFAULT_JOURNAL_RETENTION_MS = 400 * 86_400_000;

/**
 * Returns how long the journal keeps a day. It depends only on the flags, so members with the same flags keep the same
 * days. By default, the journal is never shorter than the log.
 */
export function journalRetentionFor(logRetentionMs: number, flagMs?: number): number {
  return flagMs ?? Math.max(DEFAULT_JOURNAL_RETENTION_MS, logRetentionMs);
}

/** The upper limit of `--send-concurrency`. More connections than this would amount to a load test of the receiver. */
const SENDS_MAX = 4_096;
/** The upper limit of `--bootstrap-expect`. No cluster needs more members. */
const BOOTSTRAP_NODES_MAX = 15;

/** Parses `HOST:PORT`, `[::1]:PORT` or `:PORT`. As in Go programs, an empty host means all addresses. */
export function parseAddress(text: string): HostPort {
  const match = /^(?:\[([^\]]*)\]|([^:]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  const host = (match?.[1] ?? match?.[2]) || '0.0.0.0';
  if (match === null || port > 65_535 || !isHost(host)) {
    throw new InvalidArgumentError('write HOST:PORT, for example 127.0.0.1:9093.');
  }
  return { host, port };
}

/**
 * Returns whether the string is an IP address or a host name. This catches a variable that was not substituted, such as
 * `${HOST}`.
 */
function isHost(text: string): boolean {
  return isIPv6(text) || /^[\p{L}\p{N}_.-]+$/u.test(text);
}

export function parseHost(text: string): string {
  if (isHost(text)) return text;
  throw new InvalidArgumentError('write a host name or an IP address, without a port.');
}

/** Parses a comma-separated list of HOST:PORT. An empty string gives an empty list. */
export function parseJoin(text: string): readonly string[] {
  // Drop brackets around a host that is not IPv6. Go accepts them around any host, so scripts write them for IPv4 too.
  const addresses = partsOf(text).map((each) => each.replace(/^\[([^:\]]+)\]/, '$1'));
  const wrong = addresses.find((address) => !isMemberAddress(address));
  if (wrong === undefined) return addresses;
  throw new InvalidArgumentError(
    `${wrong} is not an address of a member. Write HOST:PORT, as --peer of that member has it: 10.0.0.7:9094.`,
  );
}

export function parseExpected(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && count <= BOOTSTRAP_NODES_MAX) return count;
  throw new InvalidArgumentError(`write the number of nodes, from 1 to ${BOOTSTRAP_NODES_MAX}.`);
}

/** Parses the number of notifications that may be sent to one integration at once. */
export function parseConcurrency(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && count <= SENDS_MAX) return count;
  throw new InvalidArgumentError(`write a number from 1 to ${SENDS_MAX}.`);
}

/**
 * Validates a peer address by the same rules as the transport. The transport would retry an invalid address forever.
 */
function isMemberAddress(text: string): boolean {
  const [, v6, host, port] = /^(?:\[(.+)\]|([\w.-]+)):([1-9]\d{0,4})$/.exec(text) ?? [];
  return Number(port) <= 65_535 && (host !== undefined || isIPv6(v6 ?? ''));
}

export function parseHostNames(text: string): readonly string[] {
  const names = partsOf(text);
  const wrong = names.find((name) => !/^[\w-]+(?:\.[\w-]+)*$/.test(name));
  if (wrong === undefined) return names.map((name) => name.toLowerCase());
  throw new InvalidArgumentError(
    `${wrong} is not a host name. Write alerts.example.com, without a port.`,
  );
}

export function parseOrigins(text: string): readonly string[] {
  const all = partsOf(text);
  const wrong = all.find((each) => !/^https?:/.test(each) || !isOrigin(each));
  if (wrong === undefined) return all;
  throw new InvalidArgumentError(`${wrong} is not an origin. Write https://karma.example.com.`);
}

/** Checks a regular expression for origins. The empty expression matches no origin. */
export function parseOriginPattern(text: string): string {
  const fault = regexpFault(text);
  if (fault === null) return text;
  throw new InvalidArgumentError(
    `${fault}. Write a regular expression such as 'https://(karma|grafana)\\.example\\.com'.`,
  );
}

/** Parses IP addresses and networks, and appends them to those from earlier occurrences of the flag. */
export function parseProxies(
  text: string,
  before: DaemonOptions['trustedProxies'],
): DaemonOptions['trustedProxies'] {
  const networks = partsOf(text).map((each) => {
    const network = parseNetwork(each);
    if (network !== null) return network;
    throw new InvalidArgumentError(
      `${each} is neither an IP address nor a network. Write 10.0.0.7 or 10.0.0.0/24.`,
    );
  });
  return [...before, ...networks];
}

function isOrigin(text: string): boolean {
  return URL.canParse(text) && new URL(text).origin === text;
}

function partsOf(text: string): readonly string[] {
  const parts = text.split(',').map((part) => part.trim());
  return parts.filter((part) => part !== '');
}

/** Rejects an empty value. An unset shell variable expands to one, and it must not be used as a path or a name. */
export function notEmpty(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('it must not be empty.');
  return text;
}

export function durationFlag(text: string): number {
  const parsed = parseDuration(text);
  if (!parsed.ok) throw new InvalidArgumentError(`${parsed.message}. Write 5s, 10m or 14d.`);
  return parsed.value;
}

export function parseFinalizeAfter(text: string): number | 'never' {
  if (text === 'never') return text;
  const parsed = parseDuration(text);
  if (!parsed.ok) throw new InvalidArgumentError(`${parsed.message}. Write 0s, 24h, 7d or never.`);
  return parsed.value;
}

/** Validates the URL and removes trailing slashes from its path, because links are appended to it. */
export function parseExternalUrl(text: string): string {
  const parsed = parseHttpUrl(text);
  if (parsed.ok) return text.replace(/^[^?#]*/, (start) => start.replace(/\/+$/, ''));
  throw new InvalidArgumentError(`it ${parsed.message}. Write http://host:9093/path.`);
}

/** Normalizes a path prefix: `am`, `/am/` and `//am` all become `/am`. The root becomes the empty string. */
export function parsePrefix(text: string): string {
  const prefix = posix.normalize(`/${text}`).replace(/\/$/, '');
  // Only these characters are allowed, because the router would interpret others as patterns.
  if (/^[\p{L}\p{N}/_.~@+,= -]*$/u.test(prefix)) return prefix;
  throw new InvalidArgumentError('write a path such as /alerts.');
}

const SIZES: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9, TB: 1e12 };

export function parseRetention(text: string): Retention {
  let retention: Retention = DEFAULT_RETENTION;
  for (const part of text.split(',')) {
    const size = /^(\d+(?:\.\d+)?)(MB|GB|TB)$/.exec(part.trim());
    retention =
      size === null
        ? { ...retention, ms: durationFlag(part.trim()) }
        : { ...retention, bytes: Number(size[1]) * (SIZES[size[2] ?? ''] ?? 1) };
  }
  return retention;
}

/** Parses a number of bytes, or a size as Kubernetes writes it: `Mi` and `Gi` are binary, `M` and `G` are decimal. */
export function parseMemoryLimit(text: string): number {
  const [, amount, unit = '', binary] = /^(\d+(?:\.\d+)?)(?:([kKMGT])(i)?B?)?$/.exec(text) ?? [];
  const power = ['', 'K', 'M', 'G', 'T'].indexOf(unit.toUpperCase());
  const bytes = Math.floor(Number(amount) * (binary === undefined ? 1_000 : 1_024) ** power);
  if (bytes >= MEMORY_LIMIT_MIN) return bytes;
  throw new InvalidArgumentError(
    `write a size of at least ${MEMORY_LIMIT_MIN / 2 ** 20}Mi, such as 256Mi or 2Gi.`,
  );
}

/**
 * Returns the parsed value. If parsing failed, throws a Commander error, which ends the program with a usage message.
 */
export function valueOf<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  const hint = parsed.hint === '' ? '' : ` (hint: ${parsed.hint})`;
  throw new InvalidArgumentError(`${parsed.message}${hint}.`);
}
