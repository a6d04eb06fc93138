/**
 * Finds time zones by name in the zone files of this machine, which Go and cron also read.
 *
 * A zone without a file uses the rules built into Node.js, which may be older. An update of the files takes effect
 * within a minute, or at once with a reload.
 */

import { readFileSync, statSync } from 'node:fs';
import { readZoneFile, type ZoneRules } from './zone-file.ts';

export interface Zone {
  /** The name of the zone's file, or else the name that Node.js has for the zone. */
  readonly name: string;
  /** Null if the zone has no file, so that the rules of Node.js apply. */
  readonly rules: ZoneRules | null;
}

/** The folders in which Go looks for zone files, in Go's order. */
const FOLDERS = [
  '/usr/share/zoneinfo',
  '/usr/share/lib/zoneinfo',
  '/usr/lib/locale/TZ',
  '/etc/zoneinfo',
];
/**
 * A valid zone name. The name is used as a path below a zone folder, and the pattern keeps it from leaving that folder.
 */
const NAME = /^[A-Za-z][\w+-]{0,40}(?:\/[\w+-]{1,40}){0,3}$/;
/** Real zone files have at most some kilobytes. */
const FILE_BYTES_MAX = 1024 * 1024;
const CACHED_MS = 60_000;
/** The tz database has about 600 names. */
const CACHED_ZONES_MAX = 1_024;

const cached = new Map<string, Zone | null>();
let cachedSince = performance.now();

/**
 * Returns the zone, or null if neither this machine nor Node.js knows the name. Each time the file is read again, the
 * result is a new object, so callers can use its identity to invalidate their caches.
 */
export function findZone(name: string): Zone | null {
  if (performance.now() - cachedSince > CACHED_MS) forgetZones();
  let zone = cached.get(name);
  if (zone === undefined) {
    if (cached.size >= CACHED_ZONES_MAX) forgetZones();
    if (!NAME.test(name)) return null;
    cached.set(name, (zone = readZone(name)));
  }
  return zone;
}

/** Clears the cache, so that each zone's file is read again on its next use. */
export function forgetZones(): void {
  cached.clear();
  cachedSince = performance.now();
}

/**
 * Whether the tz database has this name. Node.js knows additional names, such as BST for Bangladesh. They are rejected
 * as input, but {@link findZone} still finds them, because a log from an earlier release may contain them.
 */
export function isZoneName(name: string): boolean {
  const zone = findZone(name);
  if (zone === null) return false;
  return (zone.name === name && zone.rules !== null) || !ONLY_IN_NODE.test(name);
}

const ONLY_IN_NODE =
  /^(?:(?!CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)[A-Z]{3}|SystemV\/.*)$/i;

/**
 * Returns the rules in a zone file, or null if the file is unreadable or not a zone file. Go also ignores such a file.
 */
export function rulesInFile(file: string): ZoneRules | null {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    const isSmall = stats?.isFile() === true && stats.size <= FILE_BYTES_MAX;
    return isSmall ? readZoneFile(readFileSync(file)) : null;
  } catch {
    return null;
  }
}

/**
 * Returns Node.js's canonical name for a zone, or null if the zone is unknown. Undefined selects this machine's zone.
 */
export function nodeZoneName(timeZone: string | undefined): string | null {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone;
  } catch {
    return null;
  }
}

function readZone(name: string): Zone | null {
  const rules = rulesNamed(name);
  if (rules !== null) return { name, rules };
  // Some distributions have no files for old names such as US/Pacific.
  const current = nodeZoneName(name);
  return current === null ? null : { name: current, rules: rulesNamed(current) };
}

function rulesNamed(name: string): ZoneRules | null {
  // Go reads ZONEINFO, and the C library reads TZDIR.
  for (const folder of [process.env['ZONEINFO'], process.env['TZDIR'], ...FOLDERS]) {
    const rules = folder === undefined || folder === '' ? null : rulesInFile(`${folder}/${name}`);
    if (rules !== null) return rules;
  }
  return null;
}
