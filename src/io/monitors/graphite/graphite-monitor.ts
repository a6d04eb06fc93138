/**
 * The `graphite` monitor. It polls Graphite's render API, and reports each new point of the returned series with the
 * point's own time. The series `<name>.up` says whether Graphite answered.
 *
 * Guarantees:
 * - A point is reported again only if its value has changed.
 * - A failed poll changes only `<name>.up`.
 * - An invalid part of an answer is counted and logged, and does not affect the rest.
 * - A series has the name that Graphite returns, with sorted tags.
 * - If several series have the same name, only the first is reported. Otherwise their alert could fire and resolve at
 *   every poll.
 */

import { map, type Observable } from 'rxjs';
import type { z } from 'zod';
import type { Monitor } from '../../../commands/config/config.ts';
import { expressionChecksOf, type Feed } from '../../../projections/conditions/compiled-checks.ts';
import { asOnePart } from '../../../projections/match/one-part.ts';
import { hasRule } from '../../../projections/rules.ts';
import { lagMsMax } from '../../../projections/legacy/points.ts';
import type { State } from '../../../projections/state.ts';
import { sendPoll, type HttpAnswer, type HttpPoll } from '../http-poll.ts';
import type { MonitorContext, MonitorType } from '../monitor-type.ts';
import { abortable, polling, type PollResult } from '../polling.ts';
import { NewestPoints } from './newest-points.ts';
import { readRendered, type Rendered } from './rendered-json.ts';
import { monitorSeriesName } from '../series-name.ts';
import { graphiteSchema, storedSettings } from './schema.ts';
import { longestBucketMs, spanMsOf } from '../../lib/time/graphite-spans.ts';

export const graphiteMonitor: MonitorType = { schema: graphiteSchema, run };

/** The default age from which a point is late. It far exceeds clock skew and the delay of a slow carbon. */
const LATE_AFTER_MS = 30 * 60_000;

function run(monitor: Monitor, context: MonitorContext): Observable<PollResult> {
  const { clock, conditionsOf, lateAfterMs, userAgent } = context;
  const settings = storedSettings.parse(JSON.parse(monitor.settings));
  const send = async (signal: AbortSignal): Promise<HttpAnswer> => {
    // Read for each poll, because a reload may change `graphite_url`.
    const url =
      settings.url || context.node.view().state.config?.command.config.hostedGraphite?.graphiteUrl;
    if (url === undefined) throw new Error('has no url, and hosted_graphite has no graphite_url');
    return sendPoll(renderPoll({ ...settings, url }, userAgent), context, signal);
  };
  const up = `${monitor.name}.up`;
  const newest = new NewestPoints({
    ownName: monitorSeriesName(up) ?? up,
    intervalMs: monitor.intervalMs,
    lateAfterMs: lateAfterMs === 0 ? LATE_AFTER_MS : lateAfterMs,
    windowMs: windowMsOf(settings.from),
    skipsOpenStep: settings.skip_open_step,
    bucketMs: longestBucketMs(settings.targets),
    conditionsOf,
    pastMsOf: (series) => neededHistoryMs(context.node.view().state, series),
    logsTimes: () => hasRule(context.node.view().state, 'pointTimes'),
  });
  const attempt = (): Observable<PollResult> =>
    abortable(send).pipe(
      map((answer) => {
        const rendered = withSeriesPrefix(renderedOf(answer), settings.series_prefix);
        const { isEmpty, readings, ...rest } = newest.take(rendered, clock.now());
        const result = { ...rest, readings: [...readings, [up, 1] as const], problem: null };
        return isEmpty ? { ...result, warning: NO_POINTS } : result;
      }),
    );
  return polling(monitor, context, attempt, (error) => ({
    readings: [[up, 0]],
    problem: error instanceof Error ? error.message : 'failed',
  }));
}

function withSeriesPrefix(rendered: Rendered, prefix: string | undefined): Rendered {
  if (prefix === undefined) return rendered;
  const series = rendered.series.map(({ points, target }) => {
    const name = monitorSeriesName(target);
    return { points, target: name === null ? target : prefix + asOnePart(name) };
  });
  return { ...rendered, series };
}

const NO_POINTS =
  'Graphite returns no points to evaluate: check the targets, and that from spans three steps or more';

/** Returns the length in milliseconds of a relative `from` such as `-5min`, or 0 for any other form. */
function windowMsOf(from: string): number {
  return spanMsOf(/^(?:now)?-(.*)$/.exec(from)?.[1] ?? '');
}

/**
 * Returns how much of a series' history the checks need: their longest window. A check with several inputs needs a
 * little more, so that it can go back to the step of an input that lags.
 */
export function neededHistoryMs(state: State, series: string): number {
  const needsMs = ([{ formula }]: Feed): number =>
    formula.windowMs + (formula.inputs.length > 1 ? lagMsMax(0) : 0);
  return Math.max(0, ...expressionChecksOf(state).feedsOf(series).map(needsMs));
}

/** The maximum size of an answer, about 10,000 series. Parsing a larger answer would block the process for too long. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;

/** A longer query is sent as a POST form, because web servers limit the request line to 8 KiB. */
const QUERY_LENGTH_MAX = 4_096;

function renderPoll(settings: z.infer<typeof storedSettings>, userAgent: string): HttpPoll {
  const url = new URL(settings.url);
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/render`;
  const query = new URLSearchParams({ from: settings.from, format: 'json' });
  for (const target of settings.targets) query.append('target', target);
  // Without `noCache`, Graphite-web returns a cached answer for up to a minute.
  if (!url.searchParams.has('noCache')) query.set('noCache', '1');
  // Keep the URL's own parameters exactly as written, because a proxy may verify a signature over them.
  const given = url.search
    .slice(1)
    .split('&')
    .filter((pair) => !/^(?:$|from=|format=)/.test(pair));
  const { http_config: http } = settings;
  const followsRedirects = http.follow_redirects ?? true;
  const common = { userAgent, http, followsRedirects, bodyBytesMax: ANSWER_BYTES_MAX };
  const isForm = query.toString().length > QUERY_LENGTH_MAX;
  url.search = (isForm ? given : [...given, query.toString()]).join('&');
  return {
    ...common,
    url: url.href,
    ...(isForm ? { method: 'POST', form: query } : { method: 'GET' }),
  };
}

/** Parses Graphite's answer. Throws an error with a message for users if it is not a complete render result. */
function renderedOf({ status, body, isBroken, refusal }: HttpAnswer): Rendered {
  if (status !== 200)
    throw new Error(`answered ${status}${refusal === null ? '' : `: ${refusal}`}`);
  if (isBroken) throw new Error(`answered ${status} with an incomplete body`);
  if (body.length > ANSWER_BYTES_MAX) {
    throw new Error(`answered over ${ANSWER_BYTES_MAX} bytes: use fewer or narrower targets`);
  }
  const rendered = readRendered(body);
  if (rendered !== null) return rendered;
  throw new Error('did not answer with a JSON list of series: is this the URL of Graphite?');
}
