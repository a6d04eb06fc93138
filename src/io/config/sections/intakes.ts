/** Reads the section `intakes`, which lists the keys with which other tools open and close alerts. */

import type { z } from 'zod';
import { bad, good } from '#base/lib/parsed.ts';
import { writeValue } from '#base/lib/text/form-messages.ts';
import { DAY_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { fields, leaf, maybe, name, secret, templated, text, whole } from '#base/schema/fields.ts';
import { required } from '#base/schema/missing-keys.ts';
import type { Path } from '#base/schema/tree.ts';
import type { Config } from '#commands/config/config.ts';
import {
  INTAKE_ID_LABEL,
  INTAKE_LABEL,
  INTAKE_NAME_MAX,
  OPEN_ALERTS_MAX,
  type Intake,
  type Mapping,
} from '#commands/input/intakes.ts';
import { annotationsFrom } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import type { LabelFields } from '../label-fields.ts';
import type { Reader } from '../reader.ts';
import { spanFrom } from './heartbeats.ts';
import { KEY_HINT, Keys, readKey } from './keys.ts';
import { uniqueNames } from './names.ts';
import type { IntakeRoutes } from './own-routes.ts';
import { childRoutes } from './routes.ts';
import { teamKey } from './teams.ts';
import { checkBodyTemplate } from './templates.ts';

const DEFAULTS = { severity: 'critical', closeAfterMs: 30 * DAY_MS, maxOpen: 10_000 } as const;

/** The most labels that an intake sets. Each is a template that is rendered for every trigger. */
const LABELS_MAX = 32;

const intakeName = leaf((value) => {
  if (value.length > INTAKE_NAME_MAX) return bad(`has over ${INTAKE_NAME_MAX} characters`);
  if (/^[\w-]+$/.test(value)) return good(value);
  return bad(`"${value}" cannot be the name of an intake`, 'use letters, digits, _ and -');
});

export function intakeFields(labels: LabelFields) {
  const template = maybe(templated);
  return fields({
    name: intakeName,
    team: teamKey,
    key: secret(maybe(text(LIMITS.labelValue))),
    key_file: maybe(name(LIMITS.seriesName)),
    severity: maybe(name(LIMITS.matchedText)),
    labels: maybe(labels.labels),
    mapping: maybe(
      fields({
        id: template,
        summary: template,
        description: template,
        severity: template,
        url: template,
        closed: template,
        changed: template,
      }),
    ),
    close_after: maybe(spanFrom(SECOND_MS)),
    max_open: maybe(whole(1, OPEN_ALERTS_MAX)),
    routes: childRoutes,
  });
}

type Given = z.infer<ReturnType<typeof intakeFields>>;

/**
 * Returns the intakes of the file, and appends the `routes` of each to `routes`. A key in a `key_file` is read later, by
 * `withKeyFiles`.
 */
export function readIntakes(reader: Reader, routes: IntakeRoutes[]): Pick<Config, 'intakes'> {
  const schema = intakeFields(reader.labels);
  const all = reader.items(reader.sections['intakes'], ['intakes']).flatMap(([value, path]) => {
    const given = reader.read(schema, value, path);
    return given === undefined ? [] : [{ given, path }];
  });
  const keys = new Keys(
    'intakes',
    all.map(({ given }) => ({ name: given.name, keyHash: '' })),
  );
  const registerName = uniqueNames(reader, 'an intake');
  const intakes = all.map(({ given, path }) => {
    registerName(given.name, path);
    routes.push({ intake: given.name, routes: given.routes, path });
    return readIntake(reader, given, path, keys);
  });
  return intakes.length === 0 ? {} : { intakes };
}

function readIntake(reader: Reader, given: Given, path: Path, keys: Keys): Intake {
  if ((given.key ?? given.key_file) === undefined) {
    const message = 'is missing, and no tool can send to an intake without its key';
    reader.problem([...path, 'key'], message, required(KEY_HINT));
  }
  checkLabels(reader, given, [...path, 'labels']);
  return {
    name: given.name,
    keyHash: readKey(reader, given, path, keys),
    labels: annotationsFrom(given.labels ?? []),
    mapping: given.mapping ? readMapping(reader, given.mapping, [...path, 'mapping']) : null,
    severity: given.severity ?? DEFAULTS.severity,
    closeAfterMs: given.close_after ?? DEFAULTS.closeAfterMs,
    maxOpen: given.max_open ?? DEFAULTS.maxOpen,
  };
}

function checkLabels(reader: Reader, { labels = [] }: Given, path: Path): void {
  if (labels.length > LABELS_MAX)
    reader.problem(path, `has ${labels.length} labels; the limit is ${LABELS_MAX}`);
  for (const [label, template] of labels) {
    if (label === INTAKE_LABEL || label === INTAKE_ID_LABEL)
      reader.problem([...path, label], `${label} cannot be set: Tocsin sets it`, 'remove the line');
    checkBodyTemplate(reader, template, [...path, label]);
  }
}

function readMapping(reader: Reader, given: NonNullable<Given['mapping']>, path: Path): Mapping {
  const { closed = '', description = '', id = '', severity = '', summary = '', url = '' } = given;
  const { changed = '' } = given;
  const mapping = {
    id,
    summary,
    description,
    severity,
    url,
    closed,
    ...(changed !== '' && { changed }),
  };
  for (const [key, template] of Object.entries(mapping))
    checkBodyTemplate(reader, template, [...path, key]);
  if (closed !== '' && id === '') {
    const hint = "add a template for the field that names the problem, such as id: '{{ .id }}'";
    reader.warning([...path, 'closed'], 'can close no alert, because the mapping has no id', hint);
  }
  for (const key of ['id', 'closed'] as const) {
    // A template such as `.monitor.id` without braces would give all problems of the sender one id.
    if (!/^\s*(?:(?:eq|ne|not) |\$?\.\w)/.test(mapping[key]) || mapping[key].includes('{{'))
      continue;
    const message = 'is the same text for every body, because it has no {{ }}';
    reader.warning([...path, key], message, writeValue(`{{ ${mapping[key].trim()} }}`));
  }
  return mapping;
}
