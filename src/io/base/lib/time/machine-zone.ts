/**
 * Finds the time zone of this machine by Go's rules. `TZ` holds the name of a zone or the path of a zone file, with an
 * optional leading colon. Without `TZ`, the content of `/etc/localtime` is used. If that fails, the zone is UTC.
 *
 * Node.js uses the target name of the link `/etc/localtime` instead, which is wrong if a container mounts a file over
 * it.
 */

import { findZone, isZoneName, nodeZoneName, rulesInFile } from './zone-database.ts';
import type { ZoneRules } from './zone-file.ts';
import { offsetAt } from './zone.ts';

export interface MachineZone {
  /** The name of the zone, as Go prints a location. */
  readonly name: string;
  /** The rules from the zone file. Null if there is no file, and the built-in zone of Node.js called `name` is used. */
  readonly rules: ZoneRules | null;
}

const LOCALTIME = '/etc/localtime';
const UTC: MachineZone = { name: 'UTC', rules: null };

export function machineZone(tz: string | undefined = process.env['TZ']): MachineZone {
  const name = tz?.replace(/^:/, '') ?? LOCALTIME;
  // Looking up the default path as the name of a zone would load ICU's zones in vain.
  if (name !== LOCALTIME && isZoneName(name)) return { name, rules: findZone(name)?.rules ?? null };
  const rules = name.startsWith('/') ? rulesInFile(name) : null;
  return rules === null ? UTC : { name: name === LOCALTIME ? 'Local' : name, rules };
}

/**
 * Returns the name of a zone that other members can use in place of this machine's zone. It has the same offsets in the
 * year of `nowMs` and in the next year. Returns null if no such zone exists.
 */
export function machineZoneName(nowMs: number, { name, rules } = machineZone()): string | null {
  const named = nodeZoneName(name);
  // Node.js may prefer an outdated name for the zone, for which the machine has no file.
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

/**
 * Returns the instants, in epoch seconds, at which two zones are compared: one a week for two years, and every hour of
 * a week in which the clocks change.
 */
function testInstants(rules: ZoneRules, year: number): readonly number[] {
  const week = 7 * 86_400;
  const weeks = Array.from({ length: 105 }, (_, i) => Date.UTC(year, 0) / 1_000 + i * week);
  const changing = weeks.filter((at) => rules(at).offsetSeconds !== rules(at + week).offsetSeconds);
  const hours = changing.flatMap((at) => Array.from({ length: 168 }, (_, i) => at + i * 3_600));
  return [...weeks, ...hours];
}
