/**
 * Commits a request of the Hosted Graphite API as one atomic change of definitions. After a rename, that includes the
 * definitions that refer to the old name.
 */

import type { Context } from 'hono';
import type { WantedChange } from '#base/ports/definitions.ts';
import { definitionKey } from '#commands/config/definitions.ts';
import { keysOfUse } from '#fold/admin/definitions/references.ts';
import type { State } from '#state/state.ts';
import { entries } from '#state/store/table.ts';
import { problem, refusedChange } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import type { HttpModules } from '../modules.ts';
import { principalOf } from '../tocsin/identity.ts';
import { Refusal, type Form } from './form.ts';
import { rewritten, type Item } from './items.ts';

/**
 * Commits the changes that `plan` returns. Resolves to null on success, or else to the error response. `plan` may throw
 * a {@link Refusal}. `explain` can reword an error of the configuration reader.
 */
export async function commit(
  c: Context<HttpEnv>,
  modules: HttpModules,
  plan: (state: State) => readonly WantedChange[],
  explain = (message: string): string => message,
): Promise<Response | null> {
  const changed = await modules.definitions.change<Refusal>(
    (state) => {
      try {
        return plan(state);
      } catch (error) {
        if (error instanceof Refusal) return { declined: error };
        throw error;
      }
    },
    principalOf(c, modules),
  );
  if ('declined' in changed) return problem(c, changed.declined.status, changed.declined.message);
  if (changed.ok) return null;
  const { code, message } = changed;
  if (code === 'invalid' || code === 'unknown') return problem(c, 400, explain(message));
  return code === 'taken' ? problem(c, 409, message) : refusedChange(c, changed);
}

export function createdResponse(c: Context<HttpEnv>, id: string): Response {
  return c.json({ id, url: `${c.req.path}/${id}` }, 201);
}

/** Returns the changes that update every definition which refers to a renamed receiver or time interval. */
export function renamedInUsers(state: State, { row: old }: Item, name: string): WantedChange[] {
  if (old.name === name) return [];
  const used = definitionKey(old.kind, old.name);
  const keys =
    old.kind === 'receivers'
      ? ['receiver', 'fallback', 'notify']
      : ['mute_time_intervals', 'active_time_intervals'];
  const named = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(named);
    // A name that consists of digits may be stored as a JSON number.
    return value === old.name || JSON.stringify(value) === old.name ? name : value;
  };
  const renamed = (item: Form): Form =>
    Object.fromEntries(
      Object.entries(item).map(([key, value]) => {
        if (['routes', 'rotations', 'steps'].includes(key) && Array.isArray(value)) {
          return [key, (value as readonly (Form | null)[]).map((each) => each && renamed(each))];
        }
        return [key, keys.includes(key) ? named(value) : value];
      }),
    );
  const changes: WantedChange[] = [];
  // oxlint-disable-next-line walks/interruptible -- a plan cannot yield, and DEFINITIONS_MAX bounds the table
  for (const [, row] of entries(state.definitions)) {
    if (!row.uses.flatMap(keysOfUse).includes(used)) continue;
    if (changes.length === RENAMED_USERS_MAX) {
      const message = `over ${RENAMED_USERS_MAX} definitions use it: create one with the new name, and move them to that`;
      throw new Refusal(409, `${JSON.stringify(old.name)} cannot be renamed, because ${message}`);
    }
    changes.push({ ...rewritten(row, renamed(JSON.parse(row.text) as Form)), followsRename: true });
  }
  return changes;
}

/** The maximum number of definitions that one rename may update, because all must fit into one log entry. */
const RENAMED_USERS_MAX = 1_000;
