/** The breaches of a state whose alerts have not fired: a range that begins there has no event of them. */

import type { Check } from '../../commands/config.ts';
import { checksOf } from '../../projections/checks.ts';
import { rowAt, rowsOf } from '../../projections/pages.ts';
import type { Breach, State } from '../../projections/state.ts';

export interface WaitingBreach {
  readonly check: Check;
  readonly series: string;
  readonly breach: Breach;
}

/** Those that wait for the end of `for` or for room, in the order of series ids. */
export function* waitingBreaches(state: State): Generator<WaitingBreach> {
  const checks = checksOf(state.config, state.facts);
  for (const [id, breaches] of rowsOf(state.breaches)) {
    for (const breach of breaches) {
      const check = checks.byId.get(breach.checkId)?.check;
      const series = rowAt(state.series, id);
      if (breach.firesAt === 0 || check === undefined || series === undefined) continue;
      yield { check, series, breach };
    }
  }
}
