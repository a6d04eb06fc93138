/** Decides when the document of an incident is loaded again. Each request is a query of the history, so it has a cost. */

import { useEffect, useRef } from 'preact/hooks';
import type { Changed } from '#service/api/events.ts';
import type { IncidentDocument } from '#service/api/incident.ts';
import type { Data } from '../../../core/data.ts';
import { onChange } from '../../../core/live.ts';

/** The shortest time between two requests, after a change that probably concerns the incident. */
const GAP_MS = 3_000;
/** The shortest time between two requests, after other alerts have changed. One of them may have joined the incident. */
const OTHER_ALERTS_GAP_MS = 10_000;
/** The page waits this many times as long as the last request took, so a large incident leaves the history to others. */
const REST_FACTOR = 10;
/** After a failure, the wait begins with `GAP_MS`, and doubles up to this limit. */
const RETRY_MAX_MS = 60_000;

/** Refreshes `data` after changes on the server, and after failures. It does nothing unless `canChange` is true. */
export function useRefreshing(data: Data<IncidentDocument>, canChange: boolean): void {
  const newest = useRef(data);
  newest.current = data;
  const { error } = data;
  const retryMs = useRef(GAP_MS);
  useEffect(() => {
    if (error === undefined) retryMs.current = GAP_MS;
    if (!canChange || error === undefined) return undefined;
    const timer = setTimeout(() => {
      retryMs.current = Math.min(RETRY_MAX_MS, retryMs.current * 2);
      newest.current.refresh();
    }, retryMs.current);
    return () => clearTimeout(timer);
  }, [canChange, error]);
  useEffect(() => {
    if (!canChange) return undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let askedAt = Date.now();
    let dueAt = Infinity;
    const ask = (): void => {
      [askedAt, dueAt] = [Date.now(), Infinity];
      if (newest.current.error === undefined) newest.current.refresh();
    };
    const stop = onChange((changed) => {
      const { tookMs, value } = newest.current;
      const at = askedAt + Math.max(gapAfter(changed, value), tookMs * REST_FACTOR);
      if (at >= dueAt) return;
      dueAt = at;
      clearTimeout(timer);
      timer = setTimeout(ask, at - Date.now());
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [canChange]);
}

/** Returns the shortest time since the last request for which a change is worth another request. Infinity means never. */
function gapAfter(changed: Changed | null, incident: IncidentDocument | null): number {
  if (changed === null || changed.acks || changed.escalations || changed.config) return GAP_MS;
  const { alerts, notifications, silences } = changed;
  if (alerts === null || notifications?.length !== 0 || silences?.length !== 0) return GAP_MS;
  if (alerts.length === 0) return Infinity;
  const isOfMember = incident?.alerts.some(({ fingerprint }) => alerts.includes(fingerprint));
  return isOfMember ? GAP_MS : OTHER_ALERTS_GAP_MS;
}
