/** Serves the routes with which an admin invites a person, changes a role, and ends an account. */

import type { Context } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import { warningFields } from '#base/lib/text/form-messages.ts';
import { nameKey } from '#base/lib/text/name-key.ts';
import { DAY_MS } from '#base/lib/time/durations.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Warning } from '#base/ports/forms.ts';
import { ACCOUNTS_MAX } from '#commands/cluster/accounts.ts';
import type { Role } from '#commands/cluster/roles.ts';
import { LIMITS } from '#commands/limits.ts';
import { DEFAULT_SHIFT_NOTICE } from '#commands/on-call/shift-notice.ts';
import { hasPerson } from '#fold/alerting/on-call/directory.ts';
import {
  postedInvitationSchema,
  putAccountSchema,
  type ChangedAccount,
  type InvitationAnswer,
} from '#service/api/people/accounts.ts';
import { lastAdminWarnings, tokensMadeBy, voidedLinkWarnings } from '#service/queries/accounts.ts';
import { peopleOf, unknownPerson } from '#service/queries/on-call/schedules.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { problem, refusalResponse, refusedChange } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime } from '../modules.ts';
import { topicWarnings, waysInWarnings } from '../sign-in/ways-in.ts';
import { principalOf } from '../tocsin/identity.ts';
import { clientRoot, externalRoot } from './client-root.ts';
import { flagWarnings, newSecret, readBody, type AccountModules } from './requests.ts';

const INVITATION_MS = 7 * DAY_MS;

