/**
 * Serves the routes that list and forget senders, and handles the announcements that senders attach to their pushes.
 */

import type { Context, MiddlewareHandler } from 'hono';
import { runInSlices } from '#base/lib/long-work.ts';
import { announcementSchema, SENDER_HEADER, type MovedAnswer } from '#base/ports/announcement.ts';
import { SENDERS_MAX, type SenderSignal } from '#commands/input/senders.ts';
import { API } from '#service/api/operations.ts';
import { movedSeries, shouldAsk } from '#service/queries/shards/moved-series.ts';
import { senderRows } from '#service/queries/shards/senders.ts';
import { get } from '#state/store/table.ts';
import { problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';

export function senderRoutes(serve: Serve, { node }: HttpModules): void {
  serve(API.senders.list, (c) => c.json(senderRows(node.view().state)));
  serve(API.senders.forget, async (c) => {
    const name = c.req.param('name') ?? '';
    if (get(node.view().state.senders, name) === undefined) {
      return problem(c, 404, `sender not found: ${name} (\`tocsin status\` lists them)`);
    }
    const proposed = await node.propose([
      { kind: 'sender', sender: name, signal: 'forget', terms: null, actor: c.get('actor') },
    ]);
    return proposed.ok ? c.json({ name }) : refusalResponse(c, proposed);
  });
}

/**
 * Returns the middleware for a push that carries a sender's announcement. It commits the announcement before the
 * alerts. If the sender asks which series have moved to it, or should ask, the response says so.
 */
export function announcements({ node }: HttpModules): MiddlewareHandler<HttpEnv> {
  return async (c: Context<HttpEnv>, next) => {
    const header = c.req.header(SENDER_HEADER);
    if (header === undefined) return next();
    if (node.view().state.senders.size >= SENDERS_MAX) {
      const behind = await node.linearizableRead();
      if (behind !== null) return refusalResponse(c, behind);
    }
    const { state } = node.view();
    const query = new URLSearchParams(header);
    const read = announcementSchema.safeParse({
      ...Object.fromEntries(query),
      shards: query.getAll('of'),
    });
    if (!read.success) {
      const faults = read.error.issues.map(({ message, path }) => `${path.join('.')}: ${message}`);
      return problem(c, 400, `the header ${SENDER_HEADER} is invalid: ${faults[0] ?? ''}`);
    }
    const { name, signal, cluster, moved, periodMs, refreshMs, settleMs, shards } = read.data;
    const row = get(state.senders, name);
    if (row === undefined && state.senders.size >= SENDERS_MAX) {
      return problem(c, 400, `there are ${SENDERS_MAX} senders: forget those that are gone`);
    }
    const terms = { cluster, periodMs, refreshMs, settleMs, shards };
    const known = row?.state === 'up' ? row.terms : undefined;
    const isKnown = (Object.keys(terms) as (keyof typeof terms)[]).every(
      (key) => JSON.stringify(terms[key]) === JSON.stringify(known?.[key]),
    );
    const command: SenderSignal = {
      kind: 'sender',
      sender: name,
      signal,
      terms: isKnown ? null : terms,
    };
    const proposed = await node.propose([command]);
    if (!proposed.ok) return refusalResponse(c, proposed);
    await next();
    if (!c.res.ok) return undefined;
    if (moved !== undefined) {
      c.res = c.json(await runInSlices(movedSeries(node.view(), read.data, moved)));
    } else if (signal === 'alive' && shouldAsk(node.view().state, read.data)) {
      c.res = c.json({ series: [], next: null, shouldAsk: true } satisfies MovedAnswer);
    }
    return undefined;
  };
}
