/**
 * Serves `/alerts/history` of the Hosted Graphite API: when alerts fired and recovered.
 *
 * The events come from the history thread, which folds the log only from the creation of the oldest requested alert on.
 *
 * The alerts of failed queries are left out. So is a breach during the wait of `["every", n]`, because that breach has
 * not fired.
 */

import type { Context } from 'hono';
import { quoteMeta } from '#base/lib/text/quote-meta.ts';
import { DAY_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import { ID_ANNOTATION } from '#fold/sources/conditions/composites.ts';
import { jsonText, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import { askTimeline } from '../timeline-lines.ts';
import { inputsOf, leadOf, metricName } from './alert-definitions.ts';
import { ALERTS, type Alert } from './alert-request.ts';
import { invalid, numberOf } from './form.ts';
import { matchingAny, valuesOf } from './lists.ts';

/** The maximum number of events in one response, which is also the timeline's limit. The newest are kept. */
const EVENTS_MAX = 100_000;
/** If the filter on alert names would be longer than this, the events of all alerts are read instead. */
const FILTER_LENGTH_MAX = 2_000;

interface TimelineLine {
  readonly what: string;
  readonly at: string;
  readonly fingerprint: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly check?: string | null;
  readonly value?: number | null;
  readonly cause?: string;
  readonly replaces?: readonly string[];
}

interface Source {
  readonly id: string;
  readonly metric: string;
  readonly hasValue: boolean;
}

export async function alertHistory(
  c: Context<HttpEnv>,
  { history, node }: HttpModules,
): Promise<Response> {
  const days = numberOf('days', valuesOf(c, 'days')[0] ?? 3);
  if (days <= 0) throw invalid('days', 'must be over 0');
  const ids = valuesOf(c, 'id', 'alert_id');
  const alerts = matchingAny(ALERTS.in(node.view().state).values(), [[ids, ({ id }) => id]]);
  if (alerts.length === 0) return c.json({});
  const oldest = alerts.reduce((at, { request }) => Math.min(at, request.createdAt), Infinity);
  const ageMs = Math.ceil(
    Math.min(days * DAY_MS, Math.max(0, logTimeNow(node) - oldest) + 60 * SECOND_MS),
  );
  const query = new URLSearchParams({
    from: `-${ageMs}ms`,
    what: 'firing,resolved',
    newest: 'true',
    limit: String(EVENTS_MAX),
    ...filterOf(alerts),
  });
  const timeline = await askTimeline(c, history, query);
  if (!timeline.ok) {
    c.header('Retry-After', '5');
    return problem(c, timeline.status, timeline.message);
  }
  return jsonText(c, historyText(alerts, timeline.lines));
}

function filterOf(alerts: readonly Alert[]): { readonly alert?: string } {
  if (alerts.some(({ request }) => request.earlierNames === null)) return {};
  const names = alerts.flatMap(({ name, request }) => [name, ...(request.earlierNames ?? [])]);
  const pattern = names.map(quoteMeta).join('|');
  return pattern.length > FILTER_LENGTH_MAX
    ? {}
    : { alert: `alertname=~${JSON.stringify(pattern)}` };
}

/** Generates the JSON of the response. `lines` is newest first, and the response is oldest first. */
function* historyText(
  alerts: readonly Alert[],
  lines: readonly string[],
): Generator<string | void> {
  const events = new Map(alerts.map(({ id }) => [id, [] as string[]]));
  const byName = new Map(alerts.map((alert) => [alert.name, alert]));
  const firing = new Map<string, Source>();
  for (const text of lines.toReversed()) {
    yield;
    const line = JSON.parse(text) as TimelineLine;
    if (line.what === 'firing') firing.set(line.fingerprint, sourceOf(line));
    // An edit is neither a recovery nor a new trigger.
    if (line.cause === 'replaced' || line.replaces !== undefined) continue;
    const source =
      line.annotations === undefined
        ? (firing.get(line.fingerprint) ?? earlierSource(line, byName))
        : sourceOf(line);
    if (source === null) continue;
    const event = {
      status: line.what === 'firing' ? 'alerting' : 'recovered',
      value: source.hasValue ? (line.value ?? null) : null,
      time: Math.floor(Date.parse(line.at) / SECOND_MS),
      metric: source.metric,
    };
    events.get(source.id)?.push(JSON.stringify(event));
  }
  let before = '{';
  for (const [id, texts] of events) {
    yield `${before}${JSON.stringify(id)}:[${texts.join(',')}]`;
    before = ',';
  }
  yield '}';
}

/**
 * Finds out which API alert an event belongs to. The id annotation of a pushed alert is ignored, because its sender can
 * set any annotation.
 */
function sourceOf({ annotations = {}, check }: TimelineLine): Source {
  const id = check === null ? '' : (annotations[ID_ANNOTATION] ?? '');
  return { id, metric: annotations['metric'] ?? '', hasValue: 'value' in annotations };
}

/**
 * Identifies the resolution of an alert that fired before the queried range. Such an event has no annotations, so it is
 * matched by name.
 */
function earlierSource(line: TimelineLine, byName: ReadonlyMap<string, Alert>): Source | null {
  const { alertname = '', series } = line.labels;
  const alert = byName.get(alertname);
  const isOwn = line.value !== undefined && Date.parse(line.at) > (alert?.request.createdAt ?? 0);
  if (alert === undefined || !isOwn) return null;
  const lead = leadOf(inputsOf(alert));
  const metric = series === undefined ? lead.metric : metricName(lead, series);
  return { id: alert.id, metric, hasValue: lead.type !== 'missing' };
}
