/**
 * Parses the key `location` of time intervals, schedules and heartbeats into an IANA time zone.
 *
 * A name means the same zone as it does to Go and cron on this machine. An unknown name is rejected.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { machineZoneName } from '#base/lib/time/machine-zone.ts';
import { findZone, isZoneName } from '#base/lib/time/zone-database.ts';
import { leaf } from '#base/schema/fields.ts';
import type { Path } from '#base/schema/tree.ts';
import { didYouMean } from '../nearest.ts';
import type { Reader } from '../reader.ts';

const ZONE_HINT = 'write an IANA name, for example Europe/Berlin';

/** The zones that people probably mean by an abbreviation. They are only used in hints. */
const ZONES_BY_ABBREVIATION: Readonly<Record<string, string>> = {
  BST: 'Europe/London',
  'CEST MEZ MESZ': 'Europe/Berlin or Europe/Paris',
  EEST: 'Europe/Athens or Europe/Helsinki',
  'ET EST EDT': 'America/New_York',
  'CT CDT': 'America/Chicago',
  CST: 'America/Chicago or Asia/Shanghai',
  'MT MST MDT': 'America/Denver or America/Phoenix',
  'PT PST PDT': 'America/Los_Angeles',
  'AST ADT': 'America/Halifax or Asia/Riyadh',
  IST: 'Asia/Kolkata, Europe/Dublin or Asia/Jerusalem',
  JST: 'Asia/Tokyo',
  'AET AEST AEDT': 'Australia/Sydney',
};

/**
 * Returns the schema of `location`. `localZone` is the zone that `Local` means; the default is the zone of this
 * machine.
 */
export function zoneField(localZone: string | undefined) {
  let local: string | null | undefined = localZone;
  return leaf((text): Parsed<string> => {
    if (text === '') return good('UTC');
    if (text !== 'Local' && text !== 'localtime') {
      // Drop the prefixes `posix/` and `right/`. These folders only repeat all zones, and another member may not have
      // them.
      const name = text.replace(/^(?:posix|right)\//, '');
      return isZoneName(name) ? good(name) : bad(`"${text}" is not a time zone`, hintFor(text));
    }
    if (local === undefined) local = machineZoneName(Date.now());
    if (local !== null) return good(local);
    return bad('no known time zone matches the local time of this machine', ZONE_HINT);
  });
}

/**
 * Warns of a valid `location` that may surprise: a zone without daylight saving time such as `EST`, or a name whose
 * capitalisation Alertmanager and cron would reject.
 */
export function warnOfLocation(reader: Reader, text: string, path: Path): void {
  if (/^[EM]ST$/i.test(text)) {
    reader.warning(path, `${text} has no daylight saving time`, hintFor(text));
  } else if (
    /^(?!Local$|localtime$|posix|right)(?:[a-z]|.*\/[a-z]|[A-Z]{4,}\/)/.test(text) &&
    isZoneName(text)
  ) {
    const message = `Alertmanager and cron do not know "${text}", because capital letters count for them`;
    reader.warning(path, message, `write ${findZone(text)?.name}`);
  }
}

function hintFor(text: string): string {
  if (text.toLowerCase() === 'local') return 'write Local';
  const meant = Object.entries(ZONES_BY_ABBREVIATION).find(([abbreviations]) =>
    abbreviations.split(' ').includes(text.toUpperCase()),
  );
  if (meant !== undefined) return `write the name of the region, such as ${meant[1]}`;
  const [, sign, hours] = /^(?:UTC|GMT)? ?([-+])0?(1[0-2]|[1-9])(?::?00)?$/i.exec(text) ?? [];
  if (hours !== undefined) {
    const fixed = `Etc/GMT${sign === '+' ? '-' : '+'}${hours}`;
    return `${ZONE_HINT}; for this offset all year, write ${fixed}, whose sign is reversed`;
  }
  const names = Intl.supportedValuesOf('timeZone');
  const city = `/${text.replace(/^.*\//, '').replaceAll(' ', '_').toLowerCase()}`;
  const ofCity = names.find((name) => name.toLowerCase().endsWith(city));
  return ofCity === undefined ? didYouMean(text, names) || ZONE_HINT : `did you mean "${ofCity}"?`;
}
