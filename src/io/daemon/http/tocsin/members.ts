/** Serves the routes that change the cluster: removing a member, transferring leadership, and finalizing an upgrade. */

import type { Context } from 'hono';
import type { MembershipAnswer } from '#base/ports/membership.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import {
  transferSchema,
  type DoneAnswer,
  type FinalizedAnswer,
} from '#service/api/administration.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';

/** Handles `DELETE /tocsin/v1/members/:node`. `node` is a member's name or node id. */
export async function removeMember(c: Context<HttpEnv>, { node }: HttpModules): Promise<Response> {
  const found = findMember(c.req.param('node') ?? '', node);
  if (!found.ok) return problem(c, found.status, found.message);
  const actor = c.get('actor');
  return answerOf(c, await node.changeMembership({ op: 'remove', node: found.nodeId, actor }));
}

/** Handles `POST /tocsin/v1/leader`. The body is `{"to": NODE}`, or `{"to": null}` to let the leader choose. */
export async function transferLeadership(
  c: Context<HttpEnv>,
  { node }: HttpModules,
): Promise<Response> {
  const parsed = transferSchema.safeParse(c.get('body'));
  if (!parsed.success) return problem(c, 400, 'the body must be {"to": NODE} or {"to": null}');
  const { to } = parsed.data;
  const found = to === null ? LEADER_CHOOSES : findMember(to, node);
  if (!found.ok) return problem(c, found.status, found.message);
  // Refuse a target that is down, because the leader accepts no input while it waits for the transfer.
  const target = node.status().members.find(({ nodeId }) => nodeId === found.nodeId);
  if (target?.health === 'down') {
    return answerOf(c, { code: 'retry', message: `${target.name} is down: start it first` });
  }
  const actor = c.get('actor');
  return answerOf(c, await node.changeMembership({ op: 'transfer', node: found.nodeId, actor }));
}

/** Handles `POST /tocsin/v1/finalize`. */
export async function finalizeUpgrade(
  c: Context<HttpEnv>,
  { node }: HttpModules,
): Promise<Response> {
  const before = node.view().state.reducers.version;
  const answer = await node.finalizeUpgrade(c.get('actor'));
  if (answer.code !== 'ok') return answerOf(c, answer);
  const reducerVersion = node.view().state.reducers.version;
  const changed = reducerVersion > before;
  return c.json({ ok: true, changed, reducerVersion } satisfies FinalizedAnswer);
}

const LEADER_CHOOSES = { ok: true, nodeId: null } as const;

type Found =
  | { readonly ok: true; readonly nodeId: string }
  | { readonly ok: false; readonly status: 404 | 409; readonly message: string };

function findMember(text: string, node: NodeHandle): Found {
  const { members } = node.status();
  const byId = members.find(({ nodeId }) => nodeId === text);
  const named = byId === undefined ? members.filter(({ name }) => name === text) : [byId];
  const [first, second] = named;
  if (first === undefined) {
    const names = members.map(({ name }) => name).join(', ');
    return { ok: false, status: 404, message: `unknown member ${text}; members: ${names}` };
  }
  if (second === undefined) return { ok: true, nodeId: first.nodeId };
  const ids = named.map(({ nodeId }) => nodeId).join(' and ');
  return { ok: false, status: 409, message: `${text} is the name of ${ids}: use the node id` };
}

function answerOf(c: Context<HttpEnv>, { code, message }: MembershipAnswer): Response {
  switch (code) {
    case 'ok':
      return c.json({ ok: true } satisfies DoneAnswer);
    case 'refused':
      return problem(c, 409, message);
    case 'retry':
      c.header('Retry-After', '1');
      return problem(c, 503, `not applied, retry later: ${message}`, { code: 'not-applied' });
    case 'unknown':
      c.header('Retry-After', '1');
      return problem(c, 503, `outcome unknown: ${message}`);
  }
}
