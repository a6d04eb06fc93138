/** The option `--team` of the commands that list alerts, definitions and schedules. */

import { Option } from 'commander';
import { z } from 'zod';
import { EXIT } from '#base/exit.ts';
import { didYouMean } from '#config/nearest.ts';
import { ask, type NodeFlags, type NodeResponse } from '../shared/ask-node.ts';
import { withAnswer } from '../shared/node-operations.ts';

export interface TeamFlags extends NodeFlags {
  readonly team?: string;
}

/** `what` is the plural noun for the rows of the list. */
export function teamOption(what: string): Option {
  return new Option('--team <name>', `show only the ${what} of this team`);
}

/** Returns the names of all teams, or of all people. */
export async function askNames(
  kind: 'people' | 'teams',
  flags: NodeFlags,
): Promise<NodeResponse<readonly string[]>> {
  const { operationsOfKind } = await import('#service/api/definitions.ts');
  const namesSchema = z.array(z.object({ name: z.string() }).transform(({ name }) => name));
  return ask(withAnswer(operationsOfKind(kind).list, namesSchema), {}, flags);
}

/** Fails if `--team` names no team. An empty list would say that all is well with a team whose name was mistyped. */
export async function checkTeam(flags: TeamFlags): Promise<NodeResponse<null>> {
  const { team } = flags;
  if (team === undefined) return { ok: true, value: null };
  const asked = await askNames('teams', flags);
  if (!asked.ok) return asked;
  const names = asked.value;
  if (names.includes(team)) return { ok: true, value: null };
  const hint = didYouMean(team, names) || 'see `tocsin definition ls teams`';
  const message = `--team: there is no team ${JSON.stringify(team)} (hint: ${hint})`;
  return { ok: false, exit: EXIT.refused, message };
}
