/**
 * Checks two invariants of `state.ts`: the rows of alerts agree with their successors and with their sources.
 *
 * Invariant 19: a replaced alert is resolved, and each of its successors lists it and is not over. Only a firing alert
 * has further sources.
 *
 * Invariant 20: each alert that a source fires is firing, and its row names exactly the kinds of its sources.
 */

/* oxlint-disable walks/interruptible -- Tests and the simulator call these, and no node does. */

import { fingerprint } from '../../../src/commands/labels.ts';
import { isOver } from '../../../src/projections/fold/alerting/life-cycle/successors.ts';
import type { State } from '../../../src/projections/fold/state/state.ts';
import { entries, get } from '../../../src/projections/fold/state/store/table.ts';
import { ALERT_SOURCES } from '../../../src/projections/views/sources/registry.ts';

export function* faultsOfSuccessors({ alerts }: State): Generator<string> {
  for (const [key, { others, replacedBy, resolved, undecidedUntil }] of entries(alerts)) {
    if (others !== undefined && resolved) yield `${key} is resolved, and a source still fires it`;
    if (replacedBy === undefined) continue;
    if (!resolved || (replacedBy.length === 0 && undecidedUntil === undefined))
      yield `${key} fires or has no successor, and is replaced`;
    for (const each of undecidedUntil === undefined ? replacedBy : []) {
      const successor = get(alerts, each);
      if (
        successor === undefined ||
        isOver(successor) ||
        successor.replaces?.includes(key) !== true
      )
        yield `${key} waits for ${each} in vain`;
    }
  }
}

export function* faultsOfSources(state: State): Generator<string> {
  const claimed = new Set(claimsOf(state));
  const fired = new Set<string>();
  for (const [kind, source] of Object.entries(ALERT_SOURCES)) {
    for (const labels of source.firing(state))
      if (labels) fired.add(`${kind} ${fingerprint(labels)}`);
  }
  for (const each of fired)
    if (!claimed.has(each)) yield `${each} is in breach, and its alert is over`;
  for (const each of claimed) if (!fired.has(each)) yield `no source would end ${each}`;
}

/** Yields `KIND FINGERPRINT` for each source that the row of a firing alert names. */
function* claimsOf({ alerts }: State): Generator<string> {
  for (const [key, { origin, others = [], resolved }] of entries(alerts)) {
    for (const each of resolved ? [] : [origin, ...others.map((other) => other.origin)]) {
      if (each !== null) yield `${each.kind ?? 'plain'} ${key}`;
    }
  }
}
