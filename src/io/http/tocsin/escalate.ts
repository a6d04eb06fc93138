/** Serves `POST /escalations/next`, by which a person asks for the next escalation step of some alerts. */

import type { Context } from 'hono';
import { ACKS_PER_COMMAND, type Escalate } from '../../../commands/on-call/acks.ts';
import { get } from '../../../projections/store/table.ts';
import { escalateRequestSchema } from '../../api/acks.ts';
import { proposeInTurn } from '../../lib/proposals.ts';
import { escalationRows, isFiringOrInDip } from '../../queries/on-call/acks.ts';
import { nextSteps } from '../../queries/on-call/next-steps.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, problem, refusalResponse } from '../body/answers.ts';
import { jsonBody, refusedBody } from '../body/request-body.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { compileRegexesInTurn } from '../server/work-middleware.ts';
import { readRequest, selectAlerts } from './acks.ts';
import { withSignedInAuthor } from './identity.ts';

/**
 * The longest time that the response waits for the leader to take the steps. After that time, the response shows the
 * escalations as they are. The steps are still taken, because the request is committed.
 */
const STEP_WAIT_MS = 2_000;

export async function postEscalate(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { node } = modules;
  const body = await jsonBody(c);
  if (!body.ok) return refusedBody(c, body);
  const asked = await compileRegexesInTurn(c, () =>
    readRequest(escalateRequestSchema, withSignedInAuthor(c, modules, body.value), modules),
  );
  if (!asked.ok) return problem(c, 400, asked.message);
  const [moment, before] = [stateAtTime(modules), node.view().index + 1];
  const alerts = await c
    .get('work')
    .steps(selectAlerts(moment, asked.value.selected, isFiringOrInDip));
  if (!alerts.ok) return problem(c, 400, alerts.message);
  const next = await c.get('work').steps(nextSteps(moment, alerts.value));
  if (!next.canEscalate) {
    const isMissing = next.obstacle === 'not firing' || next.obstacle === 'no policy';
    return problem(c, isMissing ? 404 : 409, `not escalated: ${next.why}`);
  }
  const terms = { before, author: asked.value.author, actor: c.get('actor') };
  const commands: Escalate[] = [];
  for (let at = 0; at < next.alerts.length; at += ACKS_PER_COMMAND) {
    const part = next.alerts.slice(at, at + ACKS_PER_COMMAND);
    commands.push({ kind: 'escalate', alerts: part, ...terms });
  }
  const proposed = await proposeInTurn(node, commands);
  if (proposed?.ok === false) return refusalResponse(c, proposed);
  const groups = next.steps.map(({ group }) => group);
  await stepsTaken(modules, groups);
  return jsonList(c, escalationRows(stateAtTime(modules), undefined, new Set(groups)));
}

/** Resolves when the leader has taken the requested step of each group, or after {@link STEP_WAIT_MS}. */
function stepsTaken({ clock, node }: HttpModules, groups: readonly string[]): Promise<void> {
  const waiting = [...groups];
  const isWaiting = (key: string): boolean =>
    get(node.view().state.groups, key)?.escalation?.isStepRequested === true;
  return new Promise((resolve) => {
    const finish = (): void => {
      for (const stop of stops) stop();
      resolve();
    };
    const check = (): void => {
      while (waiting.length > 0 && !isWaiting(waiting.at(-1) ?? '')) waiting.pop();
      if (waiting.length === 0) finish();
    };
    const stops = [clock.after(STEP_WAIT_MS, finish), node.onApplied(check)];
    check();
  });
}
