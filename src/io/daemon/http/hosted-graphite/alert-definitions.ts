/**
 * Translates an alert of the Hosted Graphite API into Tocsin definitions:
 * - a check with the alert's name;
 * - a Graphite monitor for each metric that uses functions;
 * - a second check that fires if one of those monitors fails.
 *
 * The monitors have no URL and use the configured `graphite_url`, so a request cannot choose where a node connects.
 */

import { counted } from '#base/lib/text/counted.ts';
import { durationText, MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { labelsFrom } from '#commands/labels.ts';
import { ID_ANNOTATION, literal } from '#fold/sources/conditions/composites.ts';
import { nameInPart, PART_ESCAPES } from '#state/match/one-part.ts';
import { configOf, routesOf, routingOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import {
  criteriaOf,
  type AlertFields,
  type AlertRequest,
  type MetricCriteria,
} from './alert-request.ts';
import { readMetric, type Metric } from './metrics.ts';

/**
 * The `group_interval` of an alert's routes. It is a trade-off: a recovery waits for the group's next tick, and each
 * tick adds an entry to the log.
 */
const GROUP_INTERVAL_MS = 5 * SECOND_MS;
const POLL_INTERVAL_MS = 10 * SECOND_MS;
const NEVER = '100y';

/** One criterion of an alert, with the pattern of the series that it watches. */
export interface Input extends MetricCriteria, Pick<Metric, 'valueOf'> {
  readonly letter: string;
  readonly pattern: string;
  /** The prefix that the criterion's monitor adds to series names. Null if the criterion needs no monitor. */
  readonly prefix: string | null;
}

interface Translated {
  readonly id: string;
  readonly name: string;
  readonly request: AlertRequest;
}

export function inputsOf({ id, request }: Omit<Translated, 'name'>): readonly Input[] {
  return criteriaOf(request.fields).map(([letter, criteria]) => {
    const read = readMetric(criteria.metric);
    if (!read.ok) throw new Error(`the metric of an accepted alert ${read.message}`);
    const { pattern, valueOf } = read.value;
    if (pattern !== null) return { ...criteria, letter, pattern, valueOf, prefix: null };
    // A changed query gets a new prefix. The series of the old query get no more readings, so they would otherwise stay
    // in breach.
    const revision = request.revisions[letter];
    const prefix = `hg.${id}.${letter}.${revision === undefined ? '' : `v${revision + 1}-`}`;
    return { ...criteria, letter, pattern: `${prefix}*`, valueOf, prefix };
  });
}

/** Returns the user's name for a series of an input, without the monitor's prefix and encoding. */
export function metricName({ prefix }: Pick<Input, 'prefix'>, series: string): string {
  const isPolled = prefix !== null && series.startsWith(prefix);
  return isPolled ? nameInPart(series.slice(prefix.length)) : series;
}

/**
 * Returns an annotation template that renders the user's name for the alert's series. It is the template form of {@link
 * metricName}.
 */
function seriesText(prefix: string | null): string {
  if (prefix === null) return '{{ $labels.series }}';
  const steps = [['', `^${prefix.replaceAll('.', '[.]')}`], ...PART_ESCAPES].map(
    ([text, pattern]) => ` | reReplaceAll "${pattern}" "${text}"`,
  );
  return `{{ $labels.series${steps.join('')} }}`;
}

/** Returns an annotation template that renders the Graphite query of the monitor that has failed. */
function failedQueryText(id: string, polled: readonly Input[]): string {
  const texts = polled.map(({ letter, metric }) => {
    const text = JSON.stringify(metric).replaceAll('{', '\\u007b');
    return `{{ if eq $labels.series "${monitorName(id, letter)}.up" }}{{ ${text} }}{{ end }}`;
  });
  return texts.join('');
}

function isComposite({ expression }: AlertFields): boolean {
  return expression.trim().toLowerCase() !== 'a';
}

/**
 * Returns the criterion whose metric and value the check reports by default: the first that is not of type `missing`.
 * For a composite alert, the fold substitutes the metric and value that caused it to fire.
 */
export function leadOf(inputs: readonly Input[]): Input {
  return inputs.find(({ type }) => type !== 'missing') ?? (inputs[0] as Input);
}

export function failureCheckName(name: string): string {
  return `${name}: query failed`;
}

/**
 * Returns the name of a criterion's monitor. It is not `hg.ID.LETTER`, because the check's pattern would then match the
 * monitor's own `up` series.
 */
export function monitorName(id: string, letter: string): string {
  return `hg-${id}-${letter}`;
}

export function onQueryFailure(alert: Translated): AlertFields['on_query_failure'] {
  const hasQuery = inputsOf(alert).some(({ prefix }) => prefix !== null);
  return alert.request.fields.on_query_failure ?? (hasQuery ? 'notify' : null);
}

interface Named {
  readonly name: string;
}

interface AlertDefinitions {
  readonly check: Named;
  readonly monitors: readonly Named[];
  readonly failureCheck: Named | null;
}

export interface Recipients {
  /** The names of the alert's receivers. `schedules` has the names of its time intervals. */
  readonly channels: readonly string[];
  readonly schedules: readonly string[];
}

export function definitionsOf(state: State, alert: Translated, to: Recipients): AlertDefinitions {
  const { id, name } = alert;
  const { fields } = alert.request;
  const inputs = inputsOf(alert);
  const lead = leadOf(inputs);
  const [, pause] = fields.notification_type;
  const routes = routesFor(state, alert, inputs, to);
  const policies = {
    // With this minimal delay, the alert records the reading that ends the breach, so the recovery reports that value.
    keep_firing_for: '1ms',
    ...(pause !== undefined && { cooldown: minutesAsDuration(pause) }),
    ...(routes.length > 0 && { routes }),
  };
  const texts = {
    ...(fields.info !== null && { info: literal(fields.info) }),
    ...(pause !== undefined && { backoff_minutes: String(pause) }),
  };
  const annotations = {
    ...texts,
    criteria: literal(isComposite(fields) ? compositeText(fields, inputs) : criterionText(lead)),
    metric: isComposite(fields) ? literal(lead.metric) : seriesText(lead.prefix),
    ...(lead.type !== 'missing' && { value: '{{ $value }}' }),
    [ID_ANNOTATION]: id,
  };
  const condition = isComposite(fields) ? compositeOf(fields, inputs) : thresholdOf(lead);
  const check = { name, ...condition, annotations, ...policies };
  const polled = inputs.filter(({ prefix }) => prefix !== null);
  const interval = durationText(hasSeconds(fields, inputs) ? SECOND_MS : POLL_INTERVAL_MS);
  const monitors = polled.map(({ letter, metric, prefix }) => ({
    name: monitorName(id, letter),
    graphite: { targets: [metric], series_prefix: prefix, interval, from: '-10min' },
  }));
  const failureCheck = {
    name: failureCheckName(name),
    series: `${monitorName(id, `{${polled.map(({ letter }) => letter).join(',')}}`)}.up`,
    below: 1,
    annotations: {
      ...texts,
      criteria: 'the query of Graphite fails',
      metric: failedQueryText(id, polled),
    },
    ...policies,
  };
  const notifies = polled.length > 0 && onQueryFailure(alert) === 'notify';
  return { check, monitors, failureCheck: notifies ? failureCheck : null };
}

/**
 * Whether the alert has a period under 30 seconds. Such a user expects a reaction within seconds, so polls and ticks
 * then run every second.
 */
function hasSeconds(
  { notification_type: [, pause] }: AlertFields,
  inputs: readonly Input[],
): boolean {
  const periods = [pause, ...inputs.map(({ time_period: period }) => period)];
  return periods.some((minutes = 0) => minutes > 0 && minutes < 0.5);
}

/** Converts minutes to milliseconds, but to at least one second, the shortest duration that a check supports. */
export function spanMs(minutes: number): number {
  return Math.max(SECOND_MS, Math.round(minutes * MINUTE_MS));
}

function minutesAsDuration(minutes: number): string {
  return durationText(spanMs(minutes));
}

function thresholdOf(input: Input): object {
  const {
    above_value: above,
    below_value: below,
    pattern: series,
    time_period: period = 0,
  } = input;
  if (input.type === 'missing') return { series, missing: minutesAsDuration(period) };
  const thresholds = {
    above: { above },
    below: { below },
    outside_bounds: { outside: [below, above] },
  };
  const value = input.valueOf('series');
  return {
    series,
    ...(value !== 'series' && { value }),
    ...thresholds[input.type],
    ...(period > 0 && { for: minutesAsDuration(period) }),
  };
}

/**
 * Returns the check for a composite alert. A criterion without a value counts as false, so that a metric that was never
 * sent cannot keep the alert from recovering.
 */
function compositeOf({ expression }: AlertFields, inputs: readonly Input[]): object {
  // Wrap `<` and `>` in character classes, so that `<name>` in a metric is not read as a capture.
  const patternOf = ({ pattern }: Input): string =>
    pattern.replaceAll(/\[[^\]]*\]|[<>]/g, (part) => (part.length > 1 ? part : `[${part}]`));
  const over = (name: string, input: Input, term: string): string =>
    /[*?[{]/.test(patternOf(input)) ? `${name}(${term})` : term;
  const terms = new Map(
    inputs.map((input) => [input.letter, `default(${over('max', input, termOf(input))}, 0)`]),
  );
  const lead = leadOf(inputs);
  const value = over(lead.type === 'below' ? 'min' : 'max', lead, lead.valueOf(lead.letter));
  return {
    series: Object.fromEntries(inputs.map((input) => [input.letter, patternOf(input)])),
    ...(lead.type !== 'missing' && { value }),
    when: expression.toLowerCase().replaceAll(/[a-z]/g, (letter) => terms.get(letter) ?? letter),
    stale_after: '1d',
  };
}

function termOf(input: Input): string {
  const { above_value: above, below_value: below, letter, time_period: period = 0, type } = input;
  if (type === 'missing') return `missing(${letter}, ${minutesAsDuration(period)})`;
  const value = input.valueOf(letter);
  const sides = [
    ...(type === 'below' ? [] : [`${value} > ${above}`]),
    ...(type === 'above' ? [] : [`${value} < ${below}`]),
  ];
  return period > 0
    ? `held(${sides.join(' || ')}, ${minutesAsDuration(period)})`
    : sides.join(' || ');
}

function criterionText(criteria: MetricCriteria): string {
  const { above_value: above, below_value: below, time_period: period = 0, type } = criteria;
  const texts = {
    above: `above ${above}`,
    below: `below ${below}`,
    outside_bounds: `above ${above} or below ${below}`,
    missing: 'missing',
  };
  return texts[type] + (period > 0 ? ` for ${counted(period, 'minute')}` : '');
}

function compositeText({ expression }: AlertFields, inputs: readonly Input[]): string {
  const parts = inputs.map((input) => `${input.letter}: ${input.metric} ${criterionText(input)}`);
  return `${expression.toLowerCase()} (${parts.join('; ')})`;
}

function routesFor(
  state: State,
  { name, request: { fields } }: Translated,
  inputs: readonly Input[],
  { channels, schedules }: Recipients,
): readonly object[] {
  if (channels.length + schedules.length === 0) return [];
  const { config } = configOf(state).command;
  const [, pause] = fields.notification_type;
  const tickMs = hasSeconds(fields, inputs) ? SECOND_MS : GROUP_INTERVAL_MS;
  const routeOf = (target: object, muted: readonly string[], isLast: boolean): object => ({
    ...target,
    group_by: ['...'],
    group_wait: '0s',
    group_interval: durationText(Math.min(config.route.groupIntervalMs, tickMs)),
    repeat_interval: pause === undefined ? NEVER : minutesAsDuration(pause),
    ...(schedules.length + muted.length > 0 && { mute_time_intervals: [...schedules, ...muted] }),
    ...(!isLast && { continue: true }),
  });
  if (channels.length > 0) {
    // Channels must not inherit an escalation from the root route.
    const noEscalation = config.route.escalation === undefined ? {} : { escalation: '' };
    return channels.map((receiver, i) =>
      routeOf({ receiver, ...noEscalation }, [], i === channels.length - 1),
    );
  }
  // The alert has scheduled mutes but no channels. Only a route can be muted, so it gets copies of the routes that the
  // configuration file currently has for it.
  const series = isComposite(fields) ? [] : [['series', leadOf(inputs).pattern] as const];
  const routing = routingOf(config);
  const nodes = routesOf(routing, labelsFrom([['alertname', name], ...series]), null);
  return nodes.map(({ route }, i) => {
    const { activeIntervals, escalation = '', muteIntervals, receiver } = route;
    const target = {
      ...(receiver !== config.route.receiver && { receiver }),
      ...(escalation !== (config.route.escalation ?? '') && { escalation }),
      ...(activeIntervals.length > 0 && { active_time_intervals: activeIntervals }),
    };
    return routeOf(target, muteIntervals, i === nodes.length - 1);
  });
}
