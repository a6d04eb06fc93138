/** What `serveChange` does for every action, shown with an action that checks nothing itself. */

import { Hono } from 'hono';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { HttpEnv } from '../../../../src/io/daemon/http/env.ts';
import type { HttpModules } from '../../../../src/io/daemon/http/modules.ts';
import { serveChange } from '../../../../src/io/daemon/http/serve-change.ts';
import { serveOn } from '../../../../src/io/daemon/http/serve.ts';
import { refusal } from '../../../../src/io/service/actions/action.ts';
import { json } from '../../../../src/io/service/api/operation.ts';
import { addNewRule, NOT_FINALIZED } from '../../../support/new-rule.ts';
import { openHarness } from './harness.ts';

const OPERATION = {
  method: 'POST',
  path: '/cancel/{id}',
  scope: 'silence',
  summary: 'Cancels an override, also an override that does not exist.',
  body: json(z.object({ dryRun: z.boolean().optional() })),
  hasLargeBody: true,
  answer: json(z.object({ id: z.string() })),
} as const;

/** Posts the body to a node at this reducer version. Returns the status, the answer and the number of new log entries. */
async function post(body: object, reducers?: number): Promise<readonly unknown[]> {
  const { node } = await openHarness({}, {}, reducers);
  const app = new Hono<HttpEnv>().use((c, next) => {
    c.set('body', body);
    return next();
  });
  const serve = serveOn(app, { node } as unknown as HttpModules, { limit: (_, next) => next() });
  serveChange(serve, OPERATION, ({ body: parsed, id }) =>
    parsed.success
      ? { ok: true, commands: [{ kind: 'cancelOverride', schedule: 'week', id }], answer: { id } }
      : refusal('invalid', parsed.error.issues[0]?.code ?? ''),
  );
  const before = node.view().index;
  const response = await app.request('/cancel/7', { method: 'POST' });
  return [response.status, await response.json(), node.view().index - before];
}

describe('serveChange', () => {
  it('commits the commands of the action, and sends its answer', async () => {
    expect(await post({})).toEqual([200, { id: '7' }, 1]);
  });

  it('sends the same answer in a dry run, and commits nothing', async () => {
    expect(await post({ dryRun: true })).toEqual([200, { id: '7' }, 0]);
  });

  it('takes a misspelt key for an invalid body', async () => {
    expect(await post({ dryrun: true })).toEqual([400, 'unrecognized_keys', 0]);
  });

  it.for([false, true])(
    'refuses a command that needs a finalized upgrade (dry run: %s)',
    async (dryRun) => {
      addNewRule({ kind: 'cancelOverride' });
      const message = expect.stringContaining('not changed: this needs reducer version');
      expect(await post({ dryRun }, NOT_FINALIZED)).toEqual([409, message, 0]);
      expect(await post({ dryRun })).toEqual([200, { id: '7' }, dryRun ? 0 : 1]);
    },
  );
});
