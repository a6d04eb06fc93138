/** Serves `GET /routing`, `GET /routing/match`, `GET /routing/forecast` and `POST /subscription-preview`. */

import type { Context } from 'hono';
import { labelsFrom, type Labels } from '#commands/labels.ts';
import { LIMITS } from '#commands/limits.ts';
import { API } from '#service/api/operations.ts';
import { forecastOf } from '#service/queries/notifications/forecast.ts';
import { listRouting, takenRoutes } from '#service/queries/notifications/routing.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { postSubscriptionPreview } from './subscription-preview.ts';

export function routingRoutes(serve: Serve, modules: HttpModules): void {
  serve(API.routing.list, async (c) =>
    c.json(await c.get('work').steps(listRouting(stateAtTime(modules)))),
  );
  serve(API.routing.match, getMatch);
  serve(API.routing.forecast, getForecast);
  serve(API.routing.previewSubscription, postSubscriptionPreview);
}

async function getMatch(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const labels = askedLabels(c);
  if (labels instanceof Response) return labels;
  return jsonList(c, await c.get('work').steps(takenRoutes(stateAtTime(modules), labels)));
}

async function getForecast(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const labels = askedLabels(c);
  if (labels instanceof Response) return labels;
  const task = forecastOf(stateAtTime(modules), modules.node.view().index, labels);
  return c.json(await c.get('work').steps(task));
}

/** Returns the labels in the query, or the response that refuses them. */
function askedLabels(c: Context<HttpEnv>): Labels | Response {
  const texts = new QueryText(c.req.url).all('label');
  if (texts.length > LIMITS.labelsPerAlert)
    return problem(c, 400, `an alert has at most ${LIMITS.labelsPerAlert} labels`);
  const values = new Map<string, string>();
  for (const text of texts) {
    const end = text.indexOf('=');
    if (end < 1) return problem(c, 400, `label ${JSON.stringify(text)}: write it as NAME=VALUE`);
    const name = text.slice(0, end);
    if (values.has(name))
      return problem(c, 400, `the label ${JSON.stringify(name)} is given twice: remove one`);
    values.set(name, text.slice(end + 1));
  }
  return labelsFrom(values);
}
