/**
 * Provides the offsets and abbreviations of time zones to templates. Like Go, it reads the zone files of this machine.
 * For a zone without a file, it falls back to the rules built into Node.js.
 *
 * The abbreviations are the ones in the tz database, which is what Go prints. A zone without an abbreviation gets its
 * offset, such as `+04`.
 */

import type { ZoneOffset, Zones } from '../../template/values.ts';
import { machineZone, type MachineZone } from './machine-zone.ts';
import { findZone, isZoneName } from './zone-database.ts';

/** Returns the time zones for templates. The name `Local` refers to `local`. */
export function zonesWith(local: MachineZone): Zones {
  return {
    localName: local.name,
    at: (zone, epochSeconds) => {
      if (zone === 'Local' && local.rules !== null) return local.rules(epochSeconds);
      const name = zone === 'Local' ? local.name : zone;
      if (!isZoneName(name)) return undefined;
      const rules = findZone(name)?.rules ?? null;
      if (rules !== null) return rules(epochSeconds);
      const formats = formatsOf(name);
      return formats === undefined ? undefined : offsetNear(formats, epochSeconds);
    },
  };
}

export const timeZones: Zones = zonesWith(machineZone());

/** Since 1973, every clock change has happened on a whole minute of UTC. */
const WHOLE_MINUTES_SINCE = Date.UTC(1973, 0) / 1_000;
const DAY = 86_400;
const MINUTE = 60;
/** The maximum number of instants per zone for which the offset is cached. A full cache is cleared. */
const OFFSETS_MAX = 4_096;

/**
 * Returns the offset at an instant, from the cache if possible. Computing an offset takes a tenth of a millisecond, and
 * one notification may print thousands of times. So offsets are cached per day, or per minute on a day with a clock
 * change.
 */
function offsetNear(formats: Formats, epochSeconds: number): ZoneOffset {
  if (epochSeconds < WHOLE_MINUTES_SINCE) return offsetAt(formats, epochSeconds);
  const day = Math.floor(epochSeconds / DAY) * DAY;
  const start = cachedOffset(formats, day);
  const end = cachedOffset(formats, day + DAY);
  const isSame =
    start.offsetSeconds === end.offsetSeconds && start.abbreviation === end.abbreviation;
  return isSame ? start : cachedOffset(formats, Math.floor(epochSeconds / MINUTE) * MINUTE);
}

function cachedOffset(formats: Formats, epochSeconds: number): ZoneOffset {
  const { offsets } = formats;
  const found = offsets.get(epochSeconds);
  if (found !== undefined) return found;
  if (offsets.size >= OFFSETS_MAX) offsets.clear();
  const offset = offsetAt(formats, epochSeconds);
  offsets.set(epochSeconds, offset);
  return offset;
}

function offsetAt(formats: Formats, epochSeconds: number): ZoneOffset {
  const offsetSeconds = offsetIn(formats, epochSeconds);
  return { offsetSeconds, abbreviation: abbreviation(formats, epochSeconds, offsetSeconds) };
}

interface Formats {
  readonly name: string;
  /** The canonical name of the zone, if `name` is an alias. Otherwise equal to `name`. */
  readonly zone: string;
  readonly offset: Intl.DateTimeFormat;
  /** One format for each locale in which Node.js has abbreviations of zones. */
  readonly names: readonly Intl.DateTimeFormat[];
  /** The cached offsets, by epoch seconds. */
  readonly offsets: Map<number, ZoneOffset>;
}

/**
 * The maximum number of zones whose formats are cached. Templates use few zones, and creating the formats of one takes
 * a millisecond.
 */
const ZONES_MAX = 64;
const known = new Map<string, Formats>();

function formatsOf(zone: string): Formats | undefined {
  const found = known.get(zone);
  if (found !== undefined) return found;
  const formats = newFormats(zone);
  if (formats === undefined) return undefined;
  const [oldest] = known.keys();
  if (known.size >= ZONES_MAX && oldest !== undefined) known.delete(oldest);
  known.set(zone, formats);
  return formats;
}

const LOCALES = ['en-US', 'en-GB', 'en-CA', 'en-AU', 'en-IN', 'en-ZA', 'en-NZ', 'ja-JP'];

function newFormats(timeZone: string): Formats | undefined {
  try {
    const offset = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
    const names = LOCALES.map(
      (locale) => new Intl.DateTimeFormat(locale, { timeZone, timeZoneName: 'short' }),
    );
    return {
      name: timeZone,
      zone: offset.resolvedOptions().timeZone,
      offset,
      names,
      offsets: new Map(),
    };
  } catch {
    // There is no zone with this name.
    return undefined;
  }
}

