/**
 * Serves the graph on the page of a link, as a separate image, so that the page never waits for the log.
 *
 * The image has the URL of the page with the parameter `graph`, which lists fingerprints. The link must cover these alerts,
 * and the alerts alone decide the series and the range. So the holder of a link can read no other readings.
 */

import { createHash } from 'node:crypto';
import type { Context } from 'hono';
import {
  drawGraph,
  GRAPH_SERIES_MAX,
  PHONE_WIDTH,
  stepMsOf,
  type GraphSeries,
  type SvgNode,
} from '#base/lib/graph/graph.ts';
import { GRAPH_STYLE, svgFile } from '#base/lib/graph/markup.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { offsetAt } from '#base/lib/time/zone.ts';
import { html, type Markup } from '#base/template/markup.ts';
import { HISTORY_PATHS, type ReadingsAnswer } from '#service/api/history.ts';
import { evaluationOfAlert } from '#service/queries/checks/evaluations.ts';
import { graphContentOf, type CheckAlert } from '#service/queries/checks/graph-content.ts';
import type { Alert, State } from '#state/state.ts';
import { get } from '#state/store/table.ts';
import { logTimeOf } from '#state/time/client-time.ts';
import type { HttpEnv } from '../env.ts';
import { seriesParameters } from '../history.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';
import type { ReaderClock } from './ack-form.ts';

/** The height in pixels. The page reserves it, so that nothing moves when the image arrives. */
const HEIGHT = 270;
/** The longest range of the image. It bounds the work that a request without a login can cause. */
const RANGE_MS_MAX = DAY_MS;

const IMAGE_POLICY = [
  "default-src 'none'",
  `style-src 'sha256-${createHash('sha256').update(GRAPH_STYLE).digest('base64')}'`,
  "frame-ancestors 'none'",
  'sandbox',
].join('; ');

/** Returns the alerts of the first check among `fingerprints`, as many as a graph can show. */
function graphedAmong(state: State, fingerprints: readonly string[]): readonly [string, Alert][] {
  const ofChecks = fingerprints.flatMap((key): [string, Alert][] => {
    const alert = get(state.alerts, key);
    const isOfCheck = alert?.origin && (alert.origin.kind ?? 'expression') === 'expression';
    return isOfCheck ? [[key, alert]] : [];
  });
  const check = ofChecks[0]?.[1].origin?.check;
  return ofChecks.filter(([, { origin }]) => origin?.check === check).slice(0, GRAPH_SERIES_MAX);
}

/** Renders the image element, or nothing if no alert comes from a check. Its URL is relative, and so has no token. */
export function graphImage(
  state: State,
  shown: readonly string[],
  part: string | undefined,
): Markup | string {
  const graphed = graphedAmong(state, shown);
  if (graphed.length === 0) return '';
  const graph = graphed.map(([key]) => key).join('.');
  const query = new URLSearchParams({ graph, ...(part !== undefined && { part }) }).toString();
  const alt = `Graph of the readings of ${graphed[0]?.[1].origin?.check ?? ''}`;
  return html`<img src="?${query}" height="${HEIGHT}" alt="${alt}" />`;
}

/** Responds with the image. `covered` has the fingerprints of the firing alerts that the link covers. */
export async function answerGraph(
  c: Context<HttpEnv>,
  modules: HttpModules,
  covered: readonly string[],
  clock: ReaderClock,
): Promise<Response> {
  const asked = (c.req.query('graph') ?? '').split('.', GRAPH_SERIES_MAX);
  const allowed = asked.filter((each) => covered.includes(each));
  const content = await drawAlerts(c, modules, allowed, clock);
  c.header('Content-Security-Policy', IMAGE_POLICY);
  // A notice has the status 200 too, because a browser shows no image that comes with an error status.
  const image = svgFile(typeof content === 'string' ? notice(content) : content);
  return c.body(image, 200, { 'Content-Type': 'image/svg+xml; charset=utf-8' });
}

/** Returns the graph, or a sentence that says why there is none. */
async function drawAlerts(
  c: Context<HttpEnv>,
  { history, node }: HttpModules,
  fingerprints: readonly string[],
  clock: ReaderClock,
): Promise<SvgNode | string> {
  const { state } = node.view();
  const now = logTimeNow(node);
  const alerts: CheckAlert[] = [];
  let beganAt = clock.at;
  for (const [, alert] of graphedAmong(state, fingerprints)) {
    const { labels, origin } = alert;
    const evaluation =
      origin?.kind === 'expression'
        ? await c
            .get('work')
            .steps(evaluationOfAlert(state, labels, now, (name) => node.seriesId(name)))
        : null;
    const config = state.config?.command.config;
    alerts.push({ config, labels, value: null, inputs: evaluation?.inputs });
    beganAt = Math.min(beganAt, clock.at + logTimeOf(alert.startsAt, alert) - now);
  }
  const content = graphContentOf(alerts);
  if (content === null) return 'This link has no readings to show.';
  const from = Math.round(Math.max(beganAt - content.leadMs, clock.at - RANGE_MS_MAX));
  const range = { from: timeText(from), step: `${stepMsOf(clock.at - from) / 1_000}s` };
  const series: GraphSeries[] = [];
  // The series are read one after another, so that one image takes only one place in the queue of plots.
  for (const { name } of content.series) {
    const query = new URLSearchParams({ ...seriesParameters(node, name), ...range }).toString();
    const url = `${HISTORY_PATHS.readings}?${query}`;
    const answer = await history.ask({ url }, c.get('exchange').endSignal());
    const body: unknown = answer.ok && (await new Response(answer.body).json().catch(() => null));
    if (!answer.ok || answer.status !== 200 || body === null)
      return 'The graph is not available now. Reload the page later.';
    series.push({ ...(body as ReadingsAnswer), name });
  }
  return drawGraph({
    from,
    to: clock.at,
    now: clock.at,
    series,
    lines: content.lines,
    span: { from: beganAt, to: null, title: 'began' },
    zone: { name: clock.zone, offsetAt: (at) => offsetAt(at, clock.zone) },
    width: PHONE_WIDTH,
    height: HEIGHT,
  });
}

function notice(sentence: string): SvgNode {
  const place = { x: '50%', y: '50%', 'text-anchor': 'middle', 'font-size': 12 };
  const attributes = { class: 'graph', ...place, fill: 'var(--soft)' };
  return { tag: 'text', attributes, children: [sentence] };
}
