/** Serves the routes with which an admin makes and revokes tokens. */

import type { Context } from 'hono';
import { keyHashOf } from '#base/lib/key-hash.ts';
import { good } from '#base/lib/parsed.ts';
import { TOKENS_MAX } from '#commands/cluster/accounts.ts';
import { storedScopes } from '#commands/cluster/roles.ts';
import { readInstant } from '#service/actions/posted-fields.ts';
import { postedTokenSchema, type CreatedToken } from '#service/api/people/accounts.ts';
import { tokenRow } from '#service/queries/accounts.ts';
import { get } from '#state/store/table.ts';
import { KEY_ACTOR } from '../auth/local-key.ts';
import { TOKEN_PREFIX } from '../auth/stored-credentials.ts';
import { badRequest, problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime } from '../modules.ts';
import { principalOf } from '../tocsin/identity.ts';
import { flagWarnings, newSecret, readBody, type AccountModules } from './requests.ts';

/** A name is the last part of a URL and an argument of a command, so it cannot be `..` or begin with a dash. */
const NAME = /^[\p{L}\p{N}_](?:[^\p{C}]{0,126}[^\p{C}\s])?$/u;

export async function postToken(c: Context<HttpEnv>, modules: AccountModules): Promise<Response> {
  const { access, node } = modules;
  const posted = readBody(c, postedTokenSchema);
  if (posted instanceof Response) return posted;
  const { name } = posted;
  const teams = [...new Set(posted.teams)];
  if (!NAME.test(name))
    return problem(
      c,
      400,
      'name: begin with a letter or a digit, use at most 128 visible characters, and end without a space',
    );
  const expiry =
    typeof posted.expiresAt === 'string' ? readInstant('expiresAt', posted.expiresAt) : good(null);
  if (!expiry.ok) return badRequest(c, expiry);
  if (expiry.value !== null && expiry.value <= clientTime(node))
    return problem(c, 400, 'expiresAt is in the past: give a later time, or leave it out');
  const known = node.view().state.config?.command.config.teams ?? [];
  const unknown = teams.find((team) => !known.some((each) => each.name === team));
  if (unknown !== undefined)
    return problem(c, 400, `teams: there is no team ${JSON.stringify(unknown)}`);
  const conflict = conflictOf(name, modules);
  if (conflict !== null) return problem(c, 409, conflict);
  const token = TOKEN_PREFIX + newSecret();
  const hash = keyHashOf(token);
  const scopes = storedScopes(posted.scopes);
  const { actor, person: maker } = principalOf(c, modules);
  const proposed = await node.propose([
    { kind: 'token', name, hash, scopes, teams, expiresAt: expiry.value, maker, actor },
  ]);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const stored = get(node.view().state.tokens, name);
  if (stored?.hash !== hash)
    return problem(c, 409, conflictOf(name, modules) ?? 'the token was revoked at once: try again');
  const warnings = flagWarnings(access.settings);
  return c.json({
    token,
    ...tokenRow(name, stored, clientTime(node)),
    warnings,
  } satisfies CreatedToken);
}

/** The audit knows a token only by its name, so the tokens of the file and the backup key keep their names. */
function conflictOf(name: string, modules: AccountModules): string | null {
  const { tokens } = modules.node.view().state;
  if (get(tokens, name) !== undefined || isOfFile(name, modules) || name === KEY_ACTOR.name)
    return `the token ${JSON.stringify(name)} exists already: choose another name`;
  return tokens.size >= TOKENS_MAX ? `the cluster has ${TOKENS_MAX} tokens: revoke some` : null;
}

function isOfFile(name: string, { access }: AccountModules): boolean {
  return [...access.settings.tokens.values()].some((each) => each.name === name);
}

export async function deleteToken(c: Context<HttpEnv>, modules: AccountModules): Promise<Response> {
  const { node } = modules;
  const name = c.req.param('name') ?? '';
  const token = get(node.view().state.tokens, name);
  if (token === undefined) {
    return isOfFile(name, modules)
      ? problem(
          c,
          409,
          `the token ${JSON.stringify(name)} is in the file of --web-config: remove it there, on every member`,
        )
      : problem(
          c,
          404,
          `there is no token ${JSON.stringify(name)}: \`tocsin token ls\` lists the tokens`,
        );
  }
  const proposed = await node.propose([{ kind: 'revokeToken', name, actor: c.get('actor') }]);
  return proposed.ok
    ? c.json(tokenRow(name, token, clientTime(node)))
    : refusalResponse(c, proposed);
}
