/** Binds the routes for people who are away or leave, and for the sessions of users. */

import type { Context } from 'hono';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { endAbsence, enterAbsence } from '#service/actions/people/absences.ts';
import { leave } from '#service/actions/people/leave.ts';
import { API } from '#service/api/operations.ts';
import { absenceJson, comingAbsences } from '#service/queries/on-call/absences.ts';
import { unknownPerson } from '#service/queries/on-call/schedules.ts';
import { configOf } from '#state/match/routing.ts';
import type { WebSettings } from '../../auth/web-settings.ts';
import { problem } from '../../body/responses.ts';
import type { HttpEnv } from '../../env.ts';
import { clientTime, type HttpModules } from '../../modules.ts';
import { serveChange } from '../../serve-change.ts';
import type { Serve } from '../../serve.ts';
import { waysInWarnings } from '../../sign-in/ways-in.ts';
import { deleteSessions, getSessions } from './sessions.ts';

/** `settings` returns the current web settings, which a reload can replace. */
export function absenceRoutes(serve: Serve, settings: () => WebSettings): void {
  serveChange(serve, API.absences.away, enterAbsence);
  serve(API.absences.list, getAbsences);
  serveChange(serve, API.absences.end, endAbsence);
  serveChange(serve, API.absences.leave, (input) =>
    leave(input, (leaver) => waysInWarnings(settings(), leaver)),
  );
  serve(API.sessions.list, getSessions);
  serve(API.sessions.end, (c, modules) => deleteSessions(c, modules, settings()));
}

async function getAbsences(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const { state } = node.view();
  const person = c.req.param('name') ?? '';
  if (!hasPerson(state, person)) return problem(c, 404, unknownPerson(state, person));
  const { config } = configOf(state).command;
  const all = await c.get('work').steps(comingAbsences(config, storedIn(state), clientTime(node)));
  return c.json(
    all.filter((each) => each.person === person).map((each) => absenceJson(config, each)),
  );
}
