/**
 * The time zone of this machine, by Go's rules: `TZ` is the name of a zone or the path of its file,
 * with or without a colon; without `TZ` the content of `/etc/localtime` counts; all else is UTC.
 * Node.js goes by the name of that link, which is wrong when a container has a file mounted over it.
 */

import { findZone, isZoneName, nodeZoneName, rulesInFile } from './zone-database.ts';
import type { ZoneRules } from './zone-file.ts';
import { offsetAt } from './zone.ts';

export interface MachineZone {
  /** As Go prints the location. */
  readonly name: string;
  /** Null if `name` is that of a zone that Node.js has. */
  readonly rules: ZoneRules | null;
}

const LOCALTIME = '/etc/localtime';
const UTC: MachineZone = { name: 'UTC', rules: null };

export function machineZone(tz: string | undefined = process.env['TZ']): MachineZone {
  const name = tz?.replace(/^:/, '') ?? LOCALTIME;
  if (isZoneName(name)) return { name, rules: findZone(name)?.rules ?? null };
  const rules = name.startsWith('/') ? rulesInFile(name) : null;
  return rules === null ? UTC : { name: name === LOCALTIME ? 'Local' : name, rules };
}

/**
 * The name of a zone whose clocks are those of this machine in the year of `nowMs` and in the next,
 * so that other members can read them; null if there is none.
 */
export function machineZoneName(nowMs: number, { name, rules } = machineZone()): string | null {
  const named = nodeZoneName(name);
  // The name that Node.js prefers may be an old one, for which the machine has no file.
  if (named !== null && (rules === null || findZone(named)?.rules !== null)) return named;
  if (named !== null || rules === null) return name;
  const instants = testInstants(rules, new Date(nowMs).getUTCFullYear());
  const isSame = (zone: string): boolean =>
    instants.every((at) => offsetAt(at * 1_000, zone) === rules(at).offsetSeconds * 1_000) &&
    isZoneName(zone);
  const likely = [nodeZoneName(undefined) ?? 'UTC', 'UTC'];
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
