/** Identifies the principal of a request, and serves `/me` and `/access`, which tell a client who it is. */

import type { Context } from 'hono';
import { isObject } from '#base/lib/text/json-values.ts';
import { hasScope, type Principal } from '#base/ports/principal.ts';
import { SCOPES, type Scope } from '#base/ports/sign-in.ts';
import { mayAct, type Action, type Target } from '#service/actions/may-act.ts';
import { teamsOfPrincipal } from '#service/actions/ownership.ts';
import type { AccessAnswer, MeAnswer } from '#service/api/administration.ts';
import { API } from '#service/api/operations.ts';
import { personOf } from '#service/queries/accounts.ts';
import { get } from '#state/store/table.ts';
import { isOfAccount } from '#state/tables/accounts.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { refusedAction } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { personMatchingUser, personWithLogin } from '../sign-in/users.ts';

type Modules = Pick<HttpModules, 'node'>;

export function identityRoutes(serve: Serve, modules: Modules, settings: () => WebSettings): void {
  serve(API.administration.me, (c) => {
    const person = signedInPerson(c, modules) ?? matchedPerson(c, modules) ?? null;
    return c.json({
      name: c.get('actor').name,
      scopes: scopesOf(c),
      person,
      teams: teamsOf(c, modules),
    } satisfies MeAnswer);
  });
  serve(API.administration.access, (c) => {
    const person = signedInPerson(c, modules);
    const by = c.get('signedIn')?.by ?? (person === null ? undefined : 'password');
    const signedIn = by && ({ by, person } as const);
    const { issuer = '', name = '' } = c.get('signedIn')?.user ?? {};
    const answer: AccessAnswer = {
      actor: c.get('actor'),
      scopes: scopesOf(c),
      teams: teamsOf(c, modules),
      hasAccounts: settings().hasAccounts || undefined,
      role: isOfAccount({ issuer })
        ? get(modules.node.view().state.accounts, name)?.role
        : undefined,
      signedIn,
      matchedPerson: matchedPerson(c, modules),
    };
    return c.json(answer);
  });
}

/**
 * Returns the principal of a request. A signed-in user is always the author; any other client names its `author`. A
 * user of `basic_auth_users` counts as signed in only if a person has that user as `login`.
 */
export function principalOf(c: Context<HttpEnv>, modules: Modules, author = ''): Principal {
  const person = signedInPerson(c, modules);
  const signedInName = person ?? c.get('signedIn')?.user.name;
  return {
    actor: c.get('actor'),
    author: signedInName ?? author,
    person,
    matchedPerson: matchedPerson(c, modules),
    scopes: c.get('scopes'),
    groups: c.get('signedIn')?.user.groups,
    tokenTeams: c.get('tokenTeams'),
  };
}

/** Asks `mayAct` about the client. Returns null if the client may take the action, or else the response with 403. */
export function forbidden(
  c: Context<HttpEnv>,
  modules: Modules,
  action: Action,
  target: Omit<Target, 'state'> = {},
): Response | null {
  const { state } = modules.node.view();
  const denied = mayAct(principalOf(c, modules), action, { state, ...target });
  return denied === null ? null : refusedAction(c, denied);
}

/**
 * Returns a request's body with the signed-in user as its `author`: the user's person, or else the user's name. The
 * body of any other client stays as it is.
 */
export function withSignedInAuthor(c: Context<HttpEnv>, modules: Modules, body: unknown): unknown {
  const { author } = principalOf(c, modules);
  return author === '' || !isObject(body) ? body : { ...body, author };
}

function signedInPerson(c: Context<HttpEnv>, { node }: Modules): string | null {
  const user = c.get('signedIn')?.user;
  const login = c.get('login');
  if (user !== undefined) return personOf(node.view().state, user);
  return login === undefined ? null : personWithLogin(node.view().state, login);
}

function matchedPerson(c: Context<HttpEnv>, modules: Modules): string | undefined {
  const login = c.get('login');
  if (login === undefined || signedInPerson(c, modules) !== null) return undefined;
  return personMatchingUser(modules.node.view().state, login) ?? undefined;
}

/** Returns the client's teams, or undefined if the cluster has no teams. */
function teamsOf(c: Context<HttpEnv>, modules: Modules): readonly string[] | undefined {
  const { state } = modules.node.view();
  if (state.config?.command.config.teams === undefined) return undefined;
  return teamsOfPrincipal(state, principalOf(c, modules));
}

/** Returns the client's scopes, including the scopes that they imply. */
function scopesOf(c: Context<HttpEnv>): readonly Scope[] {
  return SCOPES.filter((each) => hasScope(c.get('scopes'), each));
}
