/**
 * Lazy wrappers for the components that the first rows of the list do not need. Their code
 * is loaded on first use, so that the list appears sooner.
 */

import { lazy } from '../../components/lazy.tsx';
import { showMessage } from '../../components/messages.tsx';
import type { ROW_ACTIONS } from './actions/row-actions.ts';
import { useSilenced } from './actions/silence-button.tsx';
import type { Row } from './list/rows.ts';

export const loadRowActions = () => import('./actions/row-actions.ts');

/** Runs an action on rows. The list loads the code of the actions right after its first rows, so nobody waits for it. */
export function runAction(action: keyof typeof ROW_ACTIONS, rows: readonly Row[]): void {
  loadRowActions().then(
    (loaded) => loaded.ROW_ACTIONS[action](rows),
    () => showMessage('That has not worked: reload the page.', { isProblem: true }),
  );
}

export const LazySelection = lazy(async () => (await import('./actions/selection.tsx')).Selection);

export const LazyBreakdown = lazy(async () => (await import('./list/breakdown.tsx')).Breakdown);

export const LazyProgress = lazy(async () => (await import('./list/progress.tsx')).Progress);

export const LazyMyTeams = lazy(async () => (await import('./my-teams.tsx')).MyTeams);

export const LazyWarnings = lazy(async () => (await import('./warnings.tsx')).Warnings);

export const LazyColumns = lazy(async () => (await import('./list/columns.tsx')).Columns);

export const LazyDetail = lazy(async () => (await import('./detail/detail.tsx')).AlertDetail);

export const LazyFirstSteps = lazy(async () => (await import('./first-steps.tsx')).FirstSteps);

export const LazyPastIncident = lazy(
  async () => (await import('./detail/past-incident.tsx')).PastIncident,
);
export const LazyNotFiring = lazy(async () => (await import('./detail/not-firing.tsx')).NotFiring);

const LazyDurations = lazy(async () => (await import('./actions/quick-silence.tsx')).Durations);

export function QuickSilence() {
  const props = useSilenced();
  return props && <LazyDurations {...props} />;
}
