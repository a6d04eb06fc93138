/**
 * Serves `POST /tocsin/v1/import`, which imports the silences and the notification log of another alerter.
 *
 * A silence keeps its id and its times, so repeating an import is harmless. A silence that cannot be stored is
 * reported, and does not affect the others.
 */

import type { Context } from 'hono';
import { proposeInTurn } from '#base/lib/proposals.ts';
import { readTime, storedTime } from '#base/lib/time/alertmanager-times.ts';
import type { Command } from '#commands/command.ts';
import type { Imported } from '#commands/notifications/imported.ts';
import { importSchema, type ImportAnswer, type ImportRequest } from '#service/api/import.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import { readPostedSilence, type PostedSilenceRules } from '../alertmanager/posted-silence.ts';
import { jsonBody, refusedBody } from '../body/request-body.ts';
import { problem, refusalResponse } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { HTTP_LIMITS } from '../limits.ts';
import { clientTime, type HttpModules, type HttpOptions } from '../modules.ts';
import { refusedSilences } from '../shard-hints.ts';
import { forbidden } from './identity.ts';

export async function postImport(
  c: Context<HttpEnv>,
  { classicNames }: Pick<HttpOptions, 'classicNames'>,
  { node }: HttpModules,
): Promise<Response> {
  const denied = forbidden(c, { node }, 'import');
  if (denied !== null) return denied;
  const body = await jsonBody(c, HTTP_LIMITS.importValues);
  if (!body.ok) return refusedBody(c, body);
  const work = c.get('work');
  const request = await work.steps(readImport(body.value));
  if (typeof request === 'string') return problem(c, 400, request);
  const { state } = node.view();
  const rules = {
    classicNames,
    over: (limit) => work.over(limit),
    now: clientTime(node),
  } satisfies PostedSilenceRules;
  const { commands, response } = await work.steps(importCommands(request, rules, state));
  const refusal = await refusedSilences(c, state, commands);
  if (refusal !== null) return refusal;
  const proposed = await proposeInTurn(node, commands);
  return proposed?.ok === false ? refusalResponse(c, proposed) : c.json(response);
}

/**
 * Returns the validated import, or a message about its first problem. Items are validated one at a time, because
 * describing all problems at once would be slow.
 */
function* readImport(body: unknown): Interruptible<ImportRequest | string> {
  for (const list of ['silences', 'notifications'] as const) {
    const items = (Object(body) as Readonly<Record<string, unknown>>)[list];
    if (!Array.isArray(items)) continue;
    for (const [position, item] of items.entries()) {
      const [issue] = importSchema.safeParse({ [list]: [item] }).error?.issues ?? [];
      if (issue !== undefined) return `${issue.path.with(1, position).join('.')}: ${issue.message}`;
      yield;
    }
  }
  const { data, error } = importSchema.safeParse(body);
  const [issue] = error?.issues ?? [];
  return data ?? `${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'not readable'}`;
}

/** Returns the commands of an import, and the response to send once they are committed. */
export function* importCommands(
  { notifications, silences }: ImportRequest,
  rules: PostedSilenceRules,
  state: Pick<State, 'silences'>,
): Interruptible<{ readonly commands: readonly Command[]; readonly response: ImportAnswer }> {
  const commands: Command[] = [];
  const refusals: { id: string; reason: string }[] = [];
  let ended = 0;
  let known = 0;
  for (const silence of silences) {
    const { id } = silence;
    if (get(state.silences, id) !== undefined) {
      // Do not overwrite an existing silence, which may have been expired or edited here since the last import.
      known++;
      continue;
    }
    if (Date.parse(silence.endsAt) <= rules.now) {
      ended++;
      continue;
    }
    const read = readPostedSilence({ ...silence, id: '' }, rules);
    const updatedAt = storedTime(readTime(silence['updatedAt']) ?? 0) || rules.now;
    if (read.ok) commands.push({ kind: 'silence', ...read.value, freshId: id, updatedAt });
    else refusals.push({ id, reason: read.message });
    // Yield after each silence, because compiling its regular expressions can take tens of milliseconds.
    yield;
  }
  const stored = commands.length;
  const groups = groupsOf(notifications, rules.now);
  return {
    commands: [...commands, ...groups],
    response: { silences: stored, ended, known, groups: groups.length, refused: refusals },
  };
}

/** Returns one command for each pair of group and receiver. Expired records are skipped. */
function groupsOf(notifications: ImportRequest['notifications'], now: number): readonly Imported[] {
  const groups = new Map<string, Imported>();
  for (const each of notifications) {
    const { at, expiresAt, firing, group, index, integration, receiver, resolved } = each;
    if (expiresAt <= now) continue;
    const key = JSON.stringify([receiver, group]);
    const before = groups.get(key);
    const entry = { integration: `${receiver}/${integration}[${index}]`, at, firing, resolved };
    groups.set(key, {
      kind: 'imported',
      group,
      receiver,
      expiresAt: Math.max(expiresAt, before?.expiresAt ?? 0),
      notified: [...(before?.notified ?? []), entry],
    });
  }
  return [...groups.values()];
}
