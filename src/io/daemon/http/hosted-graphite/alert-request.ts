/**
 * An alert as the Hosted Graphite API describes it: its fields, their validation, and the form in which they are
 * stored.
 */

import { LIMITS } from '#commands/limits.ts';
import { Mistake, parseExpression } from '#fold/sources/conditions/expression.ts';
import { EXPANSION_HINT, expansionFault, parseGlob } from '#state/match/glob.ts';
import {
  choiceOf,
  formOf,
  invalid,
  isAbsent,
  minutesOf,
  numberOf,
  textOf,
  type Form,
} from './form.ts';
import { Collection, type Item } from './items.ts';
import { readMetric } from './metrics.ts';

export const ALERT_FIELDS = [
  'name',
  'metric',
  'alert_criteria',
  'additional_criteria',
  'expression',
  'scheduled_mutes',
  'notification_channels',
  'notification_type',
  'info',
  'on_query_failure',
];

const CRITERIA_FIELDS = ['type', 'above_value', 'below_value', 'time_period', 'metric'];
const TYPES = ['above', 'below', 'outside_bounds', 'missing'] as const;
const ADDITIONAL_MAX = 3;
const EXPRESSION_LENGTH_MAX = 256;
const INFO_LENGTH_MAX = 8_192;

export interface Criteria {
  readonly type: (typeof TYPES)[number];
  readonly above_value?: number;
  readonly below_value?: number;
  readonly time_period?: number;
}

export interface MetricCriteria extends Criteria {
  readonly metric: string;
}

export interface AlertFields {
  readonly metric: string;
  readonly alert_criteria: Criteria;
  readonly additional_criteria: Readonly<Record<string, MetricCriteria>>;
  readonly expression: string;
  readonly notification_type: readonly ['state_change'] | readonly ['every', number];
  readonly info: string | null;
  readonly on_query_failure: 'ignore' | 'notify' | null;
}

export interface AlertRequest {
  readonly fields: AlertFields;
  /**
   * The number of the alert's channels, and in `schedules` of its scheduled mutes. Their names are stored only in the
   * check's routes, which a rename updates.
   */
  readonly channels: number;
  readonly schedules: number;
  /**
   * How often the metric of each criterion has changed, by the criterion's letter. A letter is absent if its metric
   * never changed.
   */
  readonly revisions: Readonly<Record<string, number>>;
  /** When the alert was created, in log time. Together with `earlierNames`, it narrows history queries. */
  readonly createdAt: number;
  /** The names that the alert had before it was renamed. Null once there are too many to keep. */
  readonly earlierNames: readonly string[] | null;
}

export type Alert = Item<AlertRequest>;

export const ALERTS = new Collection<AlertRequest>('checks', 'alert');

/** Returns the names of the alert's receivers. */
export function channelsOf({ request, row }: Alert): readonly string[] {
  return row.routes.slice(0, request.channels).map(({ receiver = '' }) => receiver);
}

/** Returns the names of the time intervals that mute the alert. */
export function schedulesOf({ request, row }: Alert): readonly string[] {
  return row.routes[0]?.muteIntervals.slice(0, request.schedules) ?? [];
}

export function hasText(alert: Alert, text: string): boolean {
  const metrics = criteriaOf(alert.request.fields).map(([, { metric }]) => metric);
  return [alert.name, ...metrics, ...channelsOf(alert)].some((each) => each.includes(text));
}

/** Returns the alert's criteria, each with its lower-case letter. The main criterion is `a`, and comes first. */
export function criteriaOf(fields: AlertFields): readonly (readonly [string, MetricCriteria])[] {
  const others = Object.entries(fields.additional_criteria);
  return [
    ['a', { ...fields.alert_criteria, metric: fields.metric }],
    ...others.map(([letter, criteria]) => [letter.toLowerCase(), criteria] as const),
  ];
}

/** Validates the fields of a new or updated alert. Fields that `given` omits keep their values from `before`. */
export function readAlertFields(given: Form, before: AlertFields | null): AlertFields {
  const form: Form = { ...before, ...given };
  const main = formOf('alert_criteria', form['alert_criteria'], CRITERIA_FIELDS);
  const additional = readAdditional(form['additional_criteria']);
  const letters = Object.keys(additional).map((letter) => letter.toLowerCase());
  const isCleared = 'additional_criteria' in given && letters.length === 0;
  const { info, on_query_failure: onFailure } = form;
  return {
    metric: metricOf('metric', form['metric']),
    alert_criteria: readCriteria(
      'alert_criteria',
      'type' in main ? main : { ...before?.alert_criteria, ...main },
    ),
    additional_criteria: additional,
    expression: readExpression((isCleared ? given : form)['expression'], letters),
    notification_type: readNotificationType(form['notification_type']),
    info: isAbsent(info) ? null : textOf('info', info, INFO_LENGTH_MAX),
    on_query_failure: isAbsent(onFailure)
      ? null
      : choiceOf('on_query_failure', onFailure, ['ignore', 'notify'] as const),
  };
}

