/** Reads the flags that describe an aged installation. docs/internals/correctness.md lists them. */

import { parseArgs } from 'node:util';
import { AGED_DEFAULTS, type AgedOptions } from '../../src/io/tools/sample/installation.ts';
import { DAYS_MIN } from '../../src/io/tools/sample/story/story.ts';

export interface AgedFlags {
  readonly options: AgedOptions;
  /** Whether to write the installation again, although it is cached. */
  readonly isFresh: boolean;
  /** Returns the value of one of the benchmark's own flags, or undefined if that flag is not given. */
  readonly own: (flag: string) => string | undefined;
}

/** For each numeric flag: the option that it sets, its range, and the kind of number that it takes. */
const NUMBERS = [
  ['days', 'days', DAYS_MIN, 3_650, 'number'],
  ['busy-hours', 'busyHours', 0, 87_600, 'number'],
  ['dense-hours', 'denseHours', 0, 87_600, 'number'],
  ['tick-days', 'tickDays', 0, 3_650, 'number'],
  ['keep-days', 'keepDays', 0.1, 3_650, 'number'],
  ['series', 'series', 0, 1_000_000, 'whole number'],
  ['storm-alerts', 'stormAlerts', 0, 100_000, 'whole number'],
  ['port', 'port', 1, 65_535, 'whole number'],
  ['seed', 'seed', 0, 2 ** 31, 'whole number'],
] as const;

/** Reads the command line, which may also have `ownFlags`. Exits if a flag is unknown or invalid. */
export function readAgedFlags(ownFlags: readonly string[]): AgedFlags {
  const values = parse([...NUMBERS.map(([flag]) => flag), 'end', ...ownFlags]);
  const own = (flag: string): string | undefined => values[flag]?.toString();
  const options = { ...AGED_DEFAULTS };
  for (const [flag, key, min, max, kind] of NUMBERS) {
    const value = Number(own(flag) ?? options[key]);
    if (!(value >= min && value <= max && (kind === 'number' || Number.isInteger(value))))
      refuse(`--${flag} needs a ${kind} from ${min} to ${max}`);
    options[key] = value;
  }
  const end = own('end');
  if (end !== undefined) {
    options.endsAt = Date.parse(end);
    if (Number.isNaN(options.endsAt)) refuse('--end needs a time such as 2026-03-02T10:00:00Z');
  }
  return { options, isFresh: values['fresh'] === true, own };
}

export function refuse(message: string): never {
  process.stderr.write(`${message}\n`);
  return process.exit(2);
}

function parse(flags: readonly string[]): Readonly<Record<string, string | boolean | undefined>> {
  const texts = Object.fromEntries(flags.map((flag) => [flag, { type: 'string' } as const]));
  try {
    return parseArgs({ options: { ...texts, fresh: { type: 'boolean' } } }).values;
  } catch (error) {
    return refuse(`${(error as Error).message}; the flags are --${flags.join(', --')} and --fresh`);
  }
}
