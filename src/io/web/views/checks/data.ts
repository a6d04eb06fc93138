/**
 * Loads data and polls it. This is for data whose changes cause no event: values, new series, pings and the polls of
 * monitors.
 */

import { useEffect } from 'preact/hooks';
import type { AnswerAt, Source } from '../../core/api.ts';
import { useData, type Data } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';

const PAUSE_MIN_MS = 2_000;
const PAUSE_MAX_MS = 30_000;
/**
 * The pause between polls is this many times the duration of the last request, so that a long list does not keep the
 * server busy.
 */
const PAUSE_FACTOR = 15;

export function usePolledData<Path extends Source>(path: Path | null): Data<AnswerAt<Path>> {
  const data = useData(path, ['config']);
  const { refresh, tookMs, value } = data;
  useEffect(() => {
    if (value === null || pastPoint !== null) return undefined;
    const dueAt =
      Date.now() + Math.min(PAUSE_MAX_MS, Math.max(PAUSE_MIN_MS, PAUSE_FACTOR * tookMs));
    const timer = setInterval(() => {
      if (document.hidden || Date.now() < dueAt) return;
      clearInterval(timer);
      refresh();
    }, 500);
    return () => clearInterval(timer);
  }, [value]);
  return data;
}