function metricOf(field: string, value: unknown): string {
  const metric = textOf(field, value, LIMITS.seriesName).trim();
  const read = readMetric(metric);
  if (!read.ok) throw invalid(field, read.message);
  const parsed = parseGlob(read.value.pattern ?? '');
  const excess = parsed.ok ? expansionFault([parsed.glob]) : null;
  if (excess !== null) throw invalid(field, `${excess}: ${EXPANSION_HINT}`);
  return metric;
}

function readCriteria(field: string, form: Form): Criteria {
  const type = choiceOf(`${field}.type`, form['type'], TYPES);
  const bound = (key: 'above_value' | 'below_value'): Pick<Criteria, typeof key> => {
    const isRequired = type === 'outside_bounds' || key.startsWith(type);
    const isLeftOut = !isRequired && isAbsent(form[key]);
    return isLeftOut ? {} : { [key]: numberOf(`${field}.${key}`, form[key]) };
  };
  const bounds = { ...bound('above_value'), ...bound('below_value') };
  if (type === 'outside_bounds' && (bounds.below_value ?? 0) >= (bounds.above_value ?? 0)) {
    throw invalid(`${field}.below_value`, 'must be less than above_value');
  }
  const key = `${field}.time_period`;
  const period = form['time_period'];
  if (type !== 'missing' && isAbsent(period)) return { type, ...bounds };
  const isInstant = type !== 'missing' && numberOf(key, period) === 0;
  return { type, ...bounds, time_period: isInstant ? 0 : minutesOf(key, period) };
}

function readAdditional(value: unknown): AlertFields['additional_criteria'] {
  if (isAbsent(value)) return {};
  const given = Object.entries(formOf('additional_criteria', value, []));
  if (given.length > ADDITIONAL_MAX) {
    throw invalid(
      'additional_criteria',
      `has ${given.length} criteria; the limit is ${ADDITIONAL_MAX}`,
    );
  }
  const letters = new Set<string>();
  const read = given.map(([letter, each]) => {
    if (!/^[b-z]$/i.test(letter) || letters.has(letter.toLowerCase())) {
      const message = 'each key must be another letter from b to z; a is alert_criteria';
      throw invalid('additional_criteria', message);
    }
    letters.add(letter.toLowerCase());
    const field = `additional_criteria.${letter}`;
    const form = formOf(field, each, CRITERIA_FIELDS);
    const metric = metricOf(`${field}.metric`, form['metric']);
    return [letter, { ...readCriteria(field, form), metric }] as const;
  });
  return Object.fromEntries(read);
}

function readExpression(value: unknown, additional: readonly string[]): string {
  if (isAbsent(value) && additional.length === 0) return 'a';
  const expression = textOf('expression', value, EXPRESSION_LENGTH_MAX);
  if (!/^(?:[a-z]\b|&&|\|\||[ !()])+$/i.test(expression) || !isWellFormed(expression)) {
    throw invalid('expression', 'must be letters joined by && and ||, such as a && b || c');
  }
  const letters: readonly string[] = expression.toLowerCase().match(/[a-z]/g) ?? [];
  const unknown = letters.find((letter) => letter !== 'a' && !additional.includes(letter));
  if (unknown !== undefined)
    throw invalid('expression', `${unknown} is not in additional_criteria`);
  const unused = additional.find((letter) => !letters.includes(letter));
  if (unused !== undefined) throw invalid('expression', `lacks ${unused} of additional_criteria`);
  return expression;
}

function isWellFormed(expression: string): boolean {
  try {
    parseExpression(expression);
    return true;
  } catch (error) {
    if (error instanceof Mistake) return false;
    throw error;
  }
}

function readNotificationType(value: unknown): AlertFields['notification_type'] {
  const parts: readonly unknown[] = isAbsent(value) ? [] : [value].flat();
  const [type, minutes] = parts;
  if (parts.length === 0) return ['every', 60];
  if (parts.length === 1 && type === 'state_change') return [type];
  if (parts.length === 2 && type === 'every')
    return [type, minutesOf('notification_type[1]', minutes)];
  throw invalid('notification_type', 'must be "state_change" or ["every", MINUTES]');
}
