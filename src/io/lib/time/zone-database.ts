/**
 * Time zones by name, from the zone files of this machine, which Go and cron read too.
 *
 * Promise: a zone that has no file here has the rules inside Node.js, which may be older. An update of the files takes
 * effect within a minute, and at once with a reload.
 */

import { readFileSync, statSync } from 'node:fs';
import { readZoneFile, type ZoneRules } from './zone-file.ts';

export interface Zone {
  /** The name of the zone's file, or else the name that Node.js has for the zone. */
  readonly name: string;
  /** Null if the zone has no file, so that the rules of Node.js apply. */
  readonly rules: ZoneRules | null;
}

/** Where Go looks, in its order. */
const FOLDERS = [
  '/usr/share/zoneinfo',
  '/usr/share/lib/zoneinfo',
  '/usr/lib/locale/TZ',
  '/etc/zoneinfo',
];
/** A name is a path below a folder of zones, and cannot leave that folder. */
const NAME = /^[A-Za-z][\w+-]{0,40}(?:\/[\w+-]{1,40}){0,3}$/;
/** Real zone files have at most some kilobytes. */
const FILE_BYTES_MAX = 1024 * 1024;
const CACHED_MS = 60_000;
/** The tz database has about 600 names. */
const CACHED_ZONES_MAX = 1_024;

const cached = new Map<string, Zone | null>();
let cachedSince = performance.now();

/** Null for a name that neither this machine nor Node.js knows. The result is a new object after each reading of the files. */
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

/** The next use of each zone reads its file again. */
export function forgetZones(): void {
  cached.clear();
  cachedSince = performance.now();
}

/**
 * Whether the tz database has this name. Node.js knows further names, such as BST for Bangladesh. Those names are refused
 * as input, but {@link findZone} still finds them, because a log of an earlier release may have them.
 */
export function isZoneName(name: string): boolean {
  const zone = findZone(name);
  if (zone === null) return false;
  return (zone.name === name && zone.rules !== null) || !ONLY_IN_NODE.test(name);
}

const ONLY_IN_NODE =
  /^(?:(?!CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|UTC|WET)[A-Z]{3}|SystemV\/.*)$/i;

/** Null if the file cannot be read, or is no zone file. Go ignores such a file too. */
export function rulesInFile(file: string): ZoneRules | null {
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    const isSmall = stats?.isFile() === true && stats.size <= FILE_BYTES_MAX;
    return isSmall ? readZoneFile(readFileSync(file)) : null;
  } catch {
    return null;
  }
}

/** The name that Node.js has for a zone, whatever its spelling; null for an unknown zone. */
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
