/** Serves `/me` and `/access`, which tell a client who it is and what it may do. */

import type { Context, Hono } from 'hono';
import type { AccessAnswer, MeAnswer } from '../../api/administration.ts';
import { isObject } from '../../lib/text/json-values.ts';
import { SCOPES, type Scope } from '../../ports/sign-in.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { personOf } from '../sign-in/users.ts';

type Modules = Pick<HttpModules, 'node'>;

export function identityRoutes(app: Hono<HttpEnv>, modules: Modules): void {
  app.get('/me', (c) => {
    const person = signedInPerson(c, modules);
    return c.json({ name: c.get('actor').name, scopes: scopesOf(c), person } satisfies MeAnswer);
  });
  app.get('/access', (c) => {
    const by = c.get('signedIn')?.by;
    const signedIn = by && { by, person: signedInPerson(c, modules) };
    const answer: AccessAnswer = { actor: c.get('actor'), scopes: scopesOf(c), signedIn };
    return c.json(answer);
  });
}

/**
 * Returns a request's body with the signed-in user as its `author`: the user's person, or else the user's name. The
 * body of any other client stays as it is.
 */
export function withSignedInAuthor(c: Context<HttpEnv>, modules: Modules, body: unknown): unknown {
  const author = signedInPerson(c, modules) ?? c.get('signedIn')?.user.name;
  return author !== undefined && isObject(body) ? { ...body, author } : body;
}

function signedInPerson(c: Context<HttpEnv>, { node }: Modules): string | null {
  const user = c.get('signedIn')?.user;
  return user === undefined ? null : personOf(node.view().state, user);
}

/** Returns the client's scopes, including the scopes that `admin` implies. */
function scopesOf(c: Context<HttpEnv>): readonly Scope[] {
  const scopes = c.get('scopes');
  return SCOPES.filter((scope) => scopes.includes(scope) || scopes.includes('admin'));
}
