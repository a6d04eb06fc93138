/**
 * The time zone of this machine, by Go's rules: `TZ` is the name of a zone or the path of its file,
 * with or without a colon; without `TZ` the content of `/etc/localtime` counts; all else is UTC.
 * Node.js goes by the name of that link, which is wrong when a container has a file mounted over it.
 */

import { readFileSync, statSync } from 'node:fs';
import { readZoneFile, type ZoneRules } from './zone-file.ts';

export interface MachineZone {
  /** As Go prints the location. */
  readonly name: string;
  /** Null if `name` is that of a zone that Node.js has. */
  readonly rules: ZoneRules | null;
}

const LOCALTIME = '/etc/localtime';
const UTC: MachineZone = { name: 'UTC', rules: null };
/** Real zone files have at most some kilobytes. */
const FILE_BYTES_MAX = 1024 * 1024;

export function machineZone(tz: string | undefined = process.env['TZ']): MachineZone {
  const name = tz?.replace(/^:/, '') ?? LOCALTIME;
  const rules = rulesIn(name.startsWith('/') ? name : `/usr/share/zoneinfo/${name}`);
  if (rules !== null) return { name: name === LOCALTIME ? 'Local' : name, rules };
  // An image without zone files still has the zones of Node.js.
  return /^[A-Za-z]/.test(name) && formatIn(name) !== null ? { name, rules: null } : UTC;
}

/**
 * The name of a zone whose clocks are those of this machine in the year of `nowMs` and in the next,
 * so that other members can read them; null if there is none.
 */
export function machineZoneName(nowMs: number, { name, rules } = machineZone()): string | null {
  const named = formatIn(name)?.resolvedOptions().timeZone;
  if (named !== undefined || rules === null) return named ?? name;
  const instants = testInstants(rules, new Date(nowMs).getUTCFullYear());
  const isSame = (zone: string): boolean => {
    const format = formatIn(zone);
    const clock = (seconds: number): string =>
      new Date((seconds + rules(seconds).offsetSeconds) * 1_000).toISOString().slice(0, 19);
    return instants.every((at) => format?.format(at * 1_000).replace(' ', 'T') === clock(at));
  };
  const likely = [new Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC', 'UTC'];
  const fixed = Array.from({ length: 27 }, (_, i) => `Etc/GMT${i < 14 ? '' : '+'}${i - 14}`);
  return [...likely, ...fixed, ...Intl.supportedValuesOf('timeZone')].find(isSame) ?? null;
}

/** One instant of each week, and each hour of the weeks in which the clocks change. */
function testInstants(rules: ZoneRules, year: number): readonly number[] {
  const week = 7 * 86_400;
  const weeks = Array.from({ length: 105 }, (_, i) => Date.UTC(year, 0) / 1_000 + i * week);
  const changing = weeks.filter((at) => rules(at).offsetSeconds !== rules(at + week).offsetSeconds);
  const hours = changing.flatMap((at) => Array.from({ length: 168 }, (_, i) => at + i * 3_600));
  return [...weeks, ...hours];
}

function rulesIn(file: string): ZoneRules | null {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= FILE_BYTES_MAX ? readZoneFile(readFileSync(file)) : null;
  } catch {
    // Go also ignores a file that it cannot read.
    return null;
  }
}

/** Prints `2026-01-31 12:00:00`; null for an unknown zone. */
function formatIn(timeZone: string): Intl.DateTimeFormat | null {
  try {
    return new Intl.DateTimeFormat('sv-SE', { timeZone, dateStyle: 'short', timeStyle: 'medium' });
  } catch {
    return null;
  }
}
