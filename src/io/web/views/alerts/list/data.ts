/** Loads the firing and pending alerts, converts them to rows, and keeps the rows up to date. */

import { useMemo, useRef, useState } from 'preact/hooks';
import type { AlertAnswer } from '#service/api/alertmanager.ts';
import type { Changed } from '#service/api/events.ts';
import { knownAuthor } from '../../../components/account/author.tsx';
import { resource } from '../../../core/api.ts';
import { useData, type Patch } from '../../../core/data.ts';
import { filterText, needsServer, type Filter } from '../../../core/filters.ts';
import { SHORT_LIST_MAX, useSelectedAlerts } from './details.ts';
import { isSameName, type Needs } from './needs.ts';
import { pendingRowOf, rowOf, type Row } from './rows.ts';

export interface AlertsData {
  /** The rows, or null before the first answer. */
  readonly rows: readonly Row[] | null;
  /** Whether `rows` has all alerts. With thousands of alerts, the most urgent are loaded and shown first. */
  readonly isWhole: boolean;
  /** Whether the server has so few alerts that the details of all of them can be loaded. */
  readonly isShort: boolean;
  /** The number of pending alerts beyond {@link PENDING_MAX}. They have no row. */
  readonly unlisted: number;
  /** Whether `rows` still reflects the previous filters, because the answer for the current filters has not arrived. */
  readonly isOld: boolean;
  readonly needs: Needs;
  /** The error message if the latest request failed. */
  readonly problem: string | null;
  /** The server's message if it rejected the filters. */
  readonly refusal: string | null;
  /** The text of the filter that the server has rejected. */
  readonly refusedFilter: string | undefined;
  readonly refresh: () => void;
}

type AlertAnswers = AlertAnswer[];

/** The parameters with which a list of alerts has all that a row needs. */
export const FOR_ROWS = { owners: true, standing: true } as const;

/**
 * Loads the alerts. The server applies the filters with regular expressions; the caller applies the others, with
 * rows.ts.
 */
export function useAlerts(filters: readonly Filter[]): AlertsData {
  const filter = filters.filter(needsServer).map(filterText);
  const topics = ['alerts', 'silences', 'config'] as const;
  const [firstPath] = useState(() =>
    resource('/alerts', { query: { first: FIRST, ...FOR_ROWS, filter } }),
  );
  const hasAll = useRef(false);
  const first = useData(hasAll.current ? null : firstPath);
  const isBegun = first.value !== null || first.problem !== null;
  const { value, malformed, isOld, problem, refresh } = useData(
    isBegun ? resource('/api/v2/alerts', { query: { ...FOR_ROWS, filter } }) : null,
    topics,
    (before, changed) => (before.length < PATCHED_FROM ? null : patchFor(changed, filter)),
  );
  hasAll.current = value !== null;
  // Show the first answer only if it is a full screen. Otherwise the complete list is short and arrives at once.
  const known = value ?? (first.value?.length === FIRST ? first.value : null);
  // For pending alerts the server applies all label filters, because it lists only the first `PENDING_MAX` matches.
  const onLabels = filters.filter(({ name }) => !name.startsWith('@')).map(filterText);
  const waiting = useData(
    isBegun ? resource('/pending', { query: { filter: onLabels, limit: PENDING_MAX } }) : null,
    ['pending', 'config'],
  );
  const pending = useMemo(() => waiting.value?.pending.map(pendingRowOf) ?? [], [waiting.value]);
  const rows = useMemo(
    () => known && withPending(known.map(knownRow), pending),
    [known, pending.length > 0 && pending],
  );
  const user = knownAuthor();
  const paging = useSelectedAlerts(isBegun && user !== '' ? { paging: user } : null, [
    'escalations',
    'acks',
    'silences',
    'config',
  ]);
  // In a long list, the alerts that reach nobody are loaded only for their filter, because there may be thousands.
  const isByReach = filters.some(({ name }) => name === '@reaches');
  const isShort = value !== null && value.length <= SHORT_LIST_MAX && filter.length === 0;
  const unreached = useSelectedAlerts(isByReach || isShort ? { reachesNobody: 'true' } : null, [
    ...topics,
    'overrides',
    'escalations',
    'acks',
  ]);
  const dropped = useSelectedAlerts(isShort ? { dropped: 'true' } : null, topics);
  const answered = useMemo(() => rows?.filter(({ ack }) => ack !== null) ?? [], [rows]);
  const needs = useMemo((): Needs => {
    const alertsWith = (isWanted: (row: Row) => boolean): ReadonlySet<string> =>
      new Set(answered.filter(isWanted).map(({ alert }) => alert.fingerprint));
    return {
      pagingUser: paging.fingerprints,
      ofUser: alertsWith(({ ack }) => isSameName(ack?.author ?? '', user)),
      acknowledged: alertsWith(({ standing }) => standing === 'acknowledged'),
      dropped: dropped.fingerprints,
      reachingNobody: unreached.fingerprints,
    };
  }, [
    answered.length > 0 && answered,
    paging.fingerprints,
    unreached.fingerprints,
    dropped.fingerprints,
    user,
  ]);
  const isRefusal = malformed !== null && filter.length > 0;
  return {
    rows,
    needs,
    isShort,
    isWhole: value !== null,
    unlisted: (waiting.value?.count ?? 0) - pending.length,
    isOld:
      isOld ||
      [paging, unreached, dropped].some((each) => each.isLoading && each.problem === null) ||
      (waiting.isOld && waiting.problem === null),
    problem: isRefusal ? null : (problem ?? waiting.problem ?? unreached.problem),
    refusal: isRefusal ? problem : null,
    refusedFilter: malformed?.parts.filter,
    refresh,
  };
}

