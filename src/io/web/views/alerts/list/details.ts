/** Loads what API v2 cannot say about alerts: whom they page, which deliveries fail, and whether they reach nobody. */

import { useMemo } from 'preact/hooks';
import type { AlertDetails } from '#service/api/alert-details.ts';
import { resource, type QueryAt } from '../../../core/api.ts';
import { useData, usePolling } from '../../../core/data.ts';
import type { Topic } from '../../../core/live.ts';
import { pastPoint } from '../../../core/past.ts';
import { useDebounced } from '../../../core/use-debounced.ts';
import { isMuted, type Row } from './rows.ts';

/** The most alerts that one request names. It must not exceed `ALERTS_ASKED_MAX` in `service/api/alertmanager.ts`. */
export const ASKED_MAX = 200;
/** In a longer list, details are loaded for at most this many alerts of each group on the screen. */
const SAMPLE_MAX = 8;
/** Up to this many alerts, the details of all alerts are loaded, so the row of a group speaks for each of its alerts. */
export const SHORT_LIST_MAX = 500;

export type DetailsByAlert = ReadonlyMap<string, AlertDetails>;

/**
 * Returns details by fingerprint. `visible` has the alerts of each row on the screen, or is null to load the details of
 * all alerts. It polls, because a new value causes no event.
 */
export function useDetails(visible: readonly (readonly Row[])[] | null): DetailsByAlert {
  const fingerprint = visible?.flatMap(sampleOf).slice(0, ASKED_MAX).toSorted() ?? [];
  const ofVisible = useDebounced(
    fingerprint.length === 0 ? null : resource('/alerts/details', { query: { fingerprint } }),
  );
  const topics = [
    'notifications',
    'escalations',
    'acks',
    'silences',
    'overrides',
    'config',
  ] as const;
  const { refresh, value } = useData(
    visible === null ? '/alerts/details' : ofVisible,
    visible === null ? [...topics, 'alerts'] : topics,
  );
  usePolling(refresh, pastPoint === null);
  return useMemo(() => new Map(value?.map((each) => [each.fingerprint, each])), [value]);
}

/** Returns the first alert, and further alerts that differ in a way that may change who is notified. */
function sampleOf(rows: readonly Row[]): readonly string[] {
  const byKind = new Map<string, string>();
  for (const row of rows) {
    if (byKind.size === SAMPLE_MAX) break;
    const { alert, pending, severity, standing } = row;
    const kind = `${severity} ${standing} ${isMuted(row)} ${alert.receivers.map(({ name }) => name).join()}`;
    if (pending === null && !byKind.has(kind)) byKind.set(kind, alert.fingerprint);
  }
  return [...byKind.values()];
}

/**
 * Returns, by fingerprint, the names of the people whom an alert's policies notify, in lower case. The names are
 * loaded only while the user searches.
 */
export function useOnCallNames(isSearching: boolean): ReadonlyMap<string, string> {
  const path = resource('/alerts/details', { query: { hasPolicy: true } });
  const { value } = useData(isSearching ? path : null, ['alerts', 'escalations', 'acks', 'config']);
  return useMemo(
    () =>
      new Map(
        value?.map(({ escalation, fingerprint }) => [
          fingerprint,
          [escalation?.paging, escalation?.notifying].join().toLowerCase(),
        ]),
      ),
    // An empty answer must not make the list search all rows again.
    [value?.length ? value : null],
  );
}

interface Selected {
  readonly fingerprints: ReadonlySet<string>;
  /** Whether the server has not answered this query yet. */
  readonly isLoading: boolean;
  readonly problem: string | null;
}

/**
 * Returns the alerts that the server selects for `query`. A null query selects none. `isSelected` can narrow the
 * server's selection further.
 */
export function useSelectedAlerts(
  query: QueryAt<'/alerts/details'> | null,
  topics: readonly Topic[],
  isSelected: (details: AlertDetails) => boolean = () => true,
): Selected {
  const path = query && resource('/alerts/details', { query });
  const { isOld, problem, value } = useData(path, topics);
  // Going through a string keeps the identity of the set as long as its content is the same.
  const text = useMemo(() => {
    const selected = path === null ? [] : (value?.filter(isSelected) ?? []);
    return selected.map((each) => each.fingerprint).join();
  }, [path, value]);
  const fingerprints = useMemo(() => new Set(text === '' ? [] : text.split(',')), [text]);
  const isAsked = path !== null;
  return { fingerprints, isLoading: isAsked && isOld, problem: isAsked ? problem : null };
}
