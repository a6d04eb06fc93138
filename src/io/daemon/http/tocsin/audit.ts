/** Serves `GET /audit`, which lists the recorded actions and their actors, newest first. */

import type { Context } from 'hono';
import { timeOrNull } from '#base/lib/time/time-text.ts';
import { shownDetail } from '#commands/cluster/roles.ts';
import type { AuditAnswer } from '#service/api/administration.ts';
import { renamesAmong } from '#service/queries/audited-renames.ts';
import { auditEvents, oldestAudited } from '#state/audit.ts';
import { hasRule } from '#state/fold-rules.ts';
import type { AuditEvent } from '#state/state.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import type { HttpModules } from '../modules.ts';

const LIMIT_DEFAULT = 100;

export function getAudit(c: Context<HttpEnv>, { node }: HttpModules): Response {
  const limit = Number(c.req.query('limit') ?? LIMIT_DEFAULT);
  if (!Number.isInteger(limit) || limit < 1 || limit > HTTP_LIMITS.auditListed) {
    return problem(c, 400, `limit must be a number from 1 to ${HTTP_LIMITS.auditListed}`);
  }
  const asked = c.req.query('before');
  const before = asked === undefined ? Infinity : Number(asked);
  if (asked !== undefined && (!Number.isSafeInteger(before) || before < 1)) {
    return problem(c, 400, 'before must be an event id: events with smaller ids are listed');
  }
  const { state } = node.view();
  const events = auditEvents(state, { before, limit });
  const last = events.at(-1)?.number ?? 0;
  const renames = renamesAmong(events);
  const answer: AuditAnswer = {
    recording: hasRule(state, 'actors'),
    events: events.map((event) => {
      const rename = renames.get(event.index);
      const isPart = event.subject === rename?.from || event.subject === rename?.to;
      return { ...eventJson(event), ...(isPart && { rename }) };
    }),
    next: last > oldestAudited(state) ? last : null,
  };
  return c.json(answer);
}

function eventJson({
  number,
  at,
  ...event
}: AuditEvent & { readonly number: number }): AuditAnswer['events'][number] {
  return { id: number, at: timeOrNull(at), ...event, detail: shownDetail(event) };
}
