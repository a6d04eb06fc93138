/**
 * Serves `POST /preview`. It validates a check as a PUT would, and has the history thread run that check against the
 * recorded readings.
 */

import type { Context } from 'hono';
import { worded } from '#base/lib/text/form-messages.ts';
import { REFERRED_KINDS } from '#commands/config/definitions.ts';
import { TOCSIN_API } from '#service/api/operation.ts';
import { PREVIEW_PATH, previewRequestSchema } from '#service/api/preview.ts';
import { previewQueryOf } from '#service/queries/checks/preview-query.ts';
import { jsonBody, refusedBody } from '../body/request-body.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { askHistory } from '../history.ts';
import { logTimeNow, type HttpModules } from '../modules.ts';

/** The maximum number of JSON values in the body, as many as the longest definition can have. */
const VALUES_MAX = 65_536;

const EXPECTED: Readonly<Record<string, string>> = {
  check: 'one item of the section checks, as a JSON object',
  from: 'a point of the log, such as "-12h" or "2026-01-05T03:00:00Z"',
  to: 'a point of the log, such as "-1h" or "now"',
  plot: 'true or false',
  ...Object.fromEntries(REFERRED_KINDS.map((kind) => [kind, 'a list of JSON objects'])),
};

export async function postPreview(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const gone = c.get('exchange').endSignal();
  const body = await jsonBody(c, VALUES_MAX);
  if (!body.ok) return refusedBody(c, body);
  const parsed = previewRequestSchema.safeParse(body.value);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    const key = String(issue?.path[0] ?? '');
    if (key !== '') return problem(c, 400, `${key}: must be ${EXPECTED[key]}`);
    const unknown = issue?.code === 'unrecognized_keys' ? `${issue.keys[0]}: unknown key; ` : '';
    return problem(c, 400, `${unknown}the body must be {"check": {…}, "from": POINT, "to": POINT}`);
  }
  const { index, state } = modules.node.view();
  const now = logTimeNow(modules.node);
  if (state.config === null) return problem(c, 503, 'the cluster has no configuration yet');
  // Pass the original body. Zod's parsed copy drops a key such as `__proto__`, which the configuration reader must see.
  const read = modules.readPreviewed(body.value as typeof parsed.data, state.config.command);
  if (!read.ok) return problem(c, 400, read.message, { problems: read.problems });
  const { from, plot, to } = parsed.data;
  const range = { from: String(from), to: to?.toString() };
  const query = await c.get('work').steps(previewQueryOf(state, { ...read, ...range, plot }));
  if (typeof query === 'string') {
    const tooMany = worded(query, '', { path: 'series' });
    return problem(c, 400, `check: ${tooMany.detail}`, { problems: [tooMany] });
  }
  if (gone.aborted) return problem(c, 503, 'the client has left');
  const preview = { ...query, index, now };
  return askHistory(c, modules.history, { url: TOCSIN_API + PREVIEW_PATH, preview });
}