/** The maximum number of pending alerts that the server lists. */
const PENDING_MAX = 1_000;

/**
 * Appends the pending rows that are not also firing. The two lists are loaded at different times, so an alert that has
 * just fired can be in both.
 */
function withPending(firing: readonly Row[], pending: readonly Row[]): readonly Row[] {
  if (pending.length === 0) return firing;
  const others = new Map(pending.map((row) => [row.alert.fingerprint, row]));
  for (const { alert } of firing) others.delete(alert.fingerprint);
  return [...firing, ...others.values()];
}

/** The number of alerts in the first request. It fills a screen while thousands of other alerts are still loading. */
const FIRST = 30;

/**
 * A list of at least this length is patched after a change. A shorter list is reloaded completely, which is just as
 * fast and always correct.
 */
const PATCHED_FROM = 500;
/** The maximum number of alerts in one patch. It must match `ALERTS_ASKED_MAX` in src/io/service/api/alertmanager.ts. */
const PATCHED_MAX = 200;

/**
 * Returns a patch that loads only the changed alerts. Returns null if the whole list must be reloaded, such as after a
 * change of a silence or the configuration.
 */
export function patchFor(changed: Changed, filter: readonly string[]): Patch<AlertAnswers> | null {
  const { alerts, config, silences } = changed;
  if (alerts === null || alerts.length > PATCHED_MAX || config) return null;
  if (silences === null || silences.length > 0 || alerts.length === 0) return null;
  const gone = new Set(alerts);
  return {
    path: resource('/alerts', { query: { fingerprint: alerts, ...FOR_ROWS, filter } }),
    apply: (before, answer) => [
      ...before.filter(({ fingerprint }) => !gone.has(fingerprint)),
      ...answer,
    ],
  };
}

const rows = new WeakMap<AlertAnswer, Row>();

/**
 * Returns the row for an alert. An unchanged alert keeps its row object, so that it is neither recomputed nor rendered
 * again.
 */
function knownRow(alert: AlertAnswer): Row {
  const row = rows.get(alert) ?? rowOf(alert);
  rows.set(alert, row);
  return row;
}
