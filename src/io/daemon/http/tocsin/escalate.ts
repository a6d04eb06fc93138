/** Serves `POST /escalations/next`, by which a person asks for the next escalation step of some alerts. */

import type { Context } from 'hono';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { escalate } from '#service/actions/escalate.ts';
import { escalateRequestSchema } from '#service/api/acks.ts';
import { escalationRows, isFiringOrInDip } from '#service/queries/on-call/acks.ts';
import { get } from '#state/store/table.ts';
import { stateAtTime } from '../alertmanager/routes.ts';
import { jsonList, refusalResponse, refusedAction } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { readAlertRequest } from './acks.ts';

/**
 * The longest time that the response waits for the leader to take the steps. After that time, the response shows the
 * escalations as they are. The steps are still taken, because the request is committed.
 */
const STEP_WAIT_MS = 2_000;

export async function postEscalate(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const request = await readAlertRequest(c, modules, escalateRequestSchema, isFiringOrInDip);
  if (request instanceof Response) return request;
  const planned = await c
    .get('work')
    .steps(escalate(request.principal, request.target, request.terms.comment));
  if (!planned.ok) return refusedAction(c, planned);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  if (proposed?.ok === false) return refusalResponse(c, proposed);
  const groups = planned.steps.map(({ group }) => group);
  await stepsTaken(modules, groups);
  // A client that has named a group or an incident does not know which alerts that is.
  const listsAlerts = (request.body.group ?? request.body.incident) !== undefined;
  return jsonList(c, escalationRows(stateAtTime(modules), undefined, new Set(groups), listsAlerts));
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
