/** Binds the routes for people who are away or leave, and for the sessions of users. */

import { API } from '../../../../service/api/operations.ts';
import type { WebSettings } from '../../auth/web-settings.ts';
import type { Serve } from '../../serve.ts';
import { deleteAbsence, getAbsences, postAway } from './away.ts';
import { postLeave } from './leave.ts';
import { deleteSessions, getSessions } from './sessions.ts';

/** `settings` returns the current web settings, which a reload can replace. */
export function absenceRoutes(serve: Serve, settings: () => WebSettings): void {
  serve(API.absences.away, postAway);
  serve(API.absences.list, getAbsences);
  serve(API.absences.end, deleteAbsence);
  serve(API.absences.leave, (c, modules) => postLeave(c, modules, settings()));
  serve(API.sessions.list, getSessions);
  serve(API.sessions.end, (c, modules) => deleteSessions(c, modules, settings()));
}
