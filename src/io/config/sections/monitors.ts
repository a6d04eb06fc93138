/**
 * Reads the section `monitors`, which lists the targets that members poll. Each type of monitor reads its own settings;
 * see `monitors/registry.ts`.
 */

import { posix } from 'node:path';
import type { z } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { DAY_MS, durationText, SECOND_MS } from '#base/lib/time/durations.ts';
import { fields, leaf, maybe, name } from '#base/schema/fields.ts';
import { withFilesIn } from '#base/schema/http-config.ts';
import { isFields, Scalar, type Path } from '#base/schema/tree.ts';
import type { Monitor } from '#commands/config/config.ts';
import { LIMITS } from '#commands/limits.ts';
import type { CheckedSeries, PollingFields } from '#connectors/monitors/monitor-type.ts';
import { MONITOR_TYPES } from '#connectors/monitors/registry.ts';
import { jsonOf } from '../files/json.ts';
import type { Reader } from '../reader.ts';
import { warnOfTargets } from '../warnings/graphite-monitors.ts';
import { uniqueNames } from './names.ts';

/**
 * The shortest polling interval. With a shorter interval, the results would reflect the poller more than the target.
 */
const INTERVAL_MIN_MS = 100;
const INTERVAL_MAX_MS = DAY_MS;

const TYPES = Object.keys(MONITOR_TYPES) as readonly Monitor['type'][];

const EXAMPLES = TYPES.map((type) => `${type}: ${MONITOR_TYPES[type].schema.example}`);
const TYPE_HINT = `write one of ${EXAMPLES.slice(0, -1).join(', ')} or ${EXAMPLES.at(-1)}`;

const typeFields = Object.fromEntries(
  TYPES.map((type) => [type, maybe(MONITOR_TYPES[type].schema.fields)]),
) as Record<Monitor['type'], z.ZodType<PollingFields | undefined>>;

const pollFrom = leaf((text) =>
  /^(leader|any|all)$/.test(text)
    ? good(text)
    : bad(`"${text}" does not say who polls`, 'write leader, any or all'),
);

export const monitorFields = fields({
  name: name(LIMITS.name),
  ...typeFields,
  poll_from: maybe(pollFrom),
});

type Given = z.infer<typeof monitorFields>;

export function readMonitors(reader: Reader): readonly Monitor[] {
  const registerName = uniqueNames(reader, 'a monitor');
  const all: Given[] = [];
  const monitors = reader
    .items(reader.sections['monitors'], ['monitors'])
    .flatMap(([value, path]) => {
      const given = reader.read(monitorFields, value, path);
      if (given === undefined) return [];
      all.push(given);
      registerName(given.name, path);
      const types = TYPES.filter((type) => given[type] !== undefined);
      if (types.length !== 1) {
        const message = types.length === 0 ? 'has no type' : `is ${types.join(' and ')} at once`;
        reader.problem(path, message, TYPE_HINT);
      }
      const [type] = types;
      if (type === undefined) return [];
      const monitor = readMonitor(reader, given, type, [...path, type]);
      if (type === 'graphite') warnOfTargets(reader, monitor, [...path, type]);
      return { ...monitor, ...readPollFrom(reader, given, type, [...path, 'poll_from']) };
    });
  const checks = checkedSeries(reader);
  for (const type of TYPES) {
    const ofType = all.flatMap((given) => given[type] ?? []);
    MONITOR_TYPES[type].schema.warnOfChecks?.(ofType, checks, reader);
  }
  return monitors;
}

function readMonitor(reader: Reader, given: Given, type: Monitor['type'], path: Path): Monitor {
  const { schema } = MONITOR_TYPES[type];
  const own = given[type] ?? {};
  const settings = schema.settingsOf(own, {
    problem: (below, message, hint) => reader.problem([...path, ...below], message, hint),
    warning: (below, message, hint) => reader.warning([...path, ...below], message, hint),
  });
  const intervalMs = own.interval ?? schema.defaultIntervalMs;
  const timeoutMs = own.timeout ?? Math.min(schema.defaultTimeoutMs ?? 5 * SECOND_MS, intervalMs);
  if (intervalMs < INTERVAL_MIN_MS || intervalMs > INTERVAL_MAX_MS) {
    const message = `an interval of ${durationText(intervalMs)} is not possible`;
    reader.problem([...path, 'interval'], message, 'it must be from 100ms to 1d');
  } else if (timeoutMs === 0 || timeoutMs > intervalMs) {
    const message = `a timeout of ${durationText(timeoutMs)} is not possible`;
    const hint = `it must be over 0 and at most the interval, ${durationText(intervalMs)}`;
    reader.problem([...path, 'timeout'], message, hint);
  }
  const located = withFilesIn(posix.dirname(reader.file), settings);
  return { name: given.name, type, intervalMs, timeoutMs, settings: jsonOf(located) };
}

/**
 * Reads `poll_from`. The default, `leader`, is not stored, so a file without the key gives the same command as the
 * log already has, also after an upgrade.
 */
function readPollFrom(
  reader: Reader,
  { poll_from: from }: Given,
  type: Monitor['type'],
  path: Path,
): Pick<Monitor, 'pollFrom'> {
  if (from === 'all' && MONITOR_TYPES[type].schema.canPollFromAll !== true) {
    const types = TYPES.filter((each) => MONITOR_TYPES[each].schema.canPollFromAll);
    const message = `a ${type} monitor cannot poll from all members: each would get the same answer`;
    reader.problem(path, message, `write any or leader; all is for ${types.join(', ')}`);
  }
  return from === 'any' || from === 'all' ? { pollFrom: from } : {};
}

/**
 * Returns the series patterns of all checks, each with its path. Invalid values are skipped, because the reader of the
 * checks reports them.
 */
function checkedSeries(reader: Reader): readonly CheckedSeries[] {
  const checks = reader.sections['checks'];
  if (!Array.isArray(checks)) return [];
  return reader.items(checks, ['checks']).flatMap(([check, path]): CheckedSeries[] => {
    const series = isFields(check) ? check['series'] : null;
    if (series instanceof Scalar) return [[series.text, [...path, 'series']] as const];
    return Object.entries(isFields(series) ? series : {}).flatMap(([input, pattern]) =>
      pattern instanceof Scalar ? [[pattern.text, [...path, 'series', input]] as const] : [],
    );
  });
}
