/** Loads who is on call, and the running escalations. */

import { useEffect } from 'preact/hooks';
import type { EscalationAnswer } from '#service/api/acks.ts';
import type { ListedShift, OnCallAnswer, ScheduleDetails } from '#service/api/schedules.ts';
import { resource, type QueryAt, type Resource } from '../../core/api.ts';
import { useData, usePolling, type Data } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';

/** The longest delay that is passed to `setTimeout`, which overflows for very long delays. */
const DELAY_MAX_MS = 86_400_000;

/** Loads the schedules, and again when the next shift ends. The end of a shift has no log entry, so it causes no event. */
export function useOnCall(): Data<OnCallAnswer> {
  const data = useData('/on-call', ['config', 'overrides']);
  const { refresh, value } = data;
  useEffect(() => {
    if (value === null || pastPoint !== null) return undefined;
    const delays = value.schedules.flatMap(({ until }) =>
      until === null ? [] : Date.parse(until) - Date.parse(value.now),
    );
    const timer = setTimeout(refresh, Math.min(DELAY_MAX_MS, ...delays) + 1_000);
    return () => clearTimeout(timer);
  }, [value]);
  return data;
}

export function useEscalations(): Data<readonly EscalationAnswer[]> {
  const data = useData(resource('/escalations', { query: { alerts: true } }), [
    'escalations',
    'acks',
    'silences',
    'config',
  ]);
  // Poll as well, because an inhibition or a time interval can end an escalation without an event on these topics.
  usePolling(data.refresh, pastPoint === null);
  return data;
}

export function shiftsOf(
  { name }: ScheduleDetails,
  query: QueryAt<'/schedules/{name}/shifts'>,
): Resource<ListedShift[]> {
  return resource('/schedules/{name}/shifts', { name, query });
}
