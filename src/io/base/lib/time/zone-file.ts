/** Parses a compiled time zone file, such as `/etc/localtime`, in the TZif format of RFC 8536. It does no I/O. */

export interface ZoneTime {
  /** Positive east of UTC. */
  readonly offsetSeconds: number;
  readonly abbreviation: string;
}

export type ZoneRules = (epochSeconds: number) => ZoneTime;

const HEADER_BYTES = 44;
const HOUR = 3_600;
const DAY = 24 * HOUR;

/** Returns the rules of the zone, or null if the bytes are not a valid zone file. */
export function readZoneFile(bytes: Buffer): ZoneRules | null {
  if (bytes.toString('latin1', 0, 4) !== 'TZif') return null;
  try {
    const first = readBlock(bytes, 0, 4);
    // From version 2 on, a file repeats the data with 64-bit times, and adds a rule for all later years.
    const { changes, end, initial } = bytes[4] === 0 ? first : readBlock(bytes, first.end, 8);
    const later = bytes[4] === 0 ? null : readRule(bytes.toString('latin1', end).trim());
    return (seconds) => {
      const last = changes.findLastIndex(({ at }) => at <= seconds);
      if (later !== null && last === changes.length - 1) return later(seconds);
      return changes[last]?.time ?? initial;
    };
  } catch (error) {
    // The file is cut off, or its counts are wrong.
    if (error instanceof RangeError) return null;
    throw error;
  }
}

interface Block {
  readonly initial: ZoneTime;
  readonly changes: readonly { readonly at: number; readonly time: ZoneTime }[];
  readonly end: number;
}

function readBlock(bytes: Buffer, start: number, timeBytes: 4 | 8): Block {
  const count = (field: number): number => bytes.readUInt32BE(start + 20 + 4 * field);
  const flags = count(0) + count(1);
  const leaps = count(2);
  const changes = count(3);
  const timesAt = start + HEADER_BYTES;
  const indexesAt = timesAt + changes * timeBytes;
  const typesAt = indexesAt + changes;
  const namesAt = typesAt + count(4) * 6;
  const end = namesAt + count(5) + leaps * (timeBytes + 4) + flags;
  if (end > bytes.length) throw new RangeError('the zone file ends early');
  const typeAt = (index: number): ZoneTime => {
    const name = namesAt + bytes.readUInt8(typesAt + index * 6 + 5);
    return {
      offsetSeconds: bytes.readInt32BE(typesAt + index * 6),
      abbreviation: bytes.toString('latin1', name, bytes.indexOf(0, name)),
    };
  };
  const timeAt = (at: number): number =>
    timeBytes === 4 ? bytes.readInt32BE(at) : Number(bytes.readBigInt64BE(at));
  return {
    initial: typeAt(0),
    changes: Array.from({ length: changes }, (_, i) => ({
      at: timeAt(timesAt + i * timeBytes),
      time: typeAt(bytes.readUInt8(indexesAt + i)),
    })),
    end,
  };
}

const NAME = '<?((?<=<)[^>]+|[A-Za-z]+)>?';
const TIME = '([-+]?[\\d:]+)';
const CHANGE = `,(M\\d+\\.\\d\\.\\d|J?\\d+)(?:/${TIME})?`;
const RULE = new RegExp(`^${NAME}${TIME}(?:${NAME}${TIME}?${CHANGE}${CHANGE})?$`);

/**
 * Parses a POSIX TZ rule such as `CET-1CEST,M3.5.0,M10.5.0/3`, or returns null. POSIX offsets are positive west of UTC.
 */
function readRule(text: string): ZoneRules | null {
  const [, name, west = '', summerName, summerWest, ...changes] = RULE.exec(text) ?? [];
  if (name === undefined) return null;
  const winter = { abbreviation: name, offsetSeconds: 0 - secondsOf(west) };
  if (summerName === undefined) return () => winter;
  const offsetSeconds =
    summerWest === undefined ? winter.offsetSeconds + HOUR : 0 - secondsOf(summerWest);
  const summer = { abbreviation: summerName, offsetSeconds };
  const [startDay = '', startTime = '2', endDay = '', endTime = '2'] = changes;
  return (seconds) => {
    const year = new Date(seconds * 1_000).getUTCFullYear();
    const start = dayIn(year, startDay) + secondsOf(startTime) - winter.offsetSeconds;
    const end = dayIn(year, endDay) + secondsOf(endTime) - summer.offsetSeconds;
    // In the southern hemisphere, summer time spans the new year.
    const isSummer =
      start < end ? seconds >= start && seconds < end : seconds >= start || seconds < end;
    return isSummer ? summer : winter;
  };
}

function secondsOf(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.replace(/^[-+]/, '').split(':').map(Number);
  return (text.startsWith('-') ? -1 : 1) * (hours * HOUR + minutes * 60 + seconds);
}

/**
 * Returns the start of a POSIX rule's day in epoch seconds. `M3.5.0` is the last Sunday of March, and `J60` is always
 * March 1.
 */
function dayIn(year: number, day: string): number {
  const startOf = (month: number, date: number): number => Date.UTC(year, month - 1, date) / 1_000;
  if (/^\d/.test(day)) return startOf(1, Number(day) + 1);
  const [number = 0, week = 0, weekday = 0] = day.slice(1).split('.').map(Number);
  if (day.startsWith('J')) return number < 60 ? startOf(1, number) : startOf(3, number - 59);
  const first = 1 + ((weekday + 7 - new Date(startOf(number, 1) * 1_000).getUTCDay()) % 7);
  const start = startOf(number, first + 7 * (week - 1));
  return start < startOf(number + 1, 1) ? start : start - 7 * DAY;
}
