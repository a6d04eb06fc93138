/**
 * Implements `AlertSource` for heartbeats, forwarding shards, schedules and troubles. Each row of their tables has at most
 * one alert, and that alert is never pending.
 */

import { TROUBLE_ALERT_NAME } from '#commands/cluster/troubles.ts';
import { labelValue, sameLabels, type Labels } from '#commands/labels.ts';
import { gapLabels, SCHEDULE_GAP } from '#fold/alerting/on-call/schedules/gap-alert.ts';
import { heartbeatsOf } from '#fold/sources/heartbeats/definitions.ts';
import { SHARD_DOWN, shardDownLabels } from '#fold/sources/senders/senders.ts';
import type { State } from '#state/state.ts';
import { entries, get, type Table } from '#state/store/table.ts';
import { gapsSince } from '#state/time/gaps.ts';
import { censusOfTable, NO_ALERTS, ONE_DEFERRED } from './phase-counts.ts';
import type { AlertSource, SourceKind, WaitingAlert } from './source.ts';

/** Describes a table in which each row is either up or down. */
interface DownTable<Row> {
  readonly kind: SourceKind;
  readonly tableOf: (state: State) => Table<Row>;
  /** The label of the alert whose value is the key of the row. */
  readonly keyLabel: string;
  readonly phaseOf: (row: Row) => 'clear' | 'deferred' | 'firing';
  /** Describes the alert of a row that is down. `since` is a log time. */
  readonly alertOf: (
    state: State,
    key: string,
    row: Row,
  ) => Pick<WaitingAlert, 'check' | 'labels' | 'since'>;
}

function sourceOf<Row>({ alertOf, keyLabel, kind, phaseOf, tableOf }: DownTable<Row>): AlertSource {
  const deferredOf = (state: State, key: string, row?: Row): WaitingAlert | undefined => {
    if (row === undefined || phaseOf(row) !== 'deferred') return undefined;
    const alert = alertOf(state, key, row);
    const waits = { firesAt: null, deferredAt: alert.since, gapsMs: 0 };
    return { kind, ...alert, value: null, newestValue: 1, ...waits };
  };
  return {
    *waiting(state) {
      for (const [key, row] of entries(tableOf(state))) yield deferredOf(state, key, row);
    },
    waitingWith({ state }, labels) {
      const key = labelValue(labels, keyLabel);
      const alert = deferredOf(state, key, get(tableOf(state), key));
      return alert !== undefined && sameLabels(alert.labels, labels) ? alert : undefined;
    },
    ...censusOfTable(tableOf, (row) => (phaseOf(row) === 'deferred' ? ONE_DEFERRED : NO_ALERTS)),
    *firing(state): Generator<Labels | undefined> {
      for (const [key, row] of entries(tableOf(state))) {
        yield phaseOf(row) === 'firing' ? alertOf(state, key, row).labels : undefined;
      }
    },
  };
}

export const HEARTBEATS = sourceOf({
  kind: 'heartbeat',
  tableOf: ({ heartbeats }) => heartbeats,
  keyLabel: 'alertname',
  phaseOf({ down }) {
    if (down === null) return 'clear';
    return down.isDeferred ? 'deferred' : 'firing';
  },
  alertOf: (state, name, { down }) => ({
    check: name,
    labels: heartbeatsOf(state).get(name)?.labels ?? [],
    since: down?.since ?? 0,
  }),
});

export const SENDERS = sourceOf({
  kind: 'sender',
  tableOf: ({ senders }) => senders,
  keyLabel: 'shard',
  phaseOf({ isDeferred, state }) {
    if (state !== 'down') return 'clear';
    return isDeferred ? 'deferred' : 'firing';
  },
  alertOf: ({ facts }, name, { heardAt, since }) => ({
    check: SHARD_DOWN,
    labels: shardDownLabels(name),
    // Convert the row's listening time to log time. Gaps after the last announcement are not added back, so the result
    // is never in the future.
    since: since + gapsSince(facts, 0) - gapsSince(facts, heardAt),
  }),
});

export const SCHEDULE_GAPS = sourceOf({
  kind: 'schedule',
  tableOf: ({ scheduleWatches }) => scheduleWatches,
  keyLabel: 'schedule',
  phaseOf({ gap }) {
    if (gap === undefined) return 'clear';
    return gap.isDeferred ? 'deferred' : 'firing';
  },
  alertOf: (_, name, { gap }) => ({
    check: SCHEDULE_GAP,
    labels: gapLabels(name),
    since: gap?.since ?? 0,
  }),
});

export const TROUBLES = sourceOf({
  kind: 'trouble',
  tableOf: ({ troubles }) => troubles,
  keyLabel: 'subject',
  phaseOf: () => 'firing',
  alertOf: (_state, _key, { labels }) => ({ check: TROUBLE_ALERT_NAME, labels, since: 0 }),
});
