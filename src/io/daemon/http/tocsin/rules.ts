/** Serves `GET /rules`, with the same filters as `/api/v1/rules` of Prometheus, and `GET /rules/metrics`. */

import type { Context } from 'hono';
import { ruleMetricsText } from '#service/queries/sources/rule-metrics.ts';
import { rulesText } from '#service/queries/sources/rules.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { jsonText, problem, textStream } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';

export async function getRules(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const asked = new QueryText(c.req.url);
  const type = asked.last('type').toLowerCase();
  if (!['', 'alert', 'record'].includes(type))
    return problem(c, 400, 'type must be alert or record');
  const excludes = asked.last('exclude_alerts').toLowerCase();
  const wantsAlerts = ['', '0', 'f', 'false'].includes(excludes);
  if (!wantsAlerts && !['1', 't', 'true'].includes(excludes)) {
    return problem(c, 400, 'exclude_alerts must be true or false');
  }
  const query = {
    names: new Set(asked.all('rule_name[]')),
    groups: new Set(asked.all('rule_group[]')),
    files: new Set(asked.all('file[]')),
    wantsAlertingRules: type !== 'record',
    wantsAlerts,
  };
  return jsonText(c, rulesText(node.view().state, logTimeNow(node), query));
}

export function getRuleMetrics(c: Context<HttpEnv>, { node }: HttpModules): Response {
  const text = ruleMetricsText(node.view().state, node.time().offsetMs);
  return textStream(c, 'text/plain; version=0.0.4; charset=utf-8', text);
}
