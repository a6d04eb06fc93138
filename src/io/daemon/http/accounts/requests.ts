/** What the routes of accounts and tokens share. */

import { randomBytes } from 'node:crypto';
import type { Context } from 'hono';
import type { ZodObject, output } from 'zod';
import type { Access } from '../auth/auth.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { RootOptions } from './client-root.ts';

export interface AccountModules extends HttpModules {
  readonly access: Pick<Access, 'settings' | 'stored' | 'temporaryRefusal'>;
  readonly options: RootOptions;
}

/** Returns the body, or the response with 400. An unknown key is refused, because a misspelt key could grant too much. */
export function readBody<Schema extends ZodObject>(
  c: Context<HttpEnv>,
  schema: Schema,
): output<Schema> | Response {
  const parsed = schema.strict().safeParse(c.get('body'));
  if (parsed.success) return parsed.data as output<Schema>;
  const [issue] = parsed.error.issues;
  const keys = Object.keys(schema.shape).join(', ');
  if (issue === undefined || issue.path.length === 0)
    return problem(c, 400, `the body must be an object, and may have only these keys: ${keys}`);
  const why =
    issue.code === 'invalid_value' ? `write one of ${issue.values.join(', ')}` : issue.message;
  return problem(c, 400, `${String(issue.path[0])}: ${why}`);
}

/** Returns 160 random bits. They are hexadecimal, because chats leave a final dash or underscore out of a link. */
export function newSecret(): string {
  return randomBytes(20).toString('hex');
}

export function flagWarnings({ hasAccounts }: WebSettings): readonly string[] {
  return hasAccounts
    ? []
    : ['this member accepts accounts and tokens only after a restart with --accounts'];
}
