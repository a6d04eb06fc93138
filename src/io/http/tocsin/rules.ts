/** `GET /rules`, with the filters that Prometheus has for `/api/v1/rules`. */

import type { Context } from 'hono';
import { rulesText } from '../../queries/rules.ts';
import { QueryText } from '../alertmanager/query-text.ts';
import { jsonText, problem } from '../body/answers.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';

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
  return jsonText(c, rulesText(node.view().state, query));
}