function offsetIn({ offset }: Formats, epochSeconds: number): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /^GMT(?:([+-])(\d\d):(\d\d)(?::(\d\d))?)?$/.exec(nameIn(offset, epochSeconds)) ?? [];
  const size = Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds);
  return sign === '-' ? -size : size;
}

function nameIn(format: Intl.DateTimeFormat, epochSeconds: number): string {
  const parts = format.formatToParts(epochSeconds * 1_000);
  return parts.find(({ type }) => type === 'timeZoneName')?.value ?? '';
}

function abbreviation(formats: Formats, epochSeconds: number, offsetSeconds: number): string {
  const own = OWN_NAMES[formats.name] ?? OWN_NAMES[formats.zone];
  if (own !== undefined) return own[offsetSeconds] ?? offsetText(offsetSeconds);
  for (const format of formats.names) {
    const name = nameIn(format, epochSeconds);
    if (/^[A-Z]{2,5}$/.test(name)) return name;
  }
  return offsetText(offsetSeconds);
}

function offsetText(offsetSeconds: number): string {
  const minutes = Math.floor(Math.abs(offsetSeconds) / 60);
  const digits = (value: number): string => String(value).padStart(2, '0');
  const rest = minutes % 60 === 0 ? '' : digits(minutes % 60);
  return `${offsetSeconds < 0 ? '-' : '+'}${digits(Math.floor(minutes / 60))}${rest}`;
}

const HOUR = 3_600;

/**
 * The abbreviations that Node.js lacks or spells differently, by zone and offset in seconds. An offset without an entry
 * is printed as a number.
 */
const OWN_NAMES: Readonly<Record<string, Readonly<Record<number, string>>>> = {
  ...sameName('CST', 8, 'Asia/Shanghai Asia/Taipei Asia/Macau Asia/Chongqing Asia/Harbin'),
  ...sameName('MST', -7, 'America/Dawson America/Hermosillo America/Mazatlan America/Whitehorse'),
  ...sameName('MSK', 3, 'Europe/Kirov Europe/Moscow Europe/Simferopol Europe/Volgograd'),
  ...sameName('SST', -11, 'Pacific/Midway Pacific/Pago_Pago'),
  ...sameName('KST', 9, 'Asia/Pyongyang Asia/Seoul'),
  ...sameName('HKT', 8, 'Asia/Hong_Kong'),
  ...sameName('WIB', 7, 'Asia/Jakarta Asia/Pontianak'),
  ...sameName('WITA', 8, 'Asia/Makassar'),
  ...sameName('WIT', 9, 'Asia/Jayapura'),
  ...sameName('PKT', 5, 'Asia/Karachi'),
  ...sameName('PST', 8, 'Asia/Manila'),
  ...sameName('ChST', 10, 'Pacific/Guam Pacific/Saipan'),
  'America/Adak': { [-10 * HOUR]: 'HST', [-9 * HOUR]: 'HDT' },
  'America/Havana': { [-5 * HOUR]: 'CST', [-4 * HOUR]: 'CDT' },
  'Asia/Jerusalem': { [2 * HOUR]: 'IST', [3 * HOUR]: 'IDT' },
  'Europe/Guernsey': { 0: 'GMT', [HOUR]: 'BST' },
  'Europe/Isle_of_Man': { 0: 'GMT', [HOUR]: 'BST' },
  'Europe/Jersey': { 0: 'GMT', [HOUR]: 'BST' },
  'Europe/Dublin': { 0: 'GMT', [HOUR]: 'IST' },
  ...sameName('GMT', 0, 'Etc/GMT GMT'),
  MET: { [HOUR]: 'MET', [2 * HOUR]: 'MEST' },
  ...sameName(
    '',
    0,
    'America/Miquelon Antarctica/Casey Antarctica/Troll Asia/Colombo Asia/Dubai Asia/Muscat ' +
      'Australia/Eucla Australia/Lord_Howe Pacific/Chatham',
  ),
};

function sameName(
  name: string,
  hours: number,
  zones: string,
): Readonly<Record<string, Readonly<Record<number, string>>>> {
  const names = name === '' ? {} : { [hours * HOUR]: name };
  return Object.fromEntries(zones.split(' ').map((zone) => [zone, names]));
}
