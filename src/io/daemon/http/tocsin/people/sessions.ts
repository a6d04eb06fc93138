/** Serves the routes with which an admin lists the users who are signed in, and ends the sessions of one user. */

import type { Context } from 'hono';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import { auditText } from '#commands/cluster/admin.ts';
import type { EndedSessions, SignedInUser } from '#service/api/people/sessions.ts';
import { personOf, sessionsWhere } from '#service/queries/accounts.ts';
import type { State } from '#state/state.ts';
import { compareStrings } from '#state/store/compare-strings.ts';
import { sortInterruptibly, type Interruptible } from '#state/store/interruptible.ts';
import { lowerAscii } from '#state/store/lower-ascii.ts';
import { entries } from '#state/store/table.ts';
import { isOfAccount } from '#state/tables/accounts.ts';
import type { Session } from '#state/tables/sessions.ts';
import type { WebSettings } from '../../auth/web-settings.ts';
import { jsonList, problem, refusalResponse } from '../../body/responses.ts';
import type { HttpEnv } from '../../env.ts';
import type { HttpModules } from '../../modules.ts';
import { topicWarnings, waysInWarnings } from '../../sign-in/ways-in.ts';

export async function getSessions(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const users = await c.get('work').steps(signedInUsers(node.view().state, node.time().offsetMs));
  return jsonList(c, users);
}

function* signedInUsers(state: State, offsetMs: number): Interruptible<readonly SignedInUser[]> {
  const byName = new Map<string, SignedInUser>();
  for (const [, session] of entries(state.sessions)) {
    yield;
    const { sessions = 0, signedInAt: known = '' } = byName.get(session.name) ?? {};
    const signedInAt = timeText(session.at + offsetMs);
    byName.set(session.name, {
      user: session.name,
      person: personOf(state, session),
      sessions: sessions + 1,
      signedInAt: signedInAt > known ? signedInAt : known,
    });
  }
  return yield* sortInterruptibly([...byName.values()], (a, b) => compareStrings(a.user, b.user));
}

export async function deleteSessions(
  c: Context<HttpEnv>,
  { node }: HttpModules,
  settings: WebSettings,
): Promise<Response> {
  const { state } = node.view();
  const name = c.req.param('user') ?? '';
  // The session of an account has no address, so find its person by the address.
  const person = personOf(state, { name, email: name });
  const isOwn = (session: Session): boolean =>
    session.name === name ||
    (session.email !== null && lowerAscii(session.email) === lowerAscii(name)) ||
    personOf(state, session) === (person ?? name);
  const sessions = await c.get('work').steps(sessionsWhere(state, isOwn));
  const [first] = sessions.values();
  if (first === undefined) {
    const hint =
      '`tocsin session list` shows who is signed in; basic authentication, tokens and proxies have no sessions';
    return problem(c, 404, `no user or person ${JSON.stringify(name)} has a session: ${hint}`);
  }
  const subject = auditText(first.name);
  const proposed = await node.propose([
    { kind: 'admin', action: 'endSessions', subject, detail: '', actor: c.get('actor') },
    ...[...sessions.keys()].map((id) => ({ kind: 'signOut' as const, id })),
  ]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const groups = [...sessions.values()].flatMap((each) => each.groups);
  const email = [...sessions.values()].find((each) => each.email !== null)?.email ?? null;
  const warnings = [
    ...waysInWarnings(settings, { name, email, groups }),
    ...topicWarnings(settings, state, personOf(state, first)),
  ];
  if ([...sessions.values()].some(isOfAccount))
    warnings.push(
      `the password of ${JSON.stringify(person ?? name)} still works (hint: if somebody else knows it, end the account, and invite the person again)`,
    );
  return c.json({ ended: sessions.size, ...warningFields(warnings) } satisfies EndedSessions);
}