export async function postInvitation(
  c: Context<HttpEnv>,
  modules: AccountModules,
): Promise<Response> {
  const { access, node, options, random } = modules;
  const posted = readBody(c, postedInvitationSchema);
  if (posted instanceof Response) return posted;
  const { state: before } = node.view();
  const person = personInPath(c, before);
  if (person.length > LIMITS.actorName)
    return problem(
      c,
      400,
      `a person with an account needs a name of at most ${LIMITS.actorName} characters`,
    );
  if (before.accounts.size >= ACCOUNTS_MAX && get(before.accounts, person) === undefined)
    return problem(
      c,
      409,
      `the cluster has ${ACCOUNTS_MAX} accounts: end some, or use single sign-on`,
    );
  const isNewPerson = !hasPerson(before, person);
  if (isNewPerson) {
    if (posted.createPerson !== true) return problem(c, 404, unknownPerson(before, person));
    const mistake = mistakeInNewName(before, person);
    if (mistake !== null) return problem(c, 409, mistake);
    const value = { shift_notice: DEFAULT_SHIFT_NOTICE };
    const change = { kind: 'people', name: person, value, expected: 0 } as const;
    const created = await modules.definitions.change(() => [change], principalOf(c, modules));
    if ('ok' in created && !created.ok) return refusedChange(c, created);
  }
  const secret = newSecret();
  const maker = principalOf(c, modules).person;
  const invitation = {
    id: random.uuid(),
    hash: keyHashOf(secret),
    expiresAt: clientTime(node) + INVITATION_MS,
    ...(maker !== null && { maker }),
  };
  const proposed = await node.propose([
    { kind: 'invite', person, role: posted.role ?? null, ...invitation, actor: c.get('actor') },
  ]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const { state } = node.view();
  const account = get(state.accounts, person);
  if (account?.invitation?.id !== invitation.id)
    return problem(c, 409, 'somebody else changed this person at the same time: try again');
  // The maker has lost her role before the invitation was committed, so the fold has not ended this link.
  if (maker !== null && maker !== person && !c.get('mayStay')())
    return problem(c, 403, 'your access has changed during this request: try again');
  // A browser sends the fragment to no server, so no proxy logs the secret.
  const linkBelow = (root: URL): string => `${root.origin}${root.pathname}#/invitation/${secret}`;
  const root = clientRoot(c, options, node);
  const url = linkBelow(root);
  const externalUrl = linkBelow(externalRoot(options, node) ?? root);
  return c.json({
    url,
    ...(externalUrl !== url && { externalUrl }),
    expiresAt: timeText(invitation.expiresAt),
    role: account.role,
    isNewPerson,
    ...warningFields([
      ...resetWarnings(before, person, account.role),
      ...flagWarnings(access.settings),
      // The role does not limit an old password of the file.
      ...otherWaysIn({ ...access.settings, oidc: null, proxyAuth: null }, state, person),
      ...lastAdminWarnings(before, state),
      ...(await c.get('work').steps(endedLinkWarnings(before, state, person, clientTime(node)))),
    ]),
  } satisfies InvitationAnswer);
}

/** Returns a warning if a change of the person's account has ended links that the person had made for others. */
function* endedLinkWarnings(
  before: State,
  after: State,
  person: string,
  now: number,
): Interruptible<readonly string[]> {
  const [was, is] = [before, after].map(({ accounts }) => get(accounts, person)?.role);
  const isDemoted = was === 'admin' && is !== 'admin';
  if (is !== undefined && !isDemoted) return [];
  return yield* voidedLinkWarnings(before, (each) => each === person, now);
}

/** Returns the name in the path, as its person has it. A letter such as `ë` has two encodings, which look the same. */
function personInPath(c: Context<HttpEnv>, state: State): string {
  const typed = c.req.param('name') ?? '';
  if (hasPerson(state, typed)) return typed;
  return peopleOf(state).find((name) => name.normalize() === typed.normalize()) ?? typed;
}

/** People sign in by their address too, and in any case of letters. A new person must not take such a name from them. */
function mistakeInNewName({ config }: State, typed: string): string | null {
  const key = nameKey(typed);
  const meant = config?.command.config.receivers.find(
    ({ email, isPerson, name }) =>
      isPerson === true &&
      [name, email].some((each) => each !== undefined && nameKey(each) === key),
  );
  if (meant !== undefined)
    return `${JSON.stringify(typed)} means the person ${JSON.stringify(meant.name)} at a sign-in: invite that name, or choose another name for a new person`;
  return /^\s|\s$|\p{Cc}/u.test(typed)
    ? 'the name has a control character, or a space at one end: remove it'
    : null;
}

/** An admin who means a new colleague with the same name must not pass this link on. */
function resetWarnings({ accounts }: State, person: string, role: Role): readonly string[] {
  const before = get(accounts, person);
  if (before?.password === undefined) return [];
  const change =
    before.role === role ? '' : `; the role has changed from ${before.role} to ${role}`;
  return [
    `${JSON.stringify(person)} has a password already, and whoever uses this link replaces it${change}`,
  ];
}

export function putAccount(
  c: Context<HttpEnv>,
  modules: AccountModules,
): Response | Promise<Response> {
  const posted = readBody(c, putAccountSchema);
  return posted instanceof Response ? posted : setRole(c, modules, posted.role);
}

export function deleteAccount(c: Context<HttpEnv>, modules: AccountModules): Promise<Response> {
  return setRole(c, modules, null);
}

async function setRole(
  c: Context<HttpEnv>,
  { access, node }: AccountModules,
  role: Role | null,
): Promise<Response> {
  const { state: before } = node.view();
  const person = personInPath(c, before);
  if (get(before.accounts, person) === undefined)
    return problem(
      c,
      404,
      `${JSON.stringify(person)} has no account: an invitation creates the account`,
    );
  const proposed = await node.propose([{ kind: 'role', person, role, actor: c.get('actor') }]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const { state } = node.view();
  if (!hasPerson(state, person) || (get(state.accounts, person)?.role ?? null) !== role)
    return problem(c, 409, 'somebody else changed this person at the same time: try again');
  const tokens = await c.get('work').steps(tokensMadeBy(state, person, clientTime(node)));
  const warnings = [
    ...lastAdminWarnings(before, state),
    ...(role === 'admin' ? [] : tokens.warnings),
    ...(await c.get('work').steps(endedLinkWarnings(before, state, person, clientTime(node)))),
  ];
  if (role === null) {
    warnings.push(
      ...otherWaysIn(access.settings, state, person),
      ...topicWarnings(access.settings, state, person),
    );
  }
  return c.json({ person, role, ...warningFields(warnings) } satisfies ChangedAccount);
}

function otherWaysIn(settings: WebSettings, { config }: State, name: string): readonly Warning[] {
  const { email = null, login = name } =
    config?.command.config.receivers.find((each) => each.name === name) ?? {};
  return waysInWarnings(settings, { name, email, login, groups: [] });
}
