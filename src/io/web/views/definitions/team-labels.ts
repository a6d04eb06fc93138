/**
 * Finds the label by which "Add a team" has subscribed the user's team to its alerts. A new check or heartbeat gets that
 * label. Without the label, the team would own the check, and the catch-all would be paged for it.
 */

import type { DefinitionItem } from '../../../service/api/definitions.ts';
import { access } from '../../core/access.ts';
import { read } from '../../core/request.ts';
import { selectorOf } from '../setup/own.ts';
import { selectorIn, valuesIn } from '../setup/selector.ts';

type Labels = Readonly<Record<string, string>>;

let labelsByTeam = new Map<string | undefined, Labels>();

/** Returns the labels for the alerts of a team, as of the last {@link loadTeamLabels}. Undefined if they are not known. */
export function labelsOfTeam(team: string): Labels | undefined {
  return labelsByTeam.get(team);
}

/** If the request fails, the form proposes no label. */
export async function loadTeamLabels(): Promise<void> {
  if ((access.peek()?.teams ?? []).length === 0) return;
  const path = 'tocsin/v1/definitions/subscriptions';
  const subscriptions = await read<readonly DefinitionItem[]>(path).catch(() => []);
  labelsByTeam = new Map(
    subscriptions.flatMap((each) => {
      const selector = selectorIn(selectorOf(each));
      // A check cannot set `alertname`. Among several values, the user must choose.
      if (selector === null || selector.label === 'alertname' || valuesIn(selector).length > 1)
        return [];
      return [[each.team, { [selector.label]: selector.values }] as const];
    }),
  );
}
