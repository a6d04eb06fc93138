/** The limit of the remembered ends. test/system/sim/refreshes tests their behaviour in a cluster. */

import { expect, test } from 'vitest';
import { fingerprint } from '../../../../../src/commands/labels.ts';
import {
  REMEMBERED_MAX,
  RememberedEnds,
} from '../../../../../src/io/daemon/node/proposals/remembered-ends.ts';
import { pushOf } from '../../../../../src/projections/fold/alerting/alerts/refreshes.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import type { Alert } from '../../../../../src/projections/fold/state/state.ts';
import { changedTable } from '../../../../../src/projections/fold/state/store/table.ts';

const NOW = 1_700_000_000_000;

function firing(number: number): Alert {
  return {
    labels: ['alertname', `Alert${number}`],
    annotations: [],
    generatorUrl: '',
    origin: null,
    startsAt: NOW - 120_000,
    endsAt: NOW + 180_000,
    endsByTimeout: false,
    resolved: false,
    updatedAt: NOW - 60_000,
    wakeAt: 0,
    groups: [],
  };
}

test('a full table takes no further end, until an entry has stored some', () => {
  const rows = Array.from({ length: REMEMBERED_MAX + 1 }, (_, i) => firing(i));
  const keys = rows.map(({ labels }) => fingerprint(labels));
  const alerts = changedTable(
    INITIAL_STATE.alerts,
    rows.map((row, i) => [keys[i] as string, row] as const),
  );
  const state = { ...INITIAL_STATE, alerts };
  const ends = new RememberedEnds({
    clock: { after: () => () => undefined, monotonicMs: () => 0 },
    isLeading: () => false,
    isReady: () => true,
    view: () => ({ state, index: 1, term: 1, at: NOW }),
    now: () => ({ at: NOW, offsetMs: 0 }),
    leaderNow: () => NOW,
    readIndex: () => Promise.resolve(null),
    propose: () => Promise.reject(new Error('nothing is due')),
    onRemembered: () => undefined,
  });
  const foldRefresh = (fingerprints: readonly string[], endsAt: number): void => {
    const refresh = {
      kind: 'refresh',
      source: '',
      fingerprints,
      ends: fingerprints.map(() => endsAt),
    } as const;
    ends.folded({ index: 1, batch: { at: NOW, commands: [refresh] }, transitions: [] }, state);
  };
  const remember = (from: number, to: number): boolean => {
    const pushed = rows.slice(from, to).map((row) => pushOf(row, NOW + 240_000));
    return ends.remember(
      { kind: 'alerts', source: '', alerts: pushed },
      keys.slice(from, to),
      () => false,
    );
  };
  foldRefresh(keys, NOW + 180_000);

  expect(remember(1, keys.length)).toBe(true);
  expect(remember(0, 1)).toBe(false);
  foldRefresh(keys.slice(-1), NOW + 240_000);
  expect(remember(0, 1)).toBe(true);
});
