/**
 * Reads the section `heartbeats`, which lists the jobs that must ping in time.
 *
 * Each name and each key identifies exactly one heartbeat. No problem or warning ever quotes a key, because keys are
 * secrets.
 */

import type { z } from 'zod';
import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { parseCron } from '#base/lib/time/cron-expression.ts';
import { parseDuration, SECOND_MS, YEAR_MS } from '#base/lib/time/durations.ts';
import { duration, fields, leaf, maybe, name, secret, text } from '#base/schema/fields.ts';
import { jsonSchemaOf, writtenAs } from '#base/schema/json-schema.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Config } from '#commands/config/config.ts';
import { CRON_LENGTH_MAX, HEARTBEAT_NAME_MAX, type Heartbeat } from '#commands/input/heartbeats.ts';
import { annotationsFrom, fingerprint, labelPairs, labelsFrom } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { LabelFields, Pairs } from '../label-fields.ts';
import type { Reader } from '../reader.ts';
import { warnOfCron } from '../warnings/cron-lines.ts';
import { Keys, readKey } from './keys.ts';
import { zoneField } from './location.ts';
import { uniqueNames } from './names.ts';
import type { AlertSource } from './own-routes.ts';
import { childRoutes } from './routes.ts';
import { teamKey } from './teams.ts';
import { checkAnnotations } from './templates.ts';

const heartbeatName = leaf((value) => {
  if (value.length > HEARTBEAT_NAME_MAX) return bad(`has over ${HEARTBEAT_NAME_MAX} characters`);
  if (/^[\w-]+$/.test(value)) return good(value);
  return bad(`"${value}" cannot be part of a URL and a series`, 'use letters, digits, _ and -');
});

/** A duration from `minMs` to a year. */
export function spanFrom(minMs: number): z.ZodType<number> {
  const span = leaf((value): Parsed<number> => {
    const parsed = parseDuration(value);
    if (!parsed.ok || (parsed.value >= minMs && parsed.value <= YEAR_MS)) return parsed;
    return bad(`"${value}" is not possible`, `it must be from ${minMs / SECOND_MS}s to 1y`);
  });
  return writtenAs(span, () => jsonSchemaOf(duration));
}

const cron = leaf((value) =>
  value.length > CRON_LENGTH_MAX ? bad(`has over ${CRON_LENGTH_MAX} characters`) : parseCron(value),
);

export function heartbeatFields(labels: LabelFields, localZone?: string) {
  return fields({
    name: heartbeatName,
    team: teamKey,
    interval: maybe(spanFrom(SECOND_MS)),
    cron: maybe(cron),
    location: maybe(zoneField(localZone)),
    grace: spanFrom(0),
    key: secret(maybe(text(LIMITS.labelValue))),
    key_file: maybe(name(LIMITS.seriesName)),
    severity: maybe(text(LIMITS.labelValue)),
    labels: maybe(labels.labels),
    annotations: maybe(labels.labels),
    routes: childRoutes,
  });
}

type Given = z.infer<ReturnType<typeof heartbeatFields>>;

/**
 * Returns the heartbeats of the file, and appends each of them to `sources`, for routing. A key in a `key_file` is read
 * later, by `withKeyFiles`.
 */
export function readHeartbeats(
  reader: Reader,
  { expressionChecks = [] }: Pick<Config, 'expressionChecks'>,
  sources: AlertSource[],
  localZone?: string,
): Pick<Config, 'heartbeats'> {
  const schema = heartbeatFields(reader.labels, localZone);
  const all = reader
    .items(reader.sections['heartbeats'], ['heartbeats'])
    .flatMap(([value, path]) => {
      const given = reader.read(schema, value, path);
      return given === undefined ? [] : [{ given, path }];
    });
  const keys = new Keys(
    'heartbeats',
    all.map(({ given }) => ({ name: given.name, keyHash: '' })),
  );
  // Only a check with named inputs and no captures can have the same labels as a heartbeat. Every other check adds
  // `series` or a capture.
  const checks = new Set(
    expressionChecks
      .filter(({ inputs, isNamed }) => isNamed && !inputs.some((i) => i.pattern.includes('<')))
      .flatMap(({ labels, levels }) =>
        levels.map(({ severity }) =>
          fingerprint(labelsFrom([...labelPairs(labels), ...severityLabel(severity)])),
        ),
      ),
  );
  const registerName = uniqueNames(reader, 'a heartbeat');
  const heartbeats = all.map(({ given, path }) => {
    const heartbeat = readHeartbeat(reader, given, path, keys);
    checkAnnotations(reader, heartbeat, path);
    const isUnique = registerName(given.name, path);
    if (isUnique && checks.size > 0 && checks.has(fingerprint(heartbeat.labels))) {
      const message = 'has the same labels as a check: their alerts would be one';
      reader.problem([...path, 'name'], message, 'give one another name, severity or label');
    }
    sources.push({
      labels: heartbeat.labels,
      captures: [],
      levels: [],
      routes: given.routes,
      path,
    });
    return heartbeat;
  });
  return heartbeats.length === 0 ? {} : { heartbeats };
}

function readHeartbeat(reader: Reader, given: Given, path: Path, keys: Keys): Heartbeat {
  checkSchedule(reader, given, path);
  checkLabels(reader, given, path);
  const severity = severityLabel(given.severity ?? null);
  return {
    name: given.name,
    intervalMs: given.interval ?? 0,
    cron:
      given.cron === undefined
        ? null
        : { expression: given.cron.expression, zone: given.location ?? 'UTC' },
    graceMs: given.grace,
    keyHash: readKey(reader, given, path, keys),
    labels: labelsFrom([...(given.labels ?? []), ...severity, ['alertname', given.name]]),
    annotations: annotationsFrom(given.annotations ?? []),
  };
}

function severityLabel(severity: string | null): Pairs {
  return severity === null ? [] : [['severity', severity]];
}

function checkSchedule(reader: Reader, given: Given, path: Path): void {
  if (given.cron !== undefined) {
    warnOfCron(reader, given.cron, [...path, 'cron']);
    if (given.interval === undefined) return;
    reader.problem([...path, 'cron'], 'cannot be used with interval', 'keep one of them');
  } else if (given.interval === undefined) {
    reader.problem(path, 'has no schedule', "add interval: 10m, or cron: '0 3 * * *'");
  } else if (given.location !== undefined) {
    reader.problem([...path, 'location'], 'applies only to cron', 'remove the line');
  }
}

function checkLabels(reader: Reader, given: Given, path: Path): void {
  for (const [label] of given.labels ?? []) {
    const at = [...path, 'labels', label];
    if (label === 'alertname') {
      reader.problem(
        at,
        'alertname cannot be set: it is the name of the heartbeat',
        'remove the line',
      );
    } else if (label === 'severity' && given.severity !== undefined) {
      reader.problem(at, 'severity is set twice', 'keep "severity:" of the heartbeat');
    }
  }
  for (const [annotation] of given.annotations ?? []) {
    if (annotation !== 'reason' && annotation !== 'output') continue;
    const message = `${annotation} cannot be set: the heartbeat sets it`;
    reader.problem([...path, 'annotations', annotation], message, 'use another name');
  }
}
