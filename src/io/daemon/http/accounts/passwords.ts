/**
 * Serves the routes that take the password of an account: signing in, redeeming an invitation, and changing the password.
 * A client makes the cluster store something only after it has shown a password or an invitation.
 */

import type { Context } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import { passwordProblem } from '#base/lib/text/password-length.ts';
import { actorOf } from '#commands/actor.ts';
import type { SetPassword } from '#commands/cluster/accounts.ts';
import type { Command } from '#commands/command.ts';
import {
  checkedInvitationSchema,
  postedSignInSchema,
  putPasswordSchema,
  redeemedInvitationSchema,
  type SignedInAnswer,
} from '#service/api/people/accounts.ts';
import {
  accountRow,
  hasExpired,
  personOf,
  personWithInvitation,
  sessionsWhere,
} from '#service/queries/accounts.ts';
import { get } from '#state/store/table.ts';
import { isOfAccount, type Account } from '#state/tables/accounts.ts';
import { accountUser } from '../auth/stored-credentials.ts';
import { problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime } from '../modules.ts';
import { newSession, setSessionCookie } from '../sign-in/sessions.ts';
import { accountCookie } from './client-root.ts';
import { isGuessable } from './guessable-password.ts';
import { flagWarnings, readBody, type AccountModules } from './requests.ts';

const WRONG_PASSWORD = 'the name or the password is wrong';
const GUESSABLE_PASSWORD =
  'the password is too easy to guess, because it is little more than a common word, your name, a repetition or a row of keys: use a few unrelated words, or a password manager';
const INVALID_LINK =
  'this link was used, has expired, or was replaced by a newer link: sign in, or ask an admin for a new link';

export async function postSignIn(c: Context<HttpEnv>, modules: AccountModules): Promise<Response> {
  const { access } = modules;
  if (!access.settings.hasAccounts)
    return problem(c, 404, 'this member has no accounts: start it with --accounts');
  const posted = readBody(c, postedSignInSchema);
  if (posted instanceof Response) return posted;
  const checked = await access.stored.check(c.get('clientAddress'), posted.name, posted.password);
  const response = checked.ok
    ? await commit(c, modules, {
        person: checked.person,
        id: checked.password.id,
        startsSession: true,
      })
    : access.temporaryRefusal(c, checked.why);
  const hint =
    access.settings.users.size > 0
      ? '; only a password that was chosen through an invitation works here'
      : '';
  return response ?? problem(c, 401, WRONG_PASSWORD + hint);
}

export function checkInvitation(c: Context<HttpEnv>, modules: AccountModules): Response {
  const posted = readBody(c, checkedInvitationSchema);
  if (posted instanceof Response) return posted;
  const found = findInvitation(modules, posted.secret);
  if (found === null) return problem(c, 410, INVALID_LINK);
  return c.json(accountRow(found.person, found.account, clientTime(modules.node)));
}

export async function redeemInvitation(
  c: Context<HttpEnv>,
  modules: AccountModules,
): Promise<Response> {
  const posted = readBody(c, redeemedInvitationSchema);
  if (posted instanceof Response) return posted;
  const found = findInvitation(modules, posted.secret);
  const response =
    found &&
    (await setPassword(c, modules, posted.password, {
      person: found.person,
      replaces: found.id,
      startsSession: true,
    }));
  return response ?? problem(c, 410, INVALID_LINK);
}

/** `changing` has the people whose change is under way. One user must not keep bcrypt busy for everybody. */
export async function putPassword(
  c: Context<HttpEnv>,
  modules: AccountModules,
  changing: Set<string>,
): Promise<Response> {
  const { access } = modules;
  const { by, user } = c.get('signedIn') ?? {};
  if (user === undefined || !isOfAccount({ issuer: user.issuer ?? '' }))
    return problem(
      c,
      403,
      'only the user of an account can change its password: sign in with the account',
    );
  const posted = readBody(c, putPasswordSchema);
  if (posted instanceof Response) return posted;
  if (changing.has(user.name)) return problem(c, 409, 'another request is changing your password');
  changing.add(user.name);
  try {
    // Count wrong passwords for the account, because strangers may have used up the attempts of the address.
    const checked = await access.stored.check(
      `account ${user.name}`,
      user.name,
      posted.oldPassword,
      'proven',
    );
    const response = checked.ok
      ? await setPassword(c, modules, posted.password, {
          person: user.name,
          replaces: checked.password.id,
          startsSession: by === 'account',
        })
      : access.temporaryRefusal(c, checked.why);
    return response ?? problem(c, 403, 'the old password is wrong');
  } finally {
    changing.delete(user.name);
  }
}

/** A secret is too long to guess, so attempts have no limit, and nobody can lock out the holder of a link. */
function findInvitation(
  { node }: AccountModules,
  secret: string,
): { readonly person: string; readonly account: Account; readonly id: string } | null {
  const { state } = node.view();
  const person = personWithInvitation(state, keyHashOf(secret));
  const account = person === undefined ? undefined : get(state.accounts, person);
  if (person === undefined || account?.invitation === undefined) return null;
  return hasExpired(account.invitation, clientTime(node))
    ? null
    : { person, account, id: account.invitation.id };
}

interface Login extends Pick<SetPassword, 'id' | 'person'> {
  readonly startsSession: boolean;
}

async function setPassword(
  c: Context<HttpEnv>,
  modules: AccountModules,
  password: string,
  { person, replaces, startsSession }: Omit<Login, 'id'> & Pick<SetPassword, 'replaces'>,
): Promise<Response | null> {
  const { access, random } = modules;
  const refusal = passwordProblem(password);
  if (refusal !== null) return problem(c, 400, refusal);
  const people = modules.node.view().state.config?.command.config.receivers;
  const email = people?.find(({ name }) => name === person)?.email ?? '';
  if (isGuessable(password, [person, email])) return problem(c, 400, GUESSABLE_PASSWORD);
  const hash = await access.stored.hash(password);
  if (hash === null) return access.temporaryRefusal(c, 'busy');
  // The fold ends the sessions of the old password, but not the person's sessions of single sign-on.
  const { state } = modules.node.view();
  const ofProvider = await c
    .get('work')
    .steps(sessionsWhere(state, (each) => !isOfAccount(each) && personOf(state, each) === person));
  const id = random.uuid();
  const actor = actorOf('user', person);
  return commit(c, modules, { person, id, startsSession }, [
    { kind: 'password', person, replaces, id, hash, actor },
    ...Array.from(ofProvider.keys(), (each) => ({ kind: 'signOut' as const, id: each })),
  ]);
}

/**
 * Commits `changes` and the session in one entry. Resolves to null if the account then lacks the password `id`, because
 * another request came first. The fold has ignored the session in that case.
 */
async function commit(
  c: Context<HttpEnv>,
  { access, logger, node, options }: AccountModules,
  { id, person, startsSession }: Login,
  changes: readonly Command[] = [],
): Promise<Response | null> {
  const session = startsSession ? newSession(c, node, accountUser(person, { id })) : null;
  const proposed = await node.propose([...changes, ...(session?.commands ?? [])]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const account = get(node.view().state.accounts, person);
  if (account?.password?.id !== id) return null;
  if (session !== null) {
    logger.info('user signed in', { user: person, address: c.get('clientAddress') });
    setSessionCookie(c, session.token, accountCookie(c, options, node));
  }
  return c.json({
    person,
    role: account.role,
    warnings: flagWarnings(access.settings),
  } satisfies SignedInAnswer);
}
