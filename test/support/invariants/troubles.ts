/** The invariant of troubles. */

import { fingerprint } from '../../../src/commands/labels.ts';
import { monitorKey } from '../../../src/projections/fold/sources/troubles/heard-sources.ts';
import { monitorsOf } from '../../../src/projections/fold/state/config/placement.ts';
import { raisesTroubles } from '../../../src/projections/fold/state/config/trouble-alerts.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';

/**
 * 23. Each trouble has a firing alert and at least one reporter, and lists no reporter twice. Only a cluster that raises
 *     troubles records its sources, and each recorded monitor is in the configuration.
 */
export function* faultsOfTroubles(state: State): Generator<string> {
  for (const [key, { labels, reporters }] of entries(state.troubles)) {
    if (key !== fingerprint(labels)) yield `the trouble ${key} has the labels of another alert`;
    if (get(state.alerts, key)?.resolved !== false) yield `the trouble ${key} has no firing alert`;
    if (reporters.length === 0 || new Set(reporters).size < reporters.length)
      yield `the trouble ${key} has the reporters [${reporters.join(', ')}]`;
  }
  for (const [key, { kind }] of entries(state.heardSources)) {
    if (!raisesTroubles(state)) yield `the source ${key} is recorded, but troubles are off`;
    if (kind === 'monitor' && ![...monitorsOf(state).keys()].map(monitorKey).includes(key))
      yield `the source ${key} is not in the configuration`;
  }
}
