/** Binds the routes of accounts and tokens, and decides who may make credentials. */

import type { Context } from 'hono';
import type { Operation } from '#service/api/operation.ts';
import { API } from '#service/api/operations.ts';
import { accountRows, tokenRows } from '#service/queries/accounts.ts';
import { hasKey, isFromHere, KEY_ACTOR, offerKey } from '../auth/local-key.ts';
import { requiresAuthentication } from '../auth/web-settings.ts';
import { jsonList, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { deleteAccount, postInvitation, putAccount } from './accounts.ts';
import { checkInvitation, postSignIn, putPassword, redeemInvitation } from './passwords.ts';
import type { AccountModules } from './requests.ts';
import { deleteToken, postToken } from './tokens.ts';

type Handler = (c: Context<HttpEnv>, modules: AccountModules) => Response | Promise<Response>;

export function accountRoutes(serve: Serve, modules: AccountModules): void {
  const { node } = modules;
  const change = (operation: Operation, handler: Handler): void =>
    serve(operation, (c) => {
      const denied =
        operation.makesCredentials === true ? refusalOfNewCredentials(c, modules) : null;
      return denied === null ? handler(c, modules) : problem(c, 403, denied);
    });
  serve(API.accounts.list, async (c) =>
    jsonList(c, await c.get('work').steps(accountRows(node.view().state, clientTime(node)))),
  );
  change(API.accounts.invite, postInvitation);
  change(API.accounts.setRole, putAccount);
  change(API.accounts.end, deleteAccount);
  change(API.accounts.checkInvitation, checkInvitation);
  change(API.accounts.redeem, redeemInvitation);
  change(API.accounts.signIn, postSignIn);
  const changing = new Set<string>();
  change(API.accounts.changePassword, (c) => putPassword(c, modules, changing));
  serve(API.tokens.list, async (c) =>
    jsonList(
      c,
      await c
        .get('work')
        .steps(tokenRows(node.view().state, clientTime(node), modules.access.stored.lastUses)),
    ),
  );
  change(API.tokens.create, postToken);
  change(API.tokens.revoke, deleteToken);
}

/** Returns why a client with the scope `admin` may not make credentials, or null. */
function refusalOfNewCredentials(
  c: Context<HttpEnv>,
  { access, backupKey }: AccountModules,
): string | null {
  // A client can delay its body until its own credentials are revoked.
  if (!c.get('mayStay')()) return 'your access has changed during this request: try again';
  if (c.get('hasStoredToken') === true)
    return 'a token of the API cannot make credentials: sign in as an admin, or run the command on the machine of a member';
  if (requiresAuthentication(access.settings)) return null;
  if (isFromHere(c) && hasKey(c, backupKey)) {
    c.set('actor', KEY_ACTOR);
    return null;
  }
  offerKey(c, backupKey);
  return 'this port needs no login, so it makes no credentials: run `tocsin invite` or `tocsin token add` on the machine of this member';
}
