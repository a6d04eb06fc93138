/** The alerts of the server as rows, kept up to date. */

import { useMemo, useRef, useState } from 'preact/hooks';
import type { AckAnswer } from '../../../../api/acks.ts';
import type { AlertAnswer } from '../../../../api/alertmanager.ts';
import type { Changed } from '../../../../api/events.ts';
import type { PendingListAnswer } from '../../../../api/watched.ts';
import { withQuery } from '../../core/address.ts';
import { useData, type Patch } from '../../core/data.ts';
import { filterText, needsServer, type Filter } from '../../core/filters.ts';
import { pendingRowOf, rowOf, type Row } from './rows.ts';

export interface AlertsData {
  /** Null before the first answer. */
  readonly rows: readonly Row[] | null;
  /** Whether these are all alerts: of thousands, the most urgent are loaded first. */
  readonly isWhole: boolean;
  /** Pending alerts beyond {@link PENDING_MAX}, which have no row. */
  readonly unlisted: number;
  /** Whether the rows are still those of other filters. */
  readonly isOld: boolean;
  /** The error if newer data could not be read. */
  readonly problem: string | null;
  /** Why the server does not accept the filters. */
  readonly refusal: string | null;
  readonly refresh: () => void;
}

type AlertAnswers = readonly AlertAnswer[];

/** Regular expressions are applied by the server; `rows` applies the other filters. */
export function useAlerts(filters: readonly Filter[]): AlertsData {
  const filter = filters.filter(needsServer).map(filterText);
  const topics = ['alerts', 'silences', 'config'] as const;
  const [firstPath] = useState(() => withQuery('tocsin/v1/alerts', { first: FIRST, filter }));
  const hasAll = useRef(false);
  const first = useData<AlertAnswers>(hasAll.current ? null : firstPath);
  const isBegun = first.value !== null || first.problem !== null;
  const { value, isOld, problem, refresh } = useData<AlertAnswers>(
    isBegun ? withQuery('api/v2/alerts', { filter }) : null,
    topics,
    (before, changed) => (before.length < PATCHED_FROM ? null : patchFor(changed, filter)),
  );
  hasAll.current = value !== null;
  // A short list is complete at once, so a second request is not necessary.
  const known = value ?? (first.value?.length === FIRST ? first.value : null);
  // The server applies all filters on labels to these, because it lists only the first.
  const onLabels = filters.filter(({ name }) => !name.startsWith('@')).map(filterText);
  const waiting = useData<PendingListAnswer>(
    isBegun ? withQuery('tocsin/v1/pending', { filter: onLabels, limit: PENDING_MAX }) : null,
    ['pending', 'config'],
  );
  const pending = useMemo(() => waiting.value?.pending.map(pendingRowOf) ?? [], [waiting.value]);
  const acked = useData<readonly AckAnswer[]>(isBegun ? 'tocsin/v1/acks' : null, ['acks']);
  const acks = useMemo(
    () => new Map(acked.value?.map((ack) => [ack.fingerprint, ack])),
    [acked.value],
  );
  const rows = useMemo(() => {
    const firing = known?.map((alert) => knownRow(alert, acks.get(alert.fingerprint) ?? null));
    return firing === undefined ? null : withPending(firing, pending);
  }, [known, pending.length > 0 && pending, acks.size > 0 && acks]);
  const isRefusal = problem !== null && filter.length > 0 && /matcher|filter/i.test(problem);
  return {
    rows,
    isWhole: value !== null,
    unlisted: (waiting.value?.count ?? 0) - pending.length,
    isOld:
      isOld ||
      (waiting.isOld && waiting.problem === null) ||
      (acked.isOld && acked.problem === null),
    problem: isRefusal ? null : (problem ?? waiting.problem ?? acked.problem),
    refusal: isRefusal ? problem : null,
    refresh,
  };
}

/** The most that the server lists. */
const PENDING_MAX = 1_000;

/** The two lists are read at different times, so an alert that has just fired can be in both. */
function withPending(firing: readonly Row[], pending: readonly Row[]): readonly Row[] {
  if (pending.length === 0) return firing;
  const others = new Map(pending.map((row) => [row.alert.fingerprint, row]));
  for (const { alert } of firing) others.delete(alert.fingerprint);
  return [...firing, ...others.values()];
}

/** Enough to fill a screen, before thousands of others have arrived. */
const FIRST = 30;

/** A shorter list is read completely, which is as fast and always correct. */
const PATCHED_FROM = 500;
/** ALERTS_ASKED_MAX of src/io/api/alertmanager.ts. */
const PATCHED_MAX = 200;

/** Reads only the changed alerts, unless another change may affect all of them. */
function patchFor(changed: Changed, filter: readonly string[]): Patch<AlertAnswers> | null {
  const { alerts, config, silences } = changed;
  if (alerts === null || alerts.length > PATCHED_MAX || config) return null;
  if (silences === null || silences.length > 0 || alerts.length === 0) return null;
  const gone = new Set(alerts);
  return {
    path: withQuery('tocsin/v1/alerts', { fingerprint: alerts, filter }),
    apply: (before, answer) => [
      ...before.filter(({ fingerprint }) => !gone.has(fingerprint)),
      ...answer,
    ],
  };
}

const ACK_FIELDS = ['at', 'author', 'comment', 'expiresAt'] as const;

const rows = new WeakMap<AlertAnswer, Row>();

/**
 * Unchanged alerts remain the same objects, so that they are neither computed nor rendered again.
 */
function knownRow(alert: AlertAnswer, ack: AckAnswer | null): Row {
  const known = rows.get(alert);
  if (known !== undefined && ACK_FIELDS.every((key) => known.ack?.[key] === ack?.[key]))
    return known;
  const row = rowOf(alert, ack);
  rows.set(alert, row);
  return row;
}
